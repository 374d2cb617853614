/**
 * The URLs that a crawl has fetched and still has to fetch, in its own database, so that it resumes after a restart.
 * Everything about one fetched URL is written in one step.
 */

import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { inTransaction, openForWriting, prepared } from "../../../archive/storage/database.ts";
import { isLimit, type RetryKind } from "../../../model/crawls/crawl-requests.ts";
import type { PageParts } from "../../site-care/page-parts.ts";
import type { CrawlReport } from "../report/crawl-report.ts";
import type { CrawlState } from "../run/crawl-calls.ts";
import { hasEnded } from "../run/crawl-calls.ts";
import type { OpenFile } from "../warc/warc-writer.ts";
import { FetchResults, MAX_DETAIL_CHARS, problemColumns } from "./fetch-results.ts";
import { Findings } from "./findings.ts";
import { MIGRATIONS } from "./frontier-schema.ts";
import { GroupCommits } from "./group-commits.ts";
import { OrderedSites } from "./ordered-sites.ts";
import type { Problem } from "./problem-facts.ts";
import { openProblemFacts } from "./problem-facts.ts";
import { QueueOrder, STAGES, type Stage } from "./queue-order.ts";
import { reportQueuedDownloads } from "./queued-downloads.ts";
import { QueuedLinks } from "./queued-links.ts";
import { RunClock } from "./run-clock.ts";
import type { SeedList } from "./seed-list.ts";
import { keepSeedResults } from "./seed-results.ts";
import { seedsWithoutPage } from "./seeds-without-page.ts";
import { keepSketch, resourceErrorsOf, type SiteFindings, siteFindings } from "./site-findings.ts";
import { keepPageParts } from "./site-pages.ts";
import { isSkippedStart } from "./skipped-pages.ts";
import { StoredControls } from "./stored-controls.ts";
import {
  type FetchResult,
  HINTS,
  type KnownPayload,
  MAX_ATTEMPTS,
  type Original,
  type QueuedTarget,
  type Settled,
  type Target,
} from "./targets.ts";
import { clearTrapTables, openTrapTables } from "./trap-tables.ts";
import { HAS_PAGE } from "./url-totals.ts";

/** This many duplicate pages count as one, so that a crawl that finds nothing else still ends. */
const REPEATED_PAGES = 100;
/** URLs compared with new exclusions in one transaction. */
const EXCLUSION_BATCH = 1_000;
/**
 * A URL that crashes the thread takes the note that it was in progress with it. So after an interruption, this many are
 * committed as they are taken, which is about as many as one group has.
 */
const CAREFUL_TAKES = 1_000;
/** At most this many URLs are blamed for a crash. */
export const MAX_SUSPECTS = 8;

export interface Run {
  /** The crawl's definition, as text. */
  readonly definition: string;
  readonly begunMs: number;
  /** When it was paused or ended. */
  readonly haltedMs: number | undefined;
  /** Duration of its past pauses, which does not count towards the time limit. */
  readonly pausedMs: number;
  readonly state: CrawlState;
  /** How many seeds it began with, or has taken. */
  readonly seeds: number | undefined;
  /** Pages captured, excluding resources and pages with a problem. */
  readonly pages: number;
  /** Pages that count towards the limit. */
  readonly visited: number;
  /** Total bytes received. */
  readonly bytes: number;
  /** Bytes that count towards the limit. */
  readonly limitedBytes: number;
  /** The number of the last retry. */
  readonly retries: number;
  /** The limit or the stop that ended it before that retry. */
  readonly endedAs: CrawlState | undefined;
  readonly file: OpenFile | undefined;
}

type SkippedSeeds = Pick<SeedList, "unusable" | "moreUnusable">;

export class Frontier {
  readonly sites: OrderedSites;
  readonly controls: StoredControls;
  readonly clock: RunClock;
  readonly order: QueueOrder;
  readonly commits: GroupCommits;
  readonly #database: DatabaseSync;
  readonly #findings: Findings;
  readonly #links: QueuedLinks;
  readonly #results: FetchResults;
  readonly #hadManySuspects: boolean;
  #carefulTakes: number;

  /** @param maxUrlChars - limit for all URLs of a run; further links are not followed @throws {StorageError} */
  constructor(file: string, maxUrlChars?: number) {
    this.#database = openForWriting(file, MIGRATIONS);
    inTransaction(this.#database, () => {
      openTrapTables(this.#database);
      openProblemFacts(this.#database);
    });
    this.order = new QueueOrder(this.#database);
    this.clock = new RunClock(this.#database);
    this.#findings = new Findings(this.#database);
    this.#links = new QueuedLinks(this.#database, this.#findings, maxUrlChars);
    this.#results = new FetchResults(this.#database, this.#findings, this.#links);
    this.sites = new OrderedSites(this.#database, this.#links, this.#results);
    this.controls = new StoredControls(this.#database);
    this.commits = new GroupCommits(this.#database, file, () => this.run?.file);
    // After a power failure the last seconds are fetched again, which costs less than a flush for each commit.
    this.#database.exec("PRAGMA synchronous = NORMAL");
    this.order.returnTurns();
    this.#carefulTakes = this.run?.state === "running" ? CAREFUL_TAKES : 0;
    // A URL that was in progress at every crash is probably the cause, unless that is true of many.
    const suspects = "SELECT count(*) AS n FROM urls WHERE state = 'running' AND attempts + 1 >= ?";
    this.#hadManySuspects = Number(this.#database.prepare(suspects).get(MAX_ATTEMPTS)?.["n"]) > MAX_SUSPECTS;
    this.#database
      .prepare(
        `UPDATE urls SET attempts = attempts + 1, state = iif(attempts + 1 < :most OR :areSpared, 'waiting', 'failed')
         WHERE state = 'running'`,
      )
      .run({ most: MAX_ATTEMPTS, areSpared: Number(this.#hadManySuspects) });
  }

  /** Whether at most `MAX_SUSPECTS` URLs may be in progress now, so that another crash shows its cause. */
  get isSeekingCause(): boolean {
    return this.#hadManySuspects && this.#carefulTakes > 0;
  }

  /** Requeues the URLs that were in progress when the volume failed. */
  resume(): void {
    this.#findings.omissions.removeAll("downloads");
    this.order.returnTurns();
    this.#database.exec("UPDATE urls SET state = 'waiting' WHERE state = 'running'");
    // Earlier versions queued a search of the site for each page.
    this.#database.exec("DELETE FROM urls WHERE state IN ('waiting', 'held') AND origin = 'search'");
  }

  get run(): Run | undefined {
    const row = prepared(this.#database, "SELECT * FROM run").get();
    if (row === undefined) return undefined;
    const file = row["file"] === null ? undefined : { name: String(row["file"]), size: Number(row["file_bytes"]) };
    const state = String(row["state"]) as CrawlState;
    const begunMs = Number(row["begun_ms"]);
    return {
      definition: String(row["definition"]),
      begunMs,
      haltedMs: row["halted_ms"] === null ? undefined : Number(row["halted_ms"]),
      pausedMs: Number(row["paused_ms"]),
      state,
      seeds: row["seeds"] === null ? undefined : Number(row["seeds"]),
      pages: Number(row["pages"]),
      visited: Number(row["visited"]) + Math.floor(Number(row["repeated"]) / REPEATED_PAGES),
      bytes: Number(row["bytes"]),
      limitedBytes: Number(row["bytes"]) - Number(row["earlier_bytes"]),
      retries: Number(row["retries"]),
      endedAs: (row["ended_as"] ?? undefined) as CrawlState | undefined,
      file,
    };
  }

  /**
   * Forgets the previous run, but not which payloads the archive has.
   *
   * @param seeds - none: the run only waits
   * @param skipped - seeds that are not web URLs
   */
  begin(definition: string, nowMs: number, seeds: readonly Target[], skipped?: SkippedSeeds): void {
    const state: CrawlState = seeds.length === 0 ? "waiting" : "running";
    inTransaction(this.#database, () => {
      this.#database.exec(
        "DELETE FROM urls; DELETE FROM sources; DELETE FROM import_maps; DELETE FROM seeds; DELETE FROM hosts; DELETE FROM run",
      );
      this.#findings.clear();
      this.sites.clear();
      this.order.clear();
      this.controls.clear();
      this.#database
        .prepare("INSERT INTO run (id, definition, begun_ms, state) VALUES (1, :definition, :nowMs, :state)")
        .run({ definition, nowMs, state });
      clearTrapTables(this.#database);
      this.#addSeeds(seeds);
      if (skipped !== undefined) this.#recordUnusable(skipped);
    });
  }

  /** Adds targets that no fetched page links to. */
  add(targets: readonly Target[]): void {
    inTransaction(this.#database, () => this.#links.add(targets));
  }

  /** Keeps the result of each seed beyond the next `begin`. */
  keepSeedResults(): void {
    inTransaction(this.#database, () => keepSeedResults(this.#database));
  }

  forgetSeedResults(): void {
    this.#database.exec("DELETE FROM past_seeds");
  }

  /**
   * Reopens an ended run for URLs that yielded no page, and for the new ones that they lead to. Its limits count from
   * zero. What a stop left in the queue is not fetched. What a limit left there counts as cut short.
   */
  retry(number: number, kind: RetryKind, nowMs: number): void {
    inTransaction(this.#database, () => {
      const takesQueue = kind === "cut-short" && isLimit(this.run?.state ?? "");
      const [from, to] = takesQueue ? ["held", "waiting"] : ["waiting", "held"];
      this.#database.prepare("UPDATE urls SET state = :to WHERE state = :from").run({ from, to });
      // With what was learnt, the controls that were tried before would seem to load nothing.
      this.controls.clear();
      this.#results.retry(kind);
      if (kind === "cut-short") this.#database.exec("UPDATE hosts SET pages = 0, bytes = 0");
      this.#database
        .prepare(
          `UPDATE run SET retries = :number, ended_as = iif(:takesQueue OR state IN ('finished', 'unreachable'), NULL, state),
           state = 'running', halted_ms = NULL, paused_ms = :nowMs - begun_ms, visited = 0, repeated = 0,
           earlier_bytes = bytes`,
        )
        .run({ number, nowMs, takesQueue: Number(takesQueue) });
    });
  }

  /** In a campaign, the orders say which sites are continued. @param number - higher than before */
  beginContinuation(number: number): void {
    inTransaction(this.#database, () => {
      this.controls.clear();
      this.#database.prepare("UPDATE run SET retries = ?").run(number);
    });
  }

  reopen(): void {
    this.#database.exec("UPDATE run SET state = 'running', halted_ms = NULL");
  }

  /** Ends or pauses the run. Interrupted requests return to the queue. */
  end(state: CrawlState, nowMs: number): void {
    this.resume();
    this.clock.stop();
    if (isLimit(state) || state === "stopped") {
      inTransaction(this.#database, () => reportQueuedDownloads(this.#database, this.#findings.omissions));
    }
    this.#database
      .prepare("UPDATE run SET state = :state, halted_ms = :nowMs, file = NULL, file_bytes = NULL")
      .run({ state, nowMs });
  }

  unpause(nowMs: number): void {
    this.#database
      .prepare("UPDATE run SET state = 'running', paused_ms = paused_ms + max(0, ? - halted_ms), halted_ms = NULL")
      .run(nowMs);
  }

  /** Removes matching URLs from the queue. Yields after each batch, because a queue can hold millions. */
  *exclude(isExcluded: (url: string) => boolean): Generator<void, void> {
    const batch = "SELECT id, key FROM urls WHERE state = 'waiting' AND id > ? ORDER BY id LIMIT ?";
    for (let after = 0; ;) {
      const rows = prepared(this.#database, batch).all(after, EXCLUSION_BATCH);
      inTransaction(this.#database, () => {
        for (const { id } of rows.filter(({ key }) => isExcluded(String(key)))) {
          this.#setState(Number(id), "excluded");
          this.#results.recordProblem(Number(id), { kind: "pattern" });
        }
      });
      if (rows.length < EXCLUSION_BATCH) return;
      after = Number(rows.at(-1)?.["id"]);
      yield;
    }
  }

  get seeds(): readonly string[] {
    return Array.from(this.#database.prepare("SELECT url FROM seeds").iterate(), (row) => String(row["url"]));
  }

  /** Hosts with queued URLs. */
  get hosts(): readonly string[] {
    return this.order.hosts;
  }

  /** Hosts with queued or in-progress URLs. */
  get unfinishedHosts(): readonly string[] {
    const rows = this.#database.prepare("SELECT DISTINCT host FROM urls WHERE state IN ('waiting', 'running')").all();
    return rows.map((row) => String(row["host"]));
  }

  /** Whether the run got any page, as opposed to errors, redirects and resources. */
  get hasPage(): boolean {
    return prepared(this.#database, `SELECT 1 FROM urls WHERE ${HAS_PAGE}`).get() !== undefined;
  }

  /** Whether the run has skipped a start page that was taken down. Its site is then not to blame for a lack of pages. */
  get hasSkippedStart(): boolean {
    return prepared(this.#database, `SELECT 1 FROM urls WHERE ${isSkippedStart(this.#database)}`).get() !== undefined;
  }

  /** The names of the files that have records of this run. */
  get files(): readonly string[] {
    const rows = this.#database.prepare("SELECT DISTINCT file FROM urls WHERE file IS NOT NULL").all();
    return rows.map((row) => String(row["file"]));
  }

  /** Records which file is open, after one was finished. That is committed at once, because the archive may take the file. */
  noteFile(file: OpenFile | undefined): void {
    prepared(this.#database, "UPDATE run SET file = :file, file_bytes = :size").run({
      file: file?.name ?? null,
      size: file?.size ?? null,
    });
    this.commits.commitNow();
  }

  /**
   * Takes back everything that was recorded in a file which did not reach the archive. Its URLs are fetched again if the
   * run can continue and they have attempts left; otherwise they fail.
   */
  loseFile(file: string): void {
    const state = this.run?.state;
    const continues = state === "running" || state === "paused" || state === "finished" || state === "unreachable";
    inTransaction(this.#database, () => {
      const rows = this.#database.prepare("SELECT * FROM urls WHERE file = ? ORDER BY date IS NULL, date").all(file);
      // Revisit records must not refer to its payloads, which include those that a browser loaded.
      for (const table of ["payloads", "originals"]) {
        this.#database.prepare(`DELETE FROM ${table} WHERE date >= ?`).run(rows[0]?.["date"] ?? "");
      }
      for (const row of rows) this.#results.takeBack(row, continues && Number(row["attempts"]) + 1 < MAX_ATTEMPTS);
      this.sites.removeFile(file);
      // What they loaded may have been in the file.
      this.controls.clear();
      if (continues && state !== "paused" && rows.length > 0) this.reopen();
    });
    // The caller may now delete what is left of the file.
    this.commits.commitNow();
  }

  /** Takes back results whose content is gone. @param lost - each the id of a page, with its URL or one that it loaded */
  fetchAgain(lost: readonly { readonly id: number; readonly url: string }[]): void {
    const fetched = prepared(this.#database, "SELECT * FROM urls WHERE (id = :id OR key = :key) AND date IS NOT NULL");
    inTransaction(this.#database, () => {
      for (const { id, url } of lost) {
        const rows = fetched.all({ id, key: withoutSession(url) }).filter((row) => row["state"] === "fetched");
        for (const row of rows) this.#results.takeBack(row, true);
      }
    });
  }

  /** Requeues a seed with its other scheme. @returns false if the run already has that URL */
  retryAs({ id }: QueuedTarget, url: string, attempts: 0 | 1): boolean {
    const { changes } = prepared(
      this.#database,
      "UPDATE OR IGNORE urls SET key = :key, state = 'waiting', attempts = attempts + :attempts WHERE id = :id",
    ).run({ key: withoutSession(url), attempts, id });
    return changes > 0;
  }

  /** How many URLs ended in each way. */
  count(result: FetchResult): number {
    return Number(this.#database.prepare("SELECT count(*) AS n FROM urls WHERE state = ?").get(result)?.["n"]);
  }

  /** The factor for the times and numbers that the browser may spend on a page. */
  budgetOf({ id }: QueuedTarget): number {
    return this.#findings.omissions.budgetOf(id);
  }

  /** The report names those of these URL prefixes of which no page was opened. */
  expectSteps(prefixes: readonly string[]): void {
    this.#findings.steps.expect(prefixes);
  }

  /** Whether groups of junk are skipped, or only fetched last. */
  skipJunk(skips: boolean): void {
    inTransaction(this.#database, () => this.#findings.groups.setSkipping(skips));
  }

  /** Page problems and crawler traps. */
  report(): CrawlReport {
    const { pages: captured = 0, state = "waiting", seeds = 0 } = this.run ?? {};
    const resourceErrors = resourceErrorsOf(this.#database);
    const counts = { captured, failed: this.count("failed") + resourceErrors.count, excluded: this.count("excluded") };
    const missed = (hasEnded(state) || state === "paused") && seeds > 1 ? seedsWithoutPage(this.#database) : undefined;
    return {
      ...this.#findings.report(counts, hasEnded(state)),
      ...(resourceErrors.count > 0 && { resourceErrors }),
      ...(missed && { seedsWithoutPage: missed }),
    };
  }

  siteFindings(): SiteFindings {
    return siteFindings(this.#database, hasEnded(this.run?.state ?? "waiting"));
  }

  /** @param sketch - of the page at which the redirects of the only seed end */
  keepSketch(sketch: string): void {
    keepSketch(this.#database, sketch);
  }

  keepPageParts({ id }: QueuedTarget, parts: PageParts): void {
    keepPageParts(this.#database, id, parts);
  }

  take(host: string, stages: readonly Stage[] = STAGES): QueuedTarget | undefined {
    this.commits.checkIntact();
    for (;;) {
      const target = this.#first(host, stages);
      if (target === undefined) return undefined;
      const sortedOut = this.#results.sortOut(target);
      if (sortedOut === "skipped") this.#setState(target.id, "absent");
      if (sortedOut !== undefined) continue;
      this.#setState(target.id, "running");
      this.#carefulTakes -= 1;
      if (this.#carefulTakes >= 0) this.commits.commitNow();
      return target;
    }
  }

  /** Hosts whose URLs have returned from a trap to the queue since the last call. */
  takeReturnedHosts(): readonly string[] {
    return this.#findings.groups.takeReturnedHosts();
  }

  has(host: string, stages: readonly Stage[]): boolean {
    return this.order.next(host, stages) !== undefined;
  }

  #setState(id: number, state: string): void {
    prepared(this.#database, "UPDATE urls SET state = :state WHERE id = :id").run({ state, id });
  }

  #first(host: string, stages: readonly Stage[]): QueuedTarget | undefined {
    const row = this.order.next(host, stages);
    if (row === undefined) return undefined;
    return {
      id: Number(row["id"]),
      url: String(row["url"] ?? row["key"]),
      depth: Number(row["depth"]),
      level: Number(row["level"]),
      hops: Number(row["hops"]),
      attempts: Number(row["attempts"]),
      chain: Number(row["chain"]),
      repeats: Number(row["repeats"]),
      origin: (row["origin"] ?? undefined) as Target["origin"],
      isListed: row["listed"] === 1 ? true : undefined,
      site: (row["site"] ?? undefined) as Target["site"],
      seed: (row["seed"] ?? undefined) as Target["seed"],
      isInBrowser: row["browser"] === 1 ? true : undefined,
      source: this.#links.sourceOf(row["source"]),
    };
  }

  /** What was fetched from a host. */
  usedBy(host: string): { readonly pages: number; readonly bytes: number } {
    const row = prepared(this.#database, "SELECT pages, bytes FROM hosts WHERE host = ?").get(host);
    return { pages: Number(row?.["pages"] ?? 0), bytes: Number(row?.["bytes"] ?? 0) };
  }

  /** Settles all queued URLs of a host. @param which - with `pages`, resources and downloads stay */
  giveUp(host: string, result: "failed" | "excluded", problem: Problem, which: "all" | "pages" = "all"): void {
    inTransaction(this.#database, () => {
      const { changes } = prepared(
        this.#database,
        `UPDATE urls SET state = :result, problem = :kind, detail = :detail, facts = :facts
         WHERE state = 'waiting' AND host = :host AND (:which = 'all' OR level = 0 AND hint <> ${HINTS.download})`,
      ).run({ result, ...problemColumns(problem), host, which });
      this.#findings.countProblems(problem.kind, Number(changes));
    });
  }

  /** Forgets which payloads the archive has: another collection cannot refer to them. */
  forgetPayloads(): void {
    this.#database.exec("DELETE FROM payloads; DELETE FROM originals; DELETE FROM entries");
  }

  /** The same without the captured entries of feeds. */
  forgetOriginals(): void {
    this.#database.exec("DELETE FROM payloads; DELETE FROM originals");
  }

  /** Requeues a target. @param attempts - 0 if it was not requested */
  requeue({ id }: QueuedTarget, attempts: 0 | 1): void {
    const requeue = "UPDATE urls SET state = 'waiting', attempts = attempts + :attempts WHERE id = :id";
    prepared(this.#database, requeue).run({ attempts, id });
  }

  /** The last payload of a URL. */
  payload(url: string): KnownPayload | undefined {
    const row = prepared(this.#database, "SELECT digest, date FROM payloads WHERE url = ?").get(url);
    return row === undefined ? undefined : { digest: String(row["digest"]), date: String(row["date"]) };
  }

  /** Where a payload was stored. It may have been withdrawn since. */
  original(digest: string): Original | undefined {
    const row = prepared(this.#database, "SELECT url, date, file FROM originals WHERE digest = ?").get(digest);
    if (row === undefined) return undefined;
    return {
      digest,
      url: String(row["url"]),
      date: String(row["date"]),
      file: (row["file"] ?? undefined) as Original["file"],
    };
  }

  settle(settled: Settled): void {
    this.commits.checkIntact();
    inTransaction(this.#database, () => this.#results.settle(settled));
  }

  close(): void {
    this.#database.close();
  }

  #recordUnusable({ unusable, moreUnusable }: SkippedSeeds): void {
    const note = prepared(
      this.#database,
      `INSERT OR IGNORE INTO urls (key, host, depth, level, state, problem, detail)
       VALUES (:key, '', 0, 0, 'failed', 'no-url', :reason)`,
    );
    for (const { text, reason } of unusable) note.run({ key: text.slice(0, MAX_DETAIL_CHARS), reason });
    this.#findings.countProblems("no-url", unusable.length + moreUnusable);
  }

  #addSeeds(seeds: readonly Target[]): void {
    const seed = this.#database.prepare("INSERT OR IGNORE INTO seeds (url) VALUES (?)");
    let added = 0;
    for (const { url } of seeds) added += Number(seed.run(url).changes);
    this.#database.prepare("UPDATE run SET seeds = coalesce(seeds, 0) + ?").run(added);
    for (const one of seeds) this.#links.addSeed(one);
  }
}
