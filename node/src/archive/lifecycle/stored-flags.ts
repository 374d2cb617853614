/**
 * Reads single flags of a stored entry or mirror state, without validating the value. This file imports nothing, so that
 * the catalog's threads, which decode the history of files, load no schemas. Pure.
 */

/** The kind of journal edit that stores the state of a mirror. */
export const MIRROR_STATE = "mirror-state";

const hasFlag = (value: unknown, flag: "isDeleted" | "isAdopted"): boolean =>
  (value as Readonly<Record<string, unknown>> | null | undefined)?.[flag] === true;

/** Whether an entry is erased, or the owner of a mirror has erased its collection. The trash does not count. */
export const isStoredErasure = (value: unknown): boolean => hasFlag(value, "isDeleted");

/** `isMirror` for a value of the journal, where `null` is a state that was removed. */
export const isStoredMirror = (value: unknown): boolean => value !== null && !hasFlag(value, "isAdopted");
