/**
 * Stores who has withdrawn a file, and why, as an edit in the journal. Unlike the audit log, this edit is appended to the
 * newest backup together with the withdrawal. So the reason survives the restore of a backup that was made before the
 * withdrawal.
 */
import Type, { type Static } from "typebox";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { EditService } from "../edits/edits.ts";
import type { FileName } from "../history/file-state.ts";

const KIND = "withdrawal-reason";
const StoredSchema = Type.Object({ reason: Type.Optional(Type.String()), filename: Type.Optional(Type.String()) });
const isStored = lazyValidator(StoredSchema);

export interface FileReason extends Static<typeof StoredSchema> {
  /** Empty if no name was given. */
  readonly author: string;
}

export class FileReasons {
  readonly #edits: Pick<EditService, "get" | "write">;

  constructor(edits: Pick<EditService, "get" | "write">) {
    this.#edits = edits;
  }

  async of({ collection, hash }: FileName): Promise<FileReason | undefined> {
    const edit = await this.#edits.get(KIND, `${collection}/${hash}`);
    return edit !== undefined && isStored(edit.value) ? { ...edit.value, author: edit.author } : undefined;
  }

  /**
   * Records who withdraws the file, and why.
   *
   * @param isRepeated - the file had been withdrawn before. The earlier entry then stays, unless this call gives a reason
   */
  async note(file: FileName, { author, ...given }: FileReason, isRepeated: boolean): Promise<void> {
    const before = await this.of(file);
    if (given.reason === undefined && (isRepeated || (before === undefined && author === ""))) return;
    const value = { ...given, filename: given.filename ?? before?.filename };
    const { collection, hash } = file;
    await this.#edits.write({ kind: KIND, key: `${collection}/${hash}`, value, collection, author });
  }
}
