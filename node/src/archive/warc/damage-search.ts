/**
 * Finds the position where reading can resume after damage. Searches only move forward. They are limited by the size of
 * the file and by a number of attempts, so that a file full of false record starts costs no more than a damaged one.
 */
import { READ_BYTES, type SourceWindow } from "./byte-source.ts";
import type { InvalidHead } from "./headers.ts";
import { type MemberCodec, PROBE_BYTES } from "./members.ts";
import { recordStartIn, START_BYTES } from "./record-head.ts";

/** At most this many false member starts are probed in one file, in about 5 s. Damaged real files need a handful. */
const MAX_PROBES = 200_000;
/** Failed members or headers are read again until they add up to this many times the data. Then they are skipped. */
const MAX_REREADS = 4;
/** Minimum budget for invalid headers, which matters at the start of the data. It is small: it applies per member. */
const FREE_HEADER_BYTES = 16 << 10;

/** First position at or after `from` where a record of a plain file starts; the file's size if none. */
export async function nextPlainRecord(window: SourceWindow, from: number): Promise<number> {
  for (let at = from; at < window.size; at += READ_BYTES) {
    const bytes = await window.view(Math.max(0, at - 1), READ_BYTES + 1 + START_BYTES);
    const found = recordStartIn(bytes, at === 0, READ_BYTES + 2);
    if (found !== undefined) return Math.max(0, at - 1) + found;
  }
  return window.size;
}

/**
 * Decides where the search continues after an invalid header. A record may start within it, so it is searched again.
 * But if each of its lines starts another invalid header, that takes quadratic time.
 */
export class InvalidHeads {
  #scannedBytes = 0;

  /** @returns how many bytes of the header at `position` to skip; at least one */
  skipAt(position: number, { scannedBytes = 0 }: InvalidHead): number {
    this.#scannedBytes += scannedBytes;
    const isSpent = this.#scannedBytes > MAX_REREADS * (position + scannedBytes) + FREE_HEADER_BYTES;
    // The last byte stays: if it is a line feed, it marks the start of a line.
    return isSpent ? Math.max(1, scannedBytes - 1) : 1;
  }
}

/** What the searches in one file have cost so far. A file may alternate between plain and compressed parts. */
export class SearchCosts {
  readonly invalidHeads = new InvalidHeads();
  probes = 0;
  rereadBytes = 0;
}

/** Finds the members after damage in one file, within the budget of that file. */
export class MemberSearch {
  readonly #window: SourceWindow;
  readonly #codec: MemberCodec;
  readonly #costs: SearchCosts;

  constructor(window: SourceWindow, codec: MemberCodec, costs = new SearchCosts()) {
    this.#costs = costs;
    this.#window = window;
    this.#codec = codec;
  }

  /**
   * First position after a failed member at `offset` where a member with a record starts; the file's size if none.
   *
   * The search starts right after the failed start, because a damaged length or block can overrun the following
   * members. Once such searches have cost too much, it starts after everything that the failed member has read.
   */
  async after(offset: number, readBytes: number): Promise<number> {
    this.#costs.rereadBytes += readBytes;
    const spent = this.#costs.rereadBytes > MAX_REREADS * this.#window.size + READ_BYTES;
    return this.from(spent ? offset + Math.max(1, readBytes) : offset + 1);
  }

  async from(position: number): Promise<number> {
    for (let at = position; at < this.#window.size;) {
      const bytes = await this.#window.view(at, READ_BYTES + PROBE_BYTES);
      const last = Math.min(READ_BYTES, bytes.length);
      const found = this.#startIn(bytes, last);
      if (found !== undefined) return at + found;
      if (this.#costs.probes >= MAX_PROBES) break;
      at += last;
    }
    return this.#window.size;
  }

  #startIn(bytes: Uint8Array, last: number): number | undefined {
    const first = this.#codec.firstByte;
    for (let at = bytes.indexOf(first); at !== -1 && at < last; at = bytes.indexOf(first, at + 1)) {
      const candidate = bytes.subarray(at, at + PROBE_BYTES);
      if (!this.#codec.startsAt(candidate)) continue;
      if (this.#codec.probe(candidate)) return at;
      this.#costs.probes += 1;
      if (this.#costs.probes >= MAX_PROBES) return undefined;
    }
    return undefined;
  }
}
