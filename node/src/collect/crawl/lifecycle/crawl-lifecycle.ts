/**
 * Keeps a record for each crawl of the settings model, whoever owns it. Applies commands, changed definitions, schedules
 * and progress to the records, and tells the crawl thread what to do.
 */

import { isDeepStrictEqual } from "node:util";
import { SettingsError } from "../../../archive/errors.ts";
import type { Entry, Settings } from "../../../archive/settings/settings.ts";
import { crawlObjectOf } from "../../../contract/reports/crawls-report.ts";
import { isSinglePage, REQUEST_LIMITS } from "../../../model/crawls/crawl-requests.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { SavedSessions } from "../../sessions/saved-sessions.ts";
import type { CrawlChange, CrawlObstacle, CrawlRequest, CrawlSettings, CrawlStatus } from "../crawl-service.ts";
import { CrawlError, checkDeletable } from "../errors.ts";
import type { CrawlUrls } from "../frontier/crawl-urls.ts";
import { firstSeedUrls } from "../frontier/seed-list.ts";
import type { CrawlProgress, CrawlTask } from "../run/crawl-calls.ts";
import type { SeedPreview } from "../scope/scope-preview.ts";
import type { ScopePreviews } from "../scope/scope-previews.ts";
import { type CrawlDefinition, hasLogin, isOrdinaryCrawl, readDefinition } from "./crawl-definitions.ts";
import { type CrawlPasswords, enteredProxy } from "./crawl-passwords.ts";
import {
  type CrawlRecord,
  dueMs,
  isHalted,
  isRunning,
  lastRunOf,
  newRecord,
  recordOfStoredRun,
  statusOf,
  withCommand,
  withDefinition,
  withProgress,
} from "./crawl-record.ts";
import { generatedName, settingsOf, withExclusions, withKeptLimits, withSchedule } from "./crawl-settings.ts";
import type { CrawlStore } from "./crawl-store.ts";
import { type Crawl, CrawlTasks, type CrawlTasksParts, type CrawlWork, wouldPublish } from "./crawl-tasks.ts";
import {
  discardReplaced,
  hasRequestedTrial,
  hasWaitingTrial,
  isJustKept,
  type TrialStore,
  withHold,
  withTrial,
} from "./crawl-trials.ts";
import type { RunSummary } from "./run-summary.ts";

/** Number of ended, unscheduled crawls of users that are kept. */
const KEPT = 100;

export interface CrawlLifecycleParts extends CrawlTasksParts {
  readonly settings: Pick<Settings, "entries" | "get" | "save" | "remove">;
  readonly store: CrawlStore;
  readonly trials: TrialStore;
  readonly sessions: SavedSessions;
  readonly passwords: CrawlPasswords;
  readonly urls: Pick<CrawlUrls, "list" | "seeds">;
  readonly previews: Pick<ScopePreviews, "of">;
  /** The run with this definition that the volume holds. */
  readonly storedRun: (task: CrawlTask) => Promise<CrawlProgress | undefined>;
  /** Whether the progress of a crawl that has no definition now is kept. */
  readonly isRetained: (name: string) => boolean;
  /** Of the ArchiveNode; `undefined` without an operator. */
  readonly archiveUid?: (() => string | undefined) | undefined;
  readonly nowMs: () => number;
  /** Called when the crawl thread has something new to do. */
  readonly changed: () => void;
}

export class CrawlLifecycle {
  /** Logins that crawls can use. */
  readonly sessions: SavedSessions;
  readonly #parts: CrawlLifecycleParts;
  readonly #tasks: CrawlTasks;
  /** Updates run one at a time, so that none overwrites another. */
  readonly #lock = new Semaphore();
  /** These three are by crawl name. The oldest record is the first. */
  #records = new Map<string, CrawlRecord>();
  readonly #definitions = new Map<string, CrawlDefinition>();
  /** The definitions that the records reflect. */
  readonly #followed = new WeakSet<CrawlSettings>();
  readonly #holds = new Set<{ readonly id: string }>();
  #obstacles: ReadonlyMap<string, CrawlObstacle> = new Map();
  #loading: Promise<void> | undefined;

  constructor(parts: CrawlLifecycleParts) {
    this.sessions = parts.sessions;
    this.#parts = parts;
    this.#tasks = new CrawlTasks(parts, "crawls");
  }

  /**
   * @returns the id of the crawl
   * @throws {CrawlError} `SEED_UNUSABLE`, `SETTING_INVALID`, `COLLECTION_UNKNOWN`, `BROWSER_MISSING`, `SESSION_UNKNOWN`, `SESSION_UNUSABLE`,
   * `LOGIN_WOULD_PUBLISH`
   */
  async start(request: CrawlRequest, author = ""): Promise<string> {
    const settings = await this.#validated(request, generatedName());
    await this.#update(async () => this.#define(await this.#withPasswords(settings, request), author));
    return settings.name;
  }

  /** Fetches the first seeds and classifies their links. Nothing is stored. @throws {CrawlError} as `start`, and `PREVIEWS_BUSY` */
  async preview(request: CrawlRequest, signal: AbortSignal, editedId = ""): Promise<readonly SeedPreview[]> {
    const { previews, passwords, settings } = this.#parts;
    const validated = await this.#validated(request, generatedName());
    if (request.proxy === undefined) return previews.of(validated, signal);
    const { proxy, password } = enteredProxy(request.proxy, settings.get("crawls", editedId)?.value.proxy);
    return previews.of({ ...validated, proxy, proxyPassword: password ?? (await passwords.of(proxy)) }, signal);
  }

  /** URLs of the current or last run. @returns `undefined` when this volume has no list, as after a restore */
  readonly urls: CrawlUrls["list"] = (name, query, signal) => this.#parts.urls.list(name, query, signal);

  /** The result of each seed of a run. @returns `undefined` when this volume does not have them */
  readonly seeds: CrawlUrls["seeds"] = (name, query, signal) => this.#parts.urls.seeds(name, query, signal);

  /** The last runs that have ended, the newest first. */
  async runs(name: string): Promise<readonly RunSummary[]> {
    const [stored, status] = await Promise.all([this.#parts.store.runs(name), this.status(name)]);
    // Released versions stored no history.
    const last = status?.lastRun;
    return last === undefined || stored.some(({ round }) => round === last.round) ? stored : [last, ...stored];
  }

  /** @returns `undefined` when there is none, or it ended long ago */
  async status(id: string): Promise<CrawlStatus | undefined> {
    await this.#load();
    const entry = this.#entry(id);
    return entry && this.#statusOf(entry);
  }

  /** Those of users, the newest first, and then the configured ones. */
  async all(isWanted: (entry: Entry<CrawlSettings>) => boolean = () => true): Promise<readonly CrawlStatus[]> {
    await this.#load();
    const newestFirst = [...this.#records.keys()].reverse().flatMap((name) => this.#entry(name) ?? []);
    const configured = this.#entries().filter((entry) => !isOfUser(entry));
    return [...newestFirst.filter(isOfUser), ...configured].filter(isWanted).map((entry) => this.#statusOf(entry));
  }

  /**
   * What was fetched always stays in the archive.
   *
   * @returns false when there is no crawl with this id
   * @throws {CrawlError} `SETTING_INVALID`, `CHANGE_REFUSED`
   */
  change(id: string, change: CrawlChange, author: string): Promise<boolean> {
    return this.#update(async () => {
      const entry = this.#entry(id);
      if (entry !== undefined) await this.#apply(await this.#follow(entry), change, author);
      return entry !== undefined;
    });
  }

  /** Applies the decision about a crawl's trial now, instead of at the next poll. */
  settleTrial(id: string): Promise<void> {
    return this.#update(async () => {
      const entry = this.#entry(id);
      if (entry !== undefined) await this.#follow(entry);
    });
  }

  /**
   * Refuses all changes of a crawl until the result is disposed, so that no retry or run begins while its trial is being kept.
   *
   * @throws {CrawlError} `CHANGE_REFUSED` if the trial's run has not ended
   */
  holdForKeep(id: string, trialId: string): Promise<Disposable> {
    return this.#update(async () => {
      const record = this.#records.get(id);
      if (record?.trial?.id === trialId && !record.isOver) throw refused("its trial has not ended yet");
      const hold = { id };
      this.#holds.add(hold);
      return { [Symbol.dispose]: () => void this.#holds.delete(hold) };
    });
  }

  /** Ends the current run, for the command line. @returns false when there is no crawl with this id */
  stop(id: string): Promise<boolean> {
    return this.change(id, { action: "stop" }, "");
  }

  /** When a schedule is due next, epoch milliseconds; infinite: never. */
  get nextMs(): number {
    const runnable = [...this.#definitions].filter(([, { runKey }]) => runKey !== undefined);
    return Math.min(...runnable.flatMap(([name]) => this.#records.get(name) ?? []).map(dueMs));
  }

  /** What someone has to correct before crawls can run. */
  get problems(): readonly string[] {
    return [...this.#definitions].flatMap(([name, { scheduleProblem }]) => {
      const obstacle = this.#obstacles.get(name);
      const problem = obstacle && OBSTACLE_TEXTS[obstacle.kind]?.(obstacle.subject);
      if (problem !== undefined) return `crawl ${name}${problem}`;
      return scheduleProblem === undefined ? [] : `crawl ${name}: ${scheduleProblem}`;
    });
  }

  /**
   * Applies changed definitions, and starts the scheduled runs that are due.
   *
   * @param shares - the sites of shared crawls that this node should start now, by name
   */
  work(shares: ReadonlyMap<string, readonly string[]> = new Map()): Promise<CrawlWork> {
    return this.#update(async () => {
      await this.#parts.passwords.keepOnlyFor(this.#parts.settings.entries("crawls").map(({ value }) => value));
      const crawls: Crawl[] = [];
      // Following one entry can remove another.
      for (const entry of this.#entries()) if (this.#entry(entry.key) !== undefined) await this.#follow(entry);
      for (const [name, record] of this.#records) {
        const definition = this.#entry(name) && this.#definitions.get(name);
        if (definition === undefined) await this.#retire(name);
        else crawls.push({ definition, record });
      }
      const work = await this.#tasks.of(crawls, shares);
      this.#obstacles = work.obstacles;
      return work;
    });
  }

  /**
   * Applies the progress that the thread reported, once the files that it named are in the archive.
   *
   * @returns whether a user probably waits for a crawl: for a single page, or for a run to pause or stop
   */
  applyProgress(crawls: readonly CrawlProgress[]): Promise<boolean> {
    return this.#update(async () => {
      const reported = new Map(crawls.map((progress) => [progress.name, progress]));
      for (const [name, record] of this.#records) await this.#advance(name, record, reported.get(name));
      await this.#removeOldest();
      return this.#entries().some(({ key, value }) => {
        const record = this.#records.get(key);
        return (
          record !== undefined && isRunning(record) && (isSinglePage(value) || isHalted(record) || record.isStopped)
        );
      });
    });
  }

  #entries(): readonly Entry<CrawlSettings>[] {
    return this.#parts.settings.entries("crawls").filter(isOrdinaryCrawl);
  }

  #entry(name: string): Entry<CrawlSettings> | undefined {
    const entry = this.#parts.settings.get("crawls", name);
    return isOrdinaryCrawl(entry) ? entry : undefined;
  }

  #statusOf(entry: Entry<CrawlSettings>): CrawlStatus {
    const obstacle = this.#obstacles.get(entry.key);
    const record = this.#records.get(entry.key) ?? { ...newRecord(0), isOver: false };
    return { ...statusOf(entry, record), isCurrent: this.#followed.has(entry.value), ...(obstacle && { obstacle }) };
  }

  async #apply({ definition: { entry, runKey }, record }: Crawl, change: CrawlChange, author: string): Promise<void> {
    const { nowMs, changed, trials } = this.#parts;
    const { key: name, value: settings } = entry;
    if ([...this.#holds].some(({ id }) => id === name)) throw refused("its trial is being kept");
    const isDecided = record.trial !== undefined && !hasWaitingTrial(trials, record);
    if (isDecided && REOPENING.has(change.action)) throw refused("its trial has been decided: run the crawl again");
    switch (change.action) {
      case "edit": {
        const request = withKeptLimits(change.request, settings);
        return this.#define(await this.#withPasswords(await this.#validated(request, name), request), author);
      }
      case "try": {
        const next = withCommand(record, "repeat", runKey, nowMs());
        // The definition comes first, so that no crash can leave an ordinary run.
        const onTrial: CrawlSettings = { ...settings, trial: true };
        await this.#parts.settings.save("crawls", onTrial, author).catch(rethrowAsCrawlError);
        await this.#put(name, next, author);
        await this.#follow(this.#entry(name) ?? entry);
        return changed();
      }
      case "exclude":
        return this.#define(withExclusions(settings, change.patterns), author);
      case "schedule":
        return this.#define(withSchedule(settings, change, nowMs()), author);
      case "delete":
        checkDeletable(record);
        if (hasWaitingTrial(trials, record)) throw refused("keep or discard its trial first");
        await this.#parts.settings.remove("crawls", name, author).catch(rethrowAsCrawlError);
        await this.#retire(name);
        return changed();
      case "continue":
      case "pause":
      case "repeat":
      case "resume":
      case "retry":
      case "retry-in-browser":
      case "stop":
        if (change.action === "retry-in-browser") await this.#parts.browsers.check();
        await this.#put(
          name,
          withCommand(record, change.onlyChanges === true ? "repeat-changes" : change.action, runKey, nowMs()),
          author,
        );
        return changed();
    }
  }

  /** Saves the definition of a user. */
  async #define(value: CrawlSettings, author: string): Promise<void> {
    const { settings, changed } = this.#parts;
    const { schedules } = REQUEST_LIMITS;
    const scheduled = settings.entries("crawls").filter((one) => isOfUser(one) && one.value.schedule !== undefined);
    if (value.schedule !== undefined && scheduled.filter(({ key }) => key !== value.name).length >= schedules) {
      throw new CrawlError("SETTING_INVALID", { reason: `the archive has ${schedules} scheduled crawls: delete one` });
    }
    await settings.save("crawls", value, author).catch(rethrowAsCrawlError);
    changed();
    // The definition is stored and takes effect, even if its record can only be written later.
    const entry = this.#entry(value.name);
    if (entry !== undefined) await this.#follow(entry).catch(() => undefined);
  }

  /** Brings the record of a crawl up to date with its definition and the time. */
  async #follow(given: Entry<CrawlSettings>): Promise<Crawl> {
    const { trials, nowMs } = this.#parts;
    const entry = await this.#released(given);
    const { key: name, value: settings } = entry;
    const before = this.#records.get(name) ?? (await this.#inherit(name));
    const definition = await readDefinition(entry, this.#definitions.get(name), before);
    this.#definitions.set(name, definition);
    const { timeZone } = settings;
    const isOnTrial = settings.trial === true || hasRequestedTrial(trials, this.#records.get(name));
    const schedule = isOnTrial ? undefined : settings.schedule;
    const wanted = { schedule, timeZone, runKey: definition.runKey, isSuspended: settings.suspend };
    const { encoding } = definition;
    const held = withHold(await this.#withStoredRun(definition, before), wouldPublish(definition, this.#parts));
    const stored = held.encoding === encoding ? held : { ...held, encoding };
    const defined = withDefinition(stored, wanted, nowMs());
    const canOpen = this.#parts.collections().includes(settings.collection);
    const current = canOpen ? await withTrial(trials, settings, defined, nowMs()) : defined;
    const archiveUid = crawlObjectOf(name) && this.#parts.archiveUid?.();
    const record = archiveUid === undefined || archiveUid === current.archiveUid ? current : { ...current, archiveUid };
    if (record !== before) await this.#put(name, record, "");
    this.#followed.add(settings);
    return { definition, record };
  }

  /** Ends the crawl's time on trial once its trial has been kept. @returns its entry afterwards */
  async #released(entry: Entry<CrawlSettings>): Promise<Entry<CrawlSettings>> {
    const { trials, settings } = this.#parts;
    const record = this.#records.get(entry.key);
    if (record?.trial === undefined || !isJustKept(trials, record)) return entry;
    const { trial: isOnTrial, ...ordinary } = entry.value;
    if (isOnTrial === true) await settings.save("crawls", ordinary, "");
    await this.#put(entry.key, { ...record, trial: { ...record.trial, isKept: true } }, "");
    return this.#entry(entry.key) ?? entry;
  }

  /**
   * A Crawl that is created again has another entry, and runs again. If its ArchiveNode is new too, both were restored
   * from manifests, so it continues with the record of its predecessor.
   */
  async #inherit(name: string): Promise<CrawlRecord | undefined> {
    const { store, archiveUid } = this.#parts;
    const object = crawlObjectOf(name);
    if (object === undefined) return undefined;
    const original = this.#entry(object);
    if (original?.owner === "user") return this.#takeOver(original, name);
    const namesakes = [...this.#records].filter(([other]) => crawlObjectOf(other) === object && !this.#entry(other));
    const [former = "", record] = namesakes.pop() ?? [];
    if (record === undefined || record.archiveUid === archiveUid?.()) return undefined;
    for (const [older] of namesakes) await this.#forget(older);
    await store.rename(former, name, record);
    this.#records.delete(former);
    this.#records.set(name, record);
    return record;
  }

  /**
   * A Crawl that is named after the id of a user's crawl replaces it, as in an export. Its author may already write to
   * that collection. After a crash in between, only the history is lost, and the two never run side by side.
   */
  async #takeOver({ key, value }: Entry<CrawlSettings>, name: string): Promise<CrawlRecord | undefined> {
    const { settings, store } = this.#parts;
    const { collection, suspend } = this.#entry(name)?.value ?? {};
    if (collection !== value.collection) return undefined;
    await settings.remove("crawls", key, "");
    const former = this.#records.get(key);
    if (former === undefined) return undefined;
    // From now on, the object says whether it is paused.
    const record = { ...former, isPaused: former.isPaused && suspend !== true };
    await store.rename(key, name, record);
    this.#records.delete(key);
    this.#records.set(name, record);
    return record;
  }

  /** Continues with the run that a released version left on the volume, as soon as its definition is known. */
  async #withStoredRun(definition: CrawlDefinition, before: CrawlRecord | undefined): Promise<CrawlRecord> {
    const { entry, runKey, seedsDigest } = definition;
    const nowMs = this.#parts.nowMs();
    const record = before ?? newRecord(nowMs);
    if (runKey === undefined || record.isAdopted === true || isOfUser(entry) || record.round > 0) return record;
    const { campaign: _campaign, ...task } = entry.value;
    const stored = await this.#parts.storedRun({ ...task, seedsDigest });
    const adopted = stored && recordOfStoredRun(stored, { ...entry.value, runKey }, nowMs);
    return { ...(adopted ?? record), isPaused: record.isPaused, isAdopted: true };
  }

  async #advance(name: string, record: CrawlRecord, progress: CrawlProgress | undefined): Promise<void> {
    if (progress === undefined) {
      // A run that is in the journal but not on this volume, as after a restore, starts again from its seeds.
      if (isRunning(record)) this.#records.set(name, { ...record, progress });
      return;
    }
    if (isOutdated(progress, record)) return;
    const next = withProgress(record, progress, this.#parts.nowMs());
    const isSame = progress.state === record.progress?.state && progress.excluded === record.progress.excluded;
    if (isRunning(next) || isSame) this.#records.set(name, next);
    else await this.#put(name, next, "");
  }

  async #removeOldest(): Promise<void> {
    const { settings } = this.#parts;
    const ended = [...this.#records].filter(([name, record]) => {
      const entry = this.#entry(name);
      const isNeeded = entry?.value.schedule !== undefined || hasWaitingTrial(this.#parts.trials, record);
      return record.isOver && entry?.owner === "user" && !isNeeded;
    });
    const endOf = ({ progress, createdMs }: CrawlRecord) => progress?.endedMs ?? createdMs;
    for (const [name] of ended.sort(([, a], [, b]) => endOf(a) - endOf(b)).slice(0, -KEPT)) {
      await settings.remove("crawls", name, "");
      await this.#retire(name);
    }
  }

  async #validated(request: CrawlRequest, name: string): Promise<CrawlSettings> {
    const { collections, nowMs } = this.#parts;
    const { collection = collections()[0] ?? "" } = request;
    const settings = settingsOf(request, { name, collection }, nowMs());
    if (!collections().includes(collection)) throw new CrawlError("COLLECTION_UNKNOWN", { collection });
    if (settings.session !== undefined) await this.sessions.check(settings.session, firstSeedUrls(settings)[0] ?? "");
    if (settings.browser === true) await this.#parts.browsers.check();
    return settings;
  }

  async #withPasswords(validated: CrawlSettings, { proxy, credentials }: CrawlRequest): Promise<CrawlSettings> {
    const { settings, passwords } = this.#parts;
    const previous = settings.get("crawls", validated.name)?.value;
    const crawl = await passwords.withCredentials(validated, credentials, previous);
    const { collection, publish, trial } = crawl;
    if (hasLogin(crawl) && publish !== true && trial !== true && !this.#parts.isPrivate(collection))
      throw new CrawlError("LOGIN_WOULD_PUBLISH", { collection });
    return proxy === undefined
      ? crawl
      : { ...crawl, proxy: await passwords.save(enteredProxy(proxy, previous?.proxy)) };
  }

  /** A change takes effect only after it is stored. */
  async #put(name: string, record: CrawlRecord, author: string): Promise<void> {
    const before = this.#records.get(name);
    await discardReplaced(this.#parts.trials, before, record);
    const lastRun = lastRunOf(record);
    const hasEnded = record.isOver || record.round !== before?.round;
    const isKnown = record.round === before?.round && isDeepStrictEqual(lastRun, lastRunOf(before));
    await this.#parts.store.save(name, record, author, hasEnded && !isKnown ? lastRun : undefined);
    this.#records.set(name, record);
  }

  /** For a crawl whose definition is gone. */
  async #retire(name: string): Promise<void> {
    this.#definitions.delete(name);
    // After a restore, the manifests of Crawls may be applied much later than that of the archive.
    const archiveUid = this.#records.get(name)?.archiveUid;
    const awaitsManifest = archiveUid !== undefined && archiveUid !== this.#parts.archiveUid?.();
    if (!awaitsManifest && !this.#parts.isRetained(name)) await this.#forget(name);
  }

  async #forget(name: string): Promise<void> {
    await this.#parts.store.remove(name);
    this.#records.delete(name);
  }

  async #update<T>(update: () => Promise<T>): Promise<T> {
    using _locked = await this.#lock.acquire();
    await this.#load();
    return await update();
  }

  #load(): Promise<void> {
    this.#loading ??= this.#parts.store.load().then(
      (records) => {
        this.#records = records;
      },
      (error: unknown) => {
        this.#loading = undefined;
        throw error;
      },
    );
    return this.#loading;
  }
}

/** These commands add files to the last run, which a trial takes only until its decision. */
const REOPENING: ReadonlySet<string> = new Set(["continue", "retry", "retry-in-browser"]);

const refused = (reason: string) => new CrawlError("CHANGE_REFUSED", { reason });

const isOfUser = ({ owner }: Entry<CrawlSettings>): boolean => owner === "user";

/** A command may have started the next run or a retry since the thread was polled. */
function isOutdated({ round, retries = 0 }: CrawlProgress, record: CrawlRecord): boolean {
  return (round ?? record.round) !== record.round || retries < (record.retry?.number ?? 0);
}

/** Each follows the name of the crawl. Waiting for a browser is not a problem. */
const OBSTACLE_TEXTS: Partial<Record<CrawlObstacle["kind"], (subject: string) => string>> = {
  collection: (name) => ` is waiting: there is no collection "${name}"; create it, or change the crawl`,
  quota: (name) => ` is waiting: the collection "${name}" has reached its quota; raise it, or withdraw files`,
  session: (name) => ` is waiting: save the session ${name}`,
  seeds: (file) => ` lacks its list of URLs, because ${file} is missing or empty, or cannot be read`,
  encoding: (problem) => ` cannot read its list of URLs: ${problem}`,
  proxy: (url) => ` is waiting: edit it, and enter the password for the proxy ${url} again`,
  pattern: (problem) => `: skipped because ${problem}`,
};

function rethrowAsCrawlError(error: unknown): never {
  if (!(error instanceof SettingsError)) throw error;
  const code = error.code === "OTHER_OWNER" ? "CHANGE_REFUSED" : "SETTING_INVALID";
  throw new CrawlError(code, { reason: error.message }, { cause: error });
}
