/**
 * Lists the addresses that answered a run of a site with an error. They are read from the run's captures and are not kept in the
 * site's history, so that a takedown hides them and an erasure removes them.
 */
import type { ViewReader } from "../../archive/reader.ts";
import { plainHost, siteFinder } from "../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../contract/collections/site-record.ts";
import { timestampOf } from "../../model/captures/timestamp.ts";
import type { SiteRun } from "../../model/sites/site-history.ts";
import { siteCrawlName } from "./site-crawl.ts";

const MAX_ADDRESSES = 20;
/** Some rows belong to a neighbour, such as `/club2` beside `/club/`, or repeat an address. */
const MAX_ROWS = 200;
/** Files that the crawler asks for although no page names them. */
const GUESSED = /\/(?:robots\.txt|favicon\.ico|sitemap[^/]*\.xml)$/;

export interface FailedAddress {
  readonly url: string;
  readonly status: number;
  /** Of the capture of the error, 14 digits. */
  readonly timestamp: string;
}

/**
 * The first failed addresses of a run within the site, and then those elsewhere, in the order of their keys. A request without a
 * response has no capture, and is missing.
 */
export async function failedAddresses(
  view: Pick<ViewReader, "cdx">,
  site: SiteRecord,
  { begunMs, endedMs, errorHosts = [] }: Pick<SiteRun, "begunMs" | "endedMs" | "errorHosts">,
  signal: AbortSignal,
): Promise<readonly FailedAddress[]> {
  const errorsBelow = async (url: string, filter?: string): Promise<readonly FailedAddress[]> => {
    const query = new URLSearchParams({
      url,
      matchType: "prefix",
      from: timestampOf(new Date(begunMs)),
      to: timestampOf(new Date(endedMs)),
      filter: "~status:[45]..",
      output: "json",
      limit: String(MAX_ROWS),
    });
    if (filter !== undefined) query.append("filter", filter);
    const { lines } = await view.cdx(query, signal);
    const rows: string[] = [];
    for await (const text of lines) rows.push(...text.split("\n").filter(Boolean));
    const failed = rows
      .map((row) => JSON.parse(row) as Record<keyof FailedAddress, string>)
      .filter((row) => !GUESSED.test(row.url))
      .map((row) => [row.url, { url: row.url, status: Number(row.status), timestamp: row.timestamp }] as const);
    return [...new Map(failed).values()];
  };
  const within = await errorsBelow(`${site.host}${site.path?.replace(/\/?(?:\?.*)?$/, "") ?? "/"}`);
  const elsewhere: FailedAddress[] = [];
  // Other crawls may have asked these hosts at the same time.
  for (const host of new Set(errorHosts.map(plainHost)))
    elsewhere.push(...(await errorsBelow(`${host}/`, `~filename:${siteCrawlName(site)}-`)));
  const siteOf = siteFinder([site]);
  return [
    ...within.filter(({ url }) => siteOf(url) !== undefined).slice(0, MAX_ADDRESSES),
    ...elsewhere.filter(({ url }) => siteOf(url) === undefined).slice(0, MAX_ADDRESSES),
  ];
}
