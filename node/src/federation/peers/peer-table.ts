/**
 * The in-memory table of known nodes. Handshakes add verified records; gossip adds relayed ones and saves the table to
 * disk. Admission is decided in `trust.ts`.
 */

import type { PeerFailure, PeerRoute, TrustLevel } from "../../contract/reports/federation-reports.ts";
import { endpointGroup } from "../../protocol/address-group.ts";
import { meetsFloor } from "../../protocol/peer-floor.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";

export type PeerSource = "handshake" | "gossip";

export interface PeerEntry {
  readonly nodeId: string;
  /** The newest record with a valid signature. */
  readonly signed: SignedPeerRecord | undefined;
  /** Base URL that this node's own handshake reached last. */
  readonly lastWorked: string | undefined;
  /** How that handshake reached it. */
  readonly route?: PeerRoute | undefined;
  readonly level: TrustLevel;
  /** Why the last call or handshake failed; `undefined` since one succeeded, or before the first. */
  readonly failure: PeerFailure | undefined;
  /** How the peer was first discovered. */
  readonly source: PeerSource;
}

export type PeerChange =
  /** A new peer, or a newer record of one. */
  | { readonly kind: "record"; readonly entry: PeerEntry }
  /** Its level rose, another endpoint or the first since the start worked, or a failure came or went. */
  | { readonly kind: "finding"; readonly entry: PeerEntry }
  | { readonly kind: "forgotten"; readonly entry: PeerEntry };

/** In ascending order. */
export const TRUST_LEVELS = ["unknown", "claimed", "proven", "verified"] as const satisfies readonly TrustLevel[];
/** Bounded, because an attacker can create any number of node ids. */
const MAX_ENTRIES = 4_000;

export class PeerTable {
  readonly #entries = new Map<string, PeerEntry>();
  readonly #listeners = new Set<(change: PeerChange) => void>();
  /** Restored entries that this process has not reached yet. */
  readonly #unreached = new Set<string>();
  /** The peers with which this process has made a handshake. */
  readonly #met = new Set<string>();
  readonly #isKept: (nodeId: string) => boolean;
  readonly #maxEntries: number;
  #version = 0;

  /** @param isKept - identifies peers that are never evicted: those that the documents list */
  constructor(isKept: (nodeId: string) => boolean, maxEntries = MAX_ENTRIES) {
    this.#isKept = isKept;
    this.#maxEntries = maxEntries;
  }

  /** Incremented whenever a peer is added or removed, or gets a newer record. */
  get version(): number {
    return this.#version;
  }

  get(nodeId: string): PeerEntry | undefined {
    return this.#entries.get(nodeId);
  }

  /**
   * Whether the peer is known to be below the floor (`protocol/peer-floor.ts`). A saved or relayed record does not show that,
   * because the peer may have been upgraded since.
   */
  readonly isPlain = (nodeId: string): boolean => {
    const record = this.#met.has(nodeId) ? this.#entries.get(nodeId)?.signed?.record : undefined;
    return record !== undefined && !meetsFloor(record);
  };

  /** All peers, least recently updated first. */
  all(): readonly PeerEntry[] {
    return [...this.#entries.values()];
  }

  onChange(listener: (change: PeerChange) => void): void {
    this.#listeners.add(listener);
  }

  /** Restores saved entries without notifying listeners. Their records must have been verified. */
  restore(entries: readonly PeerEntry[]): void {
    for (const entry of entries.slice(0, this.#maxEntries)) {
      this.#entries.set(entry.nodeId, entry);
      this.#unreached.add(entry.nodeId);
    }
    this.#version += 1;
  }

  /**
   * Stores a verified record. One that is not newer can only raise the level.
   *
   * @param level - the verification level that it proves; the stored level never decreases here
   * @returns false if the record is older than the stored one
   */
  learn(signed: SignedPeerRecord, level: TrustLevel, source: PeerSource): boolean {
    const nodeId = signed.record.node_id;
    const held = this.#entries.get(nodeId);
    const seq = held?.signed?.record.seq ?? -1;
    if (signed.record.seq < seq) return false;
    if (source === "handshake") this.#met.add(nodeId);
    const raised = higher(held?.level ?? "unknown", level);
    if (signed.record.seq === seq && raised === held?.level) return true;
    const entry = { ...(held ?? emptyEntry(nodeId, source)), signed, level: raised };
    this.#put({ kind: signed.record.seq > seq ? "record" : "finding", entry });
    return true;
  }

  /** This node's own handshake or call reached the peer. @param endpoint - `undefined` if the route has no address */
  worked(nodeId: string, endpoint: string | undefined, route: PeerRoute = "direct"): void {
    const held = this.#entries.get(nodeId) ?? emptyEntry(nodeId, "handshake");
    const lastWorked = endpoint ?? held.lastWorked;
    const isSame = !this.#unreached.delete(nodeId) && held.lastWorked === lastWorked && held.route === route;
    if (isSame && held.failure === undefined && held.level === "verified") return;
    this.#put({ kind: "finding", entry: { ...held, lastWorked, route, level: "verified", failure: undefined } });
  }

  failed(nodeId: string, failure: PeerFailure): void {
    const held = this.#entries.get(nodeId) ?? emptyEntry(nodeId, "handshake");
    if (held.failure?.reason === failure.reason && held.failure.message === failure.message) return;
    this.#put({ kind: "finding", entry: { ...held, failure } });
  }

  clearFailure(nodeId: string): void {
    const held = this.#entries.get(nodeId);
    if (held?.failure !== undefined) this.#put({ kind: "finding", entry: { ...held, failure: undefined } });
  }

  forget(nodeId: string): void {
    const entry = this.#entries.get(nodeId);
    if (entry === undefined) return;
    this.#entries.delete(nodeId);
    this.#met.delete(nodeId);
    this.#notify({ kind: "forgotten", entry });
  }

  #put(change: PeerChange): void {
    const { nodeId } = change.entry;
    const isNew = !this.#entries.delete(nodeId);
    this.#entries.set(nodeId, change.entry);
    if (isNew && this.#entries.size > this.#maxEntries) this.#evictOne(nodeId);
    this.#notify(change);
  }

  /**
   * Evicts a peer from a full table: among the least verified, from the largest address group, the least recently
   * updated. An attacker who fills the table from few addresses therefore evicts their own nodes.
   */
  #evictOne(newcomer: string): void {
    const droppable = [...this.#entries.values()].filter(({ nodeId }) => nodeId !== newcomer && !this.#isKept(nodeId));
    const lowest = Math.min(...droppable.map(({ level }) => TRUST_LEVELS.indexOf(level)));
    const groups = Map.groupBy(
      droppable.filter(({ level }) => TRUST_LEVELS.indexOf(level) === lowest),
      groupOf,
    );
    let largest: readonly PeerEntry[] = [];
    for (const group of groups.values()) if (group.length > largest.length) largest = group;
    this.forget(largest[0]?.nodeId ?? newcomer);
  }

  #notify(change: PeerChange): void {
    if (change.kind !== "finding") this.#version += 1;
    for (const listener of this.#listeners) listener(change);
  }
}

const groups = new WeakMap<PeerEntry, string>();

/** Address group of a peer. */
export function groupOf(entry: PeerEntry | undefined): string {
  if (entry === undefined) return "";
  const known = groups.get(entry) ?? endpointGroup(entry.lastWorked ?? entry.signed?.record.endpoint ?? "");
  groups.set(entry, known);
  return known;
}

function emptyEntry(nodeId: string, source: PeerSource): PeerEntry {
  return { nodeId, signed: undefined, lastWorked: undefined, level: "unknown", failure: undefined, source };
}

function higher(a: TrustLevel, b: TrustLevel): TrustLevel {
  return TRUST_LEVELS.indexOf(a) >= TRUST_LEVELS.indexOf(b) ? a : b;
}
