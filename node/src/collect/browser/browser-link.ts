/**
 * The protocol by which a node drives a browser in another pod. The node connects with TLS, and the pod sends HTTP/2
 * requests over that connection: one for the launch request, one for the DevTools connection of a new browser, and one for each
 * connection of that browser to its proxy in the node. Neither side exposes a port that others could use, and the
 * browser needs no network.
 */
import { type KeyObject, sign, verify } from "node:crypto";
import { type Duplex, pipeline } from "node:stream";
import type { TLSSocket } from "node:tls";
import Type, { type Static } from "typebox";

export const LINK_PATHS = {
  /** Returns a {@link LaunchRequest}. */
  order: "/order",
  /** The DevTools connection; headers give its path and the browser's proxy port. */
  browser: "/browser",
  /** A connection of the browser to its proxy. */
  proxy: "/proxy",
  /** The browser did not start; a header says why, in base64url. */
  failure: "/failure",
} as const;

export const LINK_HEADERS = { devtools: "x-devtools-path", proxyPort: "x-proxy-port", reason: "x-reason" } as const;

/** Reserved for HTTP/2 within TLS. */
export const ALPN = "h2";
const PROOF = { bytes: 32, label: "archive-node browser" } as const;

export const LaunchRequestSchema = Type.Object({
  /** Binds the key that signed `proof` to a node. */
  delegation: Type.Unknown(),
  /** Signature of a secret of this TLS connection, base64url. It is not valid on any other connection. */
  proof: Type.String({ maxLength: 128 }),
  /** Chromium command-line switches. */
  switches: Type.Array(Type.String({ maxLength: 4096, pattern: "^--" }), { maxItems: 200 }),
});
export type LaunchRequest = Static<typeof LaunchRequestSchema>;

export function proofOf(socket: TLSSocket, serviceKey: KeyObject): string {
  return sign(null, secretOf(socket), serviceKey).toString("base64url");
}

export function isValidProof(proof: string, socket: TLSSocket, serviceKey: KeyObject): boolean {
  return verify(null, secretOf(socket), serviceKey, Buffer.from(proof, "base64url"));
}

function secretOf(socket: TLSSocket): Buffer {
  const secret = socket.exportKeyingMaterial(PROOF.bytes, PROOF.label, Buffer.alloc(0));
  return Buffer.concat([Buffer.from(`${PROOF.label}\n`), secret]);
}

/** Pipes data in both directions until either side closes or fails. */
export function pipeBothWays(one: Duplex, other: Duplex): void {
  pipeline(one, other, one, () => {
    one.destroy();
    other.destroy();
  });
}
