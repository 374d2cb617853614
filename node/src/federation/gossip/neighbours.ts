/**
 * The failure detector: probes peers, asks other nodes about those that do not respond, and considers the suspicions of
 * others.
 */
import type { KeyObject } from "node:crypto";
import { endsOf, movesOf } from "../../contract/identity/moves.ts";
import type { PeerState } from "../../contract/reports/federation-reports.ts";
import { PROBE } from "../../protocol/probe.ts";
import type { isSuspicionSigned, SignedSuspicion } from "../../protocol/suspicion.ts";
import type { PeerLinks } from "../peers/peer-links.ts";
import type { PeerChange, PeerEntry, PeerTable } from "../peers/peer-table.ts";
import type { GossipClock } from "./clock.ts";
import { Membership, type Transition } from "./membership.ts";
import { Piggyback, type SuspicionKind } from "./piggyback.ts";
import { type ProbeResult, Prober } from "./prober.ts";
import { exceedsProbes, GOSSIP_LIMITS, suspicionMs } from "./timing.ts";

export interface NeighboursParts {
  readonly table: PeerTable;
  readonly links: Pick<PeerLinks, "json" | "isConnected">;
  readonly clock: GossipClock;
  /** 0 to 1. */
  readonly random: () => number;
  readonly ownNodeId: () => string;
  readonly mayDial: (nodeId: string) => boolean;
  readonly isOnlyProbed?: ((nodeId: string) => boolean) | undefined;
  readonly silentMs?: ((nodeId: string) => number) | undefined;
  readonly serviceKey: () => KeyObject;
  readonly ownIncarnation: () => number;
  /** Called when this node is suspected at that incarnation. */
  readonly refute: (incarnation: number) => void;
  readonly isSuspicionSigned: typeof isSuspicionSigned;
  readonly stopping: AbortSignal;
  readonly changed: (transition: Transition) => void;
  readonly probed: (result: ProbeResult) => void;
  readonly suspected: (kind: SuspicionKind) => void;
}

export class Neighbours {
  readonly piggyback: Piggyback;
  readonly #parts: NeighboursParts;
  readonly #membership: Membership;
  readonly #prober: Prober;

  constructor(parts: NeighboursParts) {
    this.#parts = parts;
    const { links, clock, stopping } = parts;
    this.#membership = new Membership(parts.random, parts.changed);
    this.piggyback = new Piggyback({
      ...parts,
      isSigned: parts.isSuspicionSigned,
      isMember: (nodeId) => this.#membership.has(nodeId),
    });
    this.#prober = new Prober({
      links,
      clock,
      stopping,
      isAlive: (nodeId) => this.stateOf(nodeId) === "alive",
      helpers: (about, most) => this.#membership.someOf((id) => id !== about && this.#canHelp(id), most),
      found: (nodeId, result, isSilent) => this.#found(nodeId, result, isSilent),
    });
  }

  get size(): number {
    return this.#membership.size;
  }

  get ids(): readonly string[] {
    return this.#membership.ids;
  }

  get alive(): readonly string[] {
    return this.#membership.alive;
  }

  has(nodeId: string): boolean {
    return this.#membership.has(nodeId);
  }

  readonly stateOf = (nodeId: string): PeerState => this.#membership.stateOf(nodeId);
  readonly reportedStateOf = (nodeId: string): PeerState => this.#membership.reportedStateOf(nodeId);
  readonly counts = (): Readonly<Record<PeerState, number>> => this.#membership.counts();

  silentMs(nodeId: string): number {
    const nowMs = this.#parts.clock.nowMs();
    return nowMs - (this.#membership.lastAnswerMs(nodeId) ?? nowMs);
  }

  offers(nodeId: string, feature: string): boolean {
    const { table, isOnlyProbed } = this.#parts;
    return table.get(nodeId)?.signed?.record.features.includes(feature) === true && isOnlyProbed?.(nodeId) !== true;
  }

  /** Whether this node still tracks a former id of the peer that is now refused. */
  hasLeftId({ signed }: PeerEntry): boolean {
    const former = signed === undefined ? [] : movesOf(signed.record).map((move) => endsOf(move).old);
    return former.some((nodeId) => this.#membership.has(nodeId) && !this.#parts.mayDial(nodeId));
  }

  /**
   * Sets the tracked peers, and declares those dead that have been silent for too long.
   *
   * @returns the peers that were added or removed, and those that have been dead long enough to be forgotten
   */
  settle(members: ReadonlySet<string>): { readonly changed: readonly string[]; readonly forgotten: readonly string[] } {
    const nowMs = this.#parts.clock.nowMs();
    const changed = this.#membership.keepOnly(members, nowMs);
    return { changed, forgotten: this.#membership.advance(nowMs, (nodeId) => this.#suspicionTimeoutMs(nodeId)) };
  }

  /** Probes the peers whose turn it is in this period. */
  async probeDue(maxUrgent?: number): Promise<void> {
    const { silentMs, clock } = this.#parts;
    const isSpared = (nodeId: string): boolean => {
      if (!this.#isHeard(nodeId)) return false;
      this.#membership.answered(nodeId, clock.nowMs() - (silentMs?.(nodeId) ?? 0));
      return true;
    };
    await this.#prober.probe(this.#membership.due(maxUrgent, isSpared));
  }

  /** As in a large group, whose members follow each other with long polls. */
  get areMostHeard(): boolean {
    return 2 * this.alive.filter(this.#isHeard).length > this.size;
  }

  /** Other calls show more often than its probes would that the peer is alive. Each probe would open a connection. */
  readonly #isHeard = (nodeId: string): boolean =>
    exceedsProbes(this.size) &&
    this.stateOf(nodeId) === "alive" &&
    (this.#parts.silentMs?.(nodeId) ?? Number.POSITIVE_INFINITY) < GOSSIP_LIMITS.everyPeerWithinMs;

  /** Probes new peers, suspects, and peers that others suspect. */
  async probeUrgent(): Promise<void> {
    await this.#prober.probe(this.#membership.urgent());
  }

  async probe(nodeId: string): Promise<void> {
    if (this.has(nodeId)) await this.#prober.probe([nodeId]);
  }

  async probesEnded(): Promise<void> {
    await this.#prober.ended();
  }

  /** Indirect probe on behalf of another node; `undefined` if this node has never reached that peer. */
  async reaches(nodeId: string): Promise<boolean | undefined> {
    const isKnown = this.#membership.has(nodeId) && this.#parts.table.get(nodeId)?.level === "verified";
    return isKnown ? this.#prober.reaches(nodeId) : undefined;
  }

  /** Records a call from a peer and the suspicions it carried. @returns whether any peer must be probed now */
  contacted(source: string, suspicions: readonly SignedSuspicion[]): boolean {
    this.#membership.contacted(source, this.#parts.clock.nowMs());
    const suspected = this.piggyback.receive(suspicions);
    for (const nodeId of suspected) this.#membership.prioritise(nodeId);
    return suspected.length > 0;
  }

  /** A peer that announces its shutdown is treated as having missed a probe. */
  recordChanged({ nodeId, signed }: PeerChange["entry"]): void {
    if (signed?.record.leaving === true) {
      this.piggyback.departed(signed);
      this.#membership.missed(nodeId, this.#parts.clock.nowMs());
    } else this.piggyback.returned(nodeId);
  }

  #suspicionTimeoutMs(about: string): number {
    const peers = this.#membership.size;
    // The peer announced its own shutdown, so no confirmation is needed.
    if (this.#parts.table.get(about)?.signed?.record.leaving === true) return suspicionMs(peers);
    const able = this.ids.filter((nodeId) => nodeId !== about && this.#canHelp(nodeId)).length;
    return suspicionMs(peers, { able, confirming: this.piggyback.confirming(about) });
  }

  #canHelp(nodeId: string): boolean {
    return this.stateOf(nodeId) === "alive" && this.offers(nodeId, PROBE.feature);
  }

  #found(nodeId: string, result: ProbeResult, isSilent: boolean): void {
    const nowMs = this.#parts.clock.nowMs();
    this.#parts.probed(result);
    // A peer that has announced its shutdown gets the whole suspicion timeout to return.
    if (result !== "answered" && !this.piggyback.isLeaving(nodeId)) this.#membership.unanswered(nodeId, nowMs);
    if (result === "missed") {
      if (isSilent && this.stateOf(nodeId) === "alive") this.piggyback.suspect(nodeId);
      this.#membership.missed(nodeId, nowMs);
      return;
    }
    if (this.piggyback.isLeaving(nodeId)) return;
    if (result === "answered") this.#membership.answered(nodeId, nowMs);
    else this.#membership.vouchedFor(nodeId, nowMs);
    this.piggyback.answered(nodeId);
  }
}
