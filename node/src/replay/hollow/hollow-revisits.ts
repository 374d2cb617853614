/**
 * Finds hollow revisits: revisits that replay cannot show, because the original, which is the capture with their content, is
 * missing or hidden. Runs the searches of all collections in the background, and keeps their results at hand.
 */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { type AccessScope, hiddenRangesOf, isVisible, scopeOf } from "../../archive/catalog/access.ts";
import type { HollowRevisitService, HollowSummary } from "../../archive/services/revisit-service.ts";
import { openForWriting } from "../../archive/storage/database.ts";
import { StorageError, storageErrorOf } from "../../archive/storage/errors.ts";
import type { FileEvents } from "../../archive/storage/file-events.ts";
import { hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import type { RevisitParts } from "../usable-originals.ts";
import { continueSearch, REVISITS_PER_PAGE } from "./hollow-search.ts";
import { HollowStore, MIGRATIONS, searchedCollections } from "./hollow-store.ts";
import { RevisitCheck } from "./revisit-check.ts";

interface Parts extends RevisitParts {
  readonly fileEvents: Pick<FileEvents, "next">;
  readonly dataDir: string;
}

/** Where earlier releases kept their findings. They search again without it. */
const FORMER_FILE = "hollow-revisits.json";
const EXAMPLES = 20;
const CHECK_MS = 60_000;
/** The background search works for this long, then pauses. */
const STEP_MS = 3_000;
/** After each period of work, the background search pauses for at least this many times as long as it has worked. */
const PAUSE_FACTOR = 20;
/** Revisits whose records could not be read are tried again at this interval, and after a start. */
const UNREAD_MS = 24 * 3_600_000;

export class HollowRevisits implements HollowRevisitService {
  readonly name = "hollow revisits";
  readonly #parts: Parts;
  readonly #file: string;
  #summaries: ReadonlyMap<string, HollowSummary> = new Map();
  /**
   * The state of the files and rules when all searches last had nothing left to do. While it stays the same, none is needed.
   * `fileEvent` is compared by identity: each change of the files replaces that promise.
   */
  #completeFor: { readonly fileEvent: Promise<void>; readonly rules: string } | undefined;
  #unreadDueMs = 0;
  #scheduler: Scheduler | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#file = dataFiles(parts.dataDir).hollowRevisits;
  }

  async start(): Promise<void> {
    await remove(join(this.#parts.dataDir, FORMER_FILE));
    if (existsSync(this.#file)) await this.#withDatabase(async () => undefined);
    this.#completeFor = undefined;
    this.#scheduler = new Scheduler({ schedule: {}, run: (signal) => this.#run(signal), onError: () => CHECK_MS });
    this.#scheduler.runBy(Date.now() + CHECK_MS);
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    await this.#scheduler?.stop();
  }

  summaryOf(collection: string): HollowSummary | undefined {
    return this.#summaries.get(collection);
  }

  readonly page: HollowRevisitService["page"] = async (collection, after, signal) => {
    const config = this.#parts.collectionList.all().find(({ name }) => name === collection);
    if (config === undefined) return { captures: [], next: undefined };
    const query = { collection, digests: undefined, after, limit: REVISITS_PER_PAGE };
    const { captures: revisits, next } = await this.#parts.index.read("revisits", query, signal);
    const check = new RevisitCheck(this.#parts, this.#scopeOf(config), signal);
    await check.add(revisits);
    const captures = check.hollow.map(({ url, urlkey, timestamp, hash: file }) => {
      return { url, timestamp, file, isLatest: check.latest.get(urlkey) === timestamp };
    });
    return { captures, next };
  };

  /**
   * Selects the captures whose revisits are checked: those that no rule or withdrawal hides. Captures under an embargo are
   * included, because they will be shown later.
   */
  #scopeOf(config: CollectionConfig, now = new Date()): AccessScope {
    // A copy, so that no check follows a withdrawal that the search has not noted.
    const withdrawn = this.#parts.withdrawnPages.hiddenIn(config.name)?.ranges();
    return scopeOf({ ...config, embargoSeconds: 0 }, now, withdrawn && hidingOf(withdrawn));
  }

  /** Mirrors are not searched, because a mirror may hold only a part of its collection, and only the owner can repair it. */
  #owned(): readonly CollectionConfig[] {
    return this.#parts.collectionList.all().filter(({ mirror }) => mirror === undefined);
  }

  /** @returns the milliseconds until the next run */
  async #run(signal: AbortSignal): Promise<number> {
    const { collectionList, withdrawnPages, fileEvents } = this.#parts;
    const begunMs = performance.now();
    const state = { fileEvent: fileEvents.next, rules: [collectionList.digest, withdrawnPages.digest, month()].join() };
    // Nothing is searched while no file or rule has changed, so that the catalog's threads stay idle.
    const isSame = this.#completeFor?.fileEvent === state.fileEvent && this.#completeFor.rules === state.rules;
    if (isSame && begunMs < this.#unreadDueMs) return CHECK_MS;
    const isComplete = await this.#withDatabase(
      (database) => this.#searchAll(database, begunMs + STEP_MS, signal),
      signal,
    );
    this.#completeFor = isComplete === true ? state : undefined;
    return Math.max(CHECK_MS, (performance.now() - begunMs) * PAUSE_FACTOR);
  }

  /** @returns whether nothing is left to do */
  async #searchAll(database: DatabaseSync, untilMs: number, signal: AbortSignal): Promise<boolean> {
    const { index, integrity, logger } = this.#parts;
    const owned = this.#owned();
    const names = new Set(owned.map(({ name }) => name));
    for (const name of searchedCollections(database)) if (!names.has(name)) new HollowStore(database, name).forget();
    this.#retryUnreadIfDue(database);
    let complete = 0;
    for (const config of owned) {
      // Rules with an age change their ranges every hour. The search follows them once a month.
      const hidden = hiddenRangesOf(this.#scopeOf(config, new Date(month())));
      const store = new HollowStore(database, config.name);
      const step = { index, integrity, store, scope: this.#scopeOf(config), hidden, signal };
      try {
        complete += Number(await continueSearch(step, untilMs));
        if (store.hasUnread) this.#unreadDueMs = Math.min(this.#unreadDueMs, performance.now() + UNREAD_MS);
      } catch (err) {
        if (signal.aborted || this.#isUnusable(err)) throw err;
        logger.warn({ err, collection: config.name }, "cannot check the revisits of a collection; will retry");
      }
    }
    return complete === owned.length;
  }

  #retryUnreadIfDue(database: DatabaseSync): void {
    if (performance.now() < this.#unreadDueMs) return;
    for (const name of searchedCollections(database)) new HollowStore(database, name).retryUnread();
    this.#unreadDueMs = Number.POSITIVE_INFINITY;
  }

  /** Opens the database for some work, and then reads the summaries from it. @returns `undefined` after a failure */
  async #withDatabase<T>(work: (database: DatabaseSync) => Promise<T>, signal?: AbortSignal): Promise<T | undefined> {
    try {
      using database = openForWriting(this.#file, MIGRATIONS);
      // Work that a power cut undoes is done again.
      database.exec("PRAGMA synchronous = NORMAL");
      const result = await work(database);
      this.#summaries = this.#summariesIn(database);
      return result;
    } catch (err) {
      signal?.throwIfAborted();
      this.#parts.logger.warn({ err }, "cannot use the list of revisits without content; will retry");
      if (this.#isUnusable(err)) for (const suffix of ["-wal", "-shm", ""]) await remove(this.#file + suffix);
      return undefined;
    }
  }

  /** Whether the database has to be built again. */
  #isUnusable(error: unknown): boolean {
    const failure = storageErrorOf(error, this.#file) ?? error;
    if (!(failure instanceof StorageError) || !failure.message.includes(this.#file)) return false;
    return failure.code === "INDEX_DAMAGED" || failure.code === "INDEX_NEWER";
  }

  #summariesIn(database: DatabaseSync): ReadonlyMap<string, HollowSummary> {
    const searched = new Set(searchedCollections(database));
    const summaryOf = (config: CollectionConfig): HollowSummary => {
      const store = new HollowStore(database, config.name);
      const scope = this.#scopeOf(config);
      // A revisit that has just been hidden may still wait for its check.
      const shown = store.examples(EXAMPLES).filter((example) => isVisible(scope, example));
      return { ...store.counts(), examples: shown.map(({ urlkey: _urlkey, ...example }) => example) };
    };
    const configs = this.#owned().filter(({ name }) => searched.has(name));
    return new Map(configs.map((config) => [config.name, summaryOf(config)]));
  }
}

/** A read-only volume must not prevent the start. */
const remove = (file: string): Promise<void> => rm(file, { force: true }).catch(() => undefined);

const month = (): string => new Date().toISOString().slice(0, "YYYY-MM".length);
