/** Requests and responses by which the members of a group follow its list and each other's status. */

import Type, { type Static } from "typebox";
import { NAME } from "../contract/settings/fields.ts";
import { GROUP_LIMITS } from "../contract/settings/groups.ts";
import { TagSchema } from "./document-messages.ts";
import { GroupNoticeSchema, SignedGroupListSchema } from "./group-list.ts";
import { GroupIdSchema, MemberStatusSchema } from "./group-status.ts";

export const GROUP_EXCHANGE = {
  listPath: "/groups/list",
  /** Needs no session, because a former member gets none. */
  noticePath: "/groups/notice",
  /** Needs none either. */
  adoptedPath: "/groups/adopted",
  membershipsPath: "/groups/memberships",
  statusPath: "/groups/status",
  statusBytes: 4 * 1024 * 1024,
} as const;

export const ListQuerySchema = Type.Object({
  id: Type.Optional(GroupIdSchema),
  name: Type.Optional(Type.String({ ...NAME, description: "Without `id`: the founder's name for the group" })),
  have: Type.Optional(Type.String({ maxLength: 128, description: "The `sig` of the list that the caller has" })),
});
export type ListQuery = Static<typeof ListQuerySchema>;

/** With neither `signed` nor `notice`, the responding archive has the same list as the caller. */
export const ListResponseSchema = Type.Object({
  /** Absent beside a notice. */
  tag: Type.Optional(TagSchema.properties.tag),
  signed: Type.Optional(SignedGroupListSchema),
  notice: Type.Optional(GroupNoticeSchema),
  /** For a request by name: the caller has taken part in the group before. */
  returning: Type.Optional(Type.Boolean()),
});
export type ListResponse = Static<typeof ListResponseSchema>;

/** The groups whose lists have both the caller and the responding archive. */
export const MembershipsResponseSchema = Type.Object({
  ids: Type.Array(GroupIdSchema, { maxItems: GROUP_LIMITS.groups }),
});
export type MembershipsResponse = Static<typeof MembershipsResponseSchema>;

export const StatusQuerySchema = Type.Object({ id: GroupIdSchema });

export const AdoptedQuerySchema = Type.Object({
  id: GroupIdSchema,
  inquiry: Type.String({ maxLength: 4096, description: "The former owner's signed inquiry, as JSON" }),
});
export type AdoptedQuery = Static<typeof AdoptedQuerySchema>;

export const StatusResponseSchema = Type.Object({ ...TagSchema.properties, status: MemberStatusSchema });
export type StatusResponse = Static<typeof StatusResponseSchema>;
