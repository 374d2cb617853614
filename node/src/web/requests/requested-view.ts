/** Opens the view that a request reads. */

import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { ReaderFor, ViewReader } from "../../archive/reader.ts";
import { FORWARDED_LOOKUP_HEADER, PEER_ARCHIVES } from "../../contract/collections/replay-path.ts";
import { rememberView } from "../responses/missing-archives.ts";
import { whileAllowed } from "../responses/running-permission.ts";
import type { CallerOf } from "./authenticate.ts";
import type { SiteHosts } from "./site-request.ts";

export interface ViewOptions {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly readerFor: ReaderFor;
  /** The hosts on which this listener serves archived sites; absent if it serves none. */
  readonly sites?: SiteHosts | undefined;
  /** For listeners that must see every request. */
  readonly forbidsCaching?: boolean;
  /** Deadline for lookups and searches, in milliseconds. Sending a capture has none. */
  readonly deadlineMs: number;
}

/**
 * A streamed response ends when the view gets a new restriction. Memento and CDX archives are left out if the request
 * comes from one of them, or from a restricted page.
 *
 * @param name - as for `Reader.view`, or the names for `Reader.collections`
 * @throws {AccessError}
 */
export function requestedView(
  request: FastifyRequest,
  name: string | readonly string[],
  options: ViewOptions,
): ViewReader {
  const { access, callerOf } = options;
  const reader = options.readerFor(callerOf(request));
  const view = typeof name === "string" ? reader.view(name) : reader.collections(name);
  rememberView(request, view);
  whileAllowed(request, { access, callerOf, collections: view.collections, hasNewRestriction: view.hasNewRestriction });
  if (!view.mayAskOtherArchives) return view;
  const isForwarded = request.headers[FORWARDED_LOOKUP_HEADER] !== undefined;
  return isForwarded || isFromRestrictedSite(request, options) ? view.narrowed({ otherArchives: undefined }) : view;
}

/** The host of an archived site names its collection. The replay host shows only public ones. */
function isFromRestrictedSite({ headers }: FastifyRequest, { access, sites }: ViewOptions): boolean {
  const host = URL.parse(headers.referer ?? "")?.host;
  const space = sites?.spaceOf(host);
  if (space === undefined || space.isShared === true) return false;
  // A shortened name may be unknown to this pod.
  const collection = sites?.requested(host)?.site.collection;
  if (collection === undefined || collection === PEER_ARCHIVES) return true;
  return !access.spansArchives(collection) && !access.isPublic({ collections: [collection] });
}
