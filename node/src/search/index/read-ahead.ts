/**
 * Reads captures before their turn, also those of the next blobs, so that other threads can prepare their pages. They
 * come out in their stored order, and an error comes out where it occurred. Without extra threads, nothing is read ahead.
 */
import type { CommitDeps } from "./commits.ts";
import { loadExtraction } from "./load-extraction.ts";
import type { PagePool } from "./page-pool.ts";
import type { ReadCapture } from "./read-capture.ts";
import { isIndexFile, type SourceBlob, type SourceCapture } from "./source.ts";

/** Keeps one thread busy during most of a commit. */
const MAX_BYTES = 12 * 1024 ** 2;
/** The queue fills gradually, so that commits and withdrawals do not wait for it. */
const READS_PER_TURN = 4;
/** Passing the captures that are committed can take hours, so the caller gets a break after this many. */
const SKIPS_PER_BREAK = 64;

interface ReadAheadDeps extends Pick<CommitDeps, "source" | "writer"> {
  readonly pages: PagePool;
}

export interface BlobReading {
  readonly blob: SourceBlob;
  /** Captures at its start that are left out. */
  readonly skip: number;
  /** See `KnownTexts.holds`. */
  readonly isRenewed: boolean;
  /** The blobs that will probably be asked for next, in their order. */
  readonly following: () => readonly SourceBlob[];
}

interface QueuedCapture {
  readonly kind: "capture";
  readonly read: ReadCapture;
  /** Identifies its text. */
  readonly key: string;
  /** Whether its payload was left unread because the index has its text, or will have it by its turn. */
  readonly isKnown: boolean;
}

type Queued =
  | QueuedCapture
  | { readonly kind: "break" }
  | { readonly kind: "end"; readonly next: SourceBlob | undefined }
  | { readonly kind: "error"; readonly error: unknown };

export class ReadAhead implements AsyncDisposable {
  readonly #deps: ReadAheadDeps;
  readonly #queue: Queued[] = [];
  /** The texts that are being prepared. */
  readonly #keys = new Set<string>();
  #bytes = 0;
  #reader: AsyncGenerator<Queued, void> | undefined;
  /** The blob at whose start the queue is. */
  #next: SourceBlob | undefined;
  /** The last withdrawal that was applied when the reader was opened. */
  #withdrawn = 0;

  constructor(deps: ReadAheadDeps) {
    this.#deps = deps;
  }

  /** Each capture must be added to the index before the next is requested. `undefined` offers a break. */
  async *captures(reading: BlobReading, signal: AbortSignal): AsyncGenerator<ReadCapture | undefined, void> {
    const { blob, skip, isRenewed } = reading;
    // After a withdrawal, the queue may have captures of a blob that is gone.
    const isQueued = this.#next === blob && skip === 0 && this.#withdrawn === this.#deps.writer.removedUpTo;
    if (!isQueued) await this.#open(reading, signal);
    this.#next = undefined;
    for (let ordinal = skip; ;) {
      signal.throwIfAborted();
      const item = await this.#take();
      if (item.kind === "error") throw item.error;
      if (item.kind === "end") {
        this.#next = item.next;
        return;
      }
      if (item.kind === "break") {
        yield undefined;
        continue;
      }
      if (item.isKnown && !this.#holds(blob, item.read.capture, isRenewed)) {
        // Its text was withdrawn meanwhile, so its payload is needed after all.
        await this.#open({ ...reading, skip: ordinal }, signal);
        continue;
      }
      ordinal += 1;
      yield item.read;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The batches may be those of a blob that this one has interrupted.
    if (this.#queue.length > 0) this.#deps.pages.recall();
    this.#keys.clear();
    this.#bytes = 0;
    this.#next = undefined;
    for (const item of this.#queue.splice(0))
      if (item.kind === "capture") await item.read.long?.[Symbol.asyncDispose]();
    await this.#reader?.return();
  }

  async #open(reading: BlobReading, signal: AbortSignal): Promise<void> {
    await this[Symbol.asyncDispose]();
    this.#withdrawn = this.#deps.writer.removedUpTo;
    this.#reader = this.#readBlobs(reading, signal);
  }

  async #take(): Promise<Queued> {
    for (let reads = 0; this.#queue.length === 0 || (reads < READS_PER_TURN && this.#hasRoom); reads += 1) {
      const item = (await this.#reader?.next())?.value;
      if (item === undefined) break;
      this.#queue.push(item);
      if (item.kind === "capture") this.#bytes += item.read.bytes;
    }
    const item = this.#queue.shift() ?? { kind: "error", error: new Error("read beyond the last blob") };
    if (item.kind !== "capture") return item;
    this.#bytes -= item.read.bytes;
    if (item.read.job !== undefined) this.#keys.delete(item.key);
    return item;
  }

  get #hasRoom(): boolean {
    return this.#deps.pages.extraThreads > 0 && this.#bytes < MAX_BYTES;
  }

  async *#readBlobs(reading: BlobReading, signal: AbortSignal): AsyncGenerator<Queued, void> {
    const blobs = [reading.blob, ...reading.following()];
    let { skip } = reading;
    for (const [index, blob] of blobs.entries()) {
      try {
        for await (const capture of this.#deps.source.captures(blob, signal)) {
          signal.throwIfAborted();
          if (skip-- <= 0) yield await this.#read(blob, capture, reading.isRenewed);
          else if (skip % SKIPS_PER_BREAK === 0) yield { kind: "break" };
        }
      } catch (error) {
        yield { kind: "error", error };
        return;
      }
      skip = 0;
      yield { kind: "end", next: blobs[index + 1] };
    }
  }

  async #read(blob: SourceBlob, capture: SourceCapture, isRenewed: boolean): Promise<QueuedCapture> {
    const { isSearchable, readCapture, withoutPayload } = await loadExtraction();
    const key = `${blob.collection} ${capture.urlkey} ${capture.digest}`;
    const hasText = !capture.revisit && isSearchable(capture);
    // During a renewal, a text may not count as held even after it was read.
    const isKnown = hasText && ((!isRenewed && this.#keys.has(key)) || this.#holds(blob, capture, isRenewed));
    const read = hasText && !isKnown ? await readCapture(capture, this.#deps.pages) : withoutPayload(capture);
    if (read.job !== undefined) this.#keys.add(key);
    return { kind: "capture", read, key, isKnown };
  }

  #holds(blob: SourceBlob, { urlkey, digest }: SourceCapture, isRenewed: boolean): boolean {
    return this.#deps.writer.texts.holds(blob.collection, urlkey, digest, isRenewed || isIndexFile(blob));
  }
}
