/**
 * Stores other nodes' suspicions about peers that they cannot reach. Suspicions make this node probe a peer sooner, and
 * declare it dead sooner if it cannot reach it either. They never decide alone. Once the peer responds, its suspicions
 * are kept but no longer relayed, so that they are not verified again.
 */
import type { KeyObject } from "node:crypto";
import type { isSuspicionSigned, SignedSuspicion } from "../../protocol/suspicion.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

interface StoredSuspicion {
  readonly signed: SignedSuspicion;
  readonly untilMs: number;
  readonly isDismissed: boolean;
}

export interface SuspicionParts {
  /**
   * Service key of a peer that this node has reached itself; `undefined` for all others, whose statements do not count.
   */
  readonly serviceKeyOf: (nodeId: string) => KeyObject | undefined;
  /** Incarnation in a peer's newest record; `undefined` for nodes that this node does not track. */
  readonly incarnationOf: (nodeId: string) => number | undefined;
  readonly isSigned: typeof isSuspicionSigned;
}

export class Suspicions {
  readonly #parts: SuspicionParts;
  /** By the suspected node, then by who suspects it. */
  readonly #bySuspect = new Map<string, Map<string, StoredSuspicion>>();
  /**
   * Suspected nodes that have not responded since. In a large federation, most stored suspicions are about other nodes.
   */
  readonly #open = new Set<string>();
  /** How many nodes each node suspects. */
  readonly #countByAccuser = new Map<string, number>();

  constructor(parts: SuspicionParts) {
    this.#parts = parts;
  }

  /** @returns whether the suspicion is new, comes from a verified peer, and refers to the current incarnation */
  take(signed: SignedSuspicion, nowMs: number): boolean {
    const { about, by, incarnation, at } = signed.suspicion;
    const held = this.#bySuspect.get(about)?.get(by);
    if (by === about || (held !== undefined && held.signed.suspicion.at >= at)) return false;
    const { incarnationOf, serviceKeyOf, isSigned } = this.#parts;
    if (incarnationOf(about) !== incarnation || this.#countOf(by) >= GOSSIP_LIMITS.suspicionsPerAccuser) return false;
    const serviceKey = serviceKeyOf(by);
    if (serviceKey === undefined || !isSigned(signed, serviceKey)) return false;
    this.add(signed, nowMs);
    return true;
  }

  /** Adds a suspicion that needs no verification, such as this node's own. */
  add(signed: SignedSuspicion, nowMs: number): void {
    const { about, by } = signed.suspicion;
    const byAccuser = this.#bySuspect.get(about) ?? new Map<string, StoredSuspicion>();
    if (!byAccuser.has(by)) this.#countByAccuser.set(by, this.#countOf(by) + 1);
    this.#open.add(about);
    byAccuser.set(by, { signed, untilMs: nowMs + GOSSIP_LIMITS.suspicionKeptMs, isDismissed: false });
    this.#bySuspect.set(about, byAccuser);
  }

  /** The peer answered. */
  dismiss(about: string): void {
    if (!this.#open.delete(about)) return;
    const byAccuser = this.#bySuspect.get(about) ?? new Map<string, StoredSuspicion>();
    for (const [by, stored] of byAccuser) if (!stored.isDismissed) byAccuser.set(by, { ...stored, isDismissed: true });
  }

  /** How many nodes suspect a peer. */
  against(about: string): number {
    return [...(this.#bySuspect.get(about)?.values() ?? [])].filter((stored) => this.#counts(stored)).length;
  }

  /** The suspicions to relay: per peer, no more than are needed for confirmation. */
  toRelay(): readonly SignedSuspicion[] {
    const toRelay = [...this.#open].flatMap((about) =>
      [...(this.#bySuspect.get(about)?.values() ?? [])]
        .filter((stored) => this.#counts(stored))
        .slice(0, GOSSIP_LIMITS.confirmations + 1),
    );
    return toRelay.slice(-GOSSIP_LIMITS.suspicionsRelayed).map(({ signed }) => signed);
  }

  /** Deletes expired suspicions. */
  expire(nowMs: number): void {
    for (const [about, byAccuser] of this.#bySuspect) {
      for (const [by, { untilMs }] of byAccuser) if (untilMs <= nowMs) this.#forget(byAccuser, by);
      if (byAccuser.size > 0) continue;
      this.#bySuspect.delete(about);
      this.#open.delete(about);
    }
  }

  #forget(byAccuser: Map<string, StoredSuspicion>, by: string): void {
    byAccuser.delete(by);
    const count = this.#countOf(by) - 1;
    if (count > 0) this.#countByAccuser.set(by, count);
    else this.#countByAccuser.delete(by);
  }

  #counts({ isDismissed, signed }: StoredSuspicion): boolean {
    const { about, incarnation } = signed.suspicion;
    return !isDismissed && this.#parts.incarnationOf(about) === incarnation;
  }

  #countOf(by: string): number {
    return this.#countByAccuser.get(by) ?? 0;
  }
}
