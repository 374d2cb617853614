/** The last success at each peer in the status of a SyncPolicy, and the condition `PeersFailing`. Pure. */
import { isDeepStrictEqual } from "node:util";
import type { SyncPolicyStatus } from "@archivestream/crds";
import { MISSING_REASONS, type PeerRuns, RUNS_LIMITS, shortId } from "@archivestream/node/contract";
import { listed } from "../../model/copy-conditions.ts";
import { type Verdict, wholeSeconds } from "../../model/kstatus.ts";
import { given } from "../../model/speed-limits.ts";
import type { PolicyAtNode, PolicyView } from "./view.ts";

type Peers = Pick<SyncPolicyStatus, "peers" | "peersOmitted" | "peersUpdateTime">;
type Peer = NonNullable<Peers["peers"]>[number];

/** Times alone are written once in this period, so that the number of writes does not depend on the intervals. */
const REFRESH_MS = 3_600_000;

/**
 * @param nodes - those that have the policy
 * @param isAwaited - a user waits for the times, so they are not held back
 */
export function peersStatus(view: PolicyView, nodes: readonly PolicyAtNode[], now: Date, isAwaited: boolean): Peers {
  const { status = {}, spec } = view.policy.object;
  const stored = { ...given("peers", status.peers), ...given("peersOmitted", status.peersOmitted) };
  const histories = nodes.flatMap(({ history }) => history ?? []);
  const silent = nodes.filter(({ hasReport }) => hasReport !== true);
  if (spec.suspend === true || (histories.length === 0 && silent.length === 0)) return withoutProblems(stored);
  // After a restart of this process, the nodes report one by one.
  if (histories.length === 0 || silent.some(({ isDown }) => isDown !== true)) return stored;
  const all = [
    ...Map.groupBy(
      histories.flatMap(({ peers }) => peers),
      ({ peer }) => peer,
    ),
  ]
    .map(([nodeID, runs]) => peerOf(nodeID, runs, view))
    .sort((a, b) => rank(a) - rank(b) || (a.nodeID < b.nodeID ? -1 : 1));
  const peers = all.slice(0, RUNS_LIMITS.peers);
  const total = Math.max(all.length, ...histories.map((one) => one.peers.length + one.peersOmitted));
  const current = { peers, ...(total > peers.length && { peersOmitted: total - peers.length }) };
  const isHeldBack = !isAwaited && untilRefreshMs(status, now) !== undefined;
  const isKept = isHeldBack ? outlineOf(current) === outlineOf(stored) : isDeepStrictEqual(current, stored);
  return isKept ? stored : { ...current, peersUpdateTime: wholeSeconds(now) };
}

/** How long newer times are still held back; undefined if they are written at once. */
export function untilRefreshMs({ peersUpdateTime }: Peers, now: Date): number | undefined {
  if (peersUpdateTime === undefined) return undefined;
  const leftMs = Date.parse(peersUpdateTime) + REFRESH_MS - now.getTime();
  // A time far in the future is from a wrong clock, and must not stay.
  return leftMs > 0 && leftMs < 2 * REFRESH_MS ? leftMs : undefined;
}

function peerOf(nodeID: string, runs: readonly PeerRuns[], { policy, peerNames }: PolicyView): Peer {
  const [worst] = runs.toSorted((a, b) => rank(a) - rank(b));
  const [oldest] = runs.map(({ lastSuccess = "" }) => lastSuccess).sort();
  // A new volume or primary does not know the successes of the former one.
  const stored = policy.object.status?.peers?.find((one) => one.nodeID === nodeID)?.lastSuccessTime;
  return {
    nodeID,
    ...given("name", peerNames?.get(nodeID)),
    ...given("lastSuccessTime", oldest || stored),
    ...given("problem", worst?.problem),
    ...given("reason", worst?.reason),
  };
}

function rank({ problem }: Pick<Peer, "problem">): number {
  return ["Stale", "Failing", undefined].indexOf(problem);
}

/** All but the values of the times. */
function outlineOf({ peers = [], peersOmitted }: Peers): string {
  const rows = peers.map((one) => [one.nodeID, one.name, one.problem, one.reason, one.lastSuccessTime === undefined]);
  return JSON.stringify([rows, peersOmitted]);
}

function withoutProblems(stored: Peers): Peers {
  const peers = stored.peers?.map(({ problem: _problem, reason: _reason, ...peer }) => peer);
  return { ...stored, ...given("peers", peers) };
}

/** @returns undefined if no peer has a problem */
export function failingVerdict({ peers = [] }: Peers): Verdict<"PeersFailing"> | undefined {
  const failing = peers.filter(({ problem }) => problem !== undefined);
  const reason = failing[0]?.problem;
  if (reason === undefined) return undefined;
  const texts = failing.map(({ nodeID, name = shortId(nodeID), lastSuccessTime, reason: why }) => {
    const since = lastSuccessTime === undefined ? "never succeeded" : `last succeeded at ${lastSuccessTime}`;
    return `copying from ${name} ${since} (${why === undefined ? "no run has started" : reasonText(why)})`;
  });
  return { type: "PeersFailing", status: "True", reason, message: listed(texts, "; ") };
}

/** A later release may have further reasons. */
export function reasonText(reason: string): string {
  const meaning = (MISSING_REASONS as Readonly<Record<string, string>>)[reason];
  return meaning === undefined ? reason : `${reason}: ${meaning}`;
}
