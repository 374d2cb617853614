/**
 * Tracks how long a node has not reported a discovered peer that it had vouched for. After `spec.discovery.ttl` the
 * node no longer vouches for the peer. An object that awaits an owner has the longest TTL of its namespace.
 */
import { durationMs } from "../../cluster/duration.ts";
import { awaitsOwner, type DiscoveryView, NO_OWNER, type Reporter, reportStateOf } from "./desired-peer.ts";

const DEFAULT_TTL = "72h";

export interface SilentNodes {
  /** UIDs of ArchiveNodes that have been silent for too long, or `NO_OWNER`. */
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
    const silent = silencesOf(view);
    const since = new Map(silent.map(({ uid }) => [uid, before?.get(uid) ?? nowMs]));
    if (since.size === 0) this.#since.delete(id);
    else this.#since.set(id, since);
    const left = silent.map(({ uid, ttlMs }) => ({ uid, leftMs: (since.get(uid) ?? nowMs) + ttlMs - nowMs }));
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

function silencesOf(view: DiscoveryView): readonly { readonly uid: string; readonly ttlMs: number }[] {
  const { reporters, stored } = view;
  if (awaitsOwner(stored)) {
    const ttlMs = reporters.length === 0 ? durationMs(DEFAULT_TTL) : Math.max(...reporters.map(ttlMsOf));
    return [{ uid: NO_OWNER, ttlMs }];
  }
  return reporters
    .filter((reporter) => reportStateOf(reporter, view) === "silent")
    .map((reporter) => ({ uid: reporter.node.metadata.uid, ttlMs: ttlMsOf(reporter) }));
}

function ttlMsOf({ node }: Reporter): number {
  return durationMs(node.spec.discovery?.ttl ?? DEFAULT_TTL);
}
