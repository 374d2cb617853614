/** A group as pages, commands, the API and the operator see it. What other members report is their claim. */

import Type from "typebox";
import { count, flag, list, optionalText, stateOf, text, type ValueOf } from "../schemas/schema-fields.ts";
import { SafetySchema } from "./collection-safety.ts";

export const KeptStateSchema = stateOf({
  standby: "it is a substitute, and follows only the rules",
  copying: "it lacks files",
  complete: "it has its files",
  full: "it has declined the collection, or stopped copying it, for lack of space",
  declined: "it has declined the collection for another reason",
  released: "it has files, but is no longer asked to keep them",
});
export type KeptState = ValueOf<typeof KeptStateSchema>;

const GroupStateSchema = stateOf({
  Joining: "no list of members has arrived yet",
  Refused: "the invitation was not accepted, or the coordinator does not list this archive",
  Member: "it is listed",
  Leaving: "its copies are being placed elsewhere",
  Left: "it has left",
  Removed: "the coordinator has removed it",
});
export type GroupState = ValueOf<typeof GroupStateSchema>;

const MemberSchema = Type.Object({
  nodeId: text("Its node id"),
  name: text("Its name, for display"),
  isSelf: flag("It is this archive"),
  isCoordinator: flag("It signs the list of members"),
  health: stateOf({
    connected: "it responds",
    away: "it does not respond",
    lost: "it has been away for longer than the grace period",
    unknown: "it has not been asked yet",
    blocked: "this archive has blocked it",
  }),
  awaySince: optionalText("RFC 3339"),
  isApproved: flag("This archive has approved it"),
  awaitsApproval: flag("Nobody at this archive has decided on that yet"),
  departure: Type.Optional(
    stateOf({ leaving: "its copies are being replaced", removed: "the coordinator has removed it; confirm that" }),
  ),
  isGivenUp: Type.Optional(flag("This archive has agreed to its removal in advance")),
  site: optionalText("Its institution or site"),
  space: Type.Optional(count("Bytes that it offers")),
  used: Type.Optional(count("Bytes of those that are taken")),
  addresses: list(Type.String(), "From the list of members"),
});
export type GroupMember = ValueOf<typeof MemberSchema>;

const CollectionSchema = Type.Object({
  owner: text("Node id"),
  ownerName: text("For display. The owner may no longer be a member"),
  collection: optionalText("The owner's name for it. Absent if it is restricted and this archive does not keep it"),
  title: optionalText("As the owner reports it, unless the collection is restricted"),
  local: optionalText("Its name at this archive"),
  bytes: count("Its size"),
  isRestricted: flag("Only approved members may keep it"),
  isDivided: flag("Its holders divide its files"),
  copies: count("Copies that it should have, including the owner's"),
  verifiedCopies: Type.Optional(count("Verified copies that every file has. Absent if that is unknown")),
  reportedCopies: count(
    "Complete copies that archives which are neither away nor lost report. They need not be verified",
  ),
  isAtRisk: flag("It is not known to have these copies"),
  safety: SafetySchema,
  missingBytes: count("Space that the group lacks for it"),
  holders: list(
    Type.Object({ nodeId: text("Its node id"), state: Type.Optional(KeptStateSchema) }),
    "Besides the owner",
  ),
  substitutes: list(Type.String(), "Node ids, in order"),
});
export type GroupCollection = ValueOf<typeof CollectionSchema>;

const HandoverSchema = Type.Object({
  collection: text("The owner's name for it"),
  local: text("Its name at this archive"),
  from: text("Node id of the owner"),
  to: text("Node id of the member that is to own it"),
  state: stateOf({
    blocked: "that member does not keep it, because it is away, or lacks space or an approval",
    copying: "that member lacks files",
    offered: "an administrator of that member has to accept it",
    accepted: "it changes its owner once that member has all files",
  }),
});
export type GroupHandover = ValueOf<typeof HandoverSchema>;

const LostMemberSchema = Type.Object({
  nodeId: text("Its node id. This archive's own if another member has adopted its collections"),
  name: text("Its name, for display. It may no longer be a member"),
  collections: list(
    Type.Object({
      local: text("Its name at this archive"),
      title: text("For display"),
      state: stateOf({
        open: "an administrator has to decide",
        adopting: "this archive owns it once it has the newest state of the holders",
        confirmed: "it follows its adopter once that has all its files",
      }),
      adopters: list(Type.String(), "Node ids of the approved members that claim it"),
      isRestored: flag("This archive has it from a backup of that member"),
    }),
    "Those that this archive has, or stands by for",
  ),
});
export type LostMember = ValueOf<typeof LostMemberSchema>;

export const GroupViewSchema = Type.Object({
  name: text("Its name at this archive"),
  state: GroupStateSchema,
  message: optionalText("In English: what is wrong, and what to do"),
  isUnconfirmed: Type.Optional(
    flag("This archive lacks files or the identity key of its backups, so more may be at risk"),
  ),
  id: optionalText("The same at all members"),
  coordinator: optionalText("Node id"),
  successors: list(Type.String(), "Members that offer to replace a lost coordinator"),
  graceSeconds: count("How long a member may be away until its copies are replaced"),
  space: Type.Object({
    offered: count("Bytes that all members offer"),
    used: count("Bytes of those that are taken"),
    missing: count("Bytes that are needed for the copies that have no place"),
  }),
  members: list(MemberSchema, "This archive first"),
  collections: list(CollectionSchema, "Of all members"),
  released: list(
    Type.Object({
      owner: text("Node id"),
      local: text("Its name at this archive"),
      bytes: count("Its size here"),
      isSpare: flag("This archive has verified enough other copies to delete it"),
    }),
    "Copies at this archive that their owners no longer need",
  ),
  missingApprovals: list(
    Type.Object({ by: text("Node id"), of: text("Node id"), collections: count("Collections that it concerns") }),
    "Approvals without which a restricted collection cannot be placed or repaired",
  ),
  handovers: Type.Optional(list(HandoverSchema, "Open offers of collections, from and to this archive")),
  lostMembers: Type.Optional(
    list(LostMemberSchema, "Owners whose collections wait for an adoption or its confirmation"),
  ),
  hasNewIdentity: Type.Optional(flag("This archive was restored without its key, and has to join again")),
  leaving: Type.Optional(
    Type.Object({
      collections: count("Collections that this archive kept for others, or hands over"),
      remaining: count("Those that are not verified elsewhere, or not taken over yet"),
      remainingBytes: count("Their size here"),
    }),
  ),
});
export type GroupView = ValueOf<typeof GroupViewSchema>;

const ConsequenceSchema = Type.Object({
  ...Type.Pick(CollectionSchema, ["owner", "ownerName", "collection", "title", "local", "bytes", "copies"]).properties,
  remainingCopies: count("Complete copies at the other members that respond"),
  outcome: stateOf({
    lost: "no complete copy would remain",
    "no-space": "no member has room for a further copy",
    "no-approval": "members have room, but approvals are missing",
    "no-member": "too few members or substitutes would remain",
    repaired: "other members would make the missing copies",
    enough: "it would still have its copies",
  }),
  repairedBy: list(Type.String(), "Node ids of the members that would copy it"),
});
export type Consequence = ValueOf<typeof ConsequenceSchema>;

export const WhatIfSchema = Type.Object({
  member: text("Node id of the member that disappears"),
  collections: list(ConsequenceSchema, "Those of the group that it owns or keeps, the worst outcome first"),
  outside: Type.Optional(
    list(
      Type.Object({
        collection: text("Its name"),
        outcome: stateOf({
          lost: "some file has no other verified copy, and there is no current backup",
          unknown: "its copies have not been counted",
          backup: "it could be restored from a backup",
          copied: "other archives have every file",
        }),
      }),
      "Its own collections with files that are not in the group. Absent for other members, whose are not known",
    ),
  ),
  missingBytes: count("Space that the group would lack for them"),
  isUnconfirmed: Type.Optional(
    flag("This archive lacks files or the identity key of its backups, so more may be lost"),
  ),
});
export type WhatIf = ValueOf<typeof WhatIfSchema>;
