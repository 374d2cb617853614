export const TRASH_PREFIX = "trash.";

/** No collection can have this name, so nothing shows or serves its files. */
export const trashOf = (collection: string): string => `${TRASH_PREFIX}${collection}`;

export const isTrash = (name: string): boolean => name.startsWith(TRASH_PREFIX);

/** The collection to which the files of this name belong. */
export const withoutTrash = (name: string): string => (isTrash(name) ? name.slice(TRASH_PREFIX.length) : name);

export { reviewEdit, TRASH_REVIEW } from "../history/review-mark.ts";
