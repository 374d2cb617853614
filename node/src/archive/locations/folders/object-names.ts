/** The names of the files in a folder that serves as a bucket. Pure. */

/** Any file of this name counts. A share that is not mounted looks like an empty folder, but has no marker. */
export const MARKER = "archive-folder.txt";
/** The folder of unfinished objects. No key has this name, because a leading dot is escaped. */
export const DRAFTS = ".incoming";

/** What SMB and exFAT refuse, and what would hide a file or leave the folder. */
const UNSAFE = /[%<>:"\\|?*]|[^ -\uffff]|^\.|[. ]$/g;
const EMPTY = "%";

/** @param segment - a part of a key between slashes */
export function fileNameOf(segment: string): string {
  return segment.replace(UNSAFE, (one) => `%${Buffer.from(one).toString("hex").toUpperCase()}`) || EMPTY;
}

/** The name that the segment has after another program has copied a bucket: the names of backups have colons. */
export const copiedNameOf = (segment: string): string => fileNameOf(segment).replaceAll("%3A", ":");

/** @returns `undefined` if no key has this name */
export function segmentOf(name: string): string | undefined {
  if (name === EMPTY) return "";
  const segment = name.replace(/%([0-7][0-9A-F])/g, (_all, hex: string) => Buffer.from(hex, "hex").toString());
  return name === fileNameOf(segment) || name === copiedNameOf(segment) ? segment : undefined;
}
