/** Marks a file in the trash that may have captures which nobody has asked to remove. The status page reports it. */
import type { Edit } from "../catalog/journal.ts";
import type { FileName } from "./file-state.ts";

export const TRASH_REVIEW = "trash-review";

export function reviewEdit({ collection, hash }: FileName): Omit<Edit, "editedAt"> {
  return { kind: TRASH_REVIEW, key: `${collection}/${hash}`, value: true, collection, author: "" };
}
