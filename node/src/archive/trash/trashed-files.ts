/**
 * How the journal records a file in the trash: it is withdrawn from its collection, which hides it on every path and in
 * every release, and held under a second name, which keeps its bytes. The time of that entry is the time of the deletion. Pure.
 */
import type { Withdrawal } from "../catalog/journal.ts";
import { keyOf } from "../catalog/superseded-lines.ts";

export const TRASH_PREFIX = "trash.";

/** No collection can have this name, so nothing shows or serves its files. */
export const trashOf = (collection: string): string => `${TRASH_PREFIX}${collection}`;

export const isTrash = (name: string): boolean => name.startsWith(TRASH_PREFIX);

/** The collection to which the files of this name belong. */
export const withoutTrash = (name: string): string => (isTrash(name) ? name.slice(TRASH_PREFIX.length) : name);

/**
 * Whether a file has left the trash for its collection. That restricts nothing, and would erase the file in another journal.
 *
 * @param held - by `keyOf`, the files that the journal of the withdrawal has
 */
export function isRestoration(withdrawal: Withdrawal, held: Pick<ReadonlySet<string>, "has">): boolean {
  const { collection } = withdrawal;
  return isTrash(collection) && held.has(keyOf({ ...withdrawal, collection: withoutTrash(collection) }));
}

export { reviewEdit, TRASH_REVIEW } from "../history/review-mark.ts";
