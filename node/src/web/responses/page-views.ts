/** Counts the archived pages that readers open. */
import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import { isRedirect } from "../../model/captures/is-redirect.ts";

/** @param onLookup - set on the listener of quality checks and thumbnails, which has no readers */
export function countPageView(
  request: FastifyRequest,
  { collection, status, isPage }: { readonly collection: string; readonly status: number; readonly isPage: boolean },
  { access, onLookup }: { readonly access: AccessPolicy; readonly onLookup?: unknown },
): void {
  if (!isPage || onLookup !== undefined || request.method === "HEAD" || isRedirect({ status })) return;
  request.server.metrics.pageViewed(collection, () => access.isPublic({ collections: [collection] }));
}
