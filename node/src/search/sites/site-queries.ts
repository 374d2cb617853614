/** Sorts, filters and pages through the stored sites of a collection. */
import type { DatabaseSync } from "node:sqlite";
import type { FoundSite, SiteListing, SiteOrder, SiteQuery } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import { plainHost, type SiteNote } from "../../contract/settings/sites.ts";
import { folded, listedSite, type SiteId, summaryOf } from "./site-rows.ts";

const ORDERS: Readonly<Record<SiteOrder, string>> = {
  featured: "featured DESC, captures DESC",
  title: "name",
  captures: "captures DESC",
  newest: "last DESC",
  oldest: "first",
};
const MAX_WORDS = 6;

const listedIn = (order: SiteOrder): string =>
  `FROM sites INDEXED BY sites_by_${order} WHERE collection = ? AND listed = 1`;

export function listSites(
  database: DatabaseSync,
  collection: string,
  { sort = "featured", q = "", year, offset = 0, limit }: SiteQuery,
  notes: ReadonlyMap<string, SiteNote>,
): Omit<SiteListing, "isUpdating"> {
  const words = wordsOf(q);
  const years = year === undefined ? [] : [String(year)];
  const filters = [...words.map(() => " AND instr(words, ?)"), ...years.map(() => " AND instr(years, ?)")];
  const from = listedIn(sort) + filters.join("");
  const values = [collection, ...words, ...years];
  const keys = prepared(database, `SELECT site ${from} ORDER BY ${ORDERS[sort]}, site LIMIT ? OFFSET ?`)
    .all(...values, limit, offset)
    .map((row) => String(row["site"]));
  const isLastPage = keys.length < limit && (keys.length > 0 || offset === 0);
  const count = () => Number(prepared(database, `SELECT count(*) AS total ${from}`).get(...values)?.["total"]);
  const sites = keys.flatMap((site) => {
    const summary = summaryOf(database, { collection, site });
    return summary === undefined ? [] : listedSite(summary, notes.get(site));
  });
  return { sites, total: isLastPage ? offset + keys.length : count(), period: periodOf(database, collection) };
}

/** The longest first, because they exclude most. Of a URL, only the host counts. */
function wordsOf(q: string): readonly string[] {
  const words = folded(q)
    .split(/\s+/)
    .map((word) => plainHost(word.replace(/^https?:\/\/([^/]*).*/, "$1")));
  return [...new Set(words)]
    .filter((word) => word !== "")
    .sort((a, b) => b.length - a.length)
    .slice(0, MAX_WORDS);
}

function periodOf(database: DatabaseSync, collection: string): SiteListing["period"] {
  const yearOf = (column: string, order: SiteOrder) => {
    const sql = `SELECT ${column} / 10000000000 AS year ${listedIn(order)} ORDER BY ${ORDERS[order]} LIMIT 1`;
    return prepared(database, sql).get(collection)?.["year"];
  };
  const from = yearOf("first", "oldest");
  return from === undefined ? undefined : { from: Number(from), to: Number(yearOf("last", "newest")) };
}

export function findSite(database: DatabaseSync, id: SiteId, note: SiteNote | undefined): FoundSite["site"] {
  const sql = "SELECT 1 FROM sites WHERE collection = :collection AND site = :site AND listed = 1";
  const summary = prepared(database, sql).get(id) && summaryOf(database, id);
  return summary && { ...listedSite(summary, note), ...summary.details };
}
