/**
 * Follows nodes that moved to a new identity. Whatever the documents say about the old node id (trusted, to be called,
 * suspended, revoked) applies to the new one, and the old id is no longer admitted. The documents themselves are not
 * modified.
 */

import type { FederationDocument, PolicyEntry, TrustDocument } from "../../contract/documents/documents.ts";
import { endsOf, type SignedMove } from "../../contract/identity/moves.ts";
import type { PresentNodeId } from "../../contract/identity/present-id.ts";
import type { PeerRecord } from "../../protocol/peer-record.ts";
import { Moves, type MovesParts, type SavedMoves } from "./moves.ts";
import type { PeerTable } from "./peer-table.ts";

export interface SuccessionsParts extends MovesParts {
  readonly table: Pick<PeerTable, "all" | "onChange">;
  /** This node's own moves. A caller with one of this node's former ids has stolen its key. */
  readonly own: () => readonly SignedMove[];
  /** Persists the state. */
  readonly keep: () => void;
  /** Called when a node has moved, so that its former id is now refused. */
  readonly moved: () => void;
}

export class Successions {
  readonly #parts: SuccessionsParts;
  readonly #moves: Moves;
  readonly #listeners = new Set<() => void>();
  /** The effective documents, cached by the original document. */
  #trust = new WeakMap<TrustDocument, TrustDocument>();
  #federation = new WeakMap<FederationDocument, FederationDocument>();

  constructor(parts: SuccessionsParts) {
    this.#parts = parts;
    this.#moves = new Moves(parts);
    parts.table.onChange(({ kind, entry }) => {
      if (kind === "record" && entry.signed !== undefined) this.learn(entry.signed.record);
    });
  }

  /** Registers a listener that is called when the effective documents may have changed. */
  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  get kept(): SavedMoves {
    return this.#moves.kept;
  }

  /** Restores the saved state. */
  restore(kept: SavedMoves): void {
    this.#moves.restore(kept);
    this.#invalidate();
  }

  /** Call this when documents have changed, identities were revoked, or the table was filled from disk. */
  reconsider(): void {
    this.#invalidate();
    for (const { signed } of this.#parts.table.all()) if (signed !== undefined) this.learn(signed.record);
  }

  /** Processes a verified record. @returns whether a document lists the node under a former id */
  learn(record: PeerRecord): boolean {
    const result = this.#moves.learn(record);
    if (result !== "nothing") this.#parts.keep();
    if (result === "moved") {
      this.#invalidate();
      this.#parts.moved();
    }
    const { node_id: nodeId } = record;
    return !this.#parts.isWritten(nodeId) && this.#moves.isFollowed(nodeId) && this.#moves.current(nodeId) === nodeId;
  }

  /** Whether this is a former id of any node, including this one. */
  isFormer(nodeId: string): boolean {
    return this.#former().includes(nodeId);
  }

  /** The current id of a node that may have moved, including this one. Documents follow only the moves of others. */
  current(nodeId: string): PresentNodeId {
    const own = this.#parts.own();
    const last = own.some((move) => endsOf(move).old === nodeId) ? own.at(-1) : undefined;
    return last === undefined ? this.#moves.current(nodeId) : endsOf(last).new;
  }

  /** How often a node, including this one, has moved since it had this id. It orders a node's ids without a clock. */
  movesSince(nodeId: string): number {
    const own = this.#parts.own();
    const at = own.findIndex((move) => endsOf(move).old === nodeId);
    return at < 0 ? this.#moves.movesSince(nodeId) : own.length - at;
  }

  /** See `Moves`. */
  successor(nodeId: string): string | undefined {
    return this.#moves.successor(nodeId);
  }

  /** See `Moves`. */
  formerIds(nodeId: string, record: PeerRecord | undefined): readonly string[] {
    return this.#moves.formerIds(nodeId, record);
  }

  /** The node's id if a document lists it, or else the newest of its former ids that one does. */
  writtenAs(nodeId: string, isWritten: (nodeId: string) => boolean): string {
    if (isWritten(nodeId)) return nodeId;
    return this.#moves.former.findLast((old) => isWritten(old) && this.#moves.current(old) === nodeId) ?? nodeId;
  }

  readonly trust = (document: TrustDocument | undefined): TrustDocument | undefined => {
    if (document === undefined || (this.#moves.isEmpty && this.#parts.own().length === 0)) return document;
    const before = this.#trust.get(document);
    if (before !== undefined) return before;
    const follow = <T extends { readonly nodeID: string }>(entry: T) => ({
      ...entry,
      nodeID: this.#moves.current(entry.nodeID),
    });
    const entries = document.entries.map(follow);
    const conditional = document.conditional === undefined ? {} : { conditional: document.conditional.map(follow) };
    const revoked = document.revoked.flatMap((nodeId) => [nodeId, this.#moves.current(nodeId)]);
    const followed = {
      ...document,
      entries,
      ...conditional,
      revoked: [...new Set([...revoked, ...this.#former()])],
    };
    this.#trust.set(document, followed);
    return followed;
  };

  readonly federation = (document: FederationDocument | undefined): FederationDocument | undefined => {
    if (document === undefined || this.#moves.isEmpty) return document;
    const before = this.#federation.get(document);
    if (before !== undefined) return before;
    const peers = document.peers.map((peer) => ({ ...peer, nodeID: this.#moves.current(peer.nodeID) }));
    const follow = (policy: PolicyEntry): PolicyEntry =>
      policy.peers === undefined
        ? policy
        : { ...policy, peers: policy.peers.map((nodeId) => this.#moves.current(nodeId)) };
    const { policies, dryRuns, announcements } = document;
    const followed = {
      ...document,
      peers,
      policies: policies.map(follow),
      ...(dryRuns === undefined ? {} : { dryRuns: dryRuns.map(follow) }),
      ...(announcements === undefined ? {} : { announcements: announcements.map(follow) }),
    };
    this.#federation.set(document, followed);
    return followed;
  };

  #former(): readonly string[] {
    return [...this.#moves.former, ...this.#parts.own().map((move) => endsOf(move).old)];
  }

  #invalidate(): void {
    this.#trust = new WeakMap();
    this.#federation = new WeakMap();
    for (const listener of this.#listeners) listener();
  }
}
