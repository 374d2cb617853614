/** Selects the gossip partners for one round. Pure. */
import { inRandomOrder } from "../peers/shuffled.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

export interface Candidates {
  /** Node ids of live peers. */
  readonly alive: readonly string[];
  /** Those that a user or the operator configured, and seeds. */
  readonly anchors: readonly string[];
  /** Whether this node's own handshake has reached the peer. */
  readonly isTried: (nodeId: string) => boolean;
  /** Group of the peer's address. One owner can easily have many addresses of a group. */
  readonly groupOf: (nodeId: string) => string;
}

/**
 * Chooses one previously reached peer, one configured peer, and others at random, from different address groups if
 * possible. An attacker who floods the list with nodes therefore never gets all exchanges of a round.
 */
export function choosePartners(candidates: Candidates, random: () => number): readonly string[] {
  const { alive, anchors, isTried, groupOf } = candidates;
  const tried = firstOf(inRandomOrder(alive, random), isTried);
  const anchor = firstOf(inRandomOrder(anchors, random), (nodeId) => nodeId !== tried);
  const chosen = new Set([tried, anchor].filter((nodeId) => nodeId !== undefined));
  const groups = new Set(Array.from(chosen, groupOf));
  const crowded: string[] = [];
  // The first few drawn are usually in different groups, so little of a long list is examined.
  for (const nodeId of inRandomOrder(alive, random)) {
    if (chosen.size >= GOSSIP_LIMITS.fanOut) break;
    if (chosen.has(nodeId)) continue;
    const group = groupOf(nodeId);
    if (groups.has(group)) crowded.push(nodeId);
    else chosen.add(nodeId);
    groups.add(group);
  }
  return [...chosen, ...crowded].slice(0, GOSSIP_LIMITS.fanOut);
}

function firstOf(nodeIds: Iterable<string>, isSuitable: (nodeId: string) => boolean): string | undefined {
  for (const nodeId of nodeIds) if (isSuitable(nodeId)) return nodeId;
  return undefined;
}
