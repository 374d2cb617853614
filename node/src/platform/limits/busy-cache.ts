/** A cache with a size limit that is emptied when it is not used, so that it costs an idle archive no memory. */
import { RecentValues } from "./recent-values.ts";

const IDLE_MS = 20_000;
/** A value may have been read from a damaged file that has been repaired since. */
const MAX_AGE_MS = 5 * 60_000;
/** One value must not evict most others. */
const MAX_SHARE = 1 / 8;

export class BusyCache<V> {
  readonly #limitBytes: number;
  #values: RecentValues<V> | undefined;
  #idleTimer: NodeJS.Timeout | undefined;
  #ageTimer: NodeJS.Timeout | undefined;

  constructor(limitBytes: number) {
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
    this.#values.set(key, value, sizeBytes);
    this.#idleTimer ??= setTimeout(() => this.clear(), IDLE_MS).unref();
    this.#ageTimer ??= setTimeout(() => this.clear(), MAX_AGE_MS).unref();
  }

  clear(): void {
    clearTimeout(this.#idleTimer);
    clearTimeout(this.#ageTimer);
    this.#idleTimer = undefined;
    this.#ageTimer = undefined;
    this.#values = undefined;
  }
}
