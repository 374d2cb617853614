/**
 * Decides when long work of the full-text indexer pauses so that newly arrived blobs are indexed, and how large those may
 * be.
 */
import { SMALL_BYTES } from "./turns.ts";

/** Long work of the indexer pauses after this time if new blobs have arrived. These are then indexed for about as long. */
export const SLICE_MS = 2_000;
/**
 * While only a few small files wait, the indexer works this long, instead of `SLICE_MS`, before new blobs may interrupt it.
 * So such files are usually indexed in the order of their arrival, without interruptions.
 */
const LONG_SLICE_MS = 10_000;
/**
 * A new blob above `SMALL_BYTES` may interrupt the indexing of another blob only if that one is at least this many times
 * larger.
 */
const SIZE_RATIO = 8;

/** Work that can be interrupted. */
export interface Interruptible {
  /** The size of the blob that is being read. */
  readonly size?: number | undefined;
  /**
   * Changes the stored count of unfinished attempts at this work, by which work that crashes the thread is detected. Called
   * with -1 before an interruption and with 1 after it, so that a crash in between is not blamed on this work.
   */
  readonly countAttempt?: (step: 1 | -1) => unknown;
}

interface SliceParts {
  readonly nowMs: () => number;
  readonly mayInterrupt: () => boolean;
  readonly listNewBlobs: () => Promise<void>;
  readonly isBacklogShort: () => boolean;
  /** Indexes newly arrived blobs of at most `maxSize` bytes each, for about `SLICE_MS`, while `work` is paused. */
  readonly interrupt: (maxSize: number, work: Interruptible) => Promise<void>;
}

export class TimeSlices {
  readonly #parts: SliceParts;
  #sinceMs: number;
  #dueMs: number;
  /**
   * How much longer indexing new blobs has taken than the work that they interrupted. Until the work has made up for this
   * time, only small blobs may interrupt it.
   */
  #owedMs = 0;

  constructor(parts: SliceParts) {
    this.#parts = parts;
    this.#sinceMs = parts.nowMs();
    this.#dueMs = this.#sinceMs + SLICE_MS;
  }

  /**
   * Call this often during long work. If the work has run long enough since its last pause, this indexes newly arrived
   * blobs.
   */
  async giveWay(work: Interruptible): Promise<void> {
    const { nowMs, mayInterrupt, listNewBlobs, isBacklogShort, interrupt } = this.#parts;
    const { size = 0 } = work;
    const beganMs = nowMs();
    if (beganMs < this.#dueMs || !mayInterrupt()) return;
    await listNewBlobs();
    this.#dueMs = beganMs + SLICE_MS;
    const workedMs = beganMs - this.#sinceMs;
    if (size <= SMALL_BYTES && workedMs < LONG_SLICE_MS && isBacklogShort()) return;
    this.#owedMs = Math.max(0, this.#owedMs - workedMs);
    await interrupt(Math.max(SMALL_BYTES, this.#owedMs > 0 ? 0 : size / SIZE_RATIO), work);
    this.#sinceMs = nowMs();
    this.#dueMs = this.#sinceMs + SLICE_MS;
    this.#owedMs += this.#sinceMs - beganMs;
  }
}
