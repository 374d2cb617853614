/**
 * A cache with a size limit that is emptied when it is not used, so that it costs an idle archive no memory. When it is
 * full, it takes a value only at the second offer. Values that are needed once would evict the others, and only full
 * garbage collections would free them.
 */
import { crc32 } from "node:zlib";
import { RecentValues } from "./recent-values.ts";

const IDLE_MS = 20_000;
/** A value may have been read from a damaged file that has been repaired since. */
const MAX_AGE_MS = 5 * 60_000;
/** One value must not evict most others. */
const MAX_SHARE = 1 / 8;
/** About as many as a cache has entries. */
const REMEMBERED_OFFERS = 4_096;

export class BusyCache<V> {
  readonly #limitBytes: number;
  readonly #idleMs: number;
  #values: RecentValues<V> | undefined;
  /** Checksums of the keys that were refused. */
  #offered: Uint32Array | undefined;
  #idleTimer: NodeJS.Timeout | undefined;
  #ageTimer: NodeJS.Timeout | undefined;

  constructor(limitBytes: number, idleMs = IDLE_MS) {
    this.#idleMs = idleMs;
    this.#limitBytes = limitBytes;
  }

  get(key: string): V | undefined {
    this.#idleTimer?.refresh();
    return this.#values?.get(key);
  }

  /** @param valueBytes - the memory that the value keeps; that of the key is added */
  set(key: string, value: V, valueBytes: number): void {
    const sizeBytes = valueBytes + 2 * key.length;
    if (sizeBytes > this.#limitBytes * MAX_SHARE) return;
    this.#values ??= new RecentValues(this.#limitBytes);
    if (this.#values.wouldEvict(key, sizeBytes) && this.#isFirstOffer(key)) return;
    this.#values.set(key, value, sizeBytes);
    this.#idleTimer ??= setTimeout(() => this.clear(), this.#idleMs).unref();
    this.#ageTimer ??= setTimeout(() => this.clear(), MAX_AGE_MS).unref();
  }

  clear(): void {
    clearTimeout(this.#idleTimer);
    clearTimeout(this.#ageTimer);
    this.#idleTimer = undefined;
    this.#ageTimer = undefined;
    this.#values = undefined;
    this.#offered = undefined;
  }

  #isFirstOffer(key: string): boolean {
    const checksum = crc32(key);
    const slot = checksum % REMEMBERED_OFFERS;
    this.#offered ??= new Uint32Array(REMEMBERED_OFFERS);
    const isFirst = this.#offered[slot] !== checksum;
    this.#offered[slot] = checksum;
    return isFirst;
  }
}
