/** The copies that this archive deleted because peers keep the files, as `freed --json` prints them. Pure. */
import Type, { type Static } from "typebox";
import type { Accepted } from "../../contract/schema-fields.ts";
import type { FreedCopy } from "../../federation/sync/wanted/calls.ts";
import { CollectionName, Hash } from "../../web/responses/schemas.ts";

export const FreedRowSchema = Type.Object({
  collection: CollectionName,
  hash: Hash,
  size: Type.Integer({ minimum: 0, description: "Size of the file in bytes" }),
  freed_at: Type.String({ description: "When the copy was deleted, RFC 3339" }),
  holders: Type.Array(Type.String(), { description: "Node ids of the peers that promised to keep the file" }),
});
export type FreedRow = Accepted<Static<typeof FreedRowSchema>>;

export function freedRows(copies: readonly FreedCopy[]): readonly FreedRow[] {
  return copies.map(({ atMs, ...copy }) => ({ ...copy, freed_at: new Date(atMs).toISOString() }));
}
