/** Finds the revisits that replay cannot show for lack of an original. Damaged files are reported elsewhere. */
import { type AccessScope, isVisible, scopeOf } from "../archive/catalog/access.ts";
import type { RevisitCursor } from "../archive/catalog/revisits.ts";
import { ruleSetOf } from "../archive/catalog/rule-set.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { HollowRevisit, HollowRevisitService, HollowSummary } from "../archive/services/revisit-service.ts";
import type { FileEvents } from "../archive/storage/file-events.ts";
import { digestKey } from "../archive/warc/digest.ts";
import { ALL_TIMES } from "../archive/withdrawals/hidden-captures.ts";
import { isRedirect } from "../contract/is-redirect.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { Scheduler } from "../platform/scheduling/scheduler.ts";
import { nearest } from "./nearest.ts";
import { EMPTY_DIGEST, originalLookUp, sameBytes } from "./raw-capture.ts";
import { unlessDamaged } from "./record-copy.ts";
import type { RevisitParts } from "./usable-originals.ts";

interface Parts extends RevisitParts {
  readonly fileEvents: Pick<FileEvents, "next">;
}

/** The last search of a collection, and the state that it saw. */
interface Searched extends HollowSummary {
  readonly fileEvent: Promise<void>;
  readonly rules: string;
  readonly withdrawnPages: unknown;
  /** Both are sequence numbers. */
  readonly lastWithdrawal: number | undefined;
  readonly lastFile: number;
}

const REVISITS_PER_PAGE = 500;
const EXAMPLES = 20;
const CHECK_MS = 60_000;
/** A search is followed by a pause of this many times its duration. */
const PAUSE_FACTOR = 20;
/** Greater than the id of any capture. */
const END_OF_FILE = 2 ** 52;

export class HollowRevisits implements HollowRevisitService {
  readonly name = "hollow revisits";
  readonly #parts: Parts;
  readonly #searched = new Map<string, Searched>();
  #scheduler: Scheduler | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#scheduler = new Scheduler({ schedule: {}, run: (signal) => this.#run(signal), onError: () => CHECK_MS });
    this.#scheduler.runBy(Date.now() + CHECK_MS);
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    await this.#scheduler?.stop();
  }

  summaryOf(collection: string): HollowSummary | undefined {
    return this.#searched.get(collection);
  }

  readonly page: HollowRevisitService["page"] = async (collection, after, signal) => {
    const { index, collectionList, withdrawnPages } = this.#parts;
    const config = collectionList.all().find(({ name }) => name === collection);
    if (config === undefined) return { captures: [], next: undefined };
    // Captures under an embargo count, because they are shown later.
    const scope = scopeOf({ ...config, embargoSeconds: 0 }, new Date(), withdrawnPages.hiddenIn(collection));
    const query = { collection, digests: undefined, after, limit: REVISITS_PER_PAGE };
    const { captures: revisits, next } = await index.read("revisits", query, signal);
    const captures: HollowRevisit[] = [];
    for (const revisit of revisits) {
      if (!(await this.#isHollow(revisit, scope, signal))) continue;
      const { url, urlkey, timestamp, hash: file } = revisit;
      const last = { urlkey, at: ALL_TIMES.timeTo, fits: () => true, onlyBefore: true };
      const isLatest = (await nearest(index, scope, last, signal))?.timestamp === timestamp;
      captures.push({ url, timestamp, file, isLatest });
    }
    return { captures, next };
  };

  async #isHollow(revisit: StoredCapture, scope: AccessScope, signal: AbortSignal): Promise<boolean> {
    const { index, integrity } = this.#parts;
    const needsNoContent = isRedirect(revisit) && revisit.redirect !== undefined;
    if (needsNoContent || revisit.original !== undefined || !isVisible(scope, revisit)) return false;
    // Most revisits repeat a capture of their own URL, so their records need not be read.
    const own = { urlkey: revisit.urlkey, at: revisit.timestamp, fits: sameBytes(revisit), onlyBefore: true };
    if (digestKey(revisit.digest) !== EMPTY_DIGEST && (await nearest(index, scope, own, signal))) return false;
    const lookUp = await unlessDamaged(originalLookUp(integrity.open, revisit, signal));
    return lookUp !== undefined && (await lookUp(index, scope, () => false)) === undefined;
  }

  /** A mirror may hold only a part of its collection, and only the owner can repair it. */
  async #run(signal: AbortSignal): Promise<number> {
    const { collectionList, logger } = this.#parts;
    const begunMs = performance.now();
    const owned = collectionList.all().filter(({ mirror }) => mirror === undefined);
    const names = new Set(owned.map(({ name }) => name));
    for (const name of this.#searched.keys()) if (!names.has(name)) this.#searched.delete(name);
    for (const collection of owned) {
      try {
        this.#searched.set(collection.name, await this.#searchIfChanged(collection, signal));
      } catch (error) {
        signal.throwIfAborted();
        logger.warn(
          { err: error, collection: collection.name },
          "cannot check the revisits of a collection; will retry",
        );
      }
    }
    return Math.max(CHECK_MS, (performance.now() - begunMs) * PAUSE_FACTOR);
  }

  async #searchIfChanged(config: CollectionConfig, signal: AbortSignal): Promise<Searched> {
    const { index, fileEvents } = this.#parts;
    const { name: collection, exclude, visibilityRules } = config;
    const now = new Date();
    const rules = JSON.stringify([exclude, visibilityRules, ruleSetOf(config, now).isMoving && now.toDateString()]);
    const withdrawnPages = this.#parts.withdrawnPages.hiddenIn(collection)?.ranges();
    const fileEvent = fileEvents.next;
    const before = this.#searched.get(collection);
    const hidesSame = before?.rules === rules && before.withdrawnPages === withdrawnPages;
    // The catalog's threads stay idle while nothing changes.
    if (hidesSame && before.fileEvent === fileEvent) return before;
    const lastWithdrawal = (await index.read("lastWithdrawn", collection, signal))?.sequence;
    const lastFile = (await index.read("blobs", { collection, before: undefined, limit: 1 }, signal))[0]?.sequence ?? 0;
    const state = { fileEvent, rules, withdrawnPages, lastWithdrawal, lastFile };
    const hasLostNothing = hidesSame && before.lastWithdrawal === lastWithdrawal;
    if (hasLostNothing && before.lastFile === lastFile) return { ...before, ...state };
    // New files can repair earlier revisits, but never break them.
    const after = hasLostNothing && before.total === 0 ? { file: before.lastFile, id: END_OF_FILE } : undefined;
    return { ...(await this.#search(collection, after, signal)), ...state };
  }

  async #search(collection: string, start: RevisitCursor | undefined, signal: AbortSignal): Promise<HollowSummary> {
    let [total, latest, after] = [0, 0, start];
    let examples: readonly HollowRevisit[] = [];
    do {
      const { captures, next } = await this.page(collection, after, signal);
      total += captures.length;
      latest += captures.filter(({ isLatest }) => isLatest).length;
      examples = [...examples, ...captures].sort((a, b) => Number(b.isLatest) - Number(a.isLatest)).slice(0, EXAMPLES);
      after = next;
    } while (after !== undefined);
    return { total, latest, examples };
  }
}
