/** Reads from a crawl's database how the current run went for a site: the result of its start page, and how many URLs failed. */

import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import type { SiteRun } from "../../../model/sites/site-history.ts";
import type { MeasuredContent } from "../../site-care/site-content.ts";
import type { ProblemKind, ResourceErrors } from "../report/crawl-report.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import { factsColumn, factsOf, isSkippedIn, type ProblemFacts } from "./problem-facts.ts";
import { contentOf } from "./site-pages.ts";
import { IS_PAGE } from "./url-totals.ts";

/** The result of fetching a crawl's start URL, after following all its redirects. */
export interface StartPage {
  readonly url: string;
  readonly problem?: ProblemKind | undefined;
  readonly status?: number | undefined;
  readonly facts: ProblemFacts;
  /** Short hashes of the page's words and links, from `pageSketch`. They show whether other content has replaced the site. */
  readonly sketch?: string | undefined;
}

export type SiteCounts = Pick<
  SiteRun,
  "pages" | "failedPages" | "scriptPages" | "resources" | "failedResources" | "missingResources" | "errorHosts"
>;

export interface SiteFindings {
  /** The result of the start page. `undefined` until that page has been fetched or has failed. */
  readonly start: StartPage | undefined;
  /** The numbers of pages and resources, and of their failures. `undefined` until the run has ended. */
  readonly counts: SiteCounts | undefined;
  /** The real content, and how many pages exclusions and takedowns left out. Absent until the run has ended. */
  readonly measured?: MeasuredContent & { readonly excluded: number; readonly takenDown: number };
}

/**
 * The table for the sketch (hashes of the words and links) of each run's start page. The column `run` is the run's start time.
 * The table is created on demand and not by a migration, so that an earlier release can still open the database.
 */
const SKETCHES = "CREATE TABLE IF NOT EXISTS sketches (run INTEGER PRIMARY KEY, sketch TEXT NOT NULL)";
/**
 * An SQL condition for the resources of pages. `favicon.ico` is left out, because many sites lack it and no reader misses
 * it.
 */
const IS_RESOURCE = "level > 0 AND sent IS NULL AND origin IS NOT 'unused' AND key NOT LIKE '%/favicon.ico'";
export const IS_RESOURCE_ERROR = `${IS_RESOURCE} AND status >= 400 AND problem IS NULL`;
const MAX_ERROR_HOSTS = 10;
const IS_FAILED = "(state = 'failed' OR coalesce(status, 0) >= 500 OR status IS 429)";

export function keepSketch(database: DatabaseSync, sketch: string): void {
  database.exec(SKETCHES);
  prepared(database, "INSERT OR REPLACE INTO sketches SELECT begun_ms, ? FROM run").run(sketch);
}

/** Reads the result of the start page, and the counts of pages and resources, of a run that has exactly one start URL. */
export function siteFindings(database: DatabaseSync, hasEnded: boolean): SiteFindings {
  database.exec(SKETCHES);
  const seed = Number(prepared(database, "SELECT min(id) AS id FROM urls").get()?.["id"]);
  const sketch = prepared(database, "SELECT sketch FROM sketches JOIN run ON run = begun_ms").get()?.["sketch"];
  const start = startPageOf(database, seed);
  return {
    start: start && { ...start, sketch: sketch as string | undefined },
    counts: hasEnded ? countsOf(database, URL.parse(start?.url ?? "")?.host ?? "") : undefined,
    ...(hasEnded && { measured: { ...contentOf(database), ...exclusionsOf(database) } }),
  };
}

function exclusionsOf(database: DatabaseSync): { excluded: number; takenDown: number } {
  const sql = `SELECT count(*) AS excluded, total(${isSkippedIn(database)}) AS takenDown FROM urls WHERE problem = 'pattern'`;
  const row = prepared(database, sql).get();
  return { excluded: Number(row?.["excluded"]), takenDown: Number(row?.["takenDown"]) };
}

/**
 * Finds the start page of a seed (a start URL): the URL at which its redirects ended.
 *
 * @param seed - the id of the seed's row in `urls`
 * @returns `undefined` while that page is not fetched yet, and if the seed only redirects to URLs that the run already knew,
 *   such as another seed
 */
export function startPageOf(database: DatabaseSync, seed: number): StartPage | undefined {
  const row = prepared(
    database,
    `SELECT coalesce(url, key) AS url, state, status, detail, ${factsColumn(database)} AS facts,
       coalesce(problem, iif(state = 'failed', 'unreachable', NULL)) AS problem
     FROM urls WHERE seed = ? AND depth = 0 AND level = 0 AND origin IS NULL
       AND (sent IS NULL OR problem NOT NULL OR state <> 'fetched') ORDER BY id LIMIT 1`,
  ).get(seed);
  if (row === undefined || (row["state"] !== "fetched" && row["problem"] === null)) return undefined;
  return {
    url: withoutSessions(String(row["url"])),
    problem: (row["problem"] ?? undefined) as StartPage["problem"],
    status: (row["status"] ?? undefined) as StartPage["status"],
    facts: factsOf(row),
  };
}

/**
 * Counts the resources, such as images, that got an HTTP status of 400 or more. They need their own count, because an error
 * status is stored as a problem only for pages.
 *
 * @param of - only those that were reached from one start URL, or belong to one site
 */
export function resourceErrorsOf(
  database: DatabaseSync,
  of?: readonly ["seed" | "site", number | string],
): ResourceErrors {
  const sql = `SELECT count(*) AS count, total(NOT ${IS_FAILED}) AS permanent, coalesce(url, key, '') AS url, min(id) FROM urls
    WHERE ${of ? `${of[0]} = ? AND ` : ""}${IS_RESOURCE_ERROR}`;
  const { count, permanent, url } = prepared(database, sql).get(...(of?.slice(1) ?? [])) ?? {};
  return { count: Number(count), permanent: Number(permanent), example: withoutSessions(String(url)) };
}

function errorHostsOf(database: DatabaseSync): Pick<SiteRun, "errorHosts"> {
  const sql = `SELECT host FROM urls WHERE ${IS_RESOURCE_ERROR} GROUP BY host ORDER BY min(id) LIMIT ${MAX_ERROR_HOSTS}`;
  const errorHosts = prepared(database, sql)
    .all()
    .map(({ host }) => String(host));
  return errorHosts.length === 0 ? {} : { errorHosts };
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
  return { ...counts, ...errorHostsOf(database) } as SiteCounts;
}
