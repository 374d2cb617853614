/** Finds the pages of a site in the response of a peer's CDX server, for releases that cannot summarise sites. Pure. */
import Type from "typebox";
import { isOfSite, isPageOf, isSuccess, withoutStartPage } from "../../archive/catalog/sites/site-keys.ts";
import { withScheme } from "../../contract/with-scheme.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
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
const MAX_ROWS = 2_000;
const FIELDS = ["urlkey", "timestamp", "original", "mimetype", "statuscode", "method"];
const REVISIT = "warc/revisit";
const ABSENT = "-";

const Text = Type.String();
/** The first row names the columns. */
const isTable = lazyValidator(Type.Array(Type.Tuple([Text, Text, Text, Text, Text, Text]), { maxItems: MAX_ROWS + 1 }));

export function cdxPathOf({ site, key }: ListedSite, collections: readonly string[]): string {
  const isExact = key.includes("?");
  const url = withoutStartPage(withScheme(site));
  const query = new URLSearchParams({
    // With its last character, the prefix would not include the address itself.
    url: isExact ? url : url.replace(/\/?\??$/, ""),
    matchType: isExact ? "exact" : "prefix",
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
    isGet: method === ABSENT || method === "GET",
    isGood: isSuccess(mime === REVISIT ? "revisit" : "response", status === ABSENT ? 200 : Number(status)),
  }));
  if (!rows.every(({ timestamp }) => /^\d{14}$/.test(timestamp))) return undefined;
  const successes = rows.filter(({ urlkey, isGet, isGood }) => isGet && isGood && isOfSite(key, urlkey));
  const captures = [...Map.groupBy(successes, ({ urlkey }) => urlkey)].flatMap(([urlkey, versions]) => {
    const first = versions.find(({ mime }) => mime !== REVISIT);
    return first !== undefined && isPageOf(key, urlkey, first.mime) ? versions : [];
  });
  return { captures, more: rows.length >= MAX_ROWS };
}
