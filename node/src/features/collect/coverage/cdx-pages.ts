/** Finds the pages of a site in the response of a CDX server, for archives that cannot summarise sites. Pure. */

import Type from "typebox";
import { isContent } from "../../../archive/captures/record-class.ts";
import { isOfSite, isPageOf, withoutStartPage } from "../../../archive/catalog/sites/site-keys.ts";
import { withScheme } from "../../../model/input/with-scheme.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import type { ListedSite } from "./site-list.ts";

export interface IndexedCapture {
  readonly urlkey: string;
  readonly timestamp: string;
  readonly url: string;
}

export interface IndexedPages {
  readonly captures: readonly IndexedCapture[];
  /** The peer has further captures, which were not read. */
  readonly more: boolean;
}

/** The query has no filter, so that this also limits the work of the peer. */
export const MAX_ROWS = 2_000;
const FIELDS = ["urlkey", "timestamp", "original", "mimetype", "statuscode", "method"];
/** CDX does not list the type of a record, but these media types imply it. */
const RECORD_TYPES: ReadonlyMap<string, string> = new Map([
  ["warc/revisit", "revisit"],
  ["text/anvl", "metadata"],
]);
const ABSENT = "-";

const Text = Type.String();
/** The first row names the columns. */
const isTable = lazyValidator(Type.Array(Type.Tuple([Text, Text, Text, Text, Text, Text]), { maxItems: MAX_ROWS + 1 }));

export function siteQueryOf({ site, key }: ListedSite): { readonly url: string; readonly match: "exact" | "prefix" } {
  const url = withoutStartPage(withScheme(site));
  // With its last character, the prefix would not include the address itself.
  return key.includes("?") ? { url, match: "exact" } : { url: url.replace(/\/?\??$/, ""), match: "prefix" };
}

export function cdxPathOf(site: ListedSite, collections: readonly string[]): string {
  const { url, match } = siteQueryOf(site);
  const query = new URLSearchParams({
    ...{ url, matchType: match },
    ...{ output: "json", fl: FIELDS.join(","), limit: String(MAX_ROWS) },
  });
  for (const name of collections) query.append("collection", name);
  return `/cdx/search/cdx?${query.toString()}`;
}

/** @returns `undefined` if the response is invalid */
export function pagesIn(response: unknown, key: string): IndexedPages | undefined {
  if (!isTable(response)) return undefined;
  const rows = response.slice(1).map(([urlkey, timestamp, url, mime, status, method]) => ({
    ...{ urlkey, timestamp, url, mime },
    status: status === ABSENT ? undefined : Number(status),
    isGet: method === ABSENT || method === "GET",
  }));
  if (!rows.every(({ timestamp }) => /^\d{14}$/.test(timestamp))) return undefined;
  return {
    captures: pagesAmong(
      rows.filter(({ isGet }) => isGet),
      key,
    ),
    more: rows.length >= MAX_ROWS,
  };
}

/** The successful captures of the pages of a site. @param rows - in the order of the index */
export function pagesAmong(
  rows: readonly (IndexedCapture & { readonly mime: string; readonly status: number | undefined })[],
  key: string,
): readonly IndexedCapture[] {
  const typed = (row: (typeof rows)[number]) => ({ ...row, type: RECORD_TYPES.get(row.mime) ?? "response" });
  const successes = rows.filter((row) => isContent(typed(row)) && isOfSite(key, row.urlkey));
  return [...Map.groupBy(successes, ({ urlkey }) => urlkey).values()].flatMap((versions) => {
    const first = versions.map(typed).find(({ type }) => type !== "revisit");
    return first !== undefined && isPageOf(key, first) ? versions : [];
  });
}
