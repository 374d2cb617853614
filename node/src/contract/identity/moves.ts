/**
 * Moves of a node from one identity to the next: successions, which both keys sign, and recoveries. A peer record
 * carries the last succession in `succession`, which every release reads, and all other moves in `moves`, oldest first.
 */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { PresentId } from "./present-id.ts";
import { isRecoverySigned, SignedRecoverySchema } from "./recovery.ts";
import { flawOfSuccession, type SignedSuccession, SignedSuccessionSchema } from "./succession.ts";

export const SignedMoveSchema = Type.Union([SignedSuccessionSchema, SignedRecoverySchema]);
export type SignedMove = Static<typeof SignedMoveSchema>;

interface AnnouncedMoves {
  readonly succession?: SignedSuccession;
  readonly moves?: unknown[];
}

/** The number of moves that fit into a record, and into a handshake that also carries a certificate and its CA. */
const MAX_ANNOUNCED = 3;
/** Longest chain that is followed: five years of monthly moves. */
export const MAX_MOVES = 64;

/** The move from an id that this archive has accepted. */
type MoveOf = (nodeId: string) => SignedMove | undefined;

/** The id itself, then those that the node had after it. */
export function idsFrom(nodeId: string, moveOf: MoveOf): readonly string[] {
  const ids = [nodeId];
  for (let move = moveOf(nodeId); move !== undefined && ids.length <= MAX_MOVES; move = moveOf(endsOf(move).new))
    ids.push(endsOf(move).new);
  return ids;
}

/** Only the recovery key can move an identity that its owner has revoked. */
export function followMoves(moveOf: MoveOf, isRevoked: (nodeId: string) => boolean): PresentId {
  return (nodeId) => {
    const ids = idsFrom(nodeId, moveOf);
    return ids.find((id) => isRevoked(id) && !isRecovery(moveOf(id))) ?? ids.at(-1) ?? nodeId;
  };
}

/**
 * The moves that led to an identity, without those that an interrupted move left behind. @param moves - the oldest
 * first
 */
export function movesTo(nodeId: string, moves: readonly SignedMove[]): readonly SignedMove[] {
  return moves.slice(0, moves.findLastIndex((move) => endsOf(move).new === nodeId) + 1);
}

/** The fields of a peer record that announce a node's moves. */
export function toldMoves(nodeId: string, moves: readonly SignedMove[], limit = MAX_ANNOUNCED): AnnouncedMoves {
  const chain = movesTo(nodeId, moves);
  const last = chain.at(-1);
  const succession = last !== undefined && "succession" in last ? last : undefined;
  const others = chain.slice(-limit, succession === undefined ? undefined : -1);
  return {
    ...(succession === undefined ? {} : { succession }),
    ...(others.length === 0 ? {} : { moves: [...others] }),
  };
}

/** The moves announced in a record, oldest first and unverified. Unknown kinds are omitted. */
export function movesOf({ succession, moves = [] }: AnnouncedMoves): readonly SignedMove[] {
  const known = moves.filter((move) => Value.Check(SignedMoveSchema, move));
  return succession === undefined ? known : [...known, succession];
}

export function endsOf(move: SignedMove): { readonly old: string; readonly new: string } {
  return "succession" in move ? move.succession : move.recovery;
}

export function isRecovery(move: SignedMove | undefined): boolean {
  return move !== undefined && "recovery" in move;
}

/** @param recoveryKeyHash - as declared by the old identity; undefined if it declared none or it is unknown */
export function isMoveSigned(move: SignedMove, recoveryKeyHash: string | undefined): boolean {
  if ("succession" in move) return flawOfSuccession(move) === undefined;
  return recoveryKeyHash !== undefined && isRecoverySigned(move, recoveryKeyHash);
}
