/** The view for a request that can be passed on to Memento and CDX archives. */
import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { View } from "../../archive/services/view.ts";
import { FORWARDED_LOOKUP_HEADER } from "../../contract/replay-path.ts";
import type { CallerOf } from "./authenticate.ts";

/** @throws {AccessError} as `AccessPolicy.view` */
export function requestedView(
  request: FastifyRequest,
  name: string,
  { access, callerOf }: { readonly access: AccessPolicy; readonly callerOf: CallerOf },
): View {
  const view = access.view(callerOf(request), name);
  return request.headers[FORWARDED_LOOKUP_HEADER] === undefined ? view : withoutOtherArchives(view);
}

export function withoutOtherArchives({ otherArchives: _otherArchives, ...view }: View): View {
  return view;
}
