/** What was left out of each URL of a run, and the totals of each kind, in the database of the crawl. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import {
  type CrawlReport,
  CUT_SHORT,
  type OmissionKind,
  type ReportedOmission,
  WITHOUT_LOSS,
} from "../report/crawl-report.ts";
import type { Omission } from "../report/omissions.ts";
import { withoutSessions } from "../report/reported-urls.ts";

/**
 * Not a migration, so that an earlier version can still open the database. `run` is the start of the run, because that
 * version leaves the rows when it begins the next one. `continued`: how often the URL was captured again.
 * A name is stored once for its host, with the last page that had it.
 */
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS page_omissions (
    page INTEGER NOT NULL, kind TEXT NOT NULL, example TEXT NOT NULL, documents INTEGER NOT NULL, links INTEGER NOT NULL,
    detail TEXT, continued INTEGER NOT NULL, run INTEGER NOT NULL, PRIMARY KEY (page, kind)
  ) WITHOUT ROWID;
  CREATE INDEX IF NOT EXISTS omission_kinds ON page_omissions (kind, page);
  CREATE TABLE IF NOT EXISTS omitted_names (
    host TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, page INTEGER NOT NULL, run INTEGER NOT NULL,
    PRIMARY KEY (host, kind, name)
  ) WITHOUT ROWID;
  CREATE INDEX IF NOT EXISTS omitted_name_pages ON omitted_names (page);
  DELETE FROM omitted_names WHERE run IS NOT (SELECT begun_ms FROM run);
  DELETE FROM page_omissions WHERE run IS NOT (SELECT begun_ms FROM run)`;

/** SQL. The owner of the crawl has chosen its depth, and a page at that depth lacks nothing. */
export const IS_LISTED = "kind <> 'depth' AND run = (SELECT begun_ms FROM run)";
const IS_LACK = `kind NOT IN ('${WITHOUT_LOSS.join("', '")}') AND ${IS_LISTED}`;
const IS_CUT_SHORT = `kind IN ('${CUT_SHORT.join("', '")}')`;
/** SQL for the ids of URLs. */
export const INCOMPLETE_IDS = `SELECT page FROM page_omissions WHERE ${IS_LACK}`;
const CUT_SHORT_IDS = `SELECT page FROM page_omissions WHERE ${IS_CUT_SHORT}`;
/** SQL conditions for the URLs of one site, which are few among all. */
const IS_URL_INCOMPLETE = `EXISTS (${INCOMPLETE_IDS} AND page = urls.id)`;
export const IS_URL_CUT_SHORT = `EXISTS (${CUT_SHORT_IDS} AND page = urls.id)`;
export const IS_URL_QUEUE_FULL = `EXISTS (${INCOMPLETE_IDS} AND page = urls.id AND kind = 'queue-full')`;

/** Each time that a page is continued, its budgets grow by this factor. */
const BUDGET = { growth: 4, most: 64 };

type Row = Readonly<Record<string, unknown>>;

/** The caller provides the transaction. */
export class PageOmissions {
  readonly #database: DatabaseSync;

  constructor(database: DatabaseSync) {
    this.#database = database;
    database.exec(SCHEMA);
  }

  clear(): void {
    this.#database.exec("DELETE FROM omissions; DELETE FROM page_omissions; DELETE FROM omitted_names");
  }

  /** Replaces what an earlier capture of the URL in this run left out. */
  record({ id, url }: { readonly id: number; readonly url: string }, omissions: readonly Omission[]): void {
    const before = this.#sql("DELETE FROM page_omissions WHERE page = ? RETURNING *").all(id);
    for (const { kind, example, documents, links } of before.map(omissionOf)) {
      this.#count({ kind, example, documents: -documents, links: -links });
    }
    if (before.length > 0) this.#sql("DELETE FROM omitted_names WHERE page = ?").run(id);
    for (const { kind, names = [] } of omissions) {
      const keep = this.#sql(
        "INSERT OR REPLACE INTO omitted_names SELECT host, :kind, :name, urls.id, begun_ms FROM urls, run WHERE urls.id = :id",
      );
      for (const name of names) keep.run({ kind, name, id });
    }
    const continued = Number(before[0]?.["continued"] ?? 0);
    for (const [kind, all] of Map.groupBy(omissions, (omission) => omission.kind)) {
      const urls = new Set(all.map((omission) => omission.url ?? url));
      const [example = url] = urls;
      const sum = { kind, example, documents: urls.size, links: all.reduce((total, { links }) => total + links, 0) };
      this.#count(sum);
      this.#sql(
        `INSERT INTO page_omissions
         SELECT :id, :kind, :example, :documents, :links, :detail, :continued, begun_ms FROM run`,
      ).run({ ...sum, id, continued, detail: all.find(({ detail }) => detail !== undefined)?.detail ?? null });
    }
  }

  /** Adds a kind that the URL does not have yet, and keeps its others. */
  add({ id, url }: { readonly id: number; readonly url: string }, kind: OmissionKind, detail: string): void {
    this.#count({ kind, example: url, documents: 1, links: 0 });
    this.#sql(
      `INSERT INTO page_omissions SELECT :id, :kind, :url, 1, 0, :detail,
       coalesce((SELECT max(continued) FROM page_omissions WHERE page = :id), 0), begun_ms FROM run`,
    ).run({ id, kind, url, detail });
  }

  removeAll(kind: OmissionKind): void {
    for (const table of ["omissions", "page_omissions"]) this.#sql(`DELETE FROM ${table} WHERE kind = ?`).run(kind);
  }

  /** Takes back one name of a recorded omission. @param rest - absent: nothing is left of it */
  narrow(page: number, kind: OmissionKind, name: string, rest: Omission | undefined): void {
    const where = "WHERE page = :page AND kind = :kind";
    this.#sql(`DELETE FROM omitted_names ${where} AND name = :name`).run({ page, kind, name });
    if (rest !== undefined) {
      this.#sql(`UPDATE page_omissions SET detail = :detail ${where}`).run({ page, kind, detail: rest.detail ?? null });
      return;
    }
    const removed = this.#sql(`DELETE FROM page_omissions ${where} RETURNING *`).all({ page, kind }).map(omissionOf);
    for (const { example, documents, links } of removed)
      this.#count({ kind, example, documents: -documents, links: -links });
  }

  /** For the URLs that were cut short: those of a site, or all. */
  raiseBudgets(site?: string): void {
    const pages = site === undefined ? CUT_SHORT_IDS : `SELECT id FROM urls WHERE site = ? AND ${IS_URL_CUT_SHORT}`;
    const raise = this.#sql(`UPDATE page_omissions SET continued = continued + 1 WHERE page IN (${pages})`);
    raise.run(...(site === undefined ? [] : [site]));
  }

  /** The factor for the times and numbers that the browser may spend on a page. */
  budgetOf(id: number): number {
    const row = this.#sql("SELECT continued FROM page_omissions WHERE page = ?").get(id);
    return Math.min(BUDGET.most, BUDGET.growth ** Number(row?.["continued"] ?? 0));
  }

  report(): Pick<CrawlReport, "omissions" | "incomplete" | "cutShort"> {
    const first = this.#sql("SELECT example, detail FROM page_omissions WHERE kind = ? ORDER BY page LIMIT 1");
    const omissions = this.#sql("SELECT * FROM omissions WHERE documents > 0 ORDER BY kind")
      .all()
      .map((row) => omissionOf({ ...row, ...first.get(String(row["kind"])) }));
    if (omissions.length === 0) return {};
    const pagesIn = (ids: string) => Number(this.#sql(`SELECT count(DISTINCT page) AS n FROM (${ids})`).get()?.["n"]);
    const [incomplete, cutShort] = [pagesIn(INCOMPLETE_IDS), pagesIn(CUT_SHORT_IDS)];
    return { omissions, ...(incomplete > 0 && { incomplete }), ...(cutShort > 0 && { cutShort }) };
  }

  #count(omission: Omit<ReportedOmission, "detail">): void {
    this.#sql(
      `INSERT INTO omissions VALUES (:kind, :example, :documents, :links)
       ON CONFLICT (kind) DO UPDATE SET documents = documents + excluded.documents, links = links + excluded.links`,
    ).run(omission);
  }

  #sql(text: string) {
    return prepared(this.#database, text);
  }
}

/** Earlier versions kept only the totals, and the database of a crawl that has ended is not changed. */
export const hasPageOmissions = (database: DatabaseSync): boolean =>
  prepared(database, "SELECT 1 FROM sqlite_schema WHERE name = 'page_omissions'").get() !== undefined;

/** The number of URLs of one seed or one site of which something was left out. */
export function countIncomplete(
  database: DatabaseSync,
  column: "seed" | "site",
  value: number | string,
  which = IS_URL_INCOMPLETE,
): number {
  const count = `SELECT count(*) AS n FROM urls WHERE ${column} = ? AND ${which}`;
  return Number(prepared(database, count).get(value)?.["n"]);
}

export function omissionsOfPage(database: DatabaseSync, id: number): readonly ReportedOmission[] {
  return prepared(database, `SELECT * FROM page_omissions WHERE page = ? AND ${IS_LISTED}`).all(id).map(omissionOf);
}

function omissionOf({ kind, documents, links, example, detail }: Row): ReportedOmission {
  return {
    kind: kind as OmissionKind,
    documents: Number(documents),
    links: Number(links),
    example: withoutSessions(String(example)),
    ...(typeof detail === "string" && { detail: withoutSessions(detail) }),
  };
}
