/**
 * Indexes the captures of one blob. Documents are read concurrently in separate threads, so that a large one does not
 * delay the pages after it.
 */

import { setImmediate, setTimeout } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { isStall, ThreadError } from "../../platform/threads/errors.ts";
import { DOCUMENT_LIMITS, type DocumentReader } from "../documents/document-reader.ts";
import { type DocumentText, unreadText } from "../documents/document-text.ts";
import { DocumentError, omissionOf } from "../documents/errors.ts";
import type { OwnText } from "../text/rendered-text.ts";
import { type CommitDeps, type CommitSchedule, commit, commitIfDue } from "./commits.ts";
import { compareRendered } from "./compare-rendered.ts";
import type { BatchDeps, BegunEntry } from "./index-batch.ts";
import type { BatchEntry, WritableEntry } from "./index-writer.ts";
import { loadExtraction } from "./load-extraction.ts";
import type { PagePool } from "./page-pool.ts";
import { type BlobReading, ReadAhead } from "./read-ahead.ts";
import type { ReadCapture } from "./read-capture.ts";
import { removeWithdrawn } from "./remove-withdrawn.ts";
import { type RevisitWork, resolveRevisits } from "./resolve-revisits.ts";
import {
  blobAt,
  type CaptureKey,
  isIndexFile,
  type LongPayload,
  type SourceBlob,
  type SourceCapture,
} from "./source.ts";

/** After this many captures, yield to commands and the heartbeat, and check for withdrawals. */
const CAPTURES_PER_YIELD = 16;
/** A document that is read within this time causes no noticeable delay. */
const SOON_MS = 1_000;

export interface BlobDeps extends CommitDeps {
  readonly pages: PagePool;
  /** Reads PDFs and office documents. */
  readonly documents: Pick<DocumentReader, "read">;
  /** CPU time of this thread, used to limit parsing: load on the machine must not truncate the text of pages. */
  readonly cpuMs: () => number;
}

export interface Work {
  readonly blob: SourceBlob;
  readonly pace: CommitSchedule;
  /** Lets new blobs go first from time to time. It may commit, and apply withdrawals. */
  readonly giveWay: () => Promise<void>;
  /** Whether it interrupts other work, whose revisits it must not wait for. */
  readonly isUrgent?: boolean;
  /** Lets reading continue into the next blobs. */
  readonly ahead?: ({ readonly reader: ReadAhead } & Pick<BlobReading, "following">) | undefined;
}

export interface BlobStart {
  /** Captures at the blob's start that are already committed. */
  readonly skip: number;
  /** Whether to re-read documents that may get a better text than the index has. */
  readonly isRenewed: boolean;
}

/**
 * @throws {ThreadError} `STALLED` if a document has to be read later, after all other captures were added
 * @throws when the blob cannot be read; or the signal's reason
 */
export async function indexBlob(deps: BlobDeps, work: Work, start: BlobStart, signal: AbortSignal): Promise<void> {
  const { blob } = work;
  // Cancels pending documents when the blob is abandoned.
  const abandoned = new AbortController();
  const run = new BlobRun(deps, work, start, anySignal([signal, abandoned.signal]));
  await using own = new AsyncDisposableStack();
  own.defer(async () => deps.source.release?.());
  const { reader, following } = work.ahead ?? { reader: own.use(new ReadAhead(deps)), following: () => [] };
  const isWithdrawn = watchWithdrawal(deps, blob);
  const isGoneAfterBreak = async (): Promise<boolean> => {
    await setImmediate();
    await removeWithdrawn(deps, signal);
    await work.giveWay();
    return isWithdrawn();
  };
  try {
    const captures = reader.captures({ blob, ...start, following }, signal);
    if (!(await addCaptures(run, captures, isGoneAfterBreak))) return;
    // The blob is not searchable before its revisits are, and those that waited for it.
    await resolveDueRevisits(deps, { ...work, urgentBlob: work.isUrgent === true ? blob.sequence : undefined }, signal);
    if (await isWithdrawn()) return;
  } finally {
    abandoned.abort();
  }
  signal.throwIfAborted();
  if (run.stall !== undefined) throw run.stall;
  // The last report passed over this blob. The exporter must learn that it waits, or a restart takes it for exported.
  if (deps.writer.backlog.wasReportedOff(blob.collection)) commit(deps);
  deps.writer.finish(blob, run.ordinal);
}

/** @returns false if the blob was withdrawn meanwhile */
async function addCaptures(
  run: BlobRun,
  captures: AsyncIterable<ReadCapture | undefined>,
  isGoneAfterBreak: () => Promise<boolean>,
): Promise<boolean> {
  const addDocumentsWhile = async (state: "isFull" | "isReading"): Promise<boolean> => {
    while (run[state]) {
      await run.addDocuments();
      if (await isGoneAfterBreak()) return false;
    }
    return true;
  };
  for await (const read of captures) {
    if (read !== undefined) await run.take(read);
    const isBreakDue = read === undefined || run.ordinal % CAPTURES_PER_YIELD === 0;
    if (isBreakDue && (await isGoneAfterBreak())) return false;
    if (run.isFull && !(await addDocumentsWhile("isFull"))) return false;
  }
  return addDocumentsWhile("isReading");
}

/** @returns a function that tells whether the blob is gone. It looks only after a withdrawal was applied. */
function watchWithdrawal({ writer, source }: BlobDeps, { sequence }: SourceBlob): () => Promise<boolean> {
  let applied = writer.removedUpTo;
  return async () => {
    if (writer.removedUpTo === applied) return false;
    applied = writer.removedUpTo;
    return (await blobAt(source, sequence)) === undefined;
  };
}

/** Resolves the revisits that are due, and then compares the rendered texts that are. The caller commits. */
export async function resolveDueRevisits(deps: BlobDeps, work: RevisitWork, signal: AbortSignal): Promise<void> {
  const { pace, giveWay, urgentBlob } = work;
  const extraction = (blob: SourceBlob): BatchDeps => extractionOf(deps, blob, false, signal);
  const due = { ...deps, pace, giveWay, urgentBlob, extractionOf: extraction };
  await resolveRevisits(due, signal);
  await compareRendered(due, signal);
}

function extractionOf(deps: BlobDeps, blob: SourceBlob, isRenewed: boolean, signal: AbortSignal): BatchDeps {
  return {
    holds: (collection, urlkey, digest) =>
      deps.writer.texts.holds(collection, urlkey, digest, isRenewed || isIndexFile(blob)),
    hasDocument: (collection, urlkey, digest) => deps.writer.texts.holds(collection, urlkey, digest),
    ownText: (collection, page) => ownText(deps, collection, page, signal),
    nowMs: deps.cpuMs,
    readDocument: (body, url) => readDocument(deps, { blob, body, url }, signal),
  };
}

/** The ledger of OpenSearch keeps no texts, so the page is read again. If that fails, its body counts as empty. */
async function ownText(
  { writer, source, cpuMs }: BlobDeps,
  collection: string,
  { urlkey, timestamp }: CaptureKey,
  signal: AbortSignal,
): Promise<OwnText | undefined> {
  const known = writer.texts.at(collection, urlkey, timestamp);
  if (known?.holder === undefined) return known;
  const { readText } = await loadExtraction();
  try {
    for await (const capture of source.captures(known.holder.blob, signal, known.holder)) {
      if (capture.revisit || capture.urlkey !== urlkey || capture.digest !== known.holder.digest) continue;
      const found = await readText(capture, { nowMs: cpuMs, readDocument: disposeUnread });
      return { ...known, body: found?.text.body ?? "" };
    }
  } catch {
    signal.throwIfAborted();
  }
  return known;
}

async function disposeUnread(body: Uint8Array | LongPayload): Promise<undefined> {
  if (!(body instanceof Uint8Array)) await body[Symbol.asyncDispose]();
  return undefined;
}

const isKnownPayload = (entry: WritableEntry | undefined): boolean =>
  entry?.bringsText === true && entry.isShownText !== true && entry.document === undefined;

/** One pass over a blob. */
class BlobRun {
  readonly #deps: BlobDeps;
  readonly #work: Work;
  readonly #signal: AbortSignal;
  readonly #extraction: BatchDeps;
  readonly #pending = new PendingEntries();
  /** Captures seen so far. */
  ordinal: number;

  constructor(deps: BlobDeps, work: Work, start: BlobStart, signal: AbortSignal) {
    this.#deps = deps;
    this.#work = work;
    this.#signal = signal;
    this.ordinal = start.skip;
    this.#extraction = extractionOf(deps, work.blob, start.isRenewed, signal);
  }

  /** Whether documents are being read. */
  get isReading(): boolean {
    return this.#pending.size > 0;
  }

  /** Whether a document must finish before the next capture is taken. */
  get isFull(): boolean {
    return this.#pending.isFull;
  }

  get stall(): Error | undefined {
    return this.#pending.stall?.error;
  }

  async take(read: ReadCapture): Promise<void> {
    const { beginReadEntry } = await loadExtraction();
    const { blob } = this.#work;
    let begun = await beginReadEntry(read, blob, this.#extraction, this.#signal);
    if (isKnownPayload(begun.entry) && this.#deps.writer.texts.supersedes(blob.collection, read.capture))
      begun = (await this.#beginWithPayload(read.capture)) ?? begun;
    this.ordinal += 1;
    if (read.capture.isShownText === true && !read.capture.revisit) this.#noteRendered(read.capture, begun.entry);
    if (begun.later !== undefined) this.#pending.add(this.ordinal, begun);
    const done = this.#pending.takeDone();
    this.#add(begun.entry === undefined ? done : [...done, begun.entry]);
  }

  /** Waits a moment for a document. If none is read by then, the other entries are committed, and become searchable. */
  async addDocuments(): Promise<void> {
    if (!(await this.#pending.isReadyWithin(SOON_MS))) return commit(this.#deps);
    this.#signal.throwIfAborted();
    this.#add(this.#pending.takeDone());
  }

  /** Reads a capture whose payload was passed over. `undefined` if that gives no text. */
  async #beginWithPayload(wanted: SourceCapture): Promise<BegunEntry<WritableEntry> | undefined> {
    const { beginReadEntry, readCapture } = await loadExtraction();
    const { source, pages } = this.#deps;
    const { blob } = this.#work;
    const { url, urlkey, timestamp, digest } = wanted;
    for await (const capture of source.captures(blob, this.#signal, { urlkey, timestamp })) {
      const isSame = capture.url === url && capture.timestamp === timestamp && capture.digest === digest;
      if (!isSame || capture.revisit || capture.isShownText === true) continue;
      const asIfNew = { ...this.#extraction, holds: () => false };
      const begun = await beginReadEntry(await readCapture(capture, pages), blob, asIfNew, this.#signal);
      return (begun.later ?? begun.entry) === undefined ? undefined : begun;
    }
    return undefined;
  }

  #noteRendered({ urlkey, digest, timestamp, url }: SourceCapture, entry: WritableEntry | undefined): void {
    const { collection, sequence } = this.#work.blob;
    // An entry without a document has a text that is indexed already, so it was not compared.
    const adds = entry === undefined ? false : entry.document && true;
    this.#deps.writer.noteRendered(
      { collection, urlkey, digest },
      { timestamp: Number(timestamp), blob: sequence, url, adds },
    );
  }

  #add(entries: readonly WritableEntry[]): void {
    const { writer } = this.#deps;
    const { blob, pace } = this.#work;
    writer.add(blob, entries);
    writer.backlog.advance(blob.sequence, this.#pending.doneUpTo(this.ordinal));
    commitIfDue(this.#deps, pace);
  }
}

interface FoundDocument {
  readonly blob: SourceBlob;
  readonly body: Uint8Array | LongPayload;
  readonly url: string;
}

/**
 * Reads a document. An unreadable one is reported and does not stop indexing.
 *
 * @throws {ThreadError} `WORKER_UNSTARTED` and `STALLED`, which are not the document's fault; or the signal's reason
 */
async function readDocument(
  { documents, pages, post }: BlobDeps,
  { blob, body, url }: FoundDocument,
  signal: AbortSignal,
): Promise<DocumentText> {
  await using long = body instanceof Uint8Array ? undefined : body;
  try {
    const document = body instanceof Uint8Array ? body : body.path;
    if (document === undefined)
      throw new DocumentError("TOO_MUCH", { reason: long?.reason ?? "", omission: long?.omission ?? "too-large" });
    await pages.makeRoom(DOCUMENT_LIMITS.memoryBytes);
    return await documents.read(document, signal);
  } catch (error) {
    const isUnstarted = error instanceof ThreadError && error.code === "WORKER_UNSTARTED";
    if (signal.aborted || isUnstarted || isStall(error)) throw error;
    post({ kind: "unread", hash: blob.hash, url, reason: messageOf(error) });
    return unreadText(omissionOf(error));
  }
}

/** Limit for queued documents, which are held in memory. */
const MAX_PENDING_BYTES = 32 * 1024 * 1024;
const MAX_PENDING_ENTRIES = 64;

interface WaitingEntry {
  readonly bytes: number;
  readonly entry: Promise<BatchEntry>;
}

/** The entries of documents that are being read while later captures of the blob are indexed. */
class PendingEntries {
  /** The first document that is left for later. The cursor stays before it. */
  stall: { readonly ordinal: number; readonly error: Error } | undefined;
  /** By ordinal, in their order. */
  readonly #waiting = new Map<number, WaitingEntry>();
  #done: BatchEntry[] = [];
  #bytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #changed = Promise.withResolvers<void>();

  /** Number of entries not yet taken. */
  get size(): number {
    return this.#waiting.size + this.#done.length;
  }

  /** Whether a document must finish before another is read from the archive. */
  get isFull(): boolean {
    return this.#bytes > MAX_PENDING_BYTES || this.#waiting.size >= MAX_PENDING_ENTRIES;
  }

  /** @param ordinal - position of the capture in its blob, from 1 */
  add(ordinal: number, { later, bytes }: { readonly later: Promise<BatchEntry>; readonly bytes: number }): void {
    this.#waiting.set(ordinal, { bytes, entry: later });
    this.#bytes += bytes;
    later.then(
      (entry) => this.#finish(ordinal, entry),
      (error: unknown) => this.#fail(ordinal, error),
    );
  }

  /**
   * The ordinal up to which all captures are done, given that all up to `ordinal` were started and all finished entries
   * were taken.
   */
  doneUpTo(ordinal: number): number {
    const [oldest = ordinal + 1] = this.#waiting.keys();
    return Math.min(oldest, this.stall?.ordinal ?? oldest) - 1;
  }

  /** @throws what reading a document threw */
  takeDone(): readonly BatchEntry[] {
    if (this.#failure !== undefined) throw this.#failure.error;
    const done = this.#done;
    this.#done = [];
    return done;
  }

  /** Resolves when there is an entry to take, or an error. */
  async oneDone(): Promise<void> {
    while (this.#done.length === 0 && this.#failure === undefined && this.#waiting.size > 0)
      await this.#changed.promise;
  }

  /** Whether an entry is ready, or an error occurs, within the given time. */
  async isReadyWithin(withinMs: number): Promise<boolean> {
    const timer = new AbortController();
    const late = setTimeout(withinMs, false, { signal: timer.signal }).catch(() => false);
    const isSoon = await Promise.race([this.oneDone().then(() => true), late]);
    timer.abort();
    return isSoon;
  }

  #finish(ordinal: number, entry: BatchEntry | undefined): void {
    this.#bytes -= this.#waiting.get(ordinal)?.bytes ?? 0;
    this.#waiting.delete(ordinal);
    if (entry !== undefined) this.#done.push(entry);
    this.#change();
  }

  #fail(ordinal: number, error: unknown): void {
    if (isStall(error)) {
      if (this.stall === undefined || ordinal < this.stall.ordinal) this.stall = { ordinal, error };
      this.#finish(ordinal, undefined);
    } else {
      this.#failure ??= { error };
      this.#change();
    }
  }

  #change(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
