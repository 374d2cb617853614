/** Decides when long work gives way to new blobs, and how large those may be. */
import { SMALL_BYTES } from "./turns.ts";

/** Work gives way after this time, and new blobs get as long. */
export const SLICE_MS = 2_000;
/**
 * The slice while the backlog is short. It is longer, so that a short backlog is usually done in its order, without
 * interruptions.
 */
const LONG_SLICE_MS = 10_000;
/** A blob that is not small may interrupt one that is this many times larger. */
const SIZE_RATIO = 8;

/** Work that can be interrupted. */
export interface Interruptible {
  /** The size of the blob that is being read. */
  readonly size?: number | undefined;
  /** Takes the work's attempt back during the interruption, so that a crash meanwhile does not count against this work. */
  readonly countAttempt?: (step: 1 | -1) => unknown;
}

interface SliceParts {
  readonly nowMs: () => number;
  readonly mayInterrupt: () => boolean;
  readonly listNewBlobs: () => Promise<void>;
  readonly isBacklogShort: () => boolean;
  /** Indexes new blobs up to a size, for one slice. */
  readonly interrupt: (maxSize: number, work: Interruptible) => Promise<void>;
}

export class TimeSlices {
  readonly #parts: SliceParts;
  #sinceMs: number;
  #dueMs: number;
  /** How much longer the interruptions have taken than the work itself. */
  #owedMs = 0;

  constructor(parts: SliceParts) {
    this.#parts = parts;
    this.#sinceMs = parts.nowMs();
    this.#dueMs = this.#sinceMs + SLICE_MS;
  }

  /** Interrupts the work if its slice is over. */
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
