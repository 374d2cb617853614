/**
 * What an entry in a list of sites stands for: a host, or a path on it with everything below. Like all sort keys, that
 * of a site ignores the scheme, `www.`, case and a trailing slash. Pure.
 */
import { surt } from "../../captures/surt.ts";
import type { SiteSummary } from "../../services/site-summaries.ts";
import { type KeyRange, keysBeginning } from "../key-ranges.ts";

/** People copy a site's address from the browser, which often shows the file name of its start page. */
const START_PAGE = /(?<=\/)(?:index|default)\.(?:s?html?|php|aspx?|jsp)$/i;

/** A site of which another site only embeds an image or a script is not archived. */
const DOCUMENT = /^(?:text\/html|application\/xhtml\+xml|application\/pdf)$/i;

export const withoutStartPage = (url: string): string => (url.includes("?") ? url : url.replace(START_PAGE, ""));

export const siteKeyOf = (url: string): string => surt(withoutStartPage(url));

/** @param mime - of the first successful capture of `urlkey` that is not a revisit */
export function isPageOf(key: string, urlkey: string, mime: string): boolean {
  // Crawlers fetch robots.txt wherever they go, and many servers answer with a page.
  return urlkey === key || (DOCUMENT.test(mime) && !urlkey.endsWith(")/robots.txt"));
}

/** @param type - of the WARC record */
export function isSuccess(type: string, status: number): boolean {
  if (type === "metadata") return false;
  return (status >= 200 && status < 300) || (status === 304 && type === "revisit");
}

/** In ascending order. `/blog` does not include `/blogroll`, and a URL with a query stands only for itself. */
export function rangesOfSite(key: string): readonly KeyRange[] {
  const itself = { keyFrom: key, keyTo: `${key} ` };
  if (key.includes("?")) return [itself];
  return key.endsWith("/") ? [keysBeginning(key)] : [itself, keysBeginning(`${key}/`), keysBeginning(`${key}?`)];
}

export function isOfSite(key: string, urlkey: string): boolean {
  return rangesOfSite(key).some(({ keyFrom, keyTo }) => urlkey >= keyFrom && urlkey < keyTo);
}

/** @param captures - of the pages of one site */
export function summaryOf(captures: readonly { urlkey: string; timestamp: string }[], more: boolean): SiteSummary {
  let newest = "";
  for (const { timestamp } of captures) if (timestamp > newest) newest = timestamp;
  const pages = new Set(captures.map(({ urlkey }) => urlkey)).size;
  return { pages, ...(pages > 0 && { newest }), ...(more && { more }) };
}
