/**
 * Who has withdrawn a file, and why. Unlike the audit log, these edits are added to the newest backup with the withdrawal, so
 * the restore of an older backup keeps them.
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

  /** @param isRepeated - the file was withdrawn already. Its reason then stays, unless a new one is given */
  async note(file: FileName, { author, ...given }: FileReason, isRepeated: boolean): Promise<void> {
    const before = await this.of(file);
    if (given.reason === undefined && (isRepeated || (before === undefined && author === ""))) return;
    const value = { ...given, filename: given.filename ?? before?.filename };
    const { collection, hash } = file;
    await this.#edits.write({ kind: KIND, key: `${collection}/${hash}`, value, collection, author });
  }
}
