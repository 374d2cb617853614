/**
 * Tracks which peers are alive, suspect or dead, based on this node's own probes. One missed response makes a peer
 * suspect, and it is dead once the suspicion timeout expires. A response makes it alive again. Callers pass the time in
 * milliseconds.
 */
import type { PeerState } from "../../contract/reports/federation-reports.ts";
import { inRandomOrder, shuffled } from "../peers/shuffled.ts";
import { GOSSIP_LIMITS, probesPerPeriod, suspicionMs } from "./timing.ts";

interface Member {
  readonly state: PeerState;
  /** When it entered this state. */
  readonly sinceMs: number;
  readonly answeredMs: number | undefined;
  /** When it last called this node; `undefined`: never, since this process started. */
  readonly heardMs: number | undefined;
  /** The first probe that it has missed since its last answer to this node. Other nodes may still reach it. */
  readonly missedMs?: number | undefined;
  readonly isCutOff?: boolean;
}

/** Whether the peer has answered or called since this process started. */
const wasSeen = ({ answeredMs, heardMs }: Member): boolean => answeredMs !== undefined || heardMs !== undefined;

export interface Transition {
  readonly nodeId: string;
  readonly from: PeerState;
  readonly to: PeerState;
}

export class Membership {
  readonly #members = new Map<string, Member>();
  /** Peers that are not alive. Usually few, so iterating over them is fast even in a large federation. */
  readonly #missing = new Set<string>();
  readonly #random: () => number;
  readonly #changed: (transition: Transition) => void;
  /** Peers that are still to be probed before the list is shuffled again. */
  #probeQueue: string[] = [];
  readonly #prioritised = new Set<string>();
  #wanted: ReadonlySet<string> | undefined;
  /** Cached until the next change, because every round needs it. */
  #alive: readonly string[] | undefined;

  /** @param random - 0 to 1, for the probe order */
  constructor(random: () => number, changed: (transition: Transition) => void = () => {}) {
    this.#random = random;
    this.#changed = changed;
  }

  get size(): number {
    return this.#members.size;
  }

  get ids(): readonly string[] {
    return [...this.#members.keys()];
  }

  get alive(): readonly string[] {
    this.#alive ??= this.ids.filter((nodeId) => !this.#missing.has(nodeId));
    return this.#alive;
  }

  /**
   * Sets the members.
   *
   * @param wanted - must not be mutated afterwards: passing the same set again is a no-op
   * @returns the peers that were added or removed
   */
  keepOnly(wanted: ReadonlySet<string>, nowMs: number): readonly string[] {
    const changed: string[] = [];
    if (wanted === this.#wanted) return changed;
    this.#wanted = wanted;
    this.#alive = undefined;
    for (const nodeId of this.#members.keys()) {
      if (wanted.has(nodeId)) continue;
      changed.push(nodeId);
      this.#members.delete(nodeId);
      this.#missing.delete(nodeId);
      this.#prioritised.delete(nodeId);
    }
    if (wanted.size === this.#members.size) return changed;
    for (const nodeId of wanted) {
      if (this.#members.has(nodeId)) continue;
      changed.push(nodeId);
      this.#members.set(nodeId, { state: "unknown", sinceMs: nowMs, answeredMs: undefined, heardMs: undefined });
      this.#missing.add(nodeId);
    }
    return changed;
  }

  has(nodeId: string): boolean {
    return this.#members.has(nodeId);
  }

  /** Up to `max` suitable peers, chosen at random. */
  someOf(isSuitable: (nodeId: string) => boolean, max: number): readonly string[] {
    const chosen: string[] = [];
    for (const nodeId of inRandomOrder(this.#members.keys(), this.#random)) {
      if (isSuitable(nodeId)) chosen.push(nodeId);
      if (chosen.length >= max) break;
    }
    return chosen;
  }

  stateOf(nodeId: string): PeerState {
    return this.#members.get(nodeId)?.state ?? "unknown";
  }

  /**
   * The state shown in reports. A peer that has neither answered nor called since this process started is `unknown`, not
   * `suspect`, until it counts as dead. One that does not answer this node is `dead`, even if others reach it.
   */
  reportedStateOf(nodeId: string): PeerState {
    const member = this.#members.get(nodeId);
    if (member?.isCutOff) return "dead";
    return member !== undefined && (wasSeen(member) || member.state === "dead") ? member.state : "unknown";
  }

  /** `undefined`: never, since this process started. */
  lastAnswerMs(nodeId: string): number | undefined {
    return this.#members.get(nodeId)?.answeredMs;
  }

  answered(nodeId: string, nowMs: number): void {
    const member = this.#members.get(nodeId);
    if (member === undefined) return;
    this.#members.set(nodeId, { ...member, answeredMs: nowMs, missedMs: undefined, isCutOff: false });
    if (member.isCutOff && member.state === "alive") this.#changed({ nodeId, from: "dead", to: "alive" });
    this.#setState(nodeId, "alive", nowMs);
  }

  missed(nodeId: string, nowMs: number): void {
    const state = this.#members.get(nodeId)?.state;
    if (state === "alive" || state === "unknown") this.#setState(nodeId, "suspect", nowMs);
  }

  /** Called for each probe that the peer has not answered itself, also if others vouch for it. */
  unanswered(nodeId: string, nowMs: number): void {
    const member = this.#members.get(nodeId);
    if (member === undefined || member.isCutOff) return;
    const { missedMs = nowMs, answeredMs = missedMs } = member;
    const isCutOff = nowMs - answeredMs >= GOSSIP_LIMITS.cutOffMs && nowMs - missedMs >= GOSSIP_LIMITS.cutOffMs / 3;
    this.#members.set(nodeId, { ...member, missedMs, isCutOff });
    if (!isCutOff) this.prioritise(nodeId);
    else if (member.state !== "dead") this.#changed({ nodeId, from: member.state, to: "dead" });
  }

  /** Called when other nodes reach the peer although this node does not. */
  vouchedFor(nodeId: string, nowMs: number): void {
    const state = this.#members.get(nodeId)?.state;
    if (state === "suspect" || state === "dead") this.#setState(nodeId, "alive", nowMs);
  }

  /** The peer has called this node, so it is alive, even if this node cannot reach it. */
  contacted(nodeId: string, nowMs: number): void {
    const member = this.#members.get(nodeId);
    if (member === undefined) return;
    this.#members.set(nodeId, { ...member, heardMs: nowMs });
    if (!wasSeen(member) && member.state === "suspect") this.#changed({ nodeId, from: "unknown", to: member.state });
  }

  /** Makes sure that the peer is probed in the next period. */
  prioritise(nodeId: string): void {
    if (this.#members.has(nodeId)) this.#prioritised.add(nodeId);
  }

  /**
   * Declares suspects dead once their timeout has expired.
   *
   * @param timeoutMs - how long a peer may be suspect
   * @returns the peers that have been dead long enough to be forgotten
   */
  advance(nowMs: number, timeoutMs = (_nodeId: string) => suspicionMs(this.#members.size)): readonly string[] {
    const forgotten: string[] = [];
    for (const nodeId of this.#missing) {
      const { state, sinceMs, heardMs = sinceMs } = this.#members.get(nodeId) as Member;
      if (state === "suspect" && nowMs - Math.max(sinceMs, heardMs) >= timeoutMs(nodeId)) {
        this.#setState(nodeId, "dead", nowMs);
      }
      if (state === "dead" && nowMs - sinceMs >= GOSSIP_LIMITS.forgetMs) forgotten.push(nodeId);
    }
    return forgotten;
  }

  /** New peers, suspects, and peers that other nodes suspect. */
  urgent(max: number = GOSSIP_LIMITS.urgentProbes): readonly string[] {
    const urgent = new Set(this.#prioritised);
    for (const nodeId of this.#missing) if (this.stateOf(nodeId) !== "dead") urgent.add(nodeId);
    const chosen = shuffled(urgent, this.#random).slice(0, max);
    for (const nodeId of chosen) this.#prioritised.delete(nodeId);
    return chosen;
  }

  /** The peers to probe in this period: first new and suspected ones, then those whose turn it is. */
  due(maxUrgent?: number, isSpared = (_nodeId: string) => false): readonly string[] {
    const urgent = this.urgent(maxUrgent);
    const chosen = new Set(urgent);
    const max = chosen.size + probesPerPeriod(this.#members.size);
    for (let examined = 0; examined <= this.#members.size && chosen.size < max; examined += 1) {
      const next = this.#nextTurn();
      if (next === undefined) break;
      chosen.add(next);
    }
    return [...chosen].filter((nodeId) => urgent.includes(nodeId) || !isSpared(nodeId));
  }

  counts(): Readonly<Record<PeerState, number>> {
    const counts = { alive: 0, suspect: 0, dead: 0, unknown: 0 };
    for (const { state, isCutOff } of this.#members.values()) counts[isCutOff ? "dead" : state] += 1;
    return counts;
  }

  #nextTurn(): string | undefined {
    while (this.#members.size > 0) {
      if (this.#probeQueue.length === 0) this.#probeQueue = shuffled(this.#members.keys(), this.#random);
      const next = this.#probeQueue.pop() as string;
      if (this.#members.has(next)) return next;
    }
    return undefined;
  }

  #setState(nodeId: string, to: PeerState, nowMs: number): void {
    const member = this.#members.get(nodeId);
    if (member === undefined || member.state === to) return;
    this.#members.set(nodeId, { ...member, state: to, sinceMs: nowMs });
    this.#alive = undefined;
    if (to === "alive") this.#missing.delete(nodeId);
    else this.#missing.add(nodeId);
    this.#changed({ nodeId, from: member.state, to });
  }
}
