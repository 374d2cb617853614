/** Reads the key changes of peers from the edits in which this archive has stored those that it accepted. Pure. */
import Value from "typebox/value";
import { followMoves, SignedMoveSchema } from "../../contract/identity/moves.ts";
import type { PresentId } from "../../contract/identity/present-id.ts";
import type { Edit } from "../catalog/journal.ts";

/** The key of both is the former or revoked node id. */
export const IDENTITY_MOVE = "identity-move";
export const IDENTITY_REVOCATION = "identity-revocation";
export const IDENTITY_KINDS: ReadonlySet<string> = new Set([IDENTITY_MOVE, IDENTITY_REVOCATION]);

export function presentIdIn(find: (name: Pick<Edit, "kind" | "key">) => Edit | undefined): PresentId {
  const moveOf = (key: string) => {
    const move = find({ kind: IDENTITY_MOVE, key })?.value;
    return Value.Check(SignedMoveSchema, move) ? move : undefined;
  };
  return followMoves(moveOf, (key) => (find({ kind: IDENTITY_REVOCATION, key })?.value ?? null) !== null);
}

/** The order in which to merge edits, because these decide which node ids in the others mean the same peer. */
export function identitiesFirst(edits: readonly Edit[]): readonly Edit[] {
  return edits.toSorted((one, other) => Number(IDENTITY_KINDS.has(other.kind)) - Number(IDENTITY_KINDS.has(one.kind)));
}
