/**
 * Tracks the moves of nodes to new identities, and the recovery key of each. It does so only for nodes that a document
 * lists under any of their ids, because anyone can create any number of identities.
 */

import {
  endsOf,
  followMoves,
  idsFrom,
  isMoveSigned,
  isRecovery,
  MAX_MOVES,
  movesOf,
  type SignedMove,
} from "../../contract/identity/moves.ts";
import type { PeerRecord } from "../../protocol/peer-record.ts";

/** Above this size, the moves of nodes that no document lists any more are dropped. */
const MAX_STORED = 4_000;

export interface SavedMoves {
  readonly moves: readonly SignedMove[];
  /** Hashes of recovery keys by node id. */
  readonly recoveryKeys: Readonly<Record<string, string>>;
}

export interface MovesParts {
  /** Whether a document lists a node id literally, without following moves. */
  readonly isWritten: (nodeId: string) => boolean;
  /** Whether the owner revoked the identity. Only the recovery key can then move it. */
  readonly isRevoked: (nodeId: string) => boolean;
}

export class Moves {
  readonly #parts: MovesParts;
  readonly #maxStored: number;
  readonly #byOld = new Map<string, SignedMove>();
  readonly #recoveryKeys = new Map<string, string>();
  readonly #moveOf = (nodeId: string): SignedMove | undefined => this.#byOld.get(nodeId);

  constructor(parts: MovesParts, maxStored = MAX_STORED) {
    this.#parts = parts;
    this.#maxStored = maxStored;
  }

  restore({ moves, recoveryKeys }: SavedMoves): void {
    for (const move of moves) {
      const { old } = endsOf(move);
      if (isRecovery(move) || !isRecovery(this.#byOld.get(old))) this.#byOld.set(old, move);
    }
    for (const [nodeId, hash] of Object.entries(recoveryKeys)) this.#recoveryKeys.set(nodeId, hash);
  }

  get kept(): SavedMoves {
    return { moves: [...this.#byOld.values()], recoveryKeys: Object.fromEntries(this.#recoveryKeys) };
  }

  get isEmpty(): boolean {
    return this.#byOld.size === 0;
  }

  /** Ids that nodes had before. */
  get former(): readonly string[] {
    return [...this.#byOld.keys()];
  }

  /**
   * Processes a verified record.
   *
   * @returns `moved` if a node has a new id; `noted` if there is other new state to persist
   */
  learn(record: PeerRecord): "moved" | "noted" | "nothing" {
    const moved = movesOf(record).filter((move) => this.#take(move)).length > 0;
    const noted = this.#noteRecoveryKey(record);
    if (moved || noted) this.#dropForgotten();
    if (moved) return "moved";
    return noted ? "noted" : "nothing";
  }

  /** The current id of a node that may have moved. */
  current(nodeId: string): string {
    return followMoves(this.#moveOf, this.#parts.isRevoked)(nodeId);
  }

  /**
   * The ids that a node had before this one. Its record adds the moves from ids that no document has listed. A stored
   * move from the same id overrides these, and so does a revocation.
   */
  formerIds(nodeId: string, record: PeerRecord | undefined): readonly string[] {
    const ids = new Set([nodeId, ...this.former.filter((old) => this.current(old) === nodeId)]);
    for (const move of record === undefined ? [] : movesOf(record).toReversed()) {
      const { old, new: next } = endsOf(move);
      if (!ids.has(next) || this.#byOld.has(old) || this.#parts.isRevoked(old)) continue;
      if (isMoveSigned(move, this.#recoveryKey(old))) ids.add(old);
    }
    ids.delete(nodeId);
    return [...ids].slice(0, MAX_MOVES).sort();
  }

  /** How often the node has moved since it had this id. */
  movesSince(nodeId: string): number {
    return idsFrom(nodeId, this.#moveOf).length - 1;
  }

  /** The node's next id, if this id's key signed the move; none if that key may be compromised. */
  successor(nodeId: string): string | undefined {
    const move = this.#byOld.get(nodeId);
    return move === undefined || isRecovery(move) || this.#parts.isRevoked(nodeId) ? undefined : endsOf(move).new;
  }

  /** Whether a document lists the node, under this id or a former one. */
  isFollowed(nodeId: string): boolean {
    return this.#parts.isWritten(nodeId) || this.#followed().has(nodeId);
  }

  /**
   * Only the first move from an identity counts, so an attacker who steals the old key later cannot move the node
   * again. If the attacker was first, the recovery key can override that move, once.
   */
  #take(move: SignedMove): boolean {
    const { old, new: next } = endsOf(move);
    const held = this.#byOld.get(old);
    if (held !== undefined && (isRecovery(held) || !isRecovery(move))) return false;
    if (!this.isFollowed(old) || idsFrom(next, this.#moveOf).includes(old)) return false;
    if (!isMoveSigned(move, this.#recoveryKey(old))) return false;
    this.#byOld.set(old, move);
    return true;
  }

  /** Pins the first recovery key that a node declares, so that an attacker with the identity key cannot replace it. */
  #noteRecoveryKey({ node_id: nodeId, delegation }: PeerRecord): boolean {
    const hash = delegation.delegation.recovery_key_hash;
    if (hash === undefined || this.#recoveryKeys.has(nodeId) || !this.isFollowed(nodeId)) return false;
    this.#recoveryKeys.set(nodeId, hash);
    return true;
  }

  /**
   * The recovery key of an identity. If the identity was never seen, its predecessor's key applies, because the holder
   * of that key could have moved the predecessor.
   */
  #recoveryKey(nodeId: string): string | undefined {
    const moves = [...this.#byOld.values()].map(endsOf);
    let id: string | undefined = nodeId;
    for (let steps = 0; id !== undefined && steps <= MAX_MOVES; steps += 1) {
      const hash = this.#recoveryKeys.get(id);
      if (hash !== undefined) return hash;
      const after: string = id;
      id = moves.find((move) => move.new === after)?.old;
    }
    return undefined;
  }

  #followed(): ReadonlySet<string> {
    // Excludes the end of a maximum-length chain: a move from there would not be followed.
    return new Set(
      this.former.filter(this.#parts.isWritten).flatMap((old) => idsFrom(old, this.#moveOf).slice(0, MAX_MOVES)),
    );
  }

  #dropForgotten(): void {
    if (Math.max(this.#byOld.size, this.#recoveryKeys.size) <= this.#maxStored) return;
    const followed = this.#followed();
    const isObsolete = (nodeId: string) => !followed.has(nodeId) && !this.#parts.isWritten(nodeId);
    for (const held of [this.#byOld, this.#recoveryKeys])
      for (const nodeId of held.keys()) if (isObsolete(nodeId)) held.delete(nodeId);
  }
}
