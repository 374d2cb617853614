/**
 * What an entry in a list of sites stands for: a host, or a path on it with everything below. Like all sort keys, that
 * of a site ignores the scheme, `www.`, case and a trailing slash. Pure.
 */
import { type ClassifiedFields, classOf, isHtml } from "../../captures/record-class.ts";
import { surt } from "../../captures/surt.ts";
import type { SiteSummary } from "../../services/site-summaries.ts";
import { type KeyRange, keysBeginning } from "../key-ranges.ts";

/** People copy a site's address from the browser, which often shows the file name of its start page. */
const START_PAGE = /(?<=\/)(?:index|default)\.(?:s?html?|php|aspx?|jsp)$/i;

export const withoutStartPage = (url: string): string => (url.includes("?") ? url : url.replace(START_PAGE, ""));

export const siteKeyOf = (url: string): string => surt(withoutStartPage(url));

/**
 * The format of a page that counts for its site; `undefined` for any other record. A site of which another site only
 * embeds a file is not archived, and many such files claim to be plain text.
 */
export function sitePageFormat(record: ClassifiedFields): "html" | "pdf" | undefined {
  if (classOf(record) !== "page") return undefined;
  if (isHtml(record.mime)) return "html";
  return record.mime.toLowerCase() === "application/pdf" ? "pdf" : undefined;
}

/** @param first - the first capture of its key that has content and is not a revisit */
export function isPageOf(key: string, first: ClassifiedFields & { readonly urlkey: string }): boolean {
  return first.urlkey === key || sitePageFormat(first) !== undefined;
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
