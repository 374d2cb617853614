/**
 * The response of `GET /inventory`: what a search of each collection would see. Callers compare inventories, and send a
 * query to only one of the archives that have the same parts.
 */
import { hash } from "node:crypto";
import Type, { type Static } from "typebox";
import { Count } from "./search-messages.ts";

export const INVENTORY = {
  /** In responses of `GET /profile`: the node has this call. */
  header: "asfp-inventory",
  path: "/inventory",
  bytes: 1024 * 1024,
  collections: 256,
  holders: 100,
  /** A collection with more files is a single part. */
  files: 4_096,
  /** Of all collections together. */
  parts: 16_384,
} as const;

/** The first half of a part names its file. */
const FILE_CHARS = 16;
/** In place of a file, for the part that is a whole collection. */
export const ALL_FILES = "f".repeat(FILE_CHARS);

const CollectionSchema = Type.Object({
  name: Type.String({ pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$", maxLength: 63 }),
  /** A search of the collection reports at least this many. */
  documents: Count,
  /** Absent: unknown, so that no other archive can answer for the collection. */
  parts: Type.Optional(Type.Array(Type.String({ pattern: "^[0-9a-f]{32}$" }), { maxItems: INVENTORY.files })),
  /** Node ids of the archives that may answer for it, where they have the same parts. */
  holders: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: INVENTORY.holders })),
  /** Of an index-only mirror: the node id of its owner. */
  index_of: Type.Optional(Type.String({ maxLength: 64 })),
});
export type CollectionInventory = Static<typeof CollectionSchema>;

export const InventorySchema = Type.Object({
  /** All that the audience may search. */
  collections: Type.Array(CollectionSchema, { maxItems: INVENTORY.collections }),
});
export type InventoryMessage = Static<typeof InventorySchema>;

/** @param text - a part, or the hash of a file */
export function fileKeyOf(text: string): string {
  return text.slice(0, FILE_CHARS).padStart(FILE_CHARS, "0");
}

/** @param content - everything that a search depends on */
export function partOf(fileKey: string, content: string): string {
  return `${fileKey}${hash("sha256", content).slice(0, FILE_CHARS)}`;
}

/** The one part that stands for all parts of a collection. */
export function wholePartOf(parts: readonly string[]): string {
  const [first] = parts;
  if (parts.length === 1 && first?.startsWith(ALL_FILES)) return first;
  return partOf(ALL_FILES, [...new Set(parts)].sort().join(""));
}

/** Lists the collections that exceed the limit for all together as one part each. */
export function withinPartLimit(
  collections: readonly CollectionInventory[],
  limit: number = INVENTORY.parts,
): CollectionInventory[] {
  let spare = limit - collections.length;
  return collections.map((collection) => {
    const { parts = [] } = collection;
    if (parts.length <= 1) return collection;
    if (parts.length - 1 > spare) return { ...collection, parts: [wholePartOf(parts)] };
    spare -= parts.length - 1;
    return collection;
  });
}
