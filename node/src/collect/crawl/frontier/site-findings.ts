/** What a run has found out about the site of a seed, in the database of the crawl. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import type { SiteRun } from "../../../contract/site-history.ts";
import type { ProblemKind } from "../report/crawl-report.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import { IS_PAGE } from "./url-totals.ts";

/** The URL at which the redirects of a seed have ended. */
export interface StartPage {
  readonly url: string;
  readonly problem?: ProblemKind | undefined;
  readonly status?: number | undefined;
  readonly detail?: string | undefined;
  /** See `pageSketch`. */
  readonly sketch?: string | undefined;
}

export type SiteCounts = Pick<
  SiteRun,
  "pages" | "failedPages" | "scriptPages" | "resources" | "failedResources" | "missingResources"
>;

export interface SiteFindings {
  /** Absent until it is known. */
  readonly start: StartPage | undefined;
  /** Absent until the run has ended. */
  readonly counts: SiteCounts | undefined;
}

/**
 * This table is created on demand and not by a migration, so that an earlier version can still open the database. `run` is
 * the run's start time.
 */
const SKETCHES = "CREATE TABLE IF NOT EXISTS sketches (run INTEGER PRIMARY KEY, sketch TEXT NOT NULL)";
/**
 * An SQL condition for the resources of pages. `favicon.ico` is left out, because many sites lack it and no reader misses
 * it.
 */
const IS_RESOURCE = "level > 0 AND sent IS NULL AND origin IS NOT 'unused' AND key NOT LIKE '%/favicon.ico'";
const IS_FAILED = "(state = 'failed' OR coalesce(status, 0) >= 500 OR status IS 429)";

export function keepSketch(database: DatabaseSync, sketch: string): void {
  database.exec(SKETCHES);
  prepared(database, "INSERT OR REPLACE INTO sketches SELECT begun_ms, ? FROM run").run(sketch);
}

/** Reads the findings from the database of a run that has exactly one seed. */
export function siteFindings(database: DatabaseSync, hasEnded: boolean): SiteFindings {
  database.exec(SKETCHES);
  const seed = Number(prepared(database, "SELECT min(id) AS id FROM urls").get()?.["id"]);
  const sketch = prepared(database, "SELECT sketch FROM sketches JOIN run ON run = begun_ms").get()?.["sketch"];
  const start = startPageOf(database, seed);
  return {
    start: start && { ...start, sketch: sketch as string | undefined },
    counts: hasEnded ? countsOf(database, URL.parse(start?.url ?? "")?.host ?? "") : undefined,
  };
}

/**
 * Follows the seed's redirects to its start page.
 *
 * @returns `undefined` while that page is not fetched yet, and if the seed only redirects to URLs that the run already
 *   had
 */
export function startPageOf(database: DatabaseSync, seed: number): StartPage | undefined {
  const row = prepared(
    database,
    `SELECT coalesce(url, key) AS url, state, status, detail, coalesce(problem, iif(state = 'failed', 'unreachable', NULL)) AS problem
     FROM urls WHERE seed = ? AND depth = 0 AND level = 0 AND origin IS NULL
       AND (sent IS NULL OR problem NOT NULL OR state <> 'fetched') ORDER BY id LIMIT 1`,
  ).get(seed);
  if (row === undefined || (row["state"] !== "fetched" && row["problem"] === null)) return undefined;
  return {
    url: withoutSessions(String(row["url"])),
    problem: (row["problem"] ?? undefined) as StartPage["problem"],
    status: (row["status"] ?? undefined) as StartPage["status"],
    detail: (row["detail"] ?? undefined) as StartPage["detail"],
  };
}

/**
 * Counts the seed's resources that got an error status. The run's problems omit them, because only pages get a problem for
 * their status.
 */
export function countResourceErrors(database: DatabaseSync, seed: number): number {
  const count = `SELECT count(*) AS n FROM urls WHERE seed = ? AND ${IS_RESOURCE} AND status >= 400 AND problem IS NULL`;
  return Number(prepared(database, count).get(seed)?.["n"]);
}

function countsOf(database: DatabaseSync, host: string): SiteCounts {
  const counts = prepared(
    database,
    `SELECT total(is_page) AS pages, total(is_page AND (is_failed OR problem IS 'bot-check')) AS failedPages,
       total(is_page AND problem IS 'needs-scripts') AS scriptPages, total(is_resource) AS resources,
       total(is_resource AND is_failed AND is_own) AS failedResources,
       total(is_resource AND iif(is_failed, NOT is_own, status >= 400 OR problem IS 'robots')) AS missingResources
     FROM (
       SELECT status, problem, host = ? AS is_own, ${IS_FAILED} AS is_failed, ${IS_RESOURCE} AS is_resource,
         ${IS_PAGE} AND origin IS NOT 'linked' AND state <> 'excluded' AS is_page
       FROM urls WHERE state IN ('fetched', 'failed') OR (problem = 'robots' AND is_own)
     )`,
  ).get(host);
  return { ...counts } as SiteCounts;
}
