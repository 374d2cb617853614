/**
 * Remembers the API server's last response for each object, and determines whether a cache has caught up with it.
 *
 * A cache lags behind the API server. While it still shows the version that it showed at the time of the response, its
 * view of that object (missing, or with old values) is not reliable. Versions cannot be ordered, only compared for
 * equality. The response's version may never appear, because a later change can supersede it, so any other version ends
 * the wait. Otherwise the wait times out: an object deleted right after its creation never appears.
 */
import type { Clock } from "./clock.ts";

/** As long as a stale watch can plausibly lag; afterwards the cache is trusted again. */
const TRUSTED_AFTER_MS = 5 * 60_000;
/** Evicting an entry costs one read of the object; about 200 bytes each. */
const MAX_REMEMBERED = 100_000;

/**
 * `same`: the cache shows the response's version. `lagging`: not yet. `changed`: the object itself must be compared.
 */
export type CacheState = "same" | "lagging" | "changed";

export interface LastResponse<T> {
  /** Resource version; undefined when there is no such object. */
  readonly version: string | undefined;
  /** The version that the cache showed then; undefined for no such object. */
  readonly cached: string | undefined;
  /** Additional data to store with it. */
  readonly note: T;
}

interface Entry<T> extends LastResponse<T> {
  readonly trustedAtMs: number;
  /** The cache has changed since, so it is trusted again whatever it shows. */
  hasMoved: boolean;
}

export class LastResponses<T> {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #trustedAfterMs: number;
  readonly #responses = new Map<string, Entry<T>>();

  /** @param trustedAfterMs - how long a cache that does not change counts as lagging */
  constructor(clock: Pick<Clock, "monotonicMs">, trustedAfterMs: number = TRUSTED_AFTER_MS) {
    this.#clock = clock;
    this.#trustedAfterMs = trustedAfterMs;
  }

  /** Records the response to a read or write of `id`. */
  put(id: string, { version, cached, note }: LastResponse<T>): void {
    this.#responses.delete(id);
    if (this.#responses.size >= MAX_REMEMBERED) this.#responses.delete(this.#responses.keys().next().value ?? "");
    const trustedAtMs = this.#clock.monotonicMs() + this.#trustedAfterMs;
    this.#responses.set(id, { version, cached, note, trustedAtMs, hasMoved: false });
  }

  /** @param cached - the version that the cache shows now; undefined for no such object */
  compare(id: string, cached: string | undefined): { readonly shown: CacheState; readonly note: T | undefined } {
    const last = this.#responses.get(id);
    if (last === undefined) return { shown: "changed", note: undefined };
    const isOld = cached !== last.version && cached === last.cached && this.#clock.monotonicMs() < last.trustedAtMs;
    if (isOld && !last.hasMoved) return { shown: "lagging", note: last.note };
    last.hasMoved = true;
    return { shown: cached === last.version ? "same" : "changed", note: last.note };
  }

  forget(id: string): void {
    this.#responses.delete(id);
  }
}
