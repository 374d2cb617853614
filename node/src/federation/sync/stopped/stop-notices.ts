/** Tells each peer which of its collections the policies of this node want and may not copy. */

import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { STOP_NOTICE } from "../../../protocol/sync-messages.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { ReportedTarget } from "../report.ts";

export interface StopNoticesParts {
  readonly targets: () => readonly ReportedTarget[];
  readonly onTargetsChange: (listener: () => void) => void;
  /** Whether the peer may learn that this archive has the collection. */
  readonly mayKnow: (peer: string, collection: string) => boolean;
  readonly calls: Pick<PeerCalls, "json">;
  readonly monotonicMs: () => number;
}

const NOTICES = "notices";
/** The state of a target raises no event. */
const CHECK_MS = 1_000;
const CALL_MS = 10_000;
const RESPONSE_BYTES = 4_096;

/** Runs until the signal aborts. A notice is sent when it changes, and repeated while it is not empty. */
export async function sendStopNotices(parts: StopNoticesParts, signal: AbortSignal): Promise<void> {
  const { targets, onTargetsChange, mayKnow, calls, monotonicMs } = parts;
  const sent = new Map<string, { readonly names: string; readonly atMs: number }>();
  const notify = async (peer: string, stopped: readonly ReportedTarget[] = []): Promise<void> => {
    const collections = stopped.slice(0, STOP_NOTICE.collections).map(({ planned }) => planned.collection);
    const names = collections.join();
    const before = sent.get(peer);
    if (before?.names === names && monotonicMs() - before.atMs < STOP_NOTICE.repeatMs) return;
    if (names === "") sent.delete(peer);
    else sent.set(peer, { names, atMs: monotonicMs() });
    const call = { method: "POST", path: STOP_NOTICE.path, body: { collections } } as const;
    const limit = anySignal([signal, AbortSignal.timeout(CALL_MS)]);
    // Released nodes lack the route, and a notice that is lost is repeated or expires.
    await calls.json(peer, call, { maxBytes: RESPONSE_BYTES, signal: limit }).catch(() => undefined);
  };
  const reconcile = async (): Promise<Requeue> => {
    const stopped = targets()
      .filter(({ mayBeRestricted }) => mayBeRestricted === true)
      .filter((one) => one.report()?.isRestricted === true || mayKnow(one.planned.peer, one.planned.collection));
    const byPeer = Map.groupBy(stopped, ({ planned }) => planned.peer);
    await Promise.all([...new Set([...byPeer.keys(), ...sent.keys()])].map((peer) => notify(peer, byPeer.get(peer))));
    // A mirror applies the owner's rules itself, so they never stop it.
    return sent.size > 0 || targets().some(({ planned }) => planned.mirror === undefined) ? CHECK_MS : undefined;
  };
  const queue = new ReconcileQueue({ keys: () => [NOTICES], reconcile, onError: () => {} });
  onTargetsChange(() => queue.add(NOTICES, CHECK_MS));
  await queue.runUntil(signal);
}
