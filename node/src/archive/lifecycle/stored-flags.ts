/**
 * Reads single flags from the values that the journal stores for a collection or a mirror, without validating those values.
 * This file imports nothing, because the catalog's worker threads use it, and should not have to load the validation schemas.
 * Pure.
 */

/** The kind of journal edit that stores the state of a mirror. */
export const MIRROR_STATE = "mirror-state";

const memberOf = (value: unknown, name: string): unknown =>
  (value as Readonly<Record<string, unknown>> | null | undefined)?.[name];
const hasFlag = (value: unknown, flag: "isDeleted" | "isAdopted"): boolean => memberOf(value, flag) === true;

/**
 * Whether a value from the journal marks a collection as erased. The value is either a collection's settings, or the state of a
 * mirror, where the flag means that the owner has erased the collection. The trash does not count as erased.
 */
export const isStoredErasure = (value: unknown): boolean => hasFlag(value, "isDeleted");

/**
 * Whether a mirror's state, as the journal stores it, describes a collection that is still a mirror. It does not if the state
 * was removed (`null`), or this archive has become the collection's owner.
 */
export const isStoredMirror = (value: unknown): boolean => value !== null && !hasFlag(value, "isAdopted");

/** Whether two stored mirror states name the same collection of the same owner. */
export const areOfSameCollection = (one: unknown, other: unknown): boolean =>
  ["owner", "collection"].every((name) => memberOf(one, name) === memberOf(other, name));
