/** Entries of the kind `groups`: what this archive has decided about a group that it founds or joins. */
import Type, { type Static } from "typebox";
import { FederationPeerEntrySchema } from "../documents/documents.ts";
import { recordedId } from "../identity/recorded-id.ts";
import type { EntryKind, FieldProblem } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

export const GROUP_LIMITS = {
  /** That one archive is in. */
  groups: 16,
  members: 200,
  /** That one member puts into one group. */
  collections: 1_000,
  defaultGraceSeconds: 7 * 86_400,
  /** Deletions to which a member has consented in advance wait this long. */
  deletionDays: 30,
} as const;

export const GROUP_CONSENTS = ["deletions", "fewerCopies", "opening", "handovers"] as const;

const described = (description: string, absent: string) => ({ description, "x-absent": absent });
const flag = (description: string) => Type.Optional(Type.Boolean(described(description, "false")));

const ArchiveSchema = Type.Object({
  nodeID: recordedId<"setting">(),
  endpoints: Type.Optional(FederationPeerEntrySchema.properties.endpoints),
});

export const GroupSettingSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the group at this archive." }),
  space: Type.Integer({
    minimum: 0,
    maximum: Number.MAX_SAFE_INTEGER,
    description: "Bytes that this archive offers for the collections of other members.",
  }),
  site: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 63,
      ...described("Its institution or site. Copies go to different ones where possible.", "a site of its own"),
    }),
  ),
  invitationFile: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 4096,
      ...described("Absolute path of a file with an invitation to the group.", "see `joins`"),
    }),
  ),
  joins: Type.Optional(
    Type.Object(
      {
        ...ArchiveSchema.properties,
        group: Type.String({ ...NAME, description: "The founder's name for the group." }),
      },
      described("The coordinator that lists this archive.", "without `invitationFile`, this archive founds the group"),
    ),
  ),
  members: Type.Optional(
    Type.Array(ArchiveSchema, {
      maxItems: GROUP_LIMITS.members,
      ...described("For the coordinator: archives that are members without an invitation.", "only invited ones"),
    }),
  ),
  graceSeconds: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: 31_622_400,
      ...described(
        "How long a member may be away until its copies are replaced. At a member that is not the coordinator: the shortest period that it accepts.",
        "7 days, or the period with which it joined",
      ),
    }),
  ),
  approve: Type.Optional(
    Type.Array(recordedId<"setting">(), {
      maxItems: GROUP_LIMITS.members,
      ...described("Members to approve, besides those that were listed when this archive joined.", "none"),
    }),
  ),
  approveAll: flag("Approves every present or future member on which nobody has decided."),
  confirmRemovals: Type.Optional(
    Type.Array(recordedId<"setting">(), {
      maxItems: GROUP_LIMITS.members,
      ...described("Members that lose their access as soon as the coordinator has removed them.", "none"),
    }),
  ),
  show: Type.Optional(
    Type.Enum(["Unlisted", "Listed", "Hidden"], {
      ...described("How the public collections that it keeps for others appear on its own site.", "`Unlisted`"),
    }),
  ),
  fullText: Type.Optional(
    Type.Boolean(
      described(
        "`false`: the text of the copies that it keeps for others is not indexed, except that of divided collections.",
        "true",
      ),
    ),
  ),
  consent: Type.Optional(
    Type.Object(
      {
        deletions: flag(`Deletes the files that an owner withdraws, after ${GROUP_LIMITS.deletionDays} days.`),
        fewerCopies: flag(`Deletes copies that are no longer needed, after ${GROUP_LIMITS.deletionDays} days.`),
        opening: flag(
          "Accepts rules that show more, and the end of withdrawals, except for adoptions and moved files.",
        ),
        handovers: flag("Follows a collection that is handed over to an approved member, but not one that is adopted."),
      },
      described("Changes made by owners that are accepted in advance.", "each needs consent"),
    ),
  ),
  leave: Type.Optional(
    Type.Object(
      {
        collections: Type.Enum(["Keep", "Withdraw", "HandOver"], {
          description: "Whether its own collections stay with their holders, are taken back, or get a new owner.",
        }),
        to: Type.Optional(recordedId<"setting">({ description: "With `HandOver`: the new owner." })),
        deleteCopies: flag("Deletes the copies that it kept for others, once they are verified elsewhere."),
      },
      described("Leaves the group, after the copies that it keeps are verified elsewhere.", "it stays"),
    ),
  ),
});
export type GroupSetting = Static<typeof GroupSettingSchema>;

export const GROUPS: EntryKind<GroupSetting> = {
  schema: GroupSettingSchema,
  editKind: "group",
  keyOf: ({ name }) => name,
  keyField: "name",
  problemOf: groupProblem,
};

function groupProblem({ invitationFile, joins, leave }: GroupSetting): FieldProblem | undefined {
  if (invitationFile !== undefined && joins !== undefined) {
    return { path: "/joins", problem: "give either an invitation or the coordinator" };
  }
  if ((leave?.collections === "HandOver") === (leave?.to !== undefined)) return undefined;
  return { path: "/leave/to", problem: "name the new owner if, and only if, the collections are handed over" };
}
