/** Builds the elements that are inserted at the start of a page that is shown on its own host. */
import { type SiteSpace, type SiteView, siteLabel } from "../../contract/site-host.ts";
import type { PageLocation } from "../rewriting/archived-addresses.ts";
import { inPageScript } from "../rewriting/first-markup.ts";
import { de } from "./toolbar.de.ts";
import { en } from "./toolbar.en.ts";

const siteScript = inPageScript(
  ["hosts", "links", "messages", "frames", "time", "toolbar"].map(
    (part) => new URL(`./in-site-${part}.js`, import.meta.url),
  ),
);

export function siteMarkup(
  { collection, timestamp: capturedAt, url }: PageLocation,
  { space, timestamp, origin }: SiteView,
  cookies: readonly string[],
): string {
  // Browsers do not shorten names themselves, so the page gets that of its own site.
  const own = { origin, label: siteLabel({ collection, timestamp, origin }) };
  const texts = { en, de };
  return siteScript({ collection, timestamp, capturedAt, url, own, space, cookies, texts, policy: framePolicy(space) });
}

/**
 * For frames that no service worker controls. It must come first, because browsers ignore it once the body has started.
 */
export function policyMarkup(space: SiteSpace): string {
  return `<meta http-equiv="Content-Security-Policy" content="${framePolicy(space)}">`;
}

/** Such a frame may load from the hosts of archived sites, but not from the live web. */
function framePolicy({ scheme, domain, archive }: SiteSpace): string {
  const sites = `${scheme}//*.${domain}`;
  return `default-src ${sites} data: blob: 'unsafe-inline' 'unsafe-eval'; frame-src ${sites} ${archive} blob:`;
}
