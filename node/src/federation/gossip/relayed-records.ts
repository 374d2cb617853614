/**
 * Processes records that a peer relays about other nodes. Accepts only validly signed records that are newer than the
 * known ones, and only a limited number of new nodes per source.
 */
import type { checkPeerRecord } from "../../protocol/peer-record.ts";
import type { PeersPage } from "../../protocol/peers-page.ts";
import type { PeerTable } from "../peers/peer-table.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

export interface ReceivedCounts {
  readonly learnt: number;
  /** Records that do not verify. */
  readonly refused: number;
  /** Peers skipped because their source reached its limit of unverified peers. They are requested again later. */
  readonly leftOut: number;
}

export interface RelayedRecordsParts {
  readonly table: PeerTable;
  readonly ownNodeId: () => string;
  readonly checkRecord: typeof checkPeerRecord;
  /** Called with unverified records that claim to be this node's own. */
  readonly onOwnRecord?: ((entry: PeersPage["peers"][number]) => void) | undefined;
}

export class RelayedRecords {
  readonly #table: PeerTable;
  readonly #parts: RelayedRecordsParts;
  /** The peers that each source introduced and that this node has not reached yet. */
  readonly #introduced = new Map<string, Set<string>>();
  /** The last sequence number of each forgotten peer, and when the tombstone expires (epoch milliseconds). */
  readonly #tombstones = new Map<string, { readonly seq: number; readonly untilMs: number }>();

  constructor(parts: RelayedRecordsParts) {
    this.#parts = parts;
    this.#table = parts.table;
    this.#table.onChange(({ kind, entry }) => {
      if (kind === "forgotten") this.#introduced.delete(entry.nodeId);
    });
  }

  take(source: string, peers: PeersPage["peers"], nowMs: number): ReceivedCounts {
    const counts = { learnt: 0, refused: 0, leftOut: 0 };
    for (const entry of peers) {
      const result = this.#takeOne(source, entry, nowMs);
      if (result !== "known") counts[result] += 1;
    }
    return counts;
  }

  /** Adds a tombstone, so that an old record does not bring back a forgotten peer. */
  addTombstone(nodeId: string, seq: number, nowMs: number): void {
    this.#tombstones.set(nodeId, { seq, untilMs: nowMs + GOSSIP_LIMITS.tombstoneMs });
    for (const [id, { untilMs }] of this.#tombstones) if (untilMs <= nowMs) this.#tombstones.delete(id);
  }

  #takeOne(source: string, entry: PeersPage["peers"][number], nowMs: number): keyof ReceivedCounts | "known" {
    const { node_id, record, sig } = entry;
    if (record === undefined || record === null) return "known";
    if (node_id === this.#parts.ownNodeId()) {
      this.#parts.onOwnRecord?.(entry);
      return "known";
    }
    const seq = (record as { readonly seq?: unknown }).seq;
    // Most records of a list are already known, and their signatures are not checked again.
    if (typeof seq === "number" && seq <= this.#newestSeq(node_id, nowMs)) return "known";
    if (!this.#hasRoomFor(source, node_id)) return "leftOut";
    const checked = this.#parts.checkRecord({ record, sig }, nowMs);
    if ("refused" in checked || checked.record.node_id !== node_id) return "refused";
    if (this.#table.get(node_id) === undefined) this.#introducedBy(source).add(node_id);
    return this.#table.learn(checked.signed, "proven", "gossip") ? "learnt" : "known";
  }

  #newestSeq(nodeId: string, nowMs: number): number {
    const tombstone = this.#tombstones.get(nodeId);
    const buried = tombstone !== undefined && tombstone.untilMs > nowMs ? tombstone.seq : -1;
    return Math.max(this.#table.get(nodeId)?.signed?.record.seq ?? -1, buried);
  }

  #hasRoomFor(source: string, nodeId: string): boolean {
    if (this.#table.get(nodeId) !== undefined) return true;
    const introduced = this.#introducedBy(source);
    for (const id of introduced) {
      const level = this.#table.get(id)?.level;
      if (level === undefined || level === "verified") introduced.delete(id);
    }
    return introduced.size < GOSSIP_LIMITS.newPerSource;
  }

  #introducedBy(source: string): Set<string> {
    const held = this.#introduced.get(source);
    if (held !== undefined) return held;
    const introduced = new Set<string>();
    this.#introduced.set(source, introduced);
    return introduced;
  }
}
