/** Condition types and reasons of a FederationGroup. */
import { type ConditionDefinition, READY_PENDING, reconciling } from "./shared.ts";

/** Why an ArchiveNode cannot take part. */
const refusals = {
  NodeNotFound:
    "The ArchiveNode that the message names does not exist. Create it, or correct its name in `spec.members`. A wrong `spec.nodeRef` needs a new FederationGroup.",
  NotMutual:
    "The founder must list the ArchiveNode, and that must agree with a FederationGroup whose `join.groupRef` names the founder's. The message says what to add.",
  NamespaceNotWatched:
    "The operator does not watch the other namespace. Add it to `watchNamespaces` of the chart, or use an invitation.",
  NameTaken: "An older FederationGroup gives the ArchiveNode a group of the same name. Delete one of the two.",
  NoRoom: "An ArchiveNode can be in 16 groups. Leave another one.",
  InvalidSpec: "The spec passes the schema but is invalid; the message names the field. Change that field.",
} as const;

const UNAVAILABLE = "The primary of the ArchiveNode is not running, or does not respond. See the ArchiveNode.";

export const FEDERATION_GROUP_CONDITIONS = {
  Accepted: {
    meaning: "The spec is valid, and its references are resolved.",
    reasons: {
      Accepted: "Nothing to do.",
      ...refusals,
      SecretNotFound: "The Secret of `spec.invitationRef` does not exist. Create it with the key `invitation`.",
      InvitationMistyped:
        "The Secret of `spec.invitationRef` holds no complete invitation to a group. Copy the whole line into its key `invitation`.",
    },
  },
  Ready: {
    meaning: "The archive has applied this generation and is a member, or has left as `spec.leave` asks.",
    reasons: {
      Member: "Nothing to do.",
      Left: "Nothing to do. The object can be deleted.",
      Pending: READY_PENDING,
      NotAccepted: "See the Accepted condition.",
      Unavailable: UNAVAILABLE,
      Joining: "No list of members has arrived yet. If this persists, check that the coordinator can be reached.",
      Leaving: "Its copies are being placed elsewhere. See `status.leaving`.",
      Refused:
        "The coordinator does not list this archive, or has not accepted the invitation. Ask its administrator, or put a new invitation into the Secret.",
      Removed: "The coordinator has removed this archive. Ask its administrator, or delete the object.",
    },
  },
  MembersReady: {
    meaning: "All archives of `spec.members` take part, and all members respond. Does not gate Ready.",
    reasons: {
      Ready: "Nothing to do.",
      Pending: "The message names the members that have not joined or responded yet. Wait.",
      ...refusals,
      RejoinNeeded:
        "The founder has lost its volume, and is not back in the group yet. Restore a backup, or run the command in the message.",
      Away: "The message names members that do not respond. Their copies are replaced after the grace period.",
      Lost: "The message names members that have been away for longer than the grace period. Restore or remove them.",
    },
  },
  CopiesSufficient: {
    meaning: "Every collection in the group has its number of verified copies. Does not gate Ready.",
    reasons: {
      Enough: "Nothing to do.",
      Copying: "Missing copies are being made. After an hour without progress, the reason becomes `TooFew`.",
      TooFew: "`kubectl archive group ARCHIVE show GROUP` shows which holder or approval is missing.",
      NoSpace: "The members offer too little space. The message says how much is missing. Offer more, or add a member.",
      RestoreNeeded:
        "An archive lacks the identity key or files of its backups, so the count proves nothing. See the ArchiveNode that the message names.",
      Pending: "The copies are not known, because the archive is not a member yet, or is not running.",
    },
  },
  DecisionPending: {
    meaning: "Present and True only while an administrator of the archive has to decide. Does not gate Ready.",
    reasons: {
      ApprovalNeeded: "A member is not approved. Add its node id to `spec.approve`, or set `spec.approveAll`.",
      RemovalUnconfirmed:
        "The coordinator has removed a member, which keeps its access until that is confirmed. Add its node id to `spec.confirmRemovals`.",
      HandoverOffered:
        "A member offers to make this archive the owner of a collection. To accept it, run the command in the message.",
      OwnerLost: "The owner of collections is lost. To adopt them, run the command in the message at one member.",
      AdoptionUnconfirmed:
        "A member has adopted the collections of a lost one. To confirm that, run the command in the message.",
      CollectionAdopted:
        "A member has adopted collections of this archive. To accept that, run the command in the message.",
      SuccessorOffered:
        "A member offers to replace the lost coordinator. To accept it, run the command in the message.",
    },
  },
  Reconciling: {
    meaning: "Present and True only while the object is neither Ready nor Stalled.",
    reasons: reconciling,
  },
  Stalled: {
    meaning: "Present and True only when the archive cannot become a member without intervention.",
    reasons: {
      NotAccepted: "See the Accepted condition.",
      Refused: "The invitation was not accepted. See the Ready condition.",
      Removed: "See the Ready condition.",
    },
  },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;

export type FederationGroupConditionType = keyof typeof FEDERATION_GROUP_CONDITIONS;
export type FederationGroupReason<T extends FederationGroupConditionType> =
  keyof (typeof FEDERATION_GROUP_CONDITIONS)[T]["reasons"];
export type GroupRefusalReason = keyof typeof refusals;
