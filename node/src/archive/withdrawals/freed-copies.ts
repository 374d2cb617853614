import type { Edit, EditService, NewEdit } from "../edits/edits.ts";
import { FREED_COPY } from "./freed-copy-edit.ts";

type Edits = Pick<EditService, "get" | "write">;

interface FileName {
  readonly collection: string;
  readonly hash: string;
}

export const freedKey = ({ collection, hash }: FileName): string => `${collection}/${hash}`;

export const isFreeing = ({ kind, value }: Edit): boolean => kind === FREED_COPY && value === true;

/** @returns `undefined` if the journal does not say, as for copies that an earlier version freed */
export async function isFreed(edits: Edits, file: FileName): Promise<boolean | undefined> {
  const edit = await edits.get(FREED_COPY, freedKey(file));
  return edit && isFreeing(edit);
}

/** Comes before the withdrawal that frees the copy. @throws {StorageError} */
export function recordFreed(edits: Edits, file: FileName): Promise<void> {
  return edits.write(freedEdit(file));
}

/**
 * Comes before a withdrawal for good. The value is not deleted, because it has to overrule the list of freed copies on the
 * volume of a former primary.
 *
 * @throws {StorageError}
 */
export async function revokeFreed(edits: Edits, file: FileName): Promise<void> {
  if ((await isFreed(edits, file)) === true) await edits.write(freedEdit(file, false));
}

export function freedEdit(file: FileName, value = true): NewEdit {
  return { kind: FREED_COPY, key: freedKey(file), value, collection: file.collection, author: "" };
}
