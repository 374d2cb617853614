/**
 * Shares the preparation of pages between the indexing thread and extra threads. Batches are sent at once, so that the
 * extra threads have work during a commit. Instead of waiting, the indexing thread takes back batches that were not begun.
 * It also does the work of a thread that fails, so a hostile page has the same outcome with any number of threads.
 */
import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { HeapBallast } from "./heap-ballast.ts";
import type { PackedDocument } from "./packed-document.ts";
import { claim, type PageBatch, PageThread } from "./page-thread.ts";
import type { PageInput, PreparePage, StoreKind } from "./prepare-page.ts";

const MIB = 1024 ** 2;
/** A batch takes about 10 ms: far longer than its messages, and little to wait for. */
const BATCH_PAGES = 24;
const BATCH_BYTES = MIB / 8;
/** Larger pages stay in the indexing thread, so that the memory for them is needed only once. */
const MAX_SENT_BYTES = MIB;
/** Memory that is kept free for such a page. */
const LARGE_PAGE_BYTES = 64 * MIB;
/** An empty page takes as long as this many more bytes. */
const PAGE_COST_BYTES = 1_024;
const MAX_PENDING_BATCHES = 256;
/** After a thread failed or memory ran short, the next start waits this many times longer. */
const RESTART_DELAY = 20;
/** A thread with a full vocabulary, and the pages that wait for it. */
const THREAD_BYTES = 96 * MIB;
/** With less spare memory than this, a thread is ended. A commit takes most of it. */
const RESERVE_BYTES = 64 * MIB;
const BATCHES_PER_MEMORY_CHECK = 16;
/** A thread that keeps the indexing thread waiting for this long counts as hung. */
const MAX_WAIT_MS = 10_000;
/**
 * Threads wait this long for the next backlog, if this much memory is spare. A new thread compiles all code and stems all
 * words again, which takes as long as preparing several hundred pages.
 */
const KEPT = { ms: 30_000, spareBytes: 256 * MIB };

export interface PagePoolOptions {
  readonly store: StoreKind;
  readonly maxExtraThreads: number;
  /**
   * Another thread starts whenever the indexing thread has prepared this many bytes of pages itself. So small uploads
   * start none, and no more start than the indexing thread can keep busy.
   */
  readonly bytesPerStart: number;
  readonly spareMemoryBytes: () => number;
  /** Called when a thread is ended, or not started, although there is work for it. */
  readonly onSlowed?: (reason: string) => void;
  /** Processor time of the calling thread. */
  readonly cpuMs: () => number;
}

/** Returns the document of a page, and prepares it if no thread has done so. */
export type PageJob = (signal: AbortSignal) => Promise<PackedDocument>;

interface Batch {
  readonly pages: PageInput[];
  bytes: number;
  documents?: readonly PackedDocument[];
}

interface Offer extends PageBatch {
  readonly thread: PageThread;
  /** Never rejects. */
  readonly answered: Promise<void>;
}

export function sizeOf(page: PageInput): number {
  if (!("text" in page)) return page.body.length + (page.contentType?.length ?? 0);
  const { title, headings, body, concealed = "" } = page.text;
  return title.length + headings.length + body.length + concealed.length;
}

export class PagePool {
  readonly #options: PagePoolOptions;
  readonly #threads = new Set<PageThread>();
  /** Batches that were sent, and neither answered nor taken back. Oldest first. */
  readonly #offers = new Map<Batch, Offer>();
  readonly #ballast = new HeapBallast();
  #open: Batch = { pages: [], bytes: 0 };
  #prepare: PreparePage | undefined;
  #ownBytes = 0;
  #sentBatches = 0;
  #bytesSinceRest = 0;
  #backlogEndMs = Number.NEGATIVE_INFINITY;

  constructor(options: PagePoolOptions) {
    this.#options = options;
  }

  get extraThreads(): number {
    return this.#threads.size;
  }

  submit(page: PageInput): PageJob {
    const bytes = sizeOf(page);
    this.#bytesSinceRest += bytes + PAGE_COST_BYTES;
    if (this.#threads.size === 0 || bytes > MAX_SENT_BYTES) return () => this.#prepareHere(page);
    const batch = this.#open;
    const index = batch.pages.push(page) - 1;
    batch.bytes += bytes;
    if (batch.pages.length >= BATCH_PAGES || batch.bytes >= BATCH_BYTES) this.#send(batch);
    return async (signal) => {
      if (batch === this.#open) this.#open = { pages: [], bytes: 0 };
      while (this.#offers.has(batch)) await this.#workTowards(batch, signal);
      return batch.documents?.[index] ?? this.#prepareHere(page);
    };
  }

  /** Takes back all batches that were not begun. Their jobs still work. */
  recall(): void {
    for (const [batch, offer] of this.#offers) if (claim(offer)) this.#offers.delete(batch);
    this.#open = { pages: [], bytes: 0 };
  }

  /** Ends the extra threads unless this much memory is spare beside the reserve. */
  async makeRoom(bytes: number): Promise<void> {
    if (this.#threads.size === 0 || this.#options.spareMemoryBytes() >= RESERVE_BYTES + bytes) return;
    await Promise.all([...this.#threads].map((thread) => this.#endThread(thread, "memory is short")));
  }

  /** Call it whenever there is no work. Ends the extra threads unless they wait for the next backlog. */
  async rest(nowMs: number): Promise<void> {
    const { bytesPerStart, spareMemoryBytes } = this.#options;
    if (this.#bytesSinceRest >= bytesPerStart) this.#backlogEndMs = nowMs;
    this.#bytesSinceRest = 0;
    this.#ownBytes = 0;
    this.recall();
    if (nowMs - this.#backlogEndMs >= KEPT.ms || spareMemoryBytes() < KEPT.spareBytes) await this.end();
  }

  /** Ends the extra threads. The next backlog starts new ones. */
  async end(): Promise<void> {
    this.recall();
    await Promise.all([...this.#threads].map((thread) => this.#endThread(thread)));
    this.#ownBytes = 0;
    this.#ballast.release();
  }

  #send(batch: Batch): void {
    this.#open = { pages: [], bytes: 0 };
    const thread = [...this.#threads].reduce((best, next) => (next.pending < best.pending ? next : best));
    this.#sentBatches += 1;
    if (this.#sentBatches % BATCHES_PER_MEMORY_CHECK === 0 && this.#options.spareMemoryBytes() < RESERVE_BYTES) {
      return void this.#endThread(thread, "memory is short");
    }
    // Batches that were taken back stay in the queue of a thread that hangs.
    if (thread.pending >= MAX_PENDING_BATCHES) return;
    const sent = { pages: batch.pages, claimed: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) };
    this.#offers.set(batch, { ...sent, thread, answered: this.#receive(batch, thread, sent) });
  }

  async #receive(batch: Batch, thread: PageThread, sent: PageBatch): Promise<void> {
    try {
      const documents = await thread.prepare(sent);
      if (documents !== undefined) batch.documents = documents;
    } catch (error) {
      void this.#endThread(thread, messageOf(error));
    }
    this.#offers.delete(batch);
  }

  /** Takes the batch back. If it is being prepared, prepares another one meanwhile, or waits. */
  async #workTowards(wanted: Batch, signal: AbortSignal): Promise<void> {
    // Responses may be waiting.
    await setImmediate();
    signal.throwIfAborted();
    const offer = this.#offers.get(wanted);
    if (offer === undefined) return;
    if (claim(offer)) return void this.#offers.delete(wanted);
    for (const [batch, other] of this.#offers) if (claim(other)) return this.#prepareEarly(batch);
    const timer = setTimeout(() => void this.#endThread(offer.thread, "it did not respond"), MAX_WAIT_MS);
    await unlessAborted(offer.answered, signal).finally(() => clearTimeout(timer));
  }

  async #prepareEarly(batch: Batch): Promise<void> {
    this.#offers.delete(batch);
    const documents: PackedDocument[] = [];
    batch.documents = documents;
    try {
      for (const page of batch.pages) documents.push(await this.#prepareHere(page));
    } catch {
      // The page may belong to another file. It fails again when its turn comes.
    }
  }

  async #prepareHere(page: PageInput): Promise<PackedDocument> {
    const { store, cpuMs, bytesPerStart, maxExtraThreads, spareMemoryBytes } = this.#options;
    this.#prepare ??= await (await import("./prepare-page.ts")).loadPreparation(store, cpuMs);
    const bytes = sizeOf(page);
    if (bytes <= MAX_SENT_BYTES) this.#ownBytes += bytes + PAGE_COST_BYTES;
    else await this.makeRoom(LARGE_PAGE_BYTES);
    if (this.#ownBytes >= bytesPerStart) this.#ballast.hold();
    if (this.#ownBytes >= bytesPerStart && this.#threads.size < maxExtraThreads) {
      this.#ownBytes = 0;
      // The running threads may not have reached their full size yet.
      const neededBytes = RESERVE_BYTES + (this.#threads.size + 1) * THREAD_BYTES;
      if (spareMemoryBytes() >= neededBytes) this.#threads.add(new PageThread(store));
      else this.#delayStart("memory is short");
    }
    return this.#prepare(page);
  }

  #delayStart(reason: string): void {
    this.#ownBytes = -RESTART_DELAY * this.#options.bytesPerStart;
    this.#options.onSlowed?.(reason);
  }

  async #endThread(thread: PageThread, earlyReason?: string): Promise<void> {
    if (!this.#threads.delete(thread)) return;
    if (earlyReason !== undefined) this.#delayStart(earlyReason);
    await thread.end();
  }
}
