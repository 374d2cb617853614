/**
 * Caches the first captures of single URLs, because a call to a reader thread costs more than its query. It holds rows
 * of the catalog, to which callers still apply rules and withdrawn pages, and is emptied by every write.
 */
import { BusyCache } from "../../platform/limits/busy-cache.ts";
import type { ScanBatch, ScanInput } from "./calls.ts";
import type { StoredCapture } from "./stored-capture.ts";

const CACHE_BYTES = 4 * 1024 ** 2;
/** The objects and the short texts of a row. */
const ROW_BYTES = 600;
/** A URL with fewer captures is read once for all times: each page of a site asks for its scripts at another time. */
const FEW_CAPTURES = 16;

type Read = (input: ScanInput) => Promise<ScanBatch>;

export class RecentLookups {
  readonly #batches = new BusyCache<ScanBatch>(CACHE_BYTES);
  #runningWrites = 0;
  #finishedWrites = 0;

  async scan(input: ScanInput, read: Read): Promise<ScanBatch> {
    const { range, after, limit } = input;
    if (range.withRepeated === true) return read(input);
    // The writer's thread commits before this one learns of it.
    if (range.keyTo !== undefined || after !== undefined || this.#runningWrites > 0) return read(input);
    const { timeFrom, timeTo, descending } = range;
    if ((timeFrom ?? timeTo) === undefined) return this.#cached(input, read);
    const allTimes = { ...range, timeFrom: undefined, timeTo: undefined, descending: false };
    const all = await this.#cached({ ...input, range: allTimes, limit: Math.min(limit, FEW_CAPTURES) }, read);
    if (all.next !== undefined) return this.#cached(input, read);
    const [first, last] = [Number(timeFrom ?? 0), Number(timeTo ?? Number.POSITIVE_INFINITY)];
    const captures = all.captures.filter(({ timestamp }) => Number(timestamp) >= first && Number(timestamp) <= last);
    return { captures: descending ? captures.reverse() : captures, next: undefined };
  }

  async #cached(input: ScanInput, read: Read): Promise<ScanBatch> {
    const { collection, range, limit } = input;
    const key = JSON.stringify([collection, range.keyFrom, range.timeFrom, range.timeTo, range.descending, limit]);
    const known = this.#batches.get(key);
    if (known !== undefined) return known;
    const finishedBefore = this.#finishedWrites;
    const batch = await read(input);
    const sizeBytes = batch.captures.reduce((sum, capture) => sum + bytesOf(capture), 0);
    if (this.#finishedWrites === finishedBefore) this.#batches.set(key, batch, sizeBytes);
    return batch;
  }

  /** Dispose of the result when the write has ended, whether it succeeded or not. */
  beginWrite(): Disposable {
    this.#runningWrites += 1;
    return {
      [Symbol.dispose]: () => {
        this.#runningWrites -= 1;
        this.#finishedWrites += 1;
        this.clear();
      },
    };
  }

  clear(): void {
    this.#batches.clear();
  }
}

function bytesOf({ urlkey, url, mime, digest, filename, redirect = "", requestBody = "" }: StoredCapture): number {
  return [urlkey, url, mime, digest, filename, redirect, requestBody].reduce(
    (sum, text) => sum + text.length,
    ROW_BYTES,
  );
}
