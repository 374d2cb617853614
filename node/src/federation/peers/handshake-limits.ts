/** Rate limits for incoming handshakes: in total, and for untrusted peers also per address group and node id. */

import { addressGroup } from "../../protocol/address-group.ts";
import { ASFP_LIMITS } from "../../protocol/limits.ts";

const MINUTE_MS = 60_000;
const SECOND_MS = 1_000;
/** Maximum number of buckets of each kind. The least recently used are evicted. */
const MAX_KEYS = 10_000;

interface Bucket {
  tokens: number;
  atMs: number;
}

/** Token buckets of one size: each refills within its period. */
class Buckets {
  readonly #size: number;
  readonly #periodMs: number;
  /** Least recently used first. */
  readonly #buckets = new Map<string, Bucket>();

  constructor(size: number, periodMs: number) {
    this.#size = size;
    this.#periodMs = periodMs;
  }

  /** Takes a token. Returns 0, or the milliseconds until one is available. */
  take(key: string, nowMs: number): number {
    const bucket = this.#buckets.get(key) ?? { tokens: this.#size, atMs: nowMs };
    const refilled = (Math.max(0, nowMs - bucket.atMs) / this.#periodMs) * this.#size;
    const tokens = Math.min(this.#size, bucket.tokens + refilled);
    this.#buckets.delete(key);
    this.#buckets.set(key, { tokens: tokens >= 1 ? tokens - 1 : tokens, atMs: nowMs });
    const [oldest] = this.#buckets.keys();
    if (this.#buckets.size > MAX_KEYS && oldest !== undefined) this.#buckets.delete(oldest);
    return tokens >= 1 ? 0 : Math.ceil(((1 - tokens) / this.#size) * this.#periodMs);
  }
}

/**
 * Each method takes one of the allowed handshakes. It returns 0, or for how many milliseconds to wait when none is
 * left.
 */
export class HandshakeLimits {
  readonly #groups = new Buckets(ASFP_LIMITS.handshakesPerGroup, MINUTE_MS);
  readonly #nodes = new Buckets(ASFP_LIMITS.handshakesPerNode, MINUTE_MS);
  readonly #all = new Buckets(ASFP_LIMITS.handshakesPerSecond, SECOND_MS);

  /**
   * @param claimsTrustedId - the trust document lists the id that the caller claims. Such callers are not limited by
   * address, because many trusted peers may share one. A caller with a false id does not use the budget of untrusted
   * peers, and gets no further than the first response.
   */
  first(address: string, claimsTrustedId: boolean, nowMs: number): number {
    const ofGroup = claimsTrustedId ? 0 : this.#groups.take(addressGroup(address), nowMs);
    return ofGroup > 0 ? ofGroup : this.#all.take(claimsTrustedId ? "trusted" : "untrusted", nowMs);
  }

  second(claimsTrustedId: boolean, nowMs: number): number {
    return this.#all.take(claimsTrustedId ? "trusted" : "untrusted", nowMs);
  }

  /** Counts a handshake of an untrusted peer that proved its key. */
  proven(nodeId: string, nowMs: number): number {
    return this.#nodes.take(nodeId, nowMs);
  }
}
