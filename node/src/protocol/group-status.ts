/** What a member tells another member of a group about itself. It is not signed, and never passed on. */
import Type, { type Static } from "typebox";
import { PlacementSchema } from "../contract/collections/placement.ts";
import { recordedId } from "../contract/identity/recorded-id.ts";
import { KeptStateSchema } from "../contract/reports/group-view.ts";
import { NAME } from "../contract/settings/fields.ts";
import { GROUP_LIMITS } from "../contract/settings/groups.ts";
import { AdoptionsSchema } from "./collection-adoption.ts";
import { HandoversSchema } from "./collection-handover.ts";

const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
/** The owner's name for it. A restricted collection is named only to its owner, its holders and its substitutes. */
const CollectionName = Type.Optional(Type.String(NAME));

export const GroupIdSchema = PlacementSchema.properties.group;

const OwnCollectionSchema = Type.Object({
  collection: CollectionName,
  /** For display. Never of a restricted collection. */
  title: Type.Optional(Type.String({ maxLength: 200 })),
  ...Type.Pick(PlacementSchema, ["copies", "holders", "substitutes", "divided"]).properties,
  bytes: Count,
  /** Only approved members may keep it. */
  restricted: Type.Boolean(),
  /** The verified copies that every file has, by the owner's copy map. Absent until they are counted. */
  verified: Type.Optional(Count),
  /** Every file has its verified copies at the owner and at holders that stay. Present only while there are released copies. */
  secured: Type.Optional(Type.Boolean()),
  /** The space that the group lacks for its copies. */
  missing_bytes: Type.Optional(Count),
  /** It is in its owner's trash. Its holders keep it, but no copies are made or counted. */
  trashed: Type.Optional(Type.Boolean()),
  /** As in its record. Only with `collection`. */
  handovers: Type.Optional(HandoversSchema),
});
export type OwnCollection = Static<typeof OwnCollectionSchema>;

const KeptCollectionSchema = Type.Object({
  owner: recordedId<"document">(),
  collection: CollectionName,
  state: KeptStateSchema,
  /** What the member stores of it. */
  bytes: Count,
});
export type KeptCollection = Static<typeof KeptCollectionSchema>;

const AcceptanceSchema = Type.Object({
  collection: Type.String(NAME),
  /** Of the offer in the record. */
  since: Count,
  /** The name that the collection will have at the member. */
  as: Type.String(NAME),
});
export type Acceptance = Static<typeof AcceptanceSchema>;

const AdoptedCollectionSchema = Type.Object({ collection: Type.String(NAME), adoptions: AdoptionsSchema });
export type AdoptedCollection = Static<typeof AdoptedCollectionSchema>;

export const MemberStatusSchema = Type.Object({
  /** Bytes that it offers, and those that it has promised to owners. */
  space: Count,
  used: Count,
  /** Bytes that it would still accept from the caller. */
  available: Count,
  site: Type.Optional(Type.String({ maxLength: 63 })),
  approved: Type.Array(recordedId<"document">(), { maxItems: GROUP_LIMITS.members }),
  /** `left`: its copies are verified elsewhere, and it asks the coordinator to remove it. */
  departure: Type.Optional(Type.Enum(["leaving", "left"])),
  collections: Type.Array(OwnCollectionSchema, { maxItems: GROUP_LIMITS.collections }),
  kept: Type.Array(KeptCollectionSchema, { maxItems: 10 * GROUP_LIMITS.collections }),
  /** The caller's offers that it accepts, and of which it has all files. */
  accepts: Type.Optional(Type.Array(AcceptanceSchema, { maxItems: GROUP_LIMITS.collections })),
  /** Its collections that were adopted, also while it still gets their files. */
  adopted: Type.Optional(Type.Array(AdoptedCollectionSchema, { maxItems: GROUP_LIMITS.collections })),
});
export type MemberStatus = Static<typeof MemberStatusSchema>;

/** Whether an archive that asks to join was a member already. @param last - the last status that it has given */
export const isReturning = (last: MemberStatus | undefined): boolean => last !== undefined && last.departure !== "left";
