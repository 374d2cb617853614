/**
 * Opens TLS connections to peers, directly, through the proxy or over any stream. The peer is identified by its certificate key, not by
 * its name or a CA.
 */
import type { X509Certificate } from "node:crypto";
import { addAbortListener } from "node:events";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { type ConnectionOptions, connect, createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { CHANNEL } from "../../protocol/handshake.ts";
import { type ConnectionPlan, planConnection, type SocketTarget } from "./connection-plan.ts";
import { PeerError } from "./errors.ts";
import type { RingReader } from "./file-connection.ts";
import { connectAsPlanned, directOptions, failureReason } from "./open-socket.ts";
import { spkiDigest } from "./spki.ts";

/** Default timeout for name resolution, connecting and the TLS handshake together. */
const CONNECT_MS = 5_000;
/** A stream takes up to three TLS handshakes, and a request in between. */
const STREAM_CONNECT_MS = 9_000;
const REMEDY = "add the endpoint to the peer's entry, or allow its network";

export type { Lookup } from "./connection-plan.ts";

export interface DialTarget extends Pick<SocketTarget, "rule" | "proxy" | "onResolved" | "lookup"> {
  /** Base URL. */
  readonly endpoint: string;
  /** PEM, both: the client certificate. */
  readonly certificate?: { readonly key: string; readonly cert: string };
  readonly connectMs?: number;
  /** Receives incoming data in place of the socket's stream. */
  readonly onread?: RingReader | undefined;
  /** Opens the stream that carries the connection, such as a tunnel. The endpoint is then not dialled. */
  readonly stream?: ((deadline: AbortSignal) => Promise<Duplex>) | undefined;
  /** Called before the endpoint is dialled. */
  readonly onPlanned?: ((plan: ConnectionPlan) => void) | undefined;
  /** Called when something has accepted a connection at the endpoint. */
  readonly onConnected?: (() => void) | undefined;
}

/** The TLS details of a connection, as they were at the end of its handshake. */
export interface TlsDetails {
  /** `sha256:<hex>` of the certificate's public key. */
  readonly spki: string;
  /** DER: the peer's certificate, followed by the intermediates that it sent. */
  readonly chain: readonly Uint8Array[];
  /** TLS exporter of the connection. */
  readonly channel: Uint8Array;
}

const PEER_TLS = { minVersion: "TLSv1.3" } as const;
/** For connections without a client certificate. Node would otherwise build one for each. */
let sharedContext: SecureContext | undefined;

const secured = new WeakMap<TLSSocket, TlsDetails>();

/** @throws {Error} when the socket was not opened here */
export function tlsDetailsOf(socket: TLSSocket): TlsDetails {
  const found = secured.get(socket);
  if (found === undefined) throw new Error("the socket was not opened by the dialler");
  return found;
}

/** @throws {PeerError} `ADDRESS_FORBIDDEN` */
export function endpointUrl(endpoint: string): URL {
  const remedy = "use an https URL without credentials";
  const refuse = (reason: string) => new PeerError("ADDRESS_FORBIDDEN", { endpoint, reason, remedy });
  if (!URL.canParse(endpoint)) throw refuse("it is not a URL");
  const url = new URL(endpoint);
  if (url.protocol !== "https:") throw refuse("it is not https");
  if (url.username !== "" || url.password !== "") throw refuse("it contains credentials");
  return url;
}

/** @throws {PeerError} `ADDRESS_FORBIDDEN`, `UNREACHABLE`, `TLS_FAILED`; what `target.stream` throws */
export async function dial(target: DialTarget): Promise<TLSSocket> {
  const { stream, connectMs = stream === undefined ? CONNECT_MS : STREAM_CONNECT_MS } = target;
  const deadline = AbortSignal.timeout(connectMs);
  const carrier = stream === undefined ? await carrierOf(target, deadline) : { socket: await stream(deadline) };
  sharedContext ??= createSecureContext(PEER_TLS);
  const tls = target.certificate === undefined ? { secureContext: sharedContext } : PEER_TLS;
  return secureConnection({ ...carrier, ...tls }, { ...target, connectMs }, deadline);
}

/**
 * Connects to the web server in front of a peer. Its certificate is not checked: it only carries a tunnel, in which the
 * peer proves its key.
 *
 * @throws {PeerError} `ADDRESS_FORBIDDEN`, `UNREACHABLE`, `TLS_FAILED`
 */
export async function dialWebServer(target: DialTarget, deadline: AbortSignal): Promise<TLSSocket> {
  const carrier = await carrierOf(target, deadline);
  return secureConnection({ ...carrier, minVersion: "TLSv1.2" }, { ...target, connectMs: STREAM_CONNECT_MS }, deadline);
}

/** Without a proxy, Node.js connects itself, which makes `onread` faster. */
async function carrierOf(target: DialTarget, deadline: AbortSignal): Promise<ConnectionOptions> {
  const plan = await planConnection({ ...target, url: endpointUrl(target.endpoint), remedy: REMEDY }, deadline);
  target.onPlanned?.(plan);
  return {
    ...(plan.proxy === undefined ? directOptions(plan) : { socket: await connectAsPlanned(plan, deadline) }),
    ...(isIP(plan.host) === 0 ? { servername: plan.host } : {}),
  };
}

function secureConnection(
  carrier: ConnectionOptions,
  { endpoint, certificate, connectMs, onread, onConnected }: DialTarget,
  deadline: AbortSignal,
): Promise<TLSSocket> {
  const stream = carrier.socket;
  const options = {
    ...carrier,
    ALPNProtocols: ["http/1.1"],
    ...certificate,
    // The peer is authenticated by the key proved in the ASFP handshake, not by names or CAs.
    rejectUnauthorized: false,
    ...(onread === undefined ? {} : { onread }),
  };
  const socket: TLSSocket = connect(options);
  if (stream !== undefined && onread !== undefined) copyInto(onread, socket);
  const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>();
  let isConnected = stream !== undefined;
  if (isConnected) onConnected?.();
  const fail = (cause: unknown) => {
    socket.destroy();
    reject(dialError(cause, endpoint, isConnected));
  };
  const listening = addAbortListener(deadline, () => fail(new Error(`no response within ${connectMs} ms`)));
  socket.once("connect", () => {
    isConnected = true;
    onConnected?.();
  });
  socket.once("error", fail);
  socket.once("close", () => fail(new Error("the connection was closed")));
  socket.once("secureConnect", () => {
    try {
      secured.set(socket, readTlsDetails(socket));
      socket.removeListener("error", fail);
      resolve(socket);
    } catch (error) {
      fail(error);
    }
  });
  socket.setNoDelay(true);
  return promise.finally(() => listening[Symbol.dispose]());
}

/** Node.js ignores `onread` for TLS over an existing stream. */
function copyInto(reader: RingReader, socket: TLSSocket): void {
  let buffer = reader.buffer();
  socket.on("data", (chunk: Buffer) => {
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(buffer, 0, at);
      at += copied;
      if (!reader.callback(copied)) socket.pause();
      buffer = reader.buffer();
    }
  });
}

function dialError(cause: unknown, endpoint: string, isConnected: boolean): PeerError {
  if (cause instanceof PeerError) return cause;
  const reason = failureReason(cause);
  if (isConnected)
    return new PeerError("TLS_FAILED", { endpoint, reason: `no TLS 1.3 connection: ${reason}` }, { cause });
  return new PeerError("UNREACHABLE", { endpoint, reason, step: "tcp" }, { cause });
}

/** A resumed TLS session presents no certificate, so its key cannot be checked and the connection is rejected. */
function readTlsDetails(socket: TLSSocket): TlsDetails {
  if (socket.isSessionReused()) throw new Error("the session was resumed, so no certificate was presented");
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) throw new Error("no certificate was presented");
  const channel = socket.exportKeyingMaterial(CHANNEL.bytes, CHANNEL.label, Buffer.alloc(0));
  return { spki: spkiDigest(certificate), chain: chainOf(certificate), channel };
}

const LONGEST_CHAIN = 8;

/** Node lists some certificates twice. */
function chainOf(leaf: X509Certificate): readonly Uint8Array[] {
  const chain = new Map<string, Uint8Array>();
  let next: X509Certificate | undefined = leaf;
  for (let length = 0; next !== undefined && length < LONGEST_CHAIN; length += 1) {
    chain.set(next.fingerprint256, next.raw);
    next = next.issuerCertificate;
  }
  return [...chain.values()];
}
