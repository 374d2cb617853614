/**
 * Tracks how long peers have been offline. An offline peer still counts as a holder for some hours, so that a short
 * outage does not trigger new copies.
 */
import { GRACE_MS, type Presence } from "./placement.ts";

export class Presences {
  readonly #nowMs: () => number;
  /** Since when each offline peer has been unreachable. Reset when this node restarts. */
  readonly #unreachableSinceMs = new Map<string, number>();
  #fingerprint = "";

  /** @param nowMs - a monotonic clock */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  of(nodeId: string): Presence {
    const sinceMs = this.#unreachableSinceMs.get(nodeId);
    if (sinceMs === undefined) return "here";
    return this.#nowMs() - sinceMs < GRACE_MS ? "away" : "gone";
  }

  /**
   * Updates the state of all peers.
   *
   * @returns whether copies must be recounted
   */
  observe(peers: Iterable<{ readonly nodeId: string; readonly answers: boolean }>): boolean {
    const absent = new Set<string>();
    for (const { nodeId, answers } of peers) if (!answers) absent.add(nodeId);
    for (const nodeId of this.#unreachableSinceMs.keys())
      if (!absent.has(nodeId)) this.#unreachableSinceMs.delete(nodeId);
    for (const nodeId of absent)
      if (!this.#unreachableSinceMs.has(nodeId)) this.#unreachableSinceMs.set(nodeId, this.#nowMs());
    const before = this.#fingerprint;
    this.#fingerprint = [...absent]
      .sort()
      .map((nodeId) => `${nodeId} ${this.of(nodeId)}`)
      .join();
    return this.#fingerprint !== before;
  }
}
