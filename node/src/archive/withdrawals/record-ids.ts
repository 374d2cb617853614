/**
 * Supplies the catalog with the ids of the records of hidden pages, so that an orphan which names one from another file is
 * hidden and erased too (`../catalog/record-ids.ts`). In a collection with orphans, each file with a hidden page is read once.
 * If such a file may be missing, the other files are read too, so that only the orphans without a page stay hidden.
 * The ids of erased records go into the journal in every collection, because an orphan can arrive when their file is gone.
 */

import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import { unlessAborted, untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import type { IdentifiedRecord, PageCapture } from "../captures/attached-records.ts";
import { placeKey } from "../captures/record-place.ts";
import { isVisible, scopeOf } from "../catalog/access.ts";
import type { Attachment } from "../catalog/attachments.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { ERASED_IDS, type RecordId, type RecordIdReads, type UnidentifiedFile } from "../catalog/record-ids.ts";
import type { LacksFiles } from "../collections/partial-mirrors.ts";
import type { EditService } from "../edits/edits.ts";
import { type Erasure, fileKey, type Rewrite } from "../erasure/erasure-store.ts";
import { erasedCaptures, scopeWithout } from "../erasure/page-scope.ts";
import type { FileName } from "../history/file-state.ts";
import type { ArchiveParser } from "../ingest/archive-parser.ts";
import type { FileEvents } from "../storage/file-events.ts";
import type { HiddenCaptures } from "./hidden-captures.ts";
import type { HiddenConversions } from "./hidden-conversions.ts";
import type { WithdrawnPages } from "./withdrawn-pages.ts";

interface RecordIdParts {
  readonly index: Pick<CaptureIndex, "read" | "identify">;
  readonly parser: Pick<ArchiveParser, "findIds">;
  readonly edits: Pick<EditService, "get" | "write">;
  readonly withdrawnPages: Pick<WithdrawnPages, "hiddenIn">;
  readonly conversions: Pick<HiddenConversions, "refresh">;
  readonly collections: () => readonly CollectionConfig[];
  readonly lacksFiles: LacksFiles;
  readonly fileEvents: Pick<FileEvents, "next" | "notify">;
  readonly logger: Pick<Logger, "warn">;
}

const PAUSE_MS = 1_000;
const RETRY_MS = 60_000;
const FILES_PER_PASS = 100;
const IDS_PER_WRITE = 5_000;
/** A line of the journal may have 256 KiB. */
const EDIT_CHARS = 32_000;
/** The beginning of a longer key still lies in the prefix that has hidden it. No withdrawal names so long an address. */
const KEY_CHARS = 8_192;

const recordId = (id: string, { urlkey, timestamp }: PageCapture): RecordId => [
  id,
  urlkey.slice(0, KEY_CHARS),
  Number(timestamp),
];
const editKey = ({ collection, hash }: FileName, part: number): string => `${collection}/${hash}/${part}`;

export class RecordIds extends BackgroundTask {
  readonly #parts: RecordIdParts;
  /** When each file that could not be read is tried again, by its hash. */
  readonly #retryAtMs = new Map<string, number>();
  /** The running reads, by `fileKey`, so that callers who need the same file share one. */
  readonly #reading = new Map<string, Promise<boolean>>();
  /** The collections whose last `learn` has failed. */
  readonly #failed = new Set<string>();
  /** The collections that hide orphans, because they may lack the file of their page. */
  readonly #incomplete = new Set<string>();
  /** The last call of `learn`, by collection. */
  readonly #lastTurns = new Map<string, symbol>();

  constructor(parts: RecordIdParts) {
    super();
    this.#parts = parts;
  }

  override async stop(): Promise<void> {
    await Promise.allSettled([super.stop(), ...this.#reading.values()]);
  }

  /** Why orphans stay hidden. */
  get causes(): readonly string[] {
    return [
      ...Array.from(this.#failed, (name) => `${name}: a file that may have their page cannot be read`),
      ...Array.from(this.#incomplete, (name) => `${name}: a file that may have a hidden page is missing`),
    ];
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { collections, fileEvents } = this.#parts;
    const running = new Map<string, Promise<unknown>>();
    await this.doubtAll();
    while (!signal.aborted) {
      const changed = fileEvents.next;
      const names = new Set(collections().map(({ name }) => name));
      for (const known of [this.#failed, this.#incomplete])
        for (const gone of known.difference(names)) known.delete(gone);
      // A long read holds up neither other collections, nor the doubt that a new file casts on its own.
      const work = Array.from(names, (name) => {
        if (running.has(name)) return this.#doubt(name, signal);
        running.set(
          name,
          this.#learnOrLog(name, signal)
            .then(() => this.#findOtherPages(name, signal))
            .catch(() => this.#failed.add(name))
            .finally(() => running.delete(name)),
        );
        return untilAborted(Promise.resolve(running.get(name)), AbortSignal.timeout(PAUSE_MS));
      });
      await Promise.allSettled(work);
      const isDone = running.size === 0 && this.#failed.size === 0;
      const next = isDone ? changed : Promise.race([changed, background.pause(RETRY_MS, { signal, ref: false })]);
      await untilAborted(next, signal)
        .then(() => background.pause(PAUSE_MS, { signal, ref: false }))
        .catch(() => undefined);
    }
    await Promise.all(running.values());
  }

  async #learnOrLog(collection: string, signal: AbortSignal): Promise<void> {
    const isLearned = await this.learn(collection, signal).catch((err: unknown) => {
      if (!signal.aborted)
        this.#parts.logger.warn({ err, collection }, "cannot find the records of withdrawn pages; will retry");
      return false;
    });
    if (isLearned) this.#failed.delete(collection);
    else this.#failed.add(collection);
  }

  /** Reads some of the collection's other files. That starts another pass, while any orphan is in doubt. */
  async #findOtherPages(collection: string, signal: AbortSignal): Promise<void> {
    const { index } = this.#parts;
    if (!this.#incomplete.has(collection)) return;
    for (let [after, read] = [0, 0]; read < FILES_PER_PASS;) {
      const file = await index.read("nextUnidentified", { collection, after }, signal);
      if (file === undefined) return;
      after = file.sequence;
      if (!(await unlessAborted(this.#identifyOnce({ collection, hash: file.hash }, file.size), signal)))
        this.#failed.add(collection);
      else if (await index.read("hasDoubted", collection, signal)) read += 1;
      else return;
    }
  }

  /** Returns once the orphans of hidden pages are hidden, by a short read or else by doubt. */
  async hide(collection: string, signal: AbortSignal): Promise<void> {
    if ((await this.#doubt(collection, signal)) === undefined) return;
    await untilAborted(this.#learnOrLog(collection, this.lifetime), AbortSignal.timeout(PAUSE_MS));
  }

  /** Call it when rules or a mirror's record have changed. It reads no file, so that no collection waits for the reads of another. */
  async doubtAll(names: readonly string[] = this.#parts.collections().map(({ name }) => name)): Promise<void> {
    // The next pass repeats what fails, and reports it.
    await Promise.allSettled(names.map((name) => this.#doubt(name, this.lifetime)));
    this.#parts.fileEvents.notify();
  }

  /** Attaches the collection's orphans to its hidden pages, and hides the others until then. @returns false if a file could not be read */
  async learn(collection: string, signal: AbortSignal): Promise<boolean> {
    const doubt = await this.#doubt(collection, signal);
    const { index, fileEvents } = this.#parts;
    if (doubt === undefined) this.#incomplete.delete(collection);
    if (doubt === undefined) return true;
    const { turn, unread, isWhole } = doubt;
    let isDone = true;
    for (const [hash, size] of unread)
      if (!(await unlessAborted(this.#identifyOnce({ collection, hash }, size), signal))) isDone = false;
    // A later call may know of further pages.
    if (this.#lastTurns.get(collection) !== turn) fileEvents.notify();
    else if (isDone) await this.#settle(collection, isWhole, signal);
    await this.#parts.conversions.refresh(collection, signal);
    if (!isWhole && (await index.read("hasDoubted", collection, signal))) this.#incomplete.add(collection);
    else this.#incomplete.delete(collection);
    return isDone;
  }

  async #doubt(collection: string, signal: AbortSignal) {
    const doubt = await this.#doubtOrphans(collection, signal);
    await this.#parts.conversions.refresh(collection, signal);
    return doubt;
  }

  /** Puts the orphans in doubt if a file with a hidden page is unread. @returns `undefined` if nothing is hidden, or there is no orphan */
  async #doubtOrphans(collection: string, signal: AbortSignal) {
    const { index, withdrawnPages, collections } = this.#parts;
    const config = collections().find(({ name }) => name === collection);
    const withdrawn = withdrawnPages.hiddenIn(collection);
    const { hidings = [withdrawn ?? []].flat(), cutoff } = (config && scopeOf(config, new Date(), withdrawn)) ?? {};
    if (hidings.length === 0 && cutoff === undefined) return undefined;
    if (!(await index.read("hasOrphans", collection, signal))) return undefined;
    const turn = Symbol();
    this.#lastTurns.set(collection, turn);
    const ranges = hidings.flatMap((hiding) => hiding.ranges());
    const hashes = ranges.length === 0 ? [] : [...(await this.#mayHaveHad(collection, ranges, signal))];
    const files = await index.read("unidentified", { collection, hashes }, signal);
    const unread = new Map(files.flatMap(({ hash, size }) => (size === undefined ? [] : [[hash, size]])));
    const isWhole = hidings.length === 0 || !(await this.#lacksIds(collection, files));
    if (unread.size > 0 || !isWhole) await this.#settle(collection, false, signal);
    return { turn, unread, isWhole };
  }

  /** A file whose captures are forgotten, as after a restore, counts as having had any page. */
  async #mayHaveHad(collection: string, ranges: readonly HiddenCaptures[], signal: AbortSignal): Promise<Set<string>> {
    const { index } = this.#parts;
    return new Set([
      ...(await index.read("filesEverWith", { collection, ranges }, signal)),
      ...(await index.read("forgottenFiles", collection, signal)),
    ]);
  }

  /** Whether a file that may have a hidden page has gone before its ids were read, or has never reached a mirror. */
  async #lacksIds(collection: string, files: readonly UnidentifiedFile[]): Promise<boolean> {
    const { collections, edits, lacksFiles } = this.#parts;
    for (const { hash, size } of files)
      if (size === undefined && !(await edits.get(ERASED_IDS, editKey({ collection, hash }, 0)))) return true;
    return collections().some(({ name, mirror }) => name === collection && mirror) && lacksFiles(collection);
  }

  async #settle(collection: string, settled: boolean, signal: AbortSignal): Promise<void> {
    const { index, fileEvents } = this.#parts;
    if ((await index.read("isSettled", collection, signal)) === settled) return;
    await index.identify({ collection, ids: [], settled });
    fileEvents.notify();
  }

  #identifyOnce(file: FileName, size: number): Promise<boolean> {
    const key = fileKey(file);
    const reading =
      this.#reading.get(key) ?? this.#identify(file, size, this.lifetime).finally(() => this.#reading.delete(key));
    this.#reading.set(key, reading);
    return reading;
  }

  async #identify({ collection, hash }: FileName, size: number, signal: AbortSignal): Promise<boolean> {
    const { index, parser, fileEvents, logger } = this.#parts;
    if (performance.now() < (this.#retryAtMs.get(hash) ?? 0)) return false;
    // Another caller may have read it since the list was made.
    if ((await index.read("unidentified", { collection, hashes: [hash] }, signal)).length === 0) return true;
    const records = await parser.findIds(hash, size, signal).catch((err: unknown) => {
      signal.throwIfAborted();
      logger.warn(
        { err, collection, hash },
        "cannot read the record ids of a file that may have the page of a hidden record; will retry",
      );
      this.#retryAtMs.set(hash, performance.now() + 10 * RETRY_MS);
    });
    if (!records) return false;
    this.#retryAtMs.delete(hash);
    const ids = records.flatMap(({ id, pages }) => pages.map((page) => recordId(id, page)));
    for (let at = 0; at < ids.length; at += IDS_PER_WRITE)
      await index.identify({ collection, ids: ids.slice(at, at + IDS_PER_WRITE) });
    await index.identify({ collection, ids: [], completes: hash });
    fileEvents.notify();
    return true;
  }

  /** The file's attached records of the pages, which include its orphans. */
  async attachedIn(
    { collection, hash }: FileName,
    pages: readonly AddressInTime[],
    signal: AbortSignal,
  ): Promise<readonly Attachment[]> {
    const query = { collection, ranges: pages.flatMap(erasedCaptures) };
    return (await this.#parts.index.read("attachmentsOf", query, signal)).filter((one) => one.hash === hash);
  }

  /**
   * Writes the ids of the pages' records in a file to the journal. Call it before a copy replaces the file.
   *
   * @param attached - from `attachedIn`
   */
  async noteErased(
    file: FileName,
    pages: readonly AddressInTime[],
    records: readonly IdentifiedRecord[],
    attached: readonly Attachment[],
  ): Promise<void> {
    const { edits } = this.#parts;
    const { collection } = file;
    const known = new Map(attached.map((one) => [placeKey(one), one]));
    const scope = scopeWithout(pages);
    const parts: RecordId[][] = [[]];
    let chars = 0;
    for (const record of records) {
      const page = known.get(placeKey(record))?.page ?? record.pages.find((one) => !isVisible(scope, one));
      if (page === undefined) continue;
      if (chars > EDIT_CHARS * parts.length) parts.push([]);
      const id = recordId(record.id, page);
      parts.at(-1)?.push(id);
      chars += JSON.stringify(id).length;
    }
    for (const [part, value] of parts.entries()) {
      const key = editKey(file, part);
      const isWritten = JSON.stringify((await edits.get(ERASED_IDS, key))?.value) === JSON.stringify(value);
      if (!isWritten) await edits.write({ kind: ERASED_IDS, key, value, collection, author: "" });
    }
  }

  /**
   * The files with orphans that may belong to an erased page, because a file with the page has gone before its ids were read.
   *
   * @param rewrites - those of the erasure's collection
   */
  async unattributed(
    erasure: Erasure,
    rewrites: readonly Rewrite[],
    signal: AbortSignal,
  ): Promise<ReturnType<RecordIdReads["filesWithOrphans"]>> {
    const { index, edits } = this.#parts;
    const { collection, id } = erasure;
    if (!(await index.read("hasOrphans", collection, signal))) return [];
    const hashes = await this.#mayHaveHad(collection, erasedCaptures(erasure), signal);
    for (const rewrite of rewrites) {
      // The copy that another erasure has made still has the page's records.
      if (rewrite.erasures.includes(id) && !(await edits.get(ERASED_IDS, editKey(rewrite, 0))))
        hashes.add(rewrite.hash);
      else hashes.delete(rewrite.hash);
    }
    const unread = await index.read("unidentified", { collection, hashes: [...hashes] }, signal);
    return unread.some(({ size }) => size === undefined) ? index.read("filesWithOrphans", collection, signal) : [];
  }
}
