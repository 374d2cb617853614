/** Marks a file in the trash that nobody of this archive has asked to remove. The status page reports it. */
import type { Edit } from "../catalog/journal.ts";
import type { FileName } from "./file-state.ts";

export const TRASH_REVIEW = "trash-review";
/** The value of the mark if another history has erased the file. Until a person decides, it goes to no backup. */
export const ERASED_ELSEWHERE = "erased";

export function reviewEdit({ collection, hash }: FileName, isErased = false): Omit<Edit, "editedAt"> {
  const value = isErased ? ERASED_ELSEWHERE : true;
  return { kind: TRASH_REVIEW, key: `${collection}/${hash}`, value, collection, author: "" };
}
