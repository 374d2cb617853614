/**
 * How the journal stores the entry of a collection that is trashed or erased. Both values look like closed rules, so
 * released nodes show nothing and keep the name. The outer form is in the contract, where the settings need it. Pure.
 */
import {
  DELETED_COLLECTION,
  isDeletedCollection,
  trashedCollection,
  trashedIn,
} from "../../contract/collection-rules.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";

/** `stored` has the last settings, as `storedRules` returned them. An erased entry may lack them. Times are RFC 3339. */
type StoredEntry = { readonly stored: unknown } & (
  | { readonly is: "present" }
  | { readonly is: "trashed"; readonly trashedAt: string }
  | { readonly is: "erased"; readonly isFeatured: boolean; readonly trashedAt: string | undefined }
);

export function decodeEntry(value: unknown): StoredEntry {
  const trashed = trashedIn(value);
  if (trashed !== undefined) return { is: "trashed", stored: trashed.stored, trashedAt: trashed.deletedAt };
  if (!isDeletedCollection(value)) return { is: "present", stored: value };
  const { stored, isFeatured, trashedAt } = erasureIn(value);
  return {
    is: "erased",
    stored,
    isFeatured: isFeatured === true,
    trashedAt: typeof trashedAt === "string" ? trashedAt : undefined,
  };
}

export function encodeEntry(entry: Exclude<StoredEntry, { is: "present" }>): unknown {
  if (entry.is === "trashed") return trashedCollection({ deletedAt: entry.trashedAt, stored: entry.stored });
  const { stored, isFeatured, trashedAt } = entry;
  const erased = { stored, isFeatured, ...(trashedAt !== undefined && { trashedAt }) };
  return { ...DELETED_COLLECTION, ...(stored !== undefined && { erased }) };
}

/** Replaces the last settings of an erased entry, and keeps what a newer version may have stored beside them. */
export function withErasedSettings(value: unknown, stored: unknown): unknown {
  return { ...DELETED_COLLECTION, erased: { ...erasureIn(value), stored } };
}

/**
 * Merges the entries of two histories. An erasure wins over the trash, and the trash over a present collection.
 *
 * @param later - whichever of the two was written last
 */
export function mergeEntries(
  preferred: unknown,
  other: unknown,
  later: unknown,
  mergeSettings: (preferred: unknown, other: unknown) => unknown,
): unknown {
  if (isDeletedCollection(preferred)) return preferred;
  if (isDeletedCollection(other)) return other;
  const [own, others] = [trashedIn(preferred), trashedIn(other)];
  const trashed = trashedIn(later) ?? own ?? others;
  if (trashed === undefined) return mergeSettings(preferred, other);
  const stored = mergeSettings(own?.stored ?? preferred ?? trashed.stored, others?.stored ?? other);
  return trashedCollection({ ...trashed, stored });
}

const erasureIn = (value: unknown) => membersOf(membersOf(value)["erased"]);
