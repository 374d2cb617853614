/**
 * Lists the addresses of a site that answered a run with an error. They are read from the run's captures and are not kept in the
 * site's history, so that a takedown hides them and an erasure removes them.
 */
import type { ViewReader } from "../../archive/reader.ts";
import { type Site, siteFinder } from "../../contract/collections/site-address.ts";
import { timestampOf } from "../../model/captures/timestamp.ts";
import type { SiteRun } from "../../model/sites/site-history.ts";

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

/** The first failed addresses of a run, in the order of their keys. A request without a response has no capture, and is missing. */
export async function failedAddresses(
  view: Pick<ViewReader, "cdx">,
  site: Site,
  { begunMs, endedMs }: Pick<SiteRun, "begunMs" | "endedMs">,
  signal: AbortSignal,
): Promise<readonly FailedAddress[]> {
  const query = new URLSearchParams({
    url: `${site.host}${site.path?.replace(/\/?(?:\?.*)?$/, "") ?? "/"}`,
    matchType: "prefix",
    from: timestampOf(new Date(begunMs)),
    to: timestampOf(new Date(endedMs)),
    filter: "~status:[45]..",
    output: "json",
    limit: String(MAX_ROWS),
  });
  const { lines } = await view.cdx(query, signal);
  const rows: string[] = [];
  for await (const text of lines) rows.push(...text.split("\n").filter(Boolean));
  const siteOf = siteFinder([site]);
  const failed = rows
    .map((row) => JSON.parse(row) as Record<keyof FailedAddress, string>)
    .filter(({ url }) => siteOf(url) !== undefined && !GUESSED.test(url))
    .map(({ url, status, timestamp }) => [url, { url, status: Number(status), timestamp }] as const);
  return [...new Map(failed).values()].slice(0, MAX_ADDRESSES);
}
