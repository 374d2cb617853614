/**
 * The report on groups that a primary serves on the admin port. It is constant while no member and no collection changes.
 */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../documents/documents.ts";
import { GroupViewSchema } from "./group-view.ts";

export const GROUPS_REPORT_LIMITS = { examples: 5, nameChars: 100, messageChars: 512 } as const;

const Count = Type.Integer({ minimum: 0, maximum: 2_147_483_647 });
const view = GroupViewSchema.properties;
const { health, departure, isSelf, isApproved, isGivenUp, used } = view.members.items.properties;

const AdminGroupSchema = Type.Object({
  name: Type.String({ pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$", maxLength: 63 }),
  /** `documentDigest` of the operator's entry. Absent for a group that was founded or joined in the archive. */
  digest: Type.Optional(Type.String({ maxLength: 71 })),
  state: view.state,
  message: Type.Optional(Type.String({ maxLength: GROUPS_REPORT_LIMITS.messageChars })),
  id: Type.Optional(Type.String({ maxLength: 128 })),
  coordinator: Type.Optional(NodeIdSchema),
  successors: Type.Array(NodeIdSchema),
  /** Owners whose offer of a collection waits for this archive's acceptance. */
  offeredBy: Type.Optional(Type.Array(NodeIdSchema)),
  /** The decisions on the collections of lost members. */
  adoptions: Type.Optional(
    Type.Array(
      Type.Object({
        kind: Type.Enum(["adopt", "confirm", "yield"]),
        owner: NodeIdSchema,
        adopter: Type.Optional(NodeIdSchema),
      }),
    ),
  ),
  space: view.space,
  members: Type.Array(
    Type.Object({
      nodeID: NodeIdSchema,
      name: Type.String({ maxLength: GROUPS_REPORT_LIMITS.nameChars }),
      health,
      departure,
      isSelf,
      isApproved,
      isGivenUp,
      /** Only of this archive. */
      used,
      /** The first one in the list of members. */
      address: Type.Optional(Type.String({ maxLength: 2048 })),
    }),
  ),
  collections: Type.Object({
    total: Count,
    atRisk: Count,
    /** How many of those have these states. Absent while none is at risk, and on older nodes. */
    states: Type.Optional(Type.Object({ damaged: Count, orphaned: Count, copying: Count })),
    /** Names of the first of those that are at risk and not restricted. */
    examples: Type.Array(Type.String(), { maxItems: GROUPS_REPORT_LIMITS.examples }),
  }),
  /** How many approvals a restricted collection lacks to be placed or repaired. */
  missingApprovals: Count,
  leaving: view.leaving,
});
export type AdminGroup = Static<typeof AdminGroupSchema>;

export const AdminGroupsSchema = Type.Object({ groups: Type.Array(AdminGroupSchema) });
export type AdminGroups = Static<typeof AdminGroupsSchema>;
