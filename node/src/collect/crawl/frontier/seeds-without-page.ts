/** Finds the seeds (start URLs) from which a crawl captured no page at all, in the database of that crawl. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import { MAX_EXAMPLES, type ProblemKind, type SeedsWithoutPage } from "../report/crawl-report.ts";
import { isSkippedIn } from "./problem-facts.ts";
import { unrecordedIn } from "./unrecorded-urls.ts";
import { HAS_PAGE } from "./url-totals.ts";

const OF_SEED = "FROM urls INDEXED BY seed_urls WHERE seed = start.id";
const IS_REFUSAL = "coalesce(problem, '') IN ('bot-check', 'login', 'session-expired')";

/**
 * Selects the seeds (start URLs) that led to no captured page. A login form or bot check does not count as a page, nor does a
 * page of zero bytes, which the size limit has cut off. The row `cause` is the URL at which the seed's redirects ended, and
 * supplies the reason. A seed that only redirects to another seed's page has no such row, and is not listed. Nor is one that was taken down.
 */
const withoutPage = (database: DatabaseSync): string => `
  SELECT coalesce(start.url, start.key) AS url, count(*) OVER () AS seeds,
    coalesce(cause.problem, CASE WHEN cause.state = 'failed' THEN 'unreachable' WHEN cause.status >= 400 THEN 'error'
      WHEN cause.state = 'fetched' THEN 'empty' END) AS problem
  FROM urls AS start INDEXED BY seed_urls CROSS JOIN urls AS cause
  WHERE start.seed = start.id AND NOT EXISTS (SELECT 1 ${OF_SEED} AND ${HAS_PAGE} AND bytes IS NOT 0 AND NOT ${IS_REFUSAL})
    AND NOT ${isSkippedIn(database, "cause")}
    AND cause.id = (SELECT min(id) ${OF_SEED} AND level = 0 AND (sent IS NULL OR problem NOT NULL OR state <> 'fetched'))
  ORDER BY start.id LIMIT ${MAX_EXAMPLES}`;

export function seedsWithoutPage(database: DatabaseSync): SeedsWithoutPage | undefined {
  const rows = prepared(database, withoutPage(database)).all();
  const unrecorded = unrecordedIn(database);
  const examples = rows.map(({ url, problem }) => ({
    url: unrecorded(String(url)),
    ...(problem !== null && { problem: problem as ProblemKind }),
  }));
  return rows[0] && { count: Number(rows[0]["seeds"]), examples };
}
