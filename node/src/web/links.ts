/**
 * Converts between the paths that routes and pages use, such as `/search`, and the addresses that readers use, such as
 * `https://example.org/wayback/search`. Features write plain paths, and the path prefix is removed and added here.
 *
 * Links always have the prefix, because a request does not show whether a proxy removed it. Requests may have it or not.
 */
import type { IncomingMessage } from "node:http";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { READER_PROTOCOL_HEADER } from "../model/replicas/member-api.ts";
import { requestState } from "./requests/request-state.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** The address at which readers open the archive, without a final slash, if it is configured. */
    readonly publicUrl?: string | undefined;
    /** Precedes every path in a link, such as `/wayback`. Empty if there is none. */
    readonly pathPrefix: string;
    /** Archived scripts run in the archive's registered domain. */
    readonly hasReplayHost?: boolean;
  }
}

/** A proxy or a read replica names the prefix that it removed. */
export const REMOVED_PREFIX_HEADER = "x-forwarded-prefix";
export const AVAILABILITY_PATH = "/wayback/available";

const HOST = /^[\w.:[\]-]+$/;
/** Hosts that browsers treat as secure without TLS. */
const LOOPBACK_HOST = /^(?:(?:.*\.)?localhost\.?|127\.[\d.]+|\[::1\])(?::\d+)?$/i;
const OWN_PATH = /^\/(?!\/)/;
/** `html` escapes angle brackets and quotes in all values, so text never matches these. */
const START_TAG = /<[a-z][^<>]*>/g;
const LINK_ATTRIBUTE = /\s(?:href|src|action|formaction|data-next|data-root)="(?=\/(?!\/))/g;

const prefixedReplies = requestState<FastifyReply, true>();

/** Sets `publicUrl` and `pathPrefix` of requests, and adds the prefix to the `Location` of responses. */
export function addLinks(app: FastifyInstance, publicUrl: string | undefined, prefix: string): void {
  app.decorateRequest("publicUrl", publicUrl);
  app.decorateRequest("pathPrefix", prefix);
  if (prefix === "") return;
  app.addHook("onSend", async (_request, reply) => {
    const location = reply.getHeader("location");
    if (typeof location !== "string" || prefixedReplies.get(reply) === true) return;
    if (OWN_PATH.test(location)) reply.header("location", prefix + location);
  });
}

/** For a response whose `Location` is final, such as one from the primary. */
export function keepLocation(reply: FastifyReply): void {
  prefixedReplies.set(reply, true);
}

/** The path and query that a request is routed by. */
export function routedUrl({ url = "/", headers }: Pick<IncomingMessage, "url" | "headers">, prefix: string): string {
  if (prefix === "") return url;
  const removed = headers[REMOVED_PREFIX_HEADER];
  // Under the prefix `/wayback`, the availability API could be taken for `/available`, which does not exist.
  const isRouted = removed === prefix || removed === `${prefix}/` || url.split("?", 1)[0] === AVAILABILITY_PATH;
  return isRouted ? url : (withoutPrefix(url, prefix) ?? url);
}

/** @param url - a path, and perhaps a query. @returns `undefined` if it is not below the prefix */
export function withoutPrefix(url: string, prefix: string): string | undefined {
  if (!url.startsWith(prefix)) return undefined;
  const rest = url.slice(prefix.length);
  if (rest === "" || rest.startsWith("?")) return `/${rest}`;
  return rest.startsWith("/") ? rest : undefined;
}

/** Adds the prefix to the paths in the links, forms, images and frames of one of the archive's own pages. */
export function withPrefixedLinks(page: string, { pathPrefix }: Pick<FastifyRequest, "pathPrefix">): string {
  if (!pathPrefix) return page;
  return page.replace(START_TAG, (tag) => tag.replace(LINK_ATTRIBUTE, (start) => start + pathPrefix));
}

/** A link without a host, for the body of an API response. */
export function linkTo({ pathPrefix }: Pick<FastifyRequest, "pathPrefix">, path: string): string {
  return pathPrefix + path;
}

interface IncomingRequest extends Pick<FastifyRequest, "protocol" | "host" | "publicUrl"> {
  readonly headers: Readonly<Record<string, unknown>>;
  readonly pathPrefix?: string;
}

/**
 * What precedes a path in an absolute link: the public address, or else that of the request. It lacks the origin if the
 * request has no host that is valid in a link.
 */
export function originOf(request: IncomingRequest): string {
  const { publicUrl, host, headers, pathPrefix = "" } = request;
  if (publicUrl !== undefined) return publicUrl;
  if (!HOST.test(host)) return pathPrefix;
  // Browsers send this header to other machines only over HTTPS, so it reveals a proxy whose own headers are not trusted.
  const isBehindTls = headers["sec-fetch-site"] !== undefined && !LOOPBACK_HOST.test(host);
  return `${isBehindTls ? "https" : protocolOf(request)}://${host}${pathPrefix}`;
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
