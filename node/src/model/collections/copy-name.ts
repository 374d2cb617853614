/** The name that stands for a collection at any archive. Members of a group store their copies under it. Pure. */

/** A collection, whichever archive holds it. */
export interface CollectionOrigin {
  /** A node id. */
  readonly owner: string;
  /** Its name at the owner. */
  readonly collection: string;
}

const OWNER_CHARS = 8;
/** Leaves room for the owner and for a number within the 63 characters of a name. */
const STEM_CHARS = 50;
/** An adopted copy can have several. A date is more likely part of the name. */
const OWNER_SUFFIXES = /(?:-(?!(?:19|20)\d\d[01]\d[0-3]\d)[0-9a-f]{8}(?:-\d{1,3})?)+$/;

export function copyNameOf({ owner, collection }: CollectionOrigin): string {
  return `${collection.slice(0, STEM_CHARS)}-${owner.slice(0, OWNER_CHARS)}`;
}

/** For showing only: a name can look like that of a copy by chance. */
export function withoutOwner(copyName: string): string {
  return copyName.replace(OWNER_SUFFIXES, "");
}

/** The names by which a search selects a collection of this archive. */
export function searchNamesOf(
  { name, mirror }: { readonly name: string; readonly mirror?: CollectionOrigin },
  self: string,
): readonly string[] {
  return [name, copyNameOf(mirror ?? { owner: self, collection: name })];
}
