/** Intervals, timeouts and limits of gossip and failure detection. Pure. */

export const GOSSIP_LIMITS = {
  /** Interval between gossip rounds, varied by `jitterShare` in both directions. */
  roundMs: 10_000,
  /** The interval with more than `largeFederation` peers. */
  slowRoundMs: 30_000,
  largeFederation: 1_000,
  jitterShare: 0.2,
  /** After this long without news, a node that hears from most of its many peers anyway takes `slowRoundMs` too. */
  quietMs: 60_000,
  /** Peers contacted per round. */
  fanOut: 3,
  probeMs: 5_000,
  /** Every peer is probed at least this often, because each node relies on its own probes. */
  everyPeerWithinMs: 60_000,
  /**
   * Maximum regular probes per period. In a large federation each node monitors a subset and learns about the rest from
   * others.
   */
  turns: 2,
  /** Suspected and new peers probed in addition to the regular ones. */
  urgentProbes: 8,
  probeTimeoutMinMs: 500,
  probeTimeoutMaxMs: 3_000,
  /** Timeout of a call that needs a handshake first: a connection and three round trips. */
  connectTimeoutMs: 10_000,
  /** A peer that has not answered for this long, and has missed its probes for a third of it, is reported as unreachable. */
  cutOffMs: 30_000,
  suspicionFactor: 6,
  /** With this many confirmations, a suspect is declared dead after the minimum timeout. */
  confirmations: 3,
  /** Without any confirmation, the timeout is longer by this factor. */
  unconfirmedFactor: 6,
  suspicionKeptMs: 600_000,
  /** Maximum number of concurrent suspicions accepted from one node. */
  suspicionsPerAccuser: 16,
  suspicionsRelayed: 32,
  revocationsRelayed: 8,
  /** Minimum interval between indirect probes of the same peer. */
  askOthersMs: 20_000,
  /** How long a peer's departure is relayed. */
  departureRelayMs: 120_000,
  /** A response within this time of a departure does not mean that the peer is back. */
  stoppingMs: 15_000,
  /** Timeout for notifying peers of a shutdown or a new identity. */
  noticeTimeoutMs: 1_000,
  /** Maximum number of peers notified of a shutdown. */
  shutdownNotices: 16,
  /** Like `noticeTimeoutMs`, for a node that is about to be deleted, which has time to connect to peers. */
  departureMs: 3_000,
  /** A peer that has been dead for this long is forgotten, unless a document lists it. */
  forgetMs: 24 * 3_600_000,
  /** For this long, gossip can restore a forgotten peer only with a newer record. */
  tombstoneMs: 30 * 24 * 3_600_000,
  pageRecords: 500,
  pageBytes: 1024 * 1024,
  /** Minimum interval between reads of a new peer's complete list. Other peers are asked only for recent changes. */
  wholeListMs: 120_000,
  /** Lists up to this size are always sent in full. */
  smallList: 100,
  /** What counts as a recent change: longer than `wholeListMs` plus the time for a change to reach all nodes. */
  newsMs: 300_000,
  /** Pages read from one peer in one round. */
  pagesPerRound: 8,
  /** Maximum number of unverified peers accepted from one source. */
  newPerSource: 64,
  pageTimeoutMs: 10_000,
  /** How often addresses without a node id are identified again. */
  addressMs: 60_000,
} as const;

/** @param random - 0 to 1 */
export function jittered(periodMs: number, random: number): number {
  return periodMs * (1 + GOSSIP_LIMITS.jitterShare * (2 * random - 1));
}

/**
 * The suspicion timeout: from the first missed response until a peer is declared dead. It is short when others confirm,
 * and long when they could but do not, because the fault may then be local.
 *
 * @param peers - the number of peers
 * @param others - how many nodes could confirm the suspicion, and how many do
 */
export function suspicionMs(peers: number, others = { able: 0, confirming: 0 }): number {
  const { suspicionFactor, probeMs, confirmations, unconfirmedFactor } = GOSSIP_LIMITS;
  const minimumMs = suspicionFactor * Math.max(1, Math.log10(Math.max(1, peers))) * probeMs;
  if (others.able < confirmations) return minimumMs;
  const share = Math.min(1, Math.log(others.confirming + 1) / Math.log(confirmations + 1));
  return minimumMs * (unconfirmedFactor - (unconfirmedFactor - 1) * share);
}

export function roundPeriodMs(peers: number): number {
  return peers > GOSSIP_LIMITS.largeFederation ? GOSSIP_LIMITS.slowRoundMs : GOSSIP_LIMITS.roundMs;
}

/** Whether there are too many peers to probe each within `everyPeerWithinMs`. */
export function exceedsProbes(peers: number): boolean {
  return peers * GOSSIP_LIMITS.probeMs > GOSSIP_LIMITS.turns * GOSSIP_LIMITS.everyPeerWithinMs;
}

/** Number of regular probes in one period. */
export function probesPerPeriod(peers: number): number {
  const inTime = Math.ceil((peers * GOSSIP_LIMITS.probeMs) / GOSSIP_LIMITS.everyPeerWithinMs);
  return Math.min(GOSSIP_LIMITS.turns, Math.max(1, inTime));
}

const KEPT_ROUND_TRIPS = 100;
const MAX_HEALTH_SCORE = 8;

/**
 * The adaptive probe timeout. It is based on the slowest recent round trips and grows while this node itself seems
 * unhealthy, so that a slow node does not blame others.
 */
export class ProbeTimeout {
  readonly #roundTripsMs: number[] = [];
  /** Local health score from 0 (healthy) to 8. Rises with each missed response and falls with each response. */
  #healthScore = 0;

  get timeoutMs(): number {
    const { probeTimeoutMinMs, probeTimeoutMaxMs } = GOSSIP_LIMITS;
    const p99 = this.#slowestMs ?? probeTimeoutMaxMs;
    return Math.min(probeTimeoutMaxMs, Math.max(probeTimeoutMinMs, 1.5 * p99)) * (1 + this.#healthScore);
  }

  /** The 99th percentile: the second slowest of 100 samples, or the slowest of fewer. */
  get #slowestMs(): number | undefined {
    let slowest = -1;
    let second = -1;
    for (const ms of this.#roundTripsMs) {
      if (ms > slowest) {
        second = slowest;
        slowest = ms;
      } else if (ms > second) second = ms;
    }
    if (slowest < 0) return undefined;
    return this.#roundTripsMs.length < KEPT_ROUND_TRIPS ? slowest : second;
  }

  answered(afterMs: number): void {
    this.#roundTripsMs.push(afterMs);
    if (this.#roundTripsMs.length > KEPT_ROUND_TRIPS) this.#roundTripsMs.shift();
    this.#healthScore = Math.max(0, this.#healthScore - 1);
  }

  missed(): void {
    this.#healthScore = Math.min(MAX_HEALTH_SCORE, this.#healthScore + 1);
  }
}
