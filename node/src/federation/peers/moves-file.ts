/** Persists the moves of nodes to new identities, so that a restarted node does not trust a retired id. */
import Type from "typebox";
import Value from "typebox/value";
import { SignedMoveSchema } from "../../contract/moves.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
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

export class MovesFile {
  readonly #file: string;
  readonly #failed: (error: unknown) => void;
  #written: Promise<void> = Promise.resolve();
  #isWaiting = false;

  constructor(file: string, failed: (error: unknown) => void) {
    this.#file = file;
    this.#failed = failed;
  }

  /** Schedules a write, which includes all changes made before it starts. */
  keep(current: () => SavedMoves): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#written = this.#written
      .then(() => {
        this.#isWaiting = false;
        return writeDurably(this.#file, `${JSON.stringify(current())}\n`);
      })
      .catch(this.#failed);
  }

  async close(): Promise<void> {
    await this.#written;
  }
}
