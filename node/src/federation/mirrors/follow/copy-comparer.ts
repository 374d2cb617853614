/**
 * Lets a holder find out for itself what an erasure removes. The owner erases a page by withdrawing it, adding a copy of each
 * file without the page, and withdrawing the originals. It does not say which files belong together, and a holder would not
 * believe it. So in each mirror with withdrawn pages, this compares new and withdrawn files with similar ones.
 *
 * A new file is compared with the listed ones before it is listed itself, so that readers do not see its captures twice. That wait
 * is limited by `ARRIVALS`. Beyond the limit, the file is listed at once, and its captures appear twice until the background has
 * compared it. The background also does all other comparisons, and makes up for those that have failed.
 */
import { createHash } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { isVisible, type SeenCapture } from "../../../archive/catalog/access.ts";
import type { CatalogBlob } from "../../../archive/catalog/blob-row.ts";
import { isMirror } from "../../../archive/collections/mirror-states.ts";
import { fileKey } from "../../../archive/erasure/erasure-store.ts";
import { scopeWithout } from "../../../archive/erasure/page-scope.ts";
import type { FileName } from "../../../archive/history/file-state.ts";
import type { UnlistedFile } from "../../../archive/ingest/listing-hooks.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { WaitBudget } from "../../../platform/limits/wait-budget.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { onFileChange } from "../loop/collection-events.ts";
import type { CollectionLoop } from "../loop/collection-loop.ts";
import { type Progress, readProgress, saveProgress } from "./comparison-progress.ts";
import type { Reopenings } from "./reopenings.ts";
import { type Replaced, replacedAmong } from "./replacement.ts";

export interface ComparerParts {
  readonly services: Pick<
    ArchiveServices,
    "comparedFiles" | "history" | "holdings" | "mirrorStates" | "pageFiles" | "stored" | "withdrawnPages"
  >;
  readonly dataDir: string;
  readonly reopenings: Pick<Reopenings, "has">;
  readonly loop: CollectionLoop;
  readonly logger: Pick<Logger, "warn">;
}

const GATHER_MS = 250;
const RETRY_MS = 60_000;
const SAVE_MS = 60_000;
/** Without saved progress, this many of the newest files are looked at again, because the stop may have come before their turn. */
const RECENT_FILES = 200;
/** Limits the reading that one file can cause. */
const MAX_SIMILAR = 3;
/**
 * How long arriving files may wait for comparisons in each period, all together. The owner chooses their sizes and number, and a stop
 * or a change of the mirrors waits for running transfers.
 */
const ARRIVALS = { waitMs: 10_000, periodMs: 60_000 };

export class CopyComparer implements Component {
  readonly name = "comparison of copies";
  readonly #parts: ComparerParts;
  readonly #turns = new Semaphore();
  readonly #stopped = new AbortController();
  readonly #scheduler = new Scheduler({
    schedule: {},
    run: (signal) => this.#catchUp(signal).then(() => undefined),
    onError: (err) => {
      this.#parts.logger.warn({ err }, "cannot compare the files of mirrors; will retry");
      return RETRY_MS;
    },
  });
  /** By mirror: the hashes of the withdrawn files whose copy has yet to be looked for. */
  readonly #due = new Map<string, Set<string>>();
  /** The last file whose original was looked for. */
  #last: Progress["last"] | undefined;
  /** By mirror: the digest of its withdrawn pages at the start, when its quarantine became due. */
  readonly #searched = new Map<string, string>();
  #runningTakedowns = 0;
  #saved: Progress | undefined;
  #writing = Promise.resolve();
  #savedMs = Number.NEGATIVE_INFINITY;
  readonly #budget = new WaitBudget(ARRIVALS);
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: ComparerParts) {
    this.#parts = parts;
  }

  async start(signal: AbortSignal): Promise<void> {
    const { comparedFiles, holdings } = this.#parts.services;
    comparedFiles.onArrival((file) => this.#beforeListing(file), this.#stopped.signal);
    const progress = await readProgress(this.#parts.dataDir, comparedFiles, signal);
    for (const name of this.#mirrors()) {
      const pages = this.#pagesDigest(name);
      await this.#addQuarantine(name, progress?.searched[name] === pages ? progress.last.sequence : 0, signal);
      this.#searched.set(name, pages);
    }
    this.#saved = progress;
    this.#last = progress?.last;
    onFileChange(holdings, () => this.#wake());
    this.#scheduler.start();
    this.#wake();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#scheduler.stop();
    await this.#saveProgress();
  }

  /** Wraps the takedown of a file, which moves it into the quarantine. */
  async around(file: FileName, takeDown: () => Promise<unknown>): Promise<void> {
    const mayHaveCopy = this.#hasWithdrawnPages(file.collection);
    // The takedown must apply even if that fails.
    if (mayHaveCopy)
      await this.#parts.services.comparedFiles.noteAge(file).catch((err: unknown) => {
        this.#parts.logger.warn({ err, file: fileKey(file) }, "cannot note since when a withdrawn file was stored");
      });
    this.#runningTakedowns += 1;
    try {
      if (mayHaveCopy) await this.#dropProgress();
      await takeDown();
      if (mayHaveCopy) this.#add(file);
    } finally {
      this.#runningTakedowns -= 1;
    }
  }

  /** Whether deleting the mirror's withdrawn files now could cost their copies the dates. Its loop runs when that ends. */
  isBusy(name: string): boolean {
    return this.#due.has(name);
  }

  /** Makes the comparisons that are due, if any could concern this mirror. @throws {StorageError} */
  async finish(name: string, signal: AbortSignal): Promise<void> {
    if (this.#hasWithdrawnPages(name)) await this.#catchUp(signal);
  }

  /** Of the files that wait for deletion. It is not cached, because a copy can be freed or damaged at any time. */
  async replacedIn(name: string): Promise<Replaced> {
    const { services, reopenings } = this.#parts;
    const copies = await services.comparedFiles.copiesIn(name);
    const hashes = new Set([...copies].flatMap(([original, { hash }]) => [original, hash]));
    const states = await services.history.states(name, [...hashes]);
    const waiting: string[] = [];
    for (const { hash, kept } of states.values())
      if (kept.quarantine !== undefined && !(await reopenings.has(name, hash))) waiting.push(hash);
    const isStored = (hash: string) => states.get(hash)?.isHeld === true && !services.stored.damaged.has(hash);
    return replacedAmong(waiting, copies, isStored);
  }

  #hasWithdrawnPages(name: string): boolean {
    const { mirrorStates, withdrawnPages } = this.#parts.services;
    const state = mirrorStates.all.get(name);
    return isMirror(state) && state.isIndexOnly !== true && withdrawnPages.hiddenIn(name) !== undefined;
  }

  #mirrors(): readonly string[] {
    return [...this.#parts.services.mirrorStates.all.keys()].filter((name) => this.#hasWithdrawnPages(name));
  }

  #pagesDigest(name: string): string {
    const ids = this.#parts.services.withdrawnPages.of(name).map(({ id }) => id);
    return createHash("sha256").update(ids.sort().join()).digest("base64url");
  }

  /** @param after - a sequence */
  async #addQuarantine(name: string, after: number, signal: AbortSignal): Promise<void> {
    for await (const newestFirst of this.#parts.services.history.keptFiles(name, "quarantine", signal))
      for (const file of newestFirst) {
        if (file.sequence <= after) return;
        this.#add(file);
      }
  }

  /** Never rejects, because older progress only causes more work. */
  async #saveProgress(): Promise<void> {
    // The file of a running takedown can be in the quarantine before it is due.
    if (this.#last === undefined || this.#runningTakedowns > 0) return;
    this.#savedMs = performance.now();
    const searched = Object.fromEntries([...this.#searched].filter(([name]) => !this.#due.has(name)));
    await this.#write({ last: this.#last, searched });
  }

  /** A file from the owner's trash keeps its place in the quarantine, which the saved progress may call searched. */
  async #dropProgress(): Promise<void> {
    if (this.#saved === undefined || Object.keys(this.#saved.searched).length === 0) await this.#writing;
    else await this.#write({ ...this.#saved, searched: {} });
  }

  #write(progress: Progress): Promise<void> {
    this.#saved = progress;
    this.#writing = this.#writing
      .then(() => saveProgress(this.#parts.dataDir, progress))
      .catch((err: unknown) => {
        this.#parts.logger.warn({ err }, "cannot save how far the files of mirrors were compared");
      });
    return this.#writing;
  }

  #add({ collection, hash }: FileName): void {
    this.#due.set(collection, (this.#due.get(collection) ?? new Set<string>()).add(hash));
    this.#wake();
  }

  #wake(): void {
    this.#scheduler.runBy(Date.now() + GATHER_MS);
  }

  async #catchUp(signal: AbortSignal): Promise<void> {
    using _turn = await this.#turns.acquire(undefined, signal);
    await this.#readNewFiles(signal);
    for (const [collection, hashes] of this.#due) {
      for (const hash of hashes) {
        await this.#findCopy({ collection, hash }, signal);
        hashes.delete(hash);
      }
      this.#due.delete(collection);
      this.#parts.loop.queue.add(collection);
    }
    if (performance.now() - this.#savedMs >= SAVE_MS) await this.#saveProgress();
  }

  async #readNewFiles(signal: AbortSignal): Promise<void> {
    const { comparedFiles, holdings } = this.#parts.services;
    if (this.#mirrors().length === 0) {
      this.#last = undefined;
      return;
    }
    const first = this.#last?.sequence ?? (await holdings.lastSequence(signal)) - RECENT_FILES;
    for (;;) {
      const files = await comparedFiles.filesAfter(this.#last?.sequence ?? first, signal);
      if (files.length === 0) return;
      for (const file of files) {
        if (this.#hasWithdrawnPages(file.collection)) await this.#findOriginals(file, signal);
        this.#last = { sequence: file.sequence, hash: file.hash, receivedAt: file.receivedAt };
      }
    }
  }

  /** Never rejects, because the file must be stored anyway. */
  async #beforeListing(file: UnlistedFile): Promise<void> {
    if (!this.#hasWithdrawnPages(file.collection)) return;
    using wait = this.#budget.begin();
    if (wait !== undefined) {
      const signal = anySignal([this.#stopped.signal, wait.signal]);
      await untilAborted(this.#findListedOriginals(file, signal), signal).catch((err: unknown) => {
        if (!signal.aborted) this.#parts.logger.warn({ err, file: fileKey(file) }, "cannot compare an arriving file");
      });
      if (!wait.signal.aborted) return;
    }
    if (performance.now() - this.#warnedMs < ARRIVALS.periodMs) return;
    this.#warnedMs = performance.now();
    this.#parts.logger.warn(
      { file: fileKey(file) },
      "arriving files no longer wait for their comparison; captures can be listed twice until it ends",
    );
  }

  async #findListedOriginals(copy: CatalogBlob | UnlistedFile, signal: AbortSignal): Promise<void> {
    const { comparedFiles, pageFiles, withdrawnPages } = this.#parts.services;
    const { collection } = copy;
    const held = await comparedFiles.similarTo(copy, this.#keptTest(collection), signal);
    // An original that is not withdrawn yet still has the page, and has come first.
    const withPages = held.length === 0 ? [] : await withdrawnPages.withHiddenCaptures(collection, held, signal);
    for (const hash of [...withPages].slice(0, MAX_SIMILAR)) {
      const original = await pageFiles.held({ collection, hash }, signal);
      if (original !== undefined && original.records > copy.records) await this.#compare(original, copy, signal);
    }
  }

  async #findOriginals(copy: CatalogBlob, signal: AbortSignal): Promise<void> {
    const { comparedFiles } = this.#parts.services;
    const { collection } = copy;
    const isKept = this.#keptTest(collection);
    await this.#findListedOriginals(copy, signal);
    for (const hash of (await comparedFiles.similarTo(copy, isKept, signal, "quarantine")).slice(0, MAX_SIMILAR)) {
      const original = await this.#takenDown({ collection, hash }, signal);
      if (original !== undefined) await this.#compare(original, copy, signal);
    }
  }

  async #findCopy(file: FileName, signal: AbortSignal): Promise<void> {
    const { comparedFiles, pageFiles } = this.#parts.services;
    const original = await this.#takenDown(file, signal);
    if (original === undefined) return;
    const similar = await comparedFiles.similarTo(original, this.#keptTest(file.collection), signal);
    for (const hash of similar.slice(0, MAX_SIMILAR)) {
      const copy = await pageFiles.held({ ...file, hash }, signal);
      if (copy !== undefined) await this.#compare(original, copy, signal);
    }
  }

  /** The quarantine also has files that have grown, or that are in the owner's trash. No erasure has made copies of those. */
  async #takenDown(file: FileName, signal: AbortSignal): Promise<CatalogBlob | undefined> {
    const { history } = this.#parts.services;
    const { mayCopyElsewhere } = await history.state(file, signal);
    return mayCopyElsewhere ? undefined : history.keptFile(file, "quarantine", signal);
  }

  #keptTest(name: string): (capture: SeenCapture) => boolean {
    const scope = scopeWithout(this.#parts.services.withdrawnPages.of(name));
    return (capture) => isVisible(scope, capture);
  }

  /** An original has one copy. Another file takes its place only if it loses fewer records, or if that copy is gone. */
  async #compare(original: CatalogBlob, copy: CatalogBlob | UnlistedFile, signal: AbortSignal): Promise<void> {
    const { comparedFiles, pageFiles, withdrawnPages } = this.#parts.services;
    const saved = await comparedFiles.copyOf(original);
    // A comparison applies to one arrival of the copy. If that was not stored, the copy comes again with another time.
    const before = saved?.hash === copy.hash && saved.receivedAt !== copy.receivedAt ? undefined : saved;
    const best = before && (await pageFiles.held({ ...original, hash: before.hash }, signal)) ? before : undefined;
    const fewestLost = best?.lostRecords ?? Number.POSITIVE_INFINITY;
    if (fewestLost === 0) return;
    const mismatches = await comparedFiles.mismatchesOf(original);
    const [pages, digest] = [withdrawnPages.of(original.collection), this.#pagesDigest(original.collection)];
    // With other pages, the pair is compared again, because the withdrawal of a page can arrive after the copy that lacks it.
    if (mismatches.some((one) => one.hash === copy.hash && one.pages === digest && one.lostRecords >= fewestLost))
      return;
    const difference = await comparedFiles.compare(original, copy, pages, signal).catch((err: unknown) => {
      signal.throwIfAborted();
      this.#parts.logger.warn(
        { err, file: fileKey(original), copy: copy.hash },
        "cannot compare two files of a mirror",
      );
      return undefined;
    });
    if (difference === undefined) {
      // A damaged file can be repaired, so the next start searches the whole quarantine.
      this.#searched.delete(original.collection);
      return;
    }
    const { lostRecords } = difference;
    if (lostRecords < fewestLost)
      await comparedFiles.save(original, { hash: copy.hash, receivedAt: copy.receivedAt, ...difference });
    if (lostRecords > 0) await comparedFiles.noteMismatch(original, { hash: copy.hash, pages: digest, lostRecords });
  }
}
