/**
 * Opens TLS connections to peers. Resolves the name once, checks every address, and connects to a checked one. The peer
 * is identified by its certificate key, not by its name or a CA.
 */
import type { X509Certificate } from "node:crypto";
import { lookup as systemLookup } from "node:dns/promises";
import { addAbortListener } from "node:events";
import { isIP } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { CHANNEL } from "../../protocol/handshake.ts";
import { unlessAborted } from "../lifecycle/unless-aborted.ts";
import { type AddressRule, forbidden } from "./address-filter.ts";
import { PeerError } from "./errors.ts";
import type { RingReader } from "./file-connection.ts";
import { spkiDigest } from "./spki.ts";

/** Default timeout for name resolution, connecting and the TLS handshake together. */
const CONNECT_MS = 5_000;
const MAX_ADDRESSES = 4;
const DEFAULT_PORT = 443;

export type Lookup = (host: string) => Promise<readonly { readonly address: string }[]>;

const resolveAll: Lookup = (host) => systemLookup(host, { all: true });

export interface DialTarget {
  /** Base URL. */
  readonly endpoint: string;
  readonly rule: AddressRule;
  /** Called with the resolved addresses before connecting. If it throws, the attempt is aborted. */
  readonly onResolved?: ((addresses: readonly string[]) => void) | undefined;
  /** Replaces the system resolver. */
  readonly lookup?: Lookup;
  /** PEM, both: the client certificate. */
  readonly certificate?: { readonly key: string; readonly cert: string };
  readonly connectMs?: number;
  /** Receives incoming data in place of the socket's stream. */
  readonly onread?: RingReader | undefined;
}

/**
 * The TLS details of a connection, read once because Node.js returns a self-signed certificate only on the first
 * request.
 */
export interface TlsDetails {
  /** `sha256:<hex>` of the certificate's public key. */
  readonly spki: string;
  /** DER: the peer's certificate, followed by the intermediates that it sent. */
  readonly chain: readonly Uint8Array[];
  /** TLS exporter of the connection. */
  readonly channel: Uint8Array;
}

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

/** @throws {PeerError} `ADDRESS_FORBIDDEN`, `UNREACHABLE`, `TLS_FAILED` */
export async function dial(target: DialTarget): Promise<TLSSocket> {
  const { endpoint, connectMs = CONNECT_MS } = target;
  const deadline = AbortSignal.timeout(connectMs);
  const url = endpointUrl(endpoint);
  const port = url.port === "" ? DEFAULT_PORT : Number(url.port);
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const addresses = await checkedAddresses(host, port, target, deadline);
  let last: unknown;
  for (const address of addresses.slice(0, MAX_ADDRESSES)) {
    try {
      return await secureConnection({ address, port, host }, target, deadline);
    } catch (error) {
      last = error;
      if (error instanceof PeerError && error.code === "TLS_FAILED") break;
    }
  }
  throw last;
}

/** All addresses of the name have to be allowed. A forbidden one among others is probably an attack. */
async function checkedAddresses(host: string, port: number, target: DialTarget, deadline: AbortSignal) {
  const { endpoint, rule, lookup = resolveAll } = target;
  const found = isIP(host) === 0 ? await lookUp(host, endpoint, lookup, deadline) : [host];
  const remedy = "add the endpoint to the peer's entry, or allow its network";
  for (const address of found) {
    const reason = forbidden(address, port, rule);
    if (reason !== undefined) throw new PeerError("ADDRESS_FORBIDDEN", { endpoint, reason, remedy });
  }
  target.onResolved?.(found);
  return found;
}

async function lookUp(host: string, endpoint: string, lookup: Lookup, deadline: AbortSignal): Promise<string[]> {
  try {
    const found = await unlessAborted(lookup(host), deadline);
    if (found.length > 0) return found.map(({ address }) => address);
  } catch (error) {
    throw new PeerError("UNREACHABLE", { endpoint, reason: `${host} cannot be looked up` }, { cause: error });
  }
  throw new PeerError("UNREACHABLE", { endpoint, reason: `${host} has no address` });
}

/** Connects to the address itself: the name is for SNI alone and is not looked up again. */
function secureConnection(
  { address, port, host }: { readonly address: string; readonly port: number; readonly host: string },
  { endpoint, certificate, connectMs = CONNECT_MS, onread }: DialTarget,
  deadline: AbortSignal,
): Promise<TLSSocket> {
  const options = {
    host: address,
    port,
    ...(isIP(host) === 0 ? { servername: host.replace(/\.$/, "") } : {}),
    ALPNProtocols: ["http/1.1"],
    minVersion: "TLSv1.3" as const,
    ...certificate,
    // The peer is authenticated by the key proved in the ASFP handshake, not by names or CAs.
    rejectUnauthorized: false,
    ...(onread === undefined ? {} : { onread }),
  };
  const socket: TLSSocket = connect(options);
  const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>();
  let isConnected = false;
  const fail = (cause: unknown) => {
    socket.destroy();
    reject(dialError(cause, endpoint, isConnected));
  };
  const listening = addAbortListener(deadline, () => fail(new Error(`no response within ${connectMs} ms`)));
  socket.once("connect", () => {
    isConnected = true;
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

function dialError(cause: unknown, endpoint: string, isConnected: boolean): PeerError {
  if (cause instanceof PeerError) return cause;
  const reason = cause instanceof Error ? cause.message : String(cause);
  if (isConnected)
    return new PeerError("TLS_FAILED", { endpoint, reason: `no TLS 1.3 connection: ${reason}` }, { cause });
  return new PeerError("UNREACHABLE", { endpoint, reason }, { cause });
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
