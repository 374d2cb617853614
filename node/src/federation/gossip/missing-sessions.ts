/**
 * Chooses the configured peers to probe out of turn, because they have no session. Searches leave such peers out. With
 * 200 peers, regular probes take two minutes to reach all after a start, and are too rare to renew their sessions.
 */
import { GOSSIP_LIMITS } from "./timing.ts";

/** Regular probes reach this many peers within a minute. */
const PROBED_IN_TIME = (GOSSIP_LIMITS.turns * GOSSIP_LIMITS.everyPeerWithinMs) / GOSSIP_LIMITS.probeMs;
/** As many as a search asks. */
const MAX_KEPT = 256;
const MAX_PER_PERIOD = 64;

export class MissingSessions {
  /** Each is tried once. If that fails, it is left to the regular probes. */
  #tried: ReadonlySet<string> = new Set();

  /** Call once in each period of probes. */
  due(configured: readonly string[], isConnected: (nodeId: string) => boolean): readonly string[] {
    if (configured.length <= PROBED_IN_TIME) return [];
    const missing = configured.slice(0, MAX_KEPT).filter((nodeId) => !isConnected(nodeId));
    const due = missing.filter((nodeId) => !this.#tried.has(nodeId)).slice(0, MAX_PER_PERIOD);
    this.#tried = new Set([...missing.filter((nodeId) => this.#tried.has(nodeId)), ...due]);
    return due;
  }
}
