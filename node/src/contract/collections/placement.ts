/** Which members of a group keep a collection. Its owner signs that into the record, so it applies without the owner too. */
import Type, { type Static } from "typebox";
import type { PresentNodeId } from "../identity/present-id.ts";
import { recordedId } from "../identity/recorded-id.ts";
import { NAME } from "../settings/fields.ts";
import { MAX_HOLDERS } from "./custody.ts";

const NodeIds = Type.Array(recordedId<"document">(), { maxItems: MAX_HOLDERS });

export const PlacementSchema = Type.Object({
  /** Its id. */
  group: Type.String({ pattern: "^[0-9a-f]{32}$" }),
  /** The owner's name for the group, for rebuilding the owner. */
  name: Type.Optional(Type.String(NAME)),
  /** Including that of the owner. */
  copies: Type.Integer({ minimum: 1, maximum: 100 }),
  holders: NodeIds,
  /** In the order in which they replace holders, or the owner. */
  substitutes: NodeIds,
  /** No member has room for all files, so the holders divide them. */
  divided: Type.Optional(Type.Boolean()),
  /** The holders that are released once the copies of the others are verified. */
  replaced: Type.Optional(NodeIds),
  /** Former holders that still have files. They stay admitted, so that they can check the other copies. */
  released: Type.Optional(NodeIds),
  /** Those of the collection's custodians that only this placement names. */
  custodians: Type.Optional(NodeIds),
});
export type Placement = Static<typeof PlacementSchema>;

/** A placement, or a report of one, after `presentId` has translated its lists. */
export type WithPresentIds<T> = {
  [Key in keyof T]: NonNullable<T[Key]> extends readonly string[] ? PresentNodeId[] : T[Key];
};

/** The node ids of all archives that it names. */
export function placedMembers(placement: Placement | undefined): readonly string[] {
  const { holders = [], substitutes = [], released = [] } = placement ?? {};
  return [...holders, ...substitutes, ...released];
}
