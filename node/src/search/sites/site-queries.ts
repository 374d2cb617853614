/** Sorts, filters and pages through the stored sites of a collection. */

import type { DatabaseSync } from "node:sqlite";
import type { SiteListing, SiteQuery } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import type { Site } from "../../contract/collections/site-address.ts";
import { plainHost, type SiteNote } from "../../contract/settings/sites.ts";
import type { SiteOrder } from "../../model/sites/site-orders.ts";
import type { PickedSite } from "./best-sites.ts";
import { continuedSites } from "./continued-sites.ts";
import { listedSite, type SiteCard } from "./site-card.ts";
import { rowKeyOf } from "./site-layout.ts";
import { cardOf, folded } from "./site-rows.ts";

const ORDERS: Readonly<Record<SiteOrder, string>> = {
  featured: "featured DESC, captures DESC",
  title: "name",
  captures: "captures DESC",
  newest: "last DESC",
  oldest: "first",
};
/** Further words share one slower test, so that there are few different statements. */
const SEPARATE_WORDS = 4;
const HAS_ALL_WORDS = " AND NOT EXISTS (SELECT 1 FROM json_each(?) WHERE instr(words, value) = 0)";
const IS_NOT_AMONG = " AND site NOT IN (SELECT value FROM json_each(?))";
const UNFILTERED_TOTAL = `SELECT listed - (SELECT count(*) FROM sites WHERE collection = :collection AND +listed = 1
  AND site IN (SELECT value FROM json_each(:continued))) AS n FROM totals WHERE collection = :collection`;
const MAX_TOTALS = 1_000;

/** How often a page is read again to fill the places of cards that no longer belong on it. */
const REFILLS = 3;
/** Cards before the requested ones that a filter trims. */
const MAX_TRIMMED = 1_000;

export interface ListSource {
  readonly database: DatabaseSync;
  readonly collection: string;
  readonly notes: ReadonlyMap<string, SiteNote>;
  /** Present while stored cards may name hidden captures. It removes them from one card, which must precede each use. */
  readonly trim?: ((site: string) => void) | undefined;
}

const listedIn = (order: SiteOrder): string =>
  `FROM sites INDEXED BY sites_by_${order} WHERE collection = ? AND listed = 1`;

export function listSites(
  source: ListSource,
  { sort = "featured", q = "", year, offset = 0, limit }: SiteQuery,
): Omit<SiteListing, "isUpdating"> {
  const { database, collection, notes, trim } = source;
  const all = wordsOf(q);
  const words = all.slice(0, SEPARATE_WORDS);
  const further = all.length > words.length ? [JSON.stringify(all.slice(words.length))] : [];
  const years = year === undefined ? [] : [String(year)];
  const filters = [...words.map(() => " AND instr(words, ?)"), ...years.map(() => " AND instr(years, ?)")];
  // A filter may match only the earlier address or its years, so it shows that address as a card of its own.
  const continued = filters.length > 0 ? [] : continuedSites(notes, (site) => isListed(source, site));
  const merged = continued.length > 0 ? [JSON.stringify(continued)] : [];
  const conditions = [...merged.map(() => IS_NOT_AMONG), ...filters, ...further.map(() => HAS_ALL_WORDS)].join("");
  const values = [collection, ...merged, ...words, ...years, ...further];
  const from = listedIn(sort) + conditions;
  const count = (): number =>
    filters.length > 0 ? filteredTotal(database, from, values) : unfilteredTotal(source, continued);
  const selection = { from, values, count, order: `${ORDERS[sort]}, site`, offset, limit };
  const isKept = (site: string): boolean => {
    trim?.(site);
    const sql = `SELECT 1 FROM sites WHERE collection = ? AND listed = 1${conditions} AND site = ?`;
    return prepared(database, sql).get(...values, site) !== undefined;
  };
  const { keys, total } =
    trim === undefined ? pageOf(database, selection) : trimmedPage(database, selection, isKept, filters.length > 0);
  const sites = keys.flatMap((site) => {
    const card = cardOf(database, { collection, site });
    return card === undefined ? [] : listedSite(card, notes.get(site));
  });
  return { sites, total, period: trim === undefined ? periodOf(database, collection) : periodAmong(sites) };
}

/** A filter may match the title of a hidden capture, so its total and its offset count only cards that were trimmed. */
function trimmedPage(
  database: DatabaseSync,
  selection: Selection,
  isKept: (site: string) => boolean,
  isFiltered: boolean,
): { keys: readonly string[]; total: number } {
  const skipped = isFiltered ? Math.min(selection.offset, MAX_TRIMMED) : 0;
  if (isFiltered && skipped < selection.offset) return { keys: [], total: 0 };
  const wanted = { ...selection, offset: selection.offset - skipped, limit: selection.limit + skipped };
  for (let refills = 0; ; refills += 1) {
    const { keys, total } = pageOf(database, wanted);
    const kept = keys.filter(isKept);
    if (kept.length < keys.length && refills < REFILLS) continue;
    return { keys: kept.slice(skipped), total: isFiltered ? kept.length : total };
  }
}

function periodAmong(sites: SiteListing["sites"]): SiteListing["period"] {
  const years = sites.flatMap(({ first, last }) => [first, last]).map((time) => Number(time.slice(0, 4)));
  return years.length === 0 ? undefined : { from: Math.min(...years), to: Math.max(...years) };
}

interface Selection {
  readonly from: string;
  readonly values: readonly string[];
  /** Gives the number of all rows. */
  readonly count: () => number;
  readonly order: string;
  readonly offset: number;
  readonly limit: number;
}

/** Skipping rows costs as much as counting them, so a page is read from the nearer end of the list. */
function pageOf(database: DatabaseSync, selection: Selection): { keys: readonly string[]; total: number } {
  const { from, values, order, offset, limit } = selection;
  const read = (by: string, count: number, skipped: number) =>
    prepared(database, `SELECT site ${from} ORDER BY ${by} LIMIT ? OFFSET ?`)
      .all(...values, count, skipped)
      .map((row) => String(row["site"]));
  if (offset === 0) {
    const keys = read(order, limit, 0);
    return { keys, total: keys.length < limit ? keys.length : selection.count() };
  }
  const total = selection.count();
  const count = Math.max(0, Math.min(limit, total - offset));
  const after = total - offset - count;
  if (offset <= after) return { keys: read(order, count, offset), total };
  const reversed = order.replace(/(\w+)( DESC)?/g, (_term, column: string, desc?: string) =>
    desc === undefined ? `${column} DESC` : column,
  );
  return { keys: read(reversed, count, after).reverse(), total };
}

function unfilteredTotal({ database, collection }: ListSource, continued: readonly string[]): number {
  const row = prepared(database, UNFILTERED_TOTAL).get({ collection, continued: JSON.stringify(continued) });
  return Number(row?.["n"] ?? 0);
}

const totals = new WeakMap<DatabaseSync, { readonly changes: unknown; readonly known: Map<string, number> }>();

/** Cached until a row changes. */
function filteredTotal(database: DatabaseSync, from: string, values: readonly string[]): number {
  const changes = prepared(database, "SELECT total_changes() AS changes").get()?.["changes"];
  const cached = totals.get(database);
  const isCurrent = cached !== undefined && cached.changes === changes && cached.known.size < MAX_TOTALS;
  const known = isCurrent ? cached.known : new Map<string, number>();
  totals.set(database, { changes, known });
  const key = JSON.stringify([from, values]);
  const total = known.get(key) ?? Number(prepared(database, `SELECT count(*) AS n ${from}`).get(...values)?.["n"]);
  known.set(key, total);
  return total;
}

/** The longest first, because they exclude most. Of a URL, only the host counts. */
function wordsOf(q: string): readonly string[] {
  const words = folded(q)
    .split(/\s+/)
    .map((word) => plainHost(word.replace(/^https?:\/\/([^/]*).*/, "$1")));
  return [...new Set(words)].filter((word) => word !== "").sort((a, b) => b.length - a.length);
}

function periodOf(database: DatabaseSync, collection: string): SiteListing["period"] {
  const yearOf = (column: string, order: SiteOrder) => {
    const sql = `SELECT ${column} / 10000000000 AS year ${listedIn(order)} ORDER BY ${ORDERS[order]} LIMIT 1`;
    return prepared(database, sql).get(collection)?.["year"];
  };
  const from = yearOf("first", "oldest");
  return from === undefined ? undefined : { from: Number(from), to: Number(yearOf("last", "newest")) };
}

/** The first of the wanted sites that are listed. */
export function pickSites(
  source: ListSource,
  { wanted, limit }: { readonly wanted: readonly Site[]; readonly limit?: number },
): readonly PickedSite[] {
  const picked: PickedSite[] = [];
  for (const [at, one] of wanted.entries()) {
    const site = rowKeyOf(one);
    const card = listedCard(source, site);
    if (card !== undefined) picked.push({ at, site: listedSite(card, source.notes.get(site)) });
    if (picked.length === limit) break;
  }
  return picked;
}

function isListed({ database, collection, trim }: ListSource, site: string): boolean {
  trim?.(site);
  const sql = "SELECT 1 FROM sites WHERE collection = ? AND site = ? AND listed = 1";
  return prepared(database, sql).get(collection, site) !== undefined;
}

export function listedCard(source: ListSource, site: string): SiteCard | undefined {
  return isListed(source, site) ? cardOf(source.database, { collection: source.collection, site }) : undefined;
}
