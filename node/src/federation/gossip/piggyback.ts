/** The state piggybacked on every exchange besides the records of live peers: suspicions and departures. */
import type { KeyObject } from "node:crypto";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import { type isSuspicionSigned, type SignedSuspicion, signSuspicion } from "../../protocol/suspicion.ts";
import type { PeerTable } from "../peers/peer-table.ts";
import { serviceKeyOf } from "../peers/signed-calls.ts";
import type { GossipClock } from "./clock.ts";
import { Suspicions } from "./suspicions.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

/** `made`: by this node; `heard`: others suspect a peer; `refuted`: others suspected this node. */
export const SUSPICION_KINDS = ["made", "heard", "refuted"] as const;
export type SuspicionKind = (typeof SUSPICION_KINDS)[number];

export interface PiggybackParts {
  readonly table: PeerTable;
  readonly clock: GossipClock;
  readonly ownNodeId: () => string;
  readonly serviceKey: () => KeyObject;
  readonly isMember: (nodeId: string) => boolean;
  /** Of this node's own record. */
  readonly ownIncarnation: () => number;
  /** Called when this node is suspected at that incarnation. */
  readonly refute: (incarnation: number) => void;
  readonly isSigned: typeof isSuspicionSigned;
  /** Called for each new suspicion. */
  readonly suspected: (kind: SuspicionKind) => void;
}

export class Piggyback {
  readonly #parts: PiggybackParts;
  readonly #suspicions: Suspicions;
  readonly #departures = new Map<string, { readonly signed: SignedPeerRecord; readonly untilMs: number }>();

  constructor(parts: PiggybackParts) {
    this.#parts = parts;
    const { table, isMember, ownNodeId, ownIncarnation, isSigned } = parts;
    const incarnationOf = (nodeId: string) => {
      if (nodeId === ownNodeId()) return ownIncarnation();
      return isMember(nodeId) ? (table.get(nodeId)?.signed?.record.incarnation ?? 0) : undefined;
    };
    this.#suspicions = new Suspicions({
      incarnationOf,
      isSigned,
      serviceKeyOf: (nodeId) => keyOfReached(parts, nodeId),
    });
  }

  /** Records that neither this node nor its helpers can reach a peer. */
  suspect(about: string): void {
    const { table, clock, ownNodeId, serviceKey, suspected } = this.#parts;
    const incarnation = table.get(about)?.signed?.record.incarnation ?? 0;
    const suspicion = { about, incarnation, by: ownNodeId(), at: clock.epochMs() };
    this.#suspicions.add(signSuspicion(suspicion, serviceKey()), clock.nowMs());
    suspected("made");
  }

  answered(nodeId: string): void {
    this.#suspicions.dismiss(nodeId);
  }

  /** @returns the peers to probe now because others suspect them */
  receive(suspicions: readonly SignedSuspicion[]): readonly string[] {
    const { clock, ownNodeId, refute, suspected } = this.#parts;
    const fresh = suspicions.filter((signed) => this.#suspicions.take(signed, clock.nowMs()));
    for (const { suspicion } of fresh) suspected(suspicion.about === ownNodeId() ? "refuted" : "heard");
    const ofOwn = fresh.find(({ suspicion }) => suspicion.about === ownNodeId());
    if (ofOwn !== undefined) refute(ofOwn.suspicion.incarnation);
    return fresh.map(({ suspicion }) => suspicion.about).filter((about) => about !== ownNodeId());
  }

  /** The number of other nodes that suspect a peer. */
  confirming(about: string): number {
    return Math.max(0, this.#suspicions.against(about) - 1);
  }

  departed(signed: SignedPeerRecord): void {
    const untilMs = this.#parts.clock.nowMs() + GOSSIP_LIMITS.departureRelayMs;
    this.#departures.set(signed.record.node_id, { signed, untilMs });
  }

  /** A peer that is stopping may still answer for a while. That does not mean that it is back. */
  isLeaving(nodeId: string): boolean {
    const remainingMs = (this.#departures.get(nodeId)?.untilMs ?? 0) - this.#parts.clock.nowMs();
    return remainingMs > GOSSIP_LIMITS.departureRelayMs - GOSSIP_LIMITS.stoppingMs;
  }

  returned(nodeId: string): void {
    this.#departures.delete(nodeId);
  }

  /**
   * Records of departing peers. Only peers that this node has reached are relayed, so that it cannot be used to spread
   * fake ones.
   */
  get departures(): readonly SignedPeerRecord[] {
    const { table } = this.#parts;
    return [...this.#departures].flatMap(([nodeId, { signed }]) =>
      table.get(nodeId)?.level === "verified" ? [signed] : [],
    );
  }

  get suspicions(): readonly SignedSuspicion[] {
    return this.#suspicions.toRelay();
  }

  expire(): void {
    const nowMs = this.#parts.clock.nowMs();
    this.#suspicions.expire(nowMs);
    for (const [nodeId, { untilMs }] of this.#departures) if (untilMs <= nowMs) this.#departures.delete(nodeId);
  }
}

/**
 * Only suspicions by nodes that this node has reached count, because anyone can invent any number of other node ids.
 */
function keyOfReached({ table, clock }: PiggybackParts, nodeId: string): KeyObject | undefined {
  return table.get(nodeId)?.level === "verified" ? serviceKeyOf(table, nodeId, clock.epochMs()) : undefined;
}
