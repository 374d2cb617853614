/** Keeps the parts of each page of a site's run in the crawl's database, and measures the run's content when it has ended. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import type { PageParts } from "../../site-care/page-parts.ts";
import { MAX_COMPARED_PAGES, type MeasuredContent, measureContent } from "../../site-care/site-content.ts";
import type { ProblemKind } from "../report/crawl-report.ts";
import { IS_PAGE } from "./url-totals.ts";

/**
 * Created on demand, so that an earlier release can still open the database. `run` is the run's start time, and `id` that of
 * the URL. Only the first pages have `parts`.
 */
const TABLE = `CREATE TABLE IF NOT EXISTS page_parts (
  run INTEGER NOT NULL, id INTEGER NOT NULL, kind TEXT NOT NULL, digest TEXT NOT NULL, parts TEXT, PRIMARY KEY (run, id)
); CREATE INDEX IF NOT EXISTS compared_pages ON page_parts (run) WHERE parts NOT NULL`;
const OF_RUN = "page_parts JOIN run ON run = begun_ms JOIN urls ON urls.id = page_parts.id WHERE status = 200";
const IS_SHOWN = "coalesce(problem, 'not-shown') = 'not-shown'";

export function keepPageParts(database: DatabaseSync, id: number, page: PageParts): void {
  database.exec(TABLE);
  const readable = page.notice === undefined ? "page" : "notice";
  const other = page.leadsToLogin ? "to-login" : "document";
  const kind = page.details === undefined ? other : readable;
  prepared(
    database,
    `INSERT OR REPLACE INTO page_parts SELECT begun_ms, :id, :kind, :digest,
       iif((SELECT count(*) FROM page_parts WHERE run = begun_ms AND parts NOT NULL) < :most, :parts, NULL) FROM run`,
  ).run({
    ...{ id, kind, digest: page.digest, most: MAX_COMPARED_PAGES },
    parts: page.details === undefined ? null : JSON.stringify(page),
  });
}

export function contentOf(database: DatabaseSync): MeasuredContent {
  database.exec(TABLE);
  const count = (sql: string) => Number(prepared(database, `SELECT count${sql}`).get()?.["n"]);
  const rows = prepared(database, `SELECT parts FROM ${OF_RUN} AND ${IS_SHOWN} AND parts NOT NULL ORDER BY urls.id`);
  const picture = prepared(
    database,
    "SELECT digest FROM urls JOIN payloads ON payloads.url = coalesce(urls.url, key) WHERE key = ? AND status < 400",
  );
  const withProblem = (problem: ProblemKind) =>
    count(`(*) AS n FROM urls WHERE ${IS_PAGE} AND origin IS NULL AND problem = '${problem}'`);
  const sentToLogin = count("(*) AS n FROM page_parts JOIN run ON run = begun_ms WHERE kind = 'to-login'");
  return measureContent({
    compared: rows.all().map(({ parts }) => JSON.parse(String(parts)) as PageParts),
    further: count(`(DISTINCT digest) AS n FROM ${OF_RUN} AND ${IS_SHOWN} AND kind = 'page' AND parts IS NULL
      AND digest NOT IN (SELECT digest FROM page_parts JOIN run ON run = begun_ms WHERE parts NOT NULL)`),
    documents: count(`(DISTINCT digest) AS n FROM ${OF_RUN} AND ${IS_SHOWN} AND kind = 'document'`),
    refused: count(`(*) AS n FROM urls WHERE ${IS_PAGE} AND origin IS NULL
      AND coalesce(problem, 'pattern') NOT IN ('pattern', 'host-limit', 'not-shown')`),
    // Redirects may all end at one form, or each at its own.
    refusals: {
      robots: withProblem("robots"),
      login: Math.max(withProblem("login"), sentToLogin),
      "not-found": withProblem("not-found"),
    },
    digestOf: (url) => picture.get(url)?.["digest"] as string | undefined,
  });
}
