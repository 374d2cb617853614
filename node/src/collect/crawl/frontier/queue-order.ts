/** The order in which the queued URLs of a host are fetched, and whose turn it was last. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../../archive/storage/database.ts";
import { HINTS, type QueuedTarget } from "./targets.ts";

/** A stage has its turn when the earlier ones are empty. `start` has the seeds, and the URLs to which they redirect. */
export const STAGES = ["start", "resources", "pages", "linked", "unused", "iiif", "downloads"] as const;
export type Stage = (typeof STAGES)[number];

/** Linked pages are on many hosts, so they would use up the limits faster than the pages in the scope. */
export const WITHIN_SCOPE: readonly Stage[] = ["start", "resources", "pages"];
/** A film on a host of its own would otherwise be fetched alongside the pages. */
export const BEFORE_DOWNLOADS: readonly Stage[] = STAGES.filter((stage) => stage !== "downloads");
/** These resources belong to pages that were captured, and have only let other pages go first. */
export const AT_PAGE_LIMIT: readonly Stage[] = ["resources", "unused", "iiif", "downloads"];

/** SQL: the URL is a start page. */
export const IS_START = "level = 0 AND depth = 0 AND origin IS NULL";
const IS_OPEN_START = `state IN ('waiting', 'running') AND ${IS_START}`;
const STAGE = `CASE WHEN hint = ${HINTS.download} THEN 'downloads'
  WHEN origin IN ('linked', 'unused', 'iiif') THEN origin WHEN level > 0 THEN 'resources'
  WHEN ${IS_START} THEN 'start' ELSE 'pages' END`;
/** URLs that an earlier version queued have no seed. */
const SEED = "coalesce(seed, 0)";
const WITHIN_SEED = "level DESC, depth, id";

/**
 * Seeds take turns among the URLs of the lowest rank. The target of a redirect comes first, so that a limit does not
 * leave redirects that lead nowhere. Ordinary links come before those of marked pages, and these before `nofollow` links.
 * Links from duplicate pages come last.
 */
const RANK = "(chain > 0) * 1000000000 + (hops = 0 OR origin IS 'sitemap')";
const BY_SEED = { index: "hinted_by_seed", rank: `${RANK} + 2 * hint` };
const BY_DEPTH = { index: "hinted_by_depth", rank: `${RANK} + 2 * hint + 8 * depth` };

/**
 * This is no migration, so that an earlier version can open the database. That version creates its own indexes again.
 * `turns`: the seed that was served last. A higher `id` means a later turn.
 */
const SCHEMA = `
  DROP INDEX IF EXISTS stages;
  DROP INDEX IF EXISTS queue_by_seed;
  DROP INDEX IF EXISTS queue_by_depth;
  CREATE INDEX IF NOT EXISTS open_starts ON urls (state) WHERE ${IS_OPEN_START};
  CREATE TABLE IF NOT EXISTS turns (
    id INTEGER PRIMARY KEY, host TEXT NOT NULL, stage TEXT NOT NULL, seed INTEGER NOT NULL, UNIQUE (host, stage)
  )`;

export class QueueOrder {
  readonly #database: DatabaseSync;
  #first = "";
  #afterLastTurn = "";

  constructor(database: DatabaseSync) {
    this.#database = database;
    database.exec(SCHEMA);
    this.orderByDepth(database.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(BY_DEPTH.index) !== undefined);
  }

  /**
   * With a maximum depth, seeds take turns and hints count only within one depth. A URL keeps the depth at which it was first found, so
   * a seed that ran ahead would put the pages of other seeds beyond the maximum.
   */
  orderByDepth(hasMaxDepth: boolean): void {
    const [{ index, rank }, unused] = hasMaxDepth ? [BY_DEPTH, BY_SEED] : [BY_SEED, BY_DEPTH];
    this.#database.exec(
      `DROP INDEX IF EXISTS ${unused.index};
       CREATE INDEX IF NOT EXISTS ${index} ON urls (host, ${STAGE}, ${rank}, ${SEED}, ${WITHIN_SEED}) WHERE state = 'waiting'`,
    );
    const queued = `FROM urls INDEXED BY ${index} WHERE state = 'waiting' AND host = :host AND ${STAGE} = :stage`;
    this.#first = `SELECT *, ${rank} AS rank ${queued} ORDER BY ${rank}, ${SEED}, ${WITHIN_SEED} LIMIT 1`;
    this.#afterLastTurn = `SELECT * ${queued} AND ${rank} = :rank AND ${SEED} > :seed ORDER BY ${SEED}, ${WITHIN_SEED} LIMIT 1`;
  }

  clear(): void {
    this.#database.exec("DELETE FROM turns");
  }

  /** The row of the URL whose turn it is. */
  next(host: string, stages: readonly Stage[]): Readonly<Record<string, unknown>> | undefined {
    for (const stage of stages) {
      const first = this.#sql(this.#first).get({ host, stage });
      if (first === undefined) continue;
      const last = this.#sql("SELECT seed FROM turns WHERE host = :host AND stage = :stage").get({ host, stage });
      const after = { host, stage, rank: Number(first["rank"]), seed: Number(last?.["seed"] ?? -1) };
      return this.#sql(this.#afterLastTurn).get(after) ?? first;
    }
    return undefined;
  }

  isDeferred({ id }: QueuedTarget): boolean {
    return this.#sql("SELECT hint FROM urls WHERE id = ?").get(id)?.["hint"] === HINTS.download;
  }

  /** Returns a URL to the queue as a download, or as an ordinary link. */
  requeueAs({ id }: QueuedTarget, hint: "download" | "ordinary"): void {
    this.#sql("UPDATE urls SET state = 'waiting', hint = ? WHERE id = ?").run(HINTS[hint], id);
  }

  /** Passes the turn on its host to the next seed. The target of a redirect belongs to the turn of its link. */
  passTurn({ id }: QueuedTarget): void {
    this.#sql(
      `INSERT OR REPLACE INTO turns (host, stage, seed)
       SELECT host, ${STAGE}, ${SEED} FROM urls WHERE id = ? AND (hops = 0 OR origin IS 'sitemap')`,
    ).run(id);
  }

  /** Gives the turn back to the seeds whose requests were interrupted. Call it before these return to the queue. */
  returnTurns(): void {
    this.#database.exec(
      `UPDATE turns SET seed = interrupted.seed - 1
       FROM (SELECT host, ${STAGE} AS stage, min(${SEED}) AS seed FROM urls
             WHERE state = 'running' AND hops = 0 GROUP BY 1, 2) AS interrupted
       WHERE turns.host = interrupted.host AND turns.stage = interrupted.stage`,
    );
  }

  /** Hosts with queued URLs, beginning with the one that has waited longest for its turn. */
  get hosts(): readonly string[] {
    const rows = this.#sql(
      `SELECT host FROM urls INDEXED BY waiting WHERE state = 'waiting' GROUP BY host
       ORDER BY (SELECT max(turns.id) FROM turns WHERE turns.host = urls.host AND stage <> 'resources'), min(id)`,
    ).iterate();
    return Array.from(rows, (row) => String(row["host"]));
  }

  /** How many start pages are queued or being fetched. */
  countOpenStarts(): number {
    return Number(
      this.#sql(`SELECT count(*) AS n FROM urls INDEXED BY open_starts WHERE ${IS_OPEN_START}`).get()?.["n"],
    );
  }

  #sql(text: string) {
    return prepared(this.#database, text);
  }
}
