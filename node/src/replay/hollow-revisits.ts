/**
 * Finds hollow revisits: revisits that replay cannot show, because the original, which is the capture with their content, is
 * missing or hidden. Damaged files are reported elsewhere.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { type AccessScope, isVisible, scopeOf } from "../archive/catalog/access.ts";
import type { RevisitCursor } from "../archive/catalog/revisits.ts";
import { ruleSetOf } from "../archive/catalog/rule-set.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { HollowRevisitService, HollowSummary } from "../archive/services/revisit-service.ts";
import type { FileEvents } from "../archive/storage/file-events.ts";
import { digestKey } from "../archive/warc/digest.ts";
import { ALL_TIMES } from "../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { DAY_MS } from "../contract/time-units.ts";
import { isRedirect } from "../model/captures/is-redirect.ts";
import { Scheduler } from "../platform/scheduling/scheduler.ts";
import {
  type HollowFindings,
  type HollowSearch,
  type KnownHollow,
  readSearches,
  saveSearches,
} from "./hollow-searches.ts";
import { nearest } from "./nearest.ts";
import { EMPTY_DIGEST, originalLookUp, sameBytes } from "./raw-capture.ts";
import { unlessDamaged } from "./record-copy.ts";
import type { RevisitParts } from "./usable-originals.ts";

interface Parts extends RevisitParts {
  readonly fileEvents: Pick<FileEvents, "next">;
  readonly dataDir: string;
}

const REVISITS_PER_PAGE = 500;
const EXAMPLES = 20;
/**
 * Of the revisits without an original, at most this many are remembered one by one for a collection; the rest is only
 * counted. The remembered ones are checked again when the collection gets a new file, which may bring their originals.
 */
const MAX_KNOWN = 200;
const CHECK_MS = 60_000;
/** The background search for revisits without an original works for this long, then saves its progress and pauses. */
const STEP_MS = 3_000;
/** After each period of work, the background search pauses for at least this many times as long as it has worked. */
const PAUSE_FACTOR = 20;
/**
 * Any revisit may have lost its original through a withdrawal or a rule, so all are searched again. That waits in proportion to
 * the collection's size, and then covers all losses since. So the daily work does not grow with the collection.
 */
const RESTART = { msPerCapture: 50, longestMs: 30 * DAY_MS };
/** Greater than the id of any capture. So a position with this id lies after the last capture of its file. */
const END_OF_FILE = 2 ** 52;
const NOTHING: HollowFindings = { total: 0, latest: 0, known: [] };

export class HollowRevisits implements HollowRevisitService {
  readonly name = "hollow revisits";
  readonly #parts: Parts;
  readonly #searches = new Map<string, HollowSearch>();
  #saved: readonly HollowSearch[] = [];
  /**
   * The state of the files and rules when all collections were last searched to their end. While it stays the same, no
   * search is needed. `fileEvent` is compared by identity: each change of the files replaces that promise.
   */
  #completeFor: { readonly fileEvent: Promise<void>; readonly rules: string } | undefined;
  #scheduler: Scheduler | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#saved = await readSearches(this.#parts.dataDir);
    for (const search of this.#saved) this.#searches.set(search.collection, search);
    this.#completeFor = undefined;
    this.#scheduler = new Scheduler({ schedule: {}, run: (signal) => this.#run(signal), onError: () => CHECK_MS });
    this.#scheduler.runBy(Date.now() + CHECK_MS);
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    await this.#scheduler?.stop();
  }

  summaryOf(collection: string): HollowSummary | undefined {
    const search = this.#searches.get(collection);
    if (search === undefined) return undefined;
    const { total, latest, known } = search.reported;
    return { total, latest, examples: known.slice(0, EXAMPLES).map(({ revisit }) => revisit) };
  }

  readonly page: HollowRevisitService["page"] = async (collection, after, signal) => {
    const config = this.#parts.collectionList.all().find(({ name }) => name === collection);
    if (config === undefined) return { captures: [], next: undefined };
    const { hollow, next } = await this.#page(this.#scopeOf(config), after, signal);
    return { captures: hollow.map(({ revisit }) => revisit), next };
  };

  /**
   * Selects the captures whose revisits are checked: those that no rule or withdrawal hides. Captures under an embargo are
   * included, because they will be shown later.
   */
  #scopeOf(config: CollectionConfig): AccessScope {
    return scopeOf({ ...config, embargoSeconds: 0 }, new Date(), this.#parts.withdrawnPages.hiddenIn(config.name));
  }

  async #page(
    scope: AccessScope,
    after: RevisitCursor | undefined,
    signal: AbortSignal,
  ): Promise<{ readonly hollow: readonly KnownHollow[]; readonly next: RevisitCursor | undefined }> {
    const query = { collection: scope.name, digests: undefined, after, limit: REVISITS_PER_PAGE };
    const { captures, next } = await this.#parts.index.read("revisits", query, signal);
    return { hollow: await this.#hollowAmong(captures, scope, signal), next };
  }

  async #hollowAmong(
    revisits: readonly StoredCapture[],
    scope: AccessScope,
    signal: AbortSignal,
  ): Promise<readonly KnownHollow[]> {
    const hollow: KnownHollow[] = [];
    for (const revisit of revisits) {
      if (!(await this.#isHollow(revisit, scope, signal))) continue;
      const { url, urlkey, timestamp, hash: file, place } = revisit;
      const last = { urlkey, at: ALL_TIMES.timeTo, fits: () => true, onlyBefore: true };
      const isLatest = (await nearest(this.#parts.index, scope, last, signal))?.timestamp === timestamp;
      hollow.push({ urlkey, offset: place.offset, revisit: { url, timestamp, file, isLatest } });
    }
    return hollow;
  }

  async #isHollow(revisit: StoredCapture, scope: AccessScope, signal: AbortSignal): Promise<boolean> {
    const { index, integrity } = this.#parts;
    const needsNoContent = isRedirect(revisit) && revisit.redirect !== undefined;
    if (needsNoContent || revisit.original !== undefined || !isVisible(scope, revisit)) return false;
    // Most revisits repeat an earlier capture of their own URL. The catalog finds such an original by its digest, so the
    // revisit's WARC record need not be read.
    const own = { urlkey: revisit.urlkey, at: revisit.timestamp, fits: sameBytes(revisit), onlyBefore: true };
    if (digestKey(revisit.digest) !== EMPTY_DIGEST && (await nearest(index, scope, own, signal))) return false;
    const lookUp = await unlessDamaged(originalLookUp(integrity.open, revisit, signal));
    return lookUp !== undefined && (await lookUp(index, scope, () => false)) === undefined;
  }

  /**
   * Continues the search for revisits without an original, and returns the milliseconds until the next run. Mirrors are
   * skipped, because a mirror may hold only a part of its collection, and only the owner can repair it.
   */
  async #run(signal: AbortSignal): Promise<number> {
    const { collectionList, withdrawnPages, fileEvents, logger } = this.#parts;
    const begunMs = performance.now();
    const state = { fileEvent: fileEvents.next, rules: [collectionList.digest, withdrawnPages.digest, month()].join() };
    // Nothing is searched while no file or rule has changed, so that the catalog's threads stay idle.
    const isSame = this.#completeFor?.fileEvent === state.fileEvent && this.#completeFor.rules === state.rules;
    if (isSame && ![...this.#searches.values()].some(isDue)) return CHECK_MS;
    const owned = collectionList.all().filter(({ mirror }) => mirror === undefined);
    const names = new Set(owned.map(({ name }) => name));
    for (const name of this.#searches.keys()) if (!names.has(name)) this.#searches.delete(name);
    let complete = 0;
    for (const collection of owned) {
      try {
        complete += Number(await this.#step(collection, begunMs + STEP_MS, signal));
      } catch (error) {
        signal.throwIfAborted();
        logger.warn(
          { err: error, collection: collection.name },
          "cannot check the revisits of a collection; will retry",
        );
      }
    }
    const searches = [...this.#searches.values()];
    if (!isDeepStrictEqual(searches, this.#saved)) await saveSearches(this.#parts.dataDir, searches);
    this.#saved = searches;
    this.#completeFor = complete === owned.length ? state : undefined;
    return Math.max(CHECK_MS, (performance.now() - begunMs) * PAUSE_FACTOR);
  }

  /** @returns whether the search has reached the end of the collection */
  async #step(config: CollectionConfig, untilMs: number, signal: AbortSignal): Promise<boolean> {
    const { name } = config;
    const lastFile = await this.#lastFile(name, signal);
    if (lastFile === undefined) {
      this.#searches.delete(name);
      return true;
    }
    const search = await this.#resumed(config, lastFile, signal);
    this.#searches.set(name, search);
    const scope = this.#scopeOf(config);
    do {
      const end = (await this.#lastFile(name, signal))?.sequence ?? 0;
      const { hollow, next } = await this.#page(scope, search.after, signal);
      // Give up this step if a file has arrived during the last query. The results may include that file, but the saved
      // position, `end`, would lie before it, so the next step would count its revisits again.
      if (next === undefined && (await this.#lastFile(name, signal))?.sequence !== end) return false;
      search.found = withMore(search.found, hollow);
      search.after = next === undefined ? { file: end, id: END_OF_FILE } : { ...next };
      if (next === undefined) {
        search.reported = search.found;
        return true;
      }
    } while (performance.now() < untilMs);
    return false;
  }

  async #lastFile(collection: string, signal: AbortSignal): Promise<HollowSearch["lastFile"] | undefined> {
    const [last] = await this.#parts.index.read("blobs", { collection, before: undefined, limit: 1 }, signal);
    return last && { sequence: last.sequence, hash: last.hash };
  }

  /**
   * Returns a copy of the saved progress and findings for a collection, from which its search goes on, or a search that
   * starts at the first file.
   */
  async #resumed(
    config: CollectionConfig,
    lastFile: HollowSearch["lastFile"],
    signal: AbortSignal,
  ): Promise<HollowSearch> {
    const { name: collection } = config;
    const before = this.#searches.get(collection);
    const losses = await this.#lossesOf(config, signal);
    const anew = { collection, losses, lastFile, after: { file: 0, id: END_OF_FILE }, found: NOTHING };
    if (before === undefined) return { ...anew, reported: NOTHING };
    const isChanged = before.losses !== losses || !isDeepStrictEqual(before.lastFile, lastFile);
    if (!(isChanged || isDue(before))) return { ...before };
    const scope = this.#scopeOf(config);
    const search = { ...before, losses, lastFile };
    if (before.losses !== losses) {
      search.restartMs ??= Date.now() + (await this.#waitMs(collection, signal));
      // An example that is hidden now must not be shown until a search ends.
      search.reported = proven(await this.#checkedAgain(before.reported, scope, signal));
    }
    if (isDue(search)) return { ...anew, reported: search.reported };
    const found = await this.#checkedAgain(before.found, scope, signal);
    // Revisits are known to be hollow, but no example of them is left. Their warning must not wait for a planned search.
    if (proven(found) !== found) return { ...anew, reported: search.reported };
    // The planned search corrects the counts.
    if (search.restartMs !== undefined) return { ...search, found };
    // Start anew if the newest file that the search knew has another sequence number now. After a restore, the same numbers
    // may refer to other files, so the saved position would be wrong.
    const { hash, sequence } = before.lastFile;
    const isPlaceKept = (await this.#parts.index.read("sequenceOf", { collection, hash }, signal)) === sequence;
    return isPlaceKept ? { ...search, found } : { ...anew, reported: search.reported };
  }

  async #waitMs(collection: string, signal: AbortSignal): Promise<number> {
    const totals = await this.#parts.index.read("totals", undefined as never, signal);
    const captures = totals.find((one) => one.collection === collection)?.captures ?? 0;
    return Math.min(RESTART.longestMs, captures * RESTART.msPerCapture);
  }

  async #lossesOf(config: CollectionConfig, signal: AbortSignal): Promise<string> {
    const { index, withdrawnPages } = this.#parts;
    const { name, exclude, visibilityRules } = config;
    const { isMoving } = ruleSetOf({ ...config, embargoSeconds: 0 }, new Date());
    const pages = (withdrawnPages.hiddenIn(name)?.ranges() ?? []).map((range) => JSON.stringify(range)).sort();
    const last = await index.read("lastWithdrawn", name, signal);
    const losses = [exclude, visibilityRules, isMoving && month(), pages, last?.sequence, last?.hash];
    return createHash("sha256").update(JSON.stringify(losses)).digest("hex");
  }

  /**
   * Updates the findings by checking whether each remembered revisit is still shown, and still lacks its original. After new
   * files, no other revisit needs a check, because a file can supply an original, but never takes one away.
   */
  async #checkedAgain(
    { total, latest, known }: HollowFindings,
    scope: AccessScope,
    signal: AbortSignal,
  ): Promise<HollowFindings> {
    const revisits: StoredCapture[] = [];
    for (const { urlkey, offset, revisit } of known) {
      const fits = ({ type, hash, place }: StoredCapture): boolean =>
        type === "revisit" && hash === revisit.file && place.offset === offset;
      const found = await nearest(
        this.#parts.index,
        scope,
        { urlkey, at: revisit.timestamp, fits, onlyBefore: true },
        signal,
      );
      if (found !== undefined) revisits.push(found);
    }
    const others: HollowFindings = { total: total - known.length, latest: latest - latestAmong(known), known: [] };
    return withMore(others, await this.#hollowAmong(revisits, scope, signal));
  }
}

const month = (): string => new Date().toISOString().slice(0, "YYYY-MM".length);

const latestAmong = (hollow: readonly KnownHollow[]): number => hollow.filter(({ revisit }) => revisit.isLatest).length;

/** Now, or before the next run. */
const isDue = ({ restartMs }: HollowSearch): boolean => restartMs !== undefined && restartMs < Date.now() + CHECK_MS;

/**
 * A count is never reported without an example that proves it, and only some of the counted revisits are examples. So
 * if none is left for `total` or for `latest`, only the examples are counted. Otherwise it returns the same object.
 */
function proven(findings: HollowFindings): HollowFindings {
  const { total, latest, known } = findings;
  const isProven = latest > 0 ? latestAmong(known) > 0 : total === 0 || known.length > 0;
  return isProven ? findings : withMore(NOTHING, known);
}

function withMore({ total, latest, known }: HollowFindings, more: readonly KnownHollow[]): HollowFindings {
  const all = [...known, ...more].sort((a, b) => Number(b.revisit.isLatest) - Number(a.revisit.isLatest));
  return { total: total + more.length, latest: latest + latestAmong(more), known: all.slice(0, MAX_KNOWN) };
}
