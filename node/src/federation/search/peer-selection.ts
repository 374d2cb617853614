/** Chooses the peers that a query is sent to, and says why the others are skipped. Pure. */

import { MAX_SEARCH_PEERS } from "../../contract/documents/search-peers.ts";
import { isIndexPeer } from "../../model/peers/peer-roles.ts";
import { type KnownPeer, maySearch } from "../peers/peer-calls.ts";
import type { PeerHealth } from "./peer-health.ts";

export type PeerSearchStatus =
  | "ok"
  /** Returned partial results: it ran out of time, it dropped a common word, or some of its hits were rejected. */
  | "partial"
  | "timeout"
  | "unreachable"
  /** Failed so often recently that it is skipped for a while. */
  | "breaker_open"
  | "dead"
  /** Refused this node's query. */
  | "refused"
  /**
   * Its response is invalid, or is ranked by other rules. Hits ranked by other rules come last, in the peer's order.
   */
  | "incompatible"
  /** It cannot evaluate the condition of this query. Its hits are discarded. */
  | "unsupported"
  | "not_selected"
  /** Its summary shows that it has no hits. */
  | "not_needed"
  /** Other archives answered for all its collections. */
  | "covered";

interface SkippedPeer {
  readonly peer: KnownPeer;
  readonly status: PeerSearchStatus;
}

export interface Selection {
  readonly asked: readonly KnownPeer[];
  /**
   * Peers that did not respond before, and occasionally one whose summary shows no hits. They are queried too, but only
   * `not_selected` ones are awaited, and only briefly. Those that do not respond keep this status.
   */
  readonly tried: readonly SkippedPeer[];
  readonly others: readonly SkippedPeer[];
}

export interface SelectionRules {
  readonly self: string;
  /** From the settings. Absent: 16, plus all others that are trusted and responsive, up to 256. */
  readonly maxPeers: number | undefined;
  readonly isBreakerOpen: (nodeId: string) => boolean;
  /** Whether a peer had much less time for the query that it missed than it has now. */
  readonly hadLessTime: (nodeId: string) => boolean;
  /** Whether a peer that failed may be tried again. */
  readonly isTrialDue: (nodeId: string) => boolean;
  /** Number of recent consecutive queries to which a peer did not respond. */
  readonly missesOf: (nodeId: string) => number;
  /** Whether a peer reported overload, or its concurrency limit is reached. */
  readonly isThrottled: (nodeId: string) => boolean;
  /** How much a peer is expected to add to the response in a given time; 0: it certainly has nothing. */
  readonly gainOf: (peer: KnownPeer) => number;
  /** Whether peers without gain get the slots that the others leave free. Their summaries may lack new pages. */
  readonly asksUnneeded?: boolean;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
}

export function selectPeers(known: readonly KnownPeer[], rules: SelectionRules): Selection {
  const eligible = known.filter((peer) => peer.nodeId !== rules.self && maySearch(peer));
  const gains = new Map(eligible.map((peer) => [peer.nodeId, rules.gainOf(peer)]));
  const needed = eligible.filter(({ nodeId }) => gains.get(nodeId) !== 0);
  const unneeded = eligible.filter(({ nodeId }) => gains.get(nodeId) === 0);
  const checked = needed.map((peer) => ({ peer, status: skipReason(peer, rules) }));
  const ready = checked.flatMap(({ peer, status }) => (status === undefined ? peer : []));
  const chosen = choose(ready.toSorted(byPreference(rules, gains)), rules);
  const blocked = checked.flatMap(({ peer, status }) => (status === undefined ? [] : { peer, status }));
  const isDue = ({ peer, status }: SkippedPeer): boolean => status === "breaker_open" && rules.isTrialDue(peer.nodeId);
  const left = ready.filter((peer) => !chosen.preferred.includes(peer) && !chosen.exploratory.includes(peer));
  const hasMissed = mayMissAgain(rules);
  const available = unneeded.filter((peer) => skipReason(peer, rules) === undefined);
  const hasSlot = ({ isTrusted }: KnownPeer, at: number): boolean =>
    ready.length + at < (rules.maxPeers ?? (isTrusted ? MAX_SEARCH_PEERS : DEFAULT_PEERS));
  const added = rules.asksUnneeded ? available.toSorted(byPreference(rules, gains)).filter(hasSlot) : [];
  const summaryChecks = rules.asksUnneeded ? [] : chooseSummaryCheck(available, rules);
  return {
    asked: [...chosen.preferred, ...chosen.exploratory.filter((peer) => !hasMissed(peer)), ...added],
    tried: [
      ...blocked.filter(isDue),
      ...chosen.exploratory.filter(hasMissed).map(notSelected),
      ...summaryChecks.map(notNeeded),
    ],
    others: [
      ...blocked.filter((one) => !isDue(one)),
      ...left.map(notSelected),
      ...unneeded.filter((peer) => !summaryChecks.includes(peer) && !added.includes(peer)).map(notNeeded),
    ],
  };
}

/** Anyone can send a query whose deadline all peers miss. That must not keep them out of the next searches. */
const mayMissAgain =
  ({ missesOf, hadLessTime }: SelectionRules) =>
  ({ nodeId }: KnownPeer): boolean =>
    missesOf(nodeId) > 0 && !hadLessTime(nodeId);

/** Gives peers that were never useful a non-zero gain. */
const MIN_USEFULNESS = 0.05;
/** Response time in addition to the round trip. */
const PROCESSING_MS = 10;
/** Assumed round trip time of unknown peers. */
const DEFAULT_RTT_MS = 1_000;

/**
 * How much a peer is expected to add to the response, for each millisecond that it takes; 0: certainly nothing.
 *
 * @param matchShare - the share of the query's words that it may have
 */
export function expectedGain({ nodeId, rttMs }: KnownPeer, matchShare: number, health: PeerHealth): number {
  const latencyMs = Math.max(health.medianLatencyMs(nodeId) ?? 0, rttMs ?? DEFAULT_RTT_MS);
  return (matchShare * (MIN_USEFULNESS + health.usefulnessOf(nodeId))) / (PROCESSING_MS + latencyMs);
}

const notSelected = (peer: KnownPeer): SkippedPeer => ({ peer, status: "not_selected" });
const notNeeded = (peer: KnownPeer): SkippedPeer => ({ peer, status: "not_needed" });

/**
 * Fraction of queries that also go to one peer whose summary shows no hits. Otherwise a wrong summary would never be
 * detected.
 */
const SUMMARY_CHECK_RATE = 0.05;

function chooseSummaryCheck(available: readonly KnownPeer[], rules: SelectionRules): readonly KnownPeer[] {
  if (rules.random() < 1 - SUMMARY_CHECK_RATE) return [];
  return available.slice(Math.floor(rules.random() * available.length)).slice(0, 1);
}

/** Default number of peers queried, trusted or not. */
const DEFAULT_PEERS = 16;
/**
 * Maximum number of peers that missed a query and are retried with the next. A peer may have missed it because this
 * node was busy, and its pages would otherwise be missing for minutes.
 */
const MAX_RETRIED = 8;

/**
 * A tenth of the slots go to random other peers. Otherwise a peer that is never queried could never show what it has.
 */
const EXPLORATION_SHARE = 0.1;

interface Chosen {
  readonly preferred: readonly KnownPeer[];
  /** Chosen at random, or missed a query. */
  readonly exploratory: readonly KnownPeer[];
}

/** @param ready - the preferred ones first */
function choose(ready: readonly KnownPeer[], rules: SelectionRules): Chosen {
  const { maxPeers } = rules;
  if (maxPeers !== undefined) return chooseSome(ready, maxPeers, rules);
  const usual = chooseSome(ready, DEFAULT_PEERS, rules);
  const others = ready.filter((peer) => !usual.preferred.includes(peer) && !usual.exploratory.includes(peer));
  const further = others.filter(({ isTrusted }) => isTrusted).slice(0, MAX_SEARCH_PEERS - DEFAULT_PEERS);
  const hasMissed = mayMissAgain(rules);
  return {
    preferred: [...usual.preferred, ...further.filter((peer) => !hasMissed(peer))],
    exploratory: [...usual.exploratory, ...further.filter(hasMissed).slice(0, MAX_RETRIED)],
  };
}

function chooseSome(ready: readonly KnownPeer[], maxPeers: number, { random }: SelectionRules): Chosen {
  if (ready.length <= maxPeers) return { preferred: ready, exploratory: [] };
  const preferred = ready.slice(0, maxPeers - Math.floor(maxPeers * EXPLORATION_SHARE));
  const others = ready.slice(preferred.length);
  const chosen: KnownPeer[] = [];
  while (preferred.length + chosen.length < maxPeers) {
    chosen.push(...others.splice(Math.floor(random() * others.length), 1));
  }
  return { preferred, exploratory: chosen };
}

function skipReason(peer: KnownPeer, { isBreakerOpen, isThrottled }: SelectionRules): PeerSearchStatus | undefined {
  if (peer.state === "dead") return "dead";
  if (isBreakerOpen(peer.nodeId)) return "breaker_open";
  if (!peer.isConnected) return "unreachable";
  if (isThrottled(peer.nodeId)) return "refused";
  return peer.weight === 0 ? "not_selected" : undefined;
}

/**
 * Sorts the peers by preference. Healthy ones come first, then trusted ones. Trust comes before missed responses,
 * because anyone can send queries with very short deadlines, and could so displace trusted peers in favour of untrusted
 * ones. Next come peers that responded to their last query; otherwise peers that never respond would keep their slots
 * forever. Then come those with the role `index`, which answer for others. Then the weight decides, and then the expected gain.
 */
const byPreference =
  ({ missesOf }: SelectionRules, gains: ReadonlyMap<string, number>) =>
  (a: KnownPeer, b: KnownPeer): number => {
    const suspicion = ({ state }: KnownPeer): number => (state === "suspect" ? 1 : 0);
    const gain = ({ nodeId }: KnownPeer): number => gains.get(nodeId) ?? 0;
    return (
      suspicion(a) - suspicion(b) ||
      Number(b.isTrusted) - Number(a.isTrusted) ||
      missesOf(a.nodeId) - missesOf(b.nodeId) ||
      Number(isIndexPeer(b.roles)) - Number(isIndexPeer(a.roles)) ||
      b.weight - a.weight ||
      gain(b) - gain(a) ||
      (a.nodeId < b.nodeId ? -1 : 1)
    );
  };
