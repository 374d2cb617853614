/** Why a file has left a collection, and whose decision that was. */

/**
 * From the cause that restricts least to the one that restricts most.
 *
 * - `freed`: other archives keep the file, and it still belongs to the collection.
 * - `replaced`: a longer file that begins with this one has taken its place.
 * - `moved`: it went to another collection of this archive.
 * - `trashed`: a user moved it to the trash.
 * - `deleted`: it was erased from the trash, or with its collection or mirror.
 * - `quarantined`: it may have content that was taken down, and is hidden until a person decides.
 * - `takedown`: its content must not be shown. Also every withdrawal whose cause is unknown.
 */
export const CAUSES = ["freed", "replaced", "moved", "trashed", "deleted", "quarantined", "takedown"] as const;
export type Cause = (typeof CAUSES)[number];

/** This archive, or the owner of the collection that it mirrors. */
export type Decider = "archive" | "owner";

/** A cause that only a later version knows counts as a takedown. */
export const readCause = (value: unknown): Cause => CAUSES.find((cause) => cause === value) ?? "takedown";
