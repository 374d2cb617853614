/** Sums up the URLs of one seed or one site in the database of a crawl. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import type { ProblemKind } from "../report/crawl-report.ts";
import { withoutSessions } from "../report/reported-urls.ts";
import { isSkippedStart } from "./skipped-pages.ts";

/**
 * `limited`: `hostLimits` left URLs out. `interrupted`: the run reached a limit or was stopped, perhaps before it got anything.
 * `skipped`: its start page was taken down.
 */
export type SiteResult = "stored" | "unreachable" | "forbidden" | "robots" | "limited" | "interrupted" | "skipped";

/** SQL: the URL was requested as a page, and did not redirect. */
export const IS_PAGE = "level = 0 AND origin IS NOT 'sitemap' AND sent IS NULL";
/** SQL: the URL yielded a page, as opposed to an error. */
export const HAS_PAGE = `${IS_PAGE} AND (state = 'fetched' OR problem = 'not-shown') AND coalesce(status, 200) < 400`;

export interface UrlTotals {
  /** `interrupted` while URLs are left. */
  readonly result: SiteResult;
  readonly urls: number;
  /** Pages captured, excluding resources and pages with a problem. */
  readonly pages: number;
  readonly bytes: number;
  readonly problems: Readonly<Partial<Record<ProblemKind, number>>>;
  /** Why the first seed with a problem has it. */
  readonly detail?: string;
}

interface Group {
  readonly problem: ProblemKind | null;
  readonly urls: number;
  readonly bytes: number;
  readonly requestedPages: number;
  readonly pages: number;
  readonly open: number;
  readonly failed: number;
  readonly skippedStarts: number;
  readonly detail: string | null;
}

const REFUSALS: ReadonlySet<ProblemKind | null> = new Set(["forbidden", "bot-check", "rate-limited"] as const);
const LOGINS: ReadonlySet<ProblemKind | null> = new Set(["login", "session-expired"] as const);

export function urlTotals(database: DatabaseSync, column: "seed" | "site", value: number | string): UrlTotals {
  const groups = prepared(
    database,
    `SELECT problem, count(*) AS urls, total(bytes) AS bytes, total(${IS_PAGE}) AS requestedPages,
       total(${HAS_PAGE}) AS pages, total(state IN ('waiting', 'running', 'held')) AS open,
       total(state = 'failed') AS failed, total(${isSkippedStart(database)}) AS skippedStarts,
       min(iif(depth = 0 AND level = 0, detail, NULL)) AS detail
     FROM urls WHERE ${column} = ? GROUP BY problem ORDER BY min(id)`,
  ).all(value) as unknown as readonly Group[];
  const detail = groups.find((group) => group.detail !== null)?.detail ?? undefined;
  return {
    result: resultOf(groups),
    urls: groups.reduce((sum, { urls }) => sum + urls, 0),
    pages: groups.find(({ problem }) => problem === null)?.pages ?? 0,
    bytes: groups.reduce((sum, { bytes }) => sum + bytes, 0),
    problems: Object.fromEntries(groups.flatMap(({ problem, urls }) => (problem === null ? [] : [[problem, urls]]))),
    ...(detail === undefined ? {} : { detail: withoutSessions(detail) }),
  };
}

function resultOf(groups: readonly Group[]): SiteResult {
  if (groups.some(({ open }) => open > 0)) return "interrupted";
  if (groups.some(({ problem }) => problem === "host-limit")) return "limited";
  if (groups.some(({ problem, pages }) => pages > 0 && !REFUSALS.has(problem))) return "stored";
  const ofPages = groups.filter(({ requestedPages }) => requestedPages > 0);
  if (ofPages.some(({ problem }) => REFUSALS.has(problem) || LOGINS.has(problem))) return "forbidden";
  if (ofPages.some(({ problem }) => problem === "robots")) return "robots";
  if (groups.some(({ skippedStarts }) => skippedStarts > 0)) return "skipped";
  // Without any problem, it only redirected to a page that belongs to another seed.
  const isRedirect = groups.length > 0 && groups.every(({ problem, failed }) => problem === null && failed === 0);
  return isRedirect ? "stored" : "unreachable";
}
