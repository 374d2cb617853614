/** Determines the origin of a request, for responses that need absolute links. Pure. */
import type { FastifyRequest } from "fastify";
import { READER_PROTOCOL_HEADER } from "../../contract/member-api.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** The origin at which readers open the archive, if it is configured. */
    readonly publicUrl?: string | undefined;
  }
}

const HOST = /^[\w.:[\]-]+$/;
/** Hosts that browsers treat as secure without TLS. */
const LOOPBACK_HOST = /^(?:(?:.*\.)?localhost\.?|127\.[\d.]+|\[::1\])(?::\d+)?$/i;

interface IncomingRequest extends Pick<FastifyRequest, "protocol" | "host" | "publicUrl"> {
  readonly headers: Readonly<Record<string, unknown>>;
}

/** The public address, or else that of the request. Empty if the request has no host that is valid in a link. */
export function originOf(request: IncomingRequest): string {
  const { publicUrl, host, headers } = request;
  if (publicUrl !== undefined) return publicUrl;
  if (!HOST.test(host)) return "";
  // Browsers send this header to other machines only over HTTPS, so it reveals a proxy whose own headers are not trusted.
  const isBehindTls = headers["sec-fetch-site"] !== undefined && !LOOPBACK_HOST.test(host);
  return `${isBehindTls ? "https" : protocolOf(request)}://${host}`;
}

/**
 * The protocol that the client used. A read replica forwards over HTTPS and reports the original protocol in a header.
 */
export function protocolOf({
  protocol,
  headers,
}: Pick<IncomingRequest, "headers"> & { readonly protocol: string }): string {
  const reported = headers[READER_PROTOCOL_HEADER];
  return reported === "http" || reported === "https" ? reported : protocol;
}
