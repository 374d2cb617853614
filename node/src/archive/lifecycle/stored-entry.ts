/**
 * Encodes and decodes the value that the journal stores in place of a collection's settings once the collection is in the trash
 * or erased. To earlier releases, both values look like rules that hide everything, so they show nothing and keep the name
 * reserved. The basic form of the values is in `contract/collections/collection-rules.ts`, because the settings code needs it too. Pure.
 */
import {
  DELETED_COLLECTION,
  isDeletedCollection,
  trashedCollection,
  trashedIn,
} from "../../contract/collections/collection-rules.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";

/**
 * A collection's decoded value from the journal. `stored` has the collection's last settings, in the form that `storedRules`
 * returns. An erased collection may lack them. Times are RFC 3339.
 */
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

/**
 * The journal's value for an erased collection keeps the collection's last settings. Returns that value with `stored` as these
 * settings. Its other details stay, including any that a newer release has added.
 */
export function withErasedSettings(value: unknown, stored: unknown): unknown {
  return { ...DELETED_COLLECTION, erased: { ...erasureIn(value), stored } };
}

/**
 * Merges the values that two diverged journals have for one collection, as after a forced promotion or in a restore. If either
 * has erased the collection, it is erased. Otherwise, if either has it in the trash, it is in the trash.
 *
 * @param later - `preferred` or `other`, whichever was written last. If both are in the trash, its time of deletion is used.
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
