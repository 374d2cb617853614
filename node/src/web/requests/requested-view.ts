/** The view for a request that can be passed on to Memento and CDX archives. */
import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { View } from "../../archive/services/view.ts";
import { FORWARDED_LOOKUP_HEADER, PEER_ARCHIVES } from "../../contract/replay-path.ts";
import type { CallerOf } from "./authenticate.ts";
import type { SiteHosts } from "./site-request.ts";

interface ViewOptions {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly sites?: SiteHosts | undefined;
}

/** @throws {AccessError} as `AccessPolicy.view` */
export function requestedView(request: FastifyRequest, name: string, options: ViewOptions): View {
  const view = options.access.view(options.callerOf(request), name);
  if (view.otherArchives === undefined) return view;
  const isForwarded = request.headers[FORWARDED_LOOKUP_HEADER] !== undefined;
  return isForwarded || isFromRestrictedSite(request, options) ? withoutOtherArchives(view) : view;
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

export function withoutOtherArchives({ otherArchives: _otherArchives, ...view }: View): View {
  return view;
}
