/** Reads the file in which earlier releases kept the moves of nodes to new identities. */
import Type from "typebox";
import Value from "typebox/value";
import { SignedMoveSchema } from "../../contract/identity/moves.ts";
import { readIfExists } from "../../platform/files/durable-file.ts";
import type { SavedMoves } from "./moves.ts";

const SavedSchema = Type.Object({
  moves: Type.Array(SignedMoveSchema),
  recoveryKeys: Type.Record(Type.String(), Type.String()),
});
const NONE: SavedMoves = { moves: [], recoveryKeys: {} };

/** Loads the saved moves. A damaged file is treated as missing, because nodes keep advertising their moves. */
export async function readMoves(file: string): Promise<SavedMoves> {
  const text = await readIfExists(file);
  try {
    const kept: unknown = JSON.parse(text ?? "");
    return Value.Check(SavedSchema, kept) ? kept : NONE;
  } catch {
    return NONE;
  }
}
