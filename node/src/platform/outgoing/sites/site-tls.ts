/** TLS to crawled sites. No other connection of the node uses these settings. */
import { constants } from "node:crypto";
import { once } from "node:events";
import { isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect, createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { trustedAuthorities } from "../authorities.ts";
import { handshakeFailure } from "./site-failure.ts";

/** Strong ciphers come first. Security level 0 allows the SHA-1 signatures and short keys of old servers. */
const ANY_CIPHER = [
  "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256",
  "ECDHE+AESGCM:ECDHE+CHACHA20:ALL:!aNULL:!eNULL:!PSK:!SRP:@SECLEVEL=0",
].join(":");
const MIN_DH_BITS = 512;

let tolerantContext: SecureContext | undefined;

/**
 * @param isVerified - requires a valid certificate and TLS 1.2. Otherwise the server is not authenticated, so old
 *   versions and ciphers take no protection away.
 */
export async function tlsSettings(isVerified: boolean): Promise<ConnectionOptions> {
  if (isVerified) return { ...(await trustedAuthorities()), rejectUnauthorized: true };
  tolerantContext ??= createSecureContext({
    minVersion: "TLSv1",
    ciphers: ANY_CIPHER,
    secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT,
  });
  return { secureContext: tolerantContext, rejectUnauthorized: false, minDHSize: MIN_DH_BITS };
}

/** @throws {PeerError} `UNREACHABLE`, also when the signal aborts */
export async function secure(
  socket: Socket,
  { hostname }: URL,
  settings: ConnectionOptions,
  signal: AbortSignal,
): Promise<TLSSocket> {
  const host = hostname.replace(/^\[|\]$|\.$/g, "");
  try {
    const secured = connect({ ...settings, socket, host, ...(isIP(host) === 0 ? { servername: host } : {}) });
    secured.on("error", () => undefined);
    await once(secured, "secureConnect", { signal });
    return secured;
  } catch (error) {
    socket.destroy();
    throw handshakeFailure(error);
  }
}

/** The version as in `WARC-Protocol`, and the cipher suite by its IANA name. */
export function negotiated(socket: TLSSocket): { readonly version: string; readonly cipherSuite: string } {
  const version = (socket.getProtocol() ?? "").replace("TLSv", "");
  return { version: `tls/${version === "1" ? "1.0" : version}`, cipherSuite: socket.getCipher().standardName };
}
