/** The tunnel: a peer's TLS connection inside a WebSocket at the archive's web address. Pure. */
import { FEDERATION_PATH } from "../contract/identity/federation-url.ts";

export const TUNNEL = {
  feature: "tunnel",
  /** Below the base URL. */
  path: "/tunnel",
  /** The value of `Sec-WebSocket-Protocol`. */
  subprotocol: "asfp-tunnel",
  /** The largest WebSocket message. */
  messageBytes: 128 * 1024,
  /** Below the 30 or 60 s after which proxies close a silent connection. */
  pingMs: 20_000,
  /** The other end counts as gone after so many ping intervals without a frame. */
  silentPings: 3,
  /** A connection is closed unless a peer has authenticated a request on it within this time. */
  unauthenticatedMs: 30_000,
} as const;

/** The base URL below a web address. An address that already is a base URL stays as it is. */
function baseUrlAt(address: string): string {
  const base = address.replace(/\/+$/, "");
  return base.endsWith(FEDERATION_PATH) ? base : `${base}${FEDERATION_PATH}`;
}

/** What a node announces as `tunnel_endpoint`. A web address without TLS has none. */
export function tunnelEndpointOf(publicUrl: string | undefined): string | undefined {
  const url = URL.parse(publicUrl ?? "");
  return url?.protocol === "https:" ? baseUrlAt(url.href) : undefined;
}

/** @param address - a web address, or the base URL below it */
export function tunnelUrl(address: string): string {
  return `${baseUrlAt(address)}${TUNNEL.path}`;
}

/** The base URL of the requests inside a tunnel. The path prefix of a web address concerns only the load balancer. */
export function innerBaseUrl(address: string): string {
  return `${new URL(address).origin}${FEDERATION_PATH}`;
}
