/** The result of each seed, of the current run and of earlier ones, in the database of a crawl. */

import { existsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { openForReading, prepared } from "../../../archive/storage/database.ts";
import { plainHost } from "../../../contract/collections/site-address.ts";
import { KEPT_RUNS } from "../../../model/crawls/crawl-requests.ts";
import { SEED_RESULTS_VERSION } from "./frontier-schema.ts";
import { countIncomplete, hasPageOmissions } from "./page-omissions.ts";
import { resourceErrorsOf, startPageOf } from "./site-findings.ts";
import { type UrlTotals, urlTotals } from "./url-totals.ts";

/** Limit for the results of all earlier runs together. Those of the last one are always kept. */
const KEPT_RESULTS = 500_000;
const BATCH = 1_000;

export interface SeedResult extends UrlTotals {
  readonly id: number;
  readonly url: string;
  /** URLs of which something was left out; absent if there are none. */
  readonly incomplete?: number;
  /** `resource-error`: resources with an error status. `other-host`: the seed redirects to another host. */
  readonly problems: UrlTotals["problems"] & { readonly "resource-error"?: number; readonly "other-host"?: number };
  /** A retry has opened some of its pages in a browser. */
  readonly usedBrowser?: boolean;
}

export interface SeedQuery {
  /** Identifies the run by its start, epoch milliseconds. */
  readonly begunMs: number;
  /** Omits the seeds that were stored without any problem. */
  readonly onlyProblems?: boolean | undefined;
  /** `id` of the last seed of the previous page. */
  readonly after?: number | undefined;
  readonly limit: number;
}

/**
 * @returns `undefined` when the volume has no results of that run
 * @throws {StorageError}
 */
export function listSeeds(file: string, query: SeedQuery): readonly SeedResult[] | undefined {
  if (!existsSync(file)) return undefined;
  using database = openForReading(file);
  if (Number(database.prepare("PRAGMA user_version").get()?.["user_version"]) < SEED_RESULTS_VERSION) return undefined;
  // The crawl thread may begin the next run meanwhile.
  database.exec("BEGIN");
  const { begunMs, onlyProblems = false, after = 0, limit } = query;
  const isCurrent = database.prepare("SELECT 1 FROM run WHERE begun_ms = ?").get(begunMs) !== undefined;
  const from = (id: number) => (isCurrent ? currentResults(database, id) : pastResults(database, begunMs, id));
  if (from(0).next().done === true) return undefined;
  const hasProblem = ({ result, problems, incomplete }: SeedResult) =>
    result !== "stored" || incomplete !== undefined || Object.keys(problems).length > 0;
  const seeds: SeedResult[] = [];
  for (const seed of from(after)) {
    if (!onlyProblems || hasProblem(seed)) seeds.push(seed);
    if (seeds.length >= limit) break;
  }
  return seeds;
}

/** Keeps the results of the current run, which is about to be replaced. The caller provides the transaction. */
export function keepSeedResults(database: DatabaseSync): void {
  const keep = prepared(database, "INSERT OR REPLACE INTO past_seeds SELECT begun_ms, :id, :result FROM run");
  for (const seed of currentResults(database, 0)) keep.run({ id: seed.id, result: JSON.stringify(seed) });
  database.exec(`DELETE FROM past_seeds WHERE begun_ms IN (
    SELECT begun_ms FROM (
      SELECT begun_ms, row_number() OVER newer AS runs, sum(count(*)) OVER newer AS results
      FROM past_seeds GROUP BY begun_ms WINDOW newer AS (ORDER BY begun_ms DESC)
    ) WHERE runs > ${KEPT_RUNS} OR (runs > 1 AND results > ${KEPT_RESULTS}))`);
}

function* currentResults(database: DatabaseSync, after: number): Generator<SeedResult, undefined> {
  const next = prepared(
    database,
    "SELECT id, coalesce(url, key) AS url FROM urls WHERE id = (SELECT min(seed) FROM urls WHERE seed > ?)",
  );
  const hasOmissions = hasPageOmissions(database);
  for (let row = next.get(after); row !== undefined; row = next.get(Number(row["id"]))) {
    const id = Number(row["id"]);
    const incomplete = hasOmissions ? countIncomplete(database, "seed", id) : 0;
    yield { ...resultOf(database, id, String(row["url"])), ...(incomplete > 0 && { incomplete }) };
  }
}

function resultOf(database: DatabaseSync, id: number, url: string): SeedResult {
  const totals = urlTotals(database, "seed", id);
  const errors = resourceErrorsOf(database, ["seed", id]).count;
  const end = startPageOf(database, id)?.url ?? url;
  const isElsewhere = plainHost(new URL(end).hostname) !== plainHost(new URL(url).hostname);
  const usedBrowser = prepared(database, "SELECT 1 FROM urls WHERE seed = ? AND browser = 1").get(id) !== undefined;
  return {
    ...{ id, url, ...(isElsewhere && { detail: end }), ...totals, ...(usedBrowser && { usedBrowser }) },
    problems: {
      ...totals.problems,
      ...(errors > 0 && { "resource-error": errors }),
      ...(isElsewhere && { "other-host": 1 }),
    },
  };
}

function* pastResults(database: DatabaseSync, begunMs: number, after: number): Generator<SeedResult, undefined> {
  const batch = prepared(
    database,
    `SELECT id, result FROM past_seeds WHERE begun_ms = :begunMs AND id > :id ORDER BY id LIMIT ${BATCH}`,
  );
  for (let id = after; ;) {
    const rows = batch.all({ begunMs, id });
    for (const { result } of rows) yield JSON.parse(String(result)) as SeedResult;
    if (rows.length < BATCH) return;
    id = Number(rows.at(-1)?.["id"]);
  }
}
