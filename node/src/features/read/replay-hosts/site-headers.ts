/**
 * Builds the headers of a capture for the service worker of an archived site. They are sent with a prefix, which the
 * worker removes. Without it they would apply to the worker's request instead of the page. Pure.
 */
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { type ArchivedSite, policySource, type SiteSpace, siteAddress } from "../../../model/replay/site-host.ts";
import { bodyHeaders, otherFields, PREFIX } from "../../../web/responses/capture-headers.ts";
import { type Header, needed, withinBudget } from "../../../web/responses/header-budget.ts";

/**
 * These headers would be wrong for the worker's response, load from the live web, or report to it. The page's own
 * policies would prevent it from being shown in the archive.
 */
const OMITTED =
  /^(?:access-control-|connection$|content-encoding$|content-length$|content-range$|content-security-policy|cross-origin-|document-policy|keep-alive$|link$|nel$|origin-agent-cluster$|permissions-policy|refresh$|report|set-cookie|speculation-rules$|strict-transport-security$|transfer-encoding$|x-frame-options$)/i;

export function siteHeaders(capture: RawCapture, space: SiteSpace): readonly Header[] {
  const ofBody = bodyHeaders(capture);
  const coding = ofBody.find(([name]) => name.toLowerCase() === "content-encoding");
  const length = coding === undefined ? capture.length : capture.compressed?.originalLength;
  return withinBudget([
    ...needed("required", prefixed(ofBody)),
    ...needed("optional", prefixed(otherFields(capture))),
    ...needed("required", [
      ...(coding === undefined ? [] : [coding]),
      ...(length !== undefined ? [[`${PREFIX}Content-Length`, String(length)] as const] : []),
      [`${PREFIX}Content-Security-Policy`, sitePolicy(space)],
      [`${PREFIX}Referrer-Policy`, "strict-origin-when-cross-origin"],
      [`${PREFIX}X-DNS-Prefetch-Control`, "off"],
    ]),
  ]);
}

function prefixed(fields: readonly Header[]): readonly Header[] {
  return fields.filter(([name]) => !OMITTED.test(name)).map(([name, value]) => [PREFIX + name, value]);
}

/**
 * The service worker intercepts HTTP requests to any host. Whatever bypasses it is blocked: frames, forms and embedded
 * documents of the live web, and sockets.
 */
export function sitePolicy(space: SiteSpace): string {
  const sites = `${policySource(space)} ${space.archive}`;
  return [
    "default-src http: https: data: blob: 'unsafe-inline' 'unsafe-eval'",
    // `data:` is not allowed, because no service worker controls such a document.
    `frame-src ${sites} blob:`,
    `object-src ${sites} blob:`,
    `form-action ${sites}`,
  ].join("; ");
}

/**
 * The target of a redirect. A page moves to the host of the other site; other resources go through the service worker
 * again.
 */
export function siteTarget(
  { status, headers, url }: RawCapture,
  { site, space, isPage }: { readonly site: ArchivedSite; readonly space: SiteSpace; readonly isPage: boolean },
): string | undefined {
  const location = headers.find(([name]) => name.toLowerCase() === "location")?.[1];
  const target = location === undefined || status < 300 || status > 399 ? null : URL.parse(location, url);
  if (target === null || !/^https?:$/.test(target.protocol)) return undefined;
  return isPage ? siteAddress(space, site, target) : target.href;
}
