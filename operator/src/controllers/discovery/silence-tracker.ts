/**
 * Tracks how long a node has not reported a discovered peer that it had vouched for. After `spec.discovery.ttl` the
 * node no longer vouches for the peer.
 */
import { durationMs } from "../../cluster/duration.ts";
import { type DiscoveryView, reportStateOf } from "./desired-peer.ts";

const DEFAULT_TTL = "72h";

export interface SilentNodes {
  /** UIDs of ArchiveNodes that have been silent for too long. */
  readonly expired: ReadonlySet<string>;
  /** Milliseconds until the next node has been silent for too long; undefined when none is silent. */
  readonly leftMs: number | undefined;
}

export class SilenceTracker {
  /** By object, then by UID of the ArchiveNode. Reset by a restart, which is harmless because it only delays expiry. */
  readonly #since = new Map<string, ReadonlyMap<string, number>>();

  /** @param nowMs - monotonic; the first check of a silent node starts its timer */
  update(id: string, view: DiscoveryView, nowMs: number): SilentNodes {
    const before = this.#since.get(id);
    const silent = view.reporters
      .filter((reporter) => reportStateOf(reporter, view) === "silent")
      .map(({ node }) => node);
    const since = new Map(silent.map(({ metadata: { uid } }) => [uid, before?.get(uid) ?? nowMs]));
    if (since.size === 0) this.#since.delete(id);
    else this.#since.set(id, since);
    const left = silent.map(({ metadata: { uid }, spec }) => ({
      uid,
      leftMs: (since.get(uid) ?? nowMs) + durationMs(spec.discovery?.ttl ?? DEFAULT_TTL) - nowMs,
    }));
    const waiting = left.filter(({ leftMs }) => leftMs > 0).map(({ leftMs }) => leftMs);
    return {
      expired: new Set(left.filter(({ leftMs }) => leftMs <= 0).map(({ uid }) => uid)),
      leftMs: waiting.length === 0 ? undefined : Math.min(...waiting),
    };
  }

  forget(id: string): void {
    this.#since.delete(id);
  }
}
