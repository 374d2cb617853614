/**
 * HTTP caching of replay (RFC 9111): which responses caches may reuse, and their validators. Responses that get no
 * `Cache-Control` here are not stored (`cache-control.ts`).
 */

import { hash } from "node:crypto";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { ViewReader } from "../../archive/reader.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { FORWARDED_LOOKUP_HEADER, PEER_ARCHIVES } from "../../contract/collections/replay-path.ts";
import { SUBSTITUTE_HEADER, substitutionText } from "../../model/replay/substitution.ts";
import { appearanceOf } from "../requests/appearance.ts";
import type { ViewOptions } from "../requests/requested-view.ts";
import { requireStillShown } from "./send-capture.ts";
import { sendHeadOnly } from "./stream-reply.ts";

/** Of recorded responses. A working capture may soon replace an error, and caches would misread a 206 or 304. */
const REUSABLE: ReadonlySet<number> = new Set([200, 203, 204, 300, 301, 302, 303, 307, 308]);

interface CachedResponse {
  readonly view: ViewReader;
  readonly status: number;
  /** The request headers on which the route's response depends. */
  readonly vary: readonly string[];
  /** It is the capture of the requested second, so no archive has a nearer one. */
  readonly isExact?: boolean;
  /** It would be harmful in a shared cache that ignores `Vary`. */
  readonly isForBrowserOnly?: boolean;
}

/**
 * Says in the response if its capture is a substitute, and lets caches reuse it as far as that is safe.
 *
 * @param isPage - the choice of a page does not depend on the request's headers
 */
export function describeChoice(
  reply: FastifyReply,
  capture: RawCapture,
  { isPage, ...response }: Omit<CachedResponse, "status"> & { readonly isPage: boolean; readonly status?: number },
  options: ViewOptions,
): void {
  const substitution = substitutionText(capture);
  if (substitution !== undefined) reply.header(SUBSTITUTE_HEADER, substitution);
  // The file may be back in a moment.
  if (capture.insteadOf?.reason === "unreadable") return;
  // A missing archive may have a nearer page.
  if (isPage && response.isExact !== true && response.view.missingArchives().length > 0) return;
  const { status = capture.status } = response;
  if (isPage || capture.variant === undefined) {
    allowCaching(reply, { ...response, status }, options);
    return;
  }
  // A read replica learns from this that it must not let caches share the response either.
  reply.header("vary", "Accept");
  allowCaching(reply, { ...response, status, vary: [...response.vary, "Accept"], isForBrowserOnly: true }, options);
}

/** For a response that depends on `Accept-Encoding`. Call it after `describeChoice`. */
export function varyByCoding(reply: FastifyReply): void {
  reply.header("vary", [reply.getHeader("vary") ?? [], "Accept-Encoding"].flat().join(", "));
}

/** Lets caches reuse a response if everybody may see it. Call it after the look-up. */
export function allowCaching(reply: FastifyReply, response: CachedResponse, options: ViewOptions): void {
  const { request } = reply;
  const { view, status } = response;
  const { cacheSeconds } = appearanceOf(request);
  if (cacheSeconds === 0 || options.forbidsCaching === true || reply.hasHeader("cache-control")) return;
  if (!isRead(request) || !REUSABLE.has(status) || !isSameForPublic(request, view, options)) return;
  if (view.holderOutcomes().some(({ hasAnswered }) => !hasAnswered)) return;
  // There, readers with more rights may get another capture. No header tells a cache who is in a reading room.
  const { spansArchives } = view;
  // A peer with a nearer capture may have been slow, or skipped because of a limit.
  const mayDiffer = spansArchives && (options.access.hasReadingRooms || response.isExact !== true);
  const isShared = response.isForBrowserOnly !== true && !mayDiffer;
  const vary = spansArchives ? [...response.vary, "Authorization", "Cookie", FORWARDED_LOOKUP_HEADER] : response.vary;
  const lifetime = `max-age=${cacheSeconds}, must-revalidate`;
  // Without `stale-if-error`, CloudFront serves expired responses while the archive is unreachable.
  reply.header("cache-control", isShared ? `public, ${lifetime}, stale-if-error=0` : `private, ${lifetime}`);
  // Cloudflare ignores `Vary`, and would send all readers to the capture that the first one asked for (RFC 9213).
  if (vary.includes("accept-datetime")) reply.header("cdn-cache-control", "no-store");
  if (vary.length > 0) reply.header("vary", vary.join(", "));
}

function isSameForPublic(request: FastifyRequest, view: ViewReader, { callerOf }: ViewOptions): boolean {
  if (request.headers.authorization !== undefined || callerOf(request).kind !== "anonymous") return false;
  // See `requestedView`.
  const isNarrowed = view.spansArchives && view.name !== PEER_ARCHIVES && !view.mayAskOtherArchives;
  return !isNarrowed && view.isPublic;
}

function isRead({ method }: FastifyRequest): boolean {
  return method === "GET" || method === "HEAD";
}

/**
 * Sets the `ETag` of a capture that the caller may see now. It does not depend on the rewritten body, so that a 304
 * needs no rewriting. Call it after `allowCaching`.
 *
 * @param shownAs - all else that decides body and headers, apart from the URL of the request
 * @returns whether the client already has this response
 */
export function validate(reply: FastifyReply, capture: RawCapture, shownAs: object): boolean {
  const { contentId, url, timestamp, status, heldBy } = capture;
  const { request } = reply;
  if (contentId === undefined || status !== 200 || !isRead(request)) return false;
  // nginx keeps the stored headers after a 304, so other headers need another tag.
  const headers = [reply.getHeader("cache-control"), reply.getHeader("x-robots-tag")];
  const parts = [
    contentId,
    url,
    timestamp,
    heldBy,
    headers,
    shownAs,
    substitutionText(capture),
    capture.missingStreams,
  ];
  const etag = `"${hash("sha256", JSON.stringify(parts), "base64url").slice(0, 22)}"`;
  reply.header("etag", `W/${etag}`);
  const known = request.headers["if-none-match"];
  return known === "*" || known?.includes(etag) === true;
}

/** Disposes of the capture. */
export async function sendNotModified(reply: FastifyReply, capture: RawCapture): Promise<FastifyReply> {
  await requireStillShown(reply.request, capture);
  await capture[Symbol.asyncDispose]();
  reply.code(304);
  return reply.request.method === "HEAD" ? sendHeadOnly(reply) : reply.send();
}
