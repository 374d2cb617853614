/**
 * Condition types and reasons of the kinds: what each means and what to do about it. The reference page is
 * generated from these tables, and controllers may use only the reasons listed here.
 *
 * Reasons are matched by alerts and scripts: add, never rename.
 */

import { ARCHIVE_NODE_CONDITIONS } from "./conditions/archive-node.ts";
import {
  accepted,
  type ConditionDefinition,
  consentPending,
  copiesSufficient,
  READY_PENDING,
  reconciling,
  stalled,
  suspended,
} from "./conditions/shared.ts";

export type { ConditionDefinition };
export { ARCHIVE_NODE_CONDITIONS };

export const FEDERATION_PEER_CONDITIONS = {
  Accepted: {
    meaning: "The spec is valid and identifies the peer.",
    reasons: {
      ...accepted,
      NodeIDRequired:
        "The peer is known by address only and is never trusted on first use. Set `spec.nodeID` to the id in the message, after comparing it with the id that the other archive's administrator gives you.",
      NodeNotFound: "`spec.nodeRef` names no ArchiveNode of this namespace. Create it or correct the name.",
      NotMutual:
        "`spec.nodeRef` names another namespace, and no approved FederationPeer there names an ArchiveNode of this one for that node, or that node does not exist. Ask the owner of that namespace to create one.",
      NamespaceNotWatched:
        "The operator does not watch the namespace of `spec.nodeRef`. Add it to `watchNamespaces` of the chart, or connect the archives with an invitation.",
      SecretNotFound: "The Secret of `spec.invitationRef` does not exist. Create it with the key `invitation`.",
      InvitationMistyped:
        "The Secret of `spec.invitationRef` holds no complete invitation. Copy the whole line into its key `invitation`.",
    },
  },
  InvitationAccepted: {
    meaning: "For an approved peer with `spec.invitationRef`: the inviter trusts this archive.",
    reasons: {
      Accepted: "Nothing to do. Keep the Secret: the same manifests work again with the same identity.",
      Pending: "The inviter has not responded yet. See the Reachable condition.",
      InvitationUsed:
        "The invitation was used by another archive, or the inviter has removed this one since. Ask for a new one, and put it into the Secret.",
      InvitationExpired: "The invitation has expired. Ask for a new one, and put it into the Secret.",
      InvitationRevoked: "The inviter has revoked the invitation. Ask its administrator.",
      InvitationUnknown: "The inviter does not know the invitation. Ask for a new one, and put it into the Secret.",
      InvitationRefused: "The inviter refuses this archive. Ask its administrator.",
      SeveralNodes: "An invitation is valid for one archive, but several match. Set `spec.nodeName`.",
    },
  },
  Ready: {
    meaning:
      "Accepted, Trusted and Reachable, and no invitation is pending or refused. A Memento or CDX archive is never Trusted, and must respond to every matched node that is not hibernated.",
    reasons: {
      Pending: READY_PENDING,
      Ready: "Nothing to do.",
      Hibernated: "Every matched ArchiveNode has `spec.replicas: 0`. Raise it to wake the archive.",
      DuplicateNodeID: "Another FederationPeer has the same node id; the message names it. Delete one of the two.",
      AdmissionPending: "The peer awaits a decision. Set `spec.admission` to Approved or Blocked.",
      Blocked: "`spec.admission` is Blocked, and every matched node enforces that. Nothing to do.",
      BlockPending: "The peer may still have access. See the Trusted condition.",
      NotAccepted: "See the Accepted condition.",
      Suspended:
        "`spec.suspend` is true: no node connects to the peer, and trust is unchanged. Set it to false to resume.",
      InvitationNotAccepted: "See the InvitationAccepted condition.",
      NotTrusted: "See the Trusted condition.",
      NotApproved:
        "The archive has not approved this member of a group. Add it to `spec.approve` of the FederationGroup.",
      Leaving: "The copies of the member are being replaced, and then it leaves the group. Wait.",
      Removed:
        "The group's coordinator has removed the member. See the DecisionPending condition of the FederationGroup.",
      NotReachable: "See the Reachable condition.",
    },
  },
  Trusted: {
    meaning: "Every matched node enforces a trust document that names this peer, or has approved it in a group.",
    reasons: {
      Trusted: "Nothing to do.",
      Pending: READY_PENDING,
      NotAccepted: "See the Accepted condition.",
      NoMatchingNode: "`spec.nodeSelector`, `spec.nodeName` or `spec.invitedBy` matches no ArchiveNode. Correct it.",
      Hibernated: "See the Ready condition.",
      NoRoom: "A matched node denies or blocks this id, or its trust document is full. See that node.",
      Propagating: "Some nodes have not loaded the document yet. Wait.",
      AdmissionPending: "Set `spec.admission` to Approved.",
      NotApproved: "See the Ready condition.",
      Blocked: "`spec.admission` is Blocked, and all pods of the matched nodes have confirmed the block.",
      BlockPending:
        "`spec.admission` is Blocked, but the peer may still have access. Wait; if this persists, do what the message says.",
      BlockedByAdministrator:
        "An administrator of the archive that the message names has blocked the peer. Unblock it on that archive's page `/peers`.",
      BlockedUnderOtherID:
        "The archive has changed its key, and a block of any of its ids applies to all. To admit it, remove the block of the id that the message names.",
      Expired: "`spec.trust.expires` has passed. Extend or remove it.",
      PinMismatch: "Reported only in the Reachable condition.",
    },
  },
  Reachable: {
    meaning: "At least one matched node is connected to the peer.",
    reasons: {
      Connected: "Nothing to do.",
      Pending: READY_PENDING,
      Suspended: "`spec.suspend` is true: no node connects to the peer. Set it to false to resume.",
      NoMatchingNode: "See the Trusted condition.",
      Hibernated: "See the Ready condition.",
      DialFailed: "No endpoint responded; the message has the last error. Check `spec.endpoints`.",
      Away: "The member of a group does not respond. Its copies are replaced after the group's grace period.",
      Lost: "The member of a group has been away for longer than the grace period. Restore it, or remove it from the group.",
      TLSFailed: "The TLS 1.3 handshake failed; the message says why.",
      IdentityMismatch:
        "The address belongs to a node id other than `spec.nodeID`. Correct the address, or create a new FederationPeer.",
      PinMismatch:
        "The peer presented a key that none of `spec.trust.pins` covers. Ask its administrator, then add the new pin.",
      RequestFailed:
        "A Memento or CDX archive does not respond correctly; the message says how. Check `spec.url` and `spec.protocol`.",
      Throttled: "A Memento or CDX archive has asked for a pause. Wait, or lower `spec.requestsPerMinute`.",
      NoRoom: "An ArchiveNode uses at most 32 Memento and CDX archives. Delete or suspend another one.",
      AddressForbidden: "Nodes are not allowed to connect to this address. Set another one in `spec.endpoints`.",
      NotAdmitted: "The peer does not trust this node yet. Give its administrator this node's id, `status.nodeID`.",
      ProtocolTooOld: "See the Compatible condition.",
      ProtocolTooNew: "See the Compatible condition.",
    },
  },
  Compatible: {
    meaning: "Protocol versions overlap.",
    reasons: {
      Compatible: "Nothing to do.",
      Pending: READY_PENDING,
      ProtocolTooOld: "The peer is too old for this node or `spec.trust.minVersion`. Ask its administrator to upgrade.",
      ProtocolTooNew: "This node is too old for the peer. Upgrade it.",
    },
  },
  Reconciling: { meaning: "Present and True only while reconciliation is in progress.", reasons: reconciling },
  Stalled: {
    meaning: "Present and True only when the operator cannot make progress without intervention.",
    reasons: stalled,
  },
  Shadowed: {
    meaning:
      "Present and True only when another object with the same node id takes precedence: authored before invited before discovered before that of a group, then the older, then by name.",
    reasons: { DuplicateNodeID: "The message names the winner. Delete one of the two." },
  },
  Moved: {
    meaning:
      "Present and True only when the archive has moved to a new identity. Nodes that know it by the old one follow it.",
    reasons: {
      NewIdentity: "Peering continues, and this object stays valid. No action is required.",
      SeveralIdentities:
        "Nodes follow it to different identities, so its old key may have been stolen. Ask its administrator which one is right, and block the other.",
    },
  },
  Banned: {
    meaning:
      "Present and True only while some node fetches no new files from the peer, because the peer sent bad data for two files within a day. It is still included in searches and gossip.",
    reasons: {
      WrongFiles:
        "The ban expires after a day. Ask the peer's administrator to check its volume; the message names the files.",
    },
  },
  Suspended: { meaning: "Present and True only while `spec.suspend` is true.", reasons: suspended },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;

export const SYNC_POLICY_CONDITIONS = {
  Accepted: { meaning: "The spec is valid.", reasons: accepted },
  ResolvedRefs: {
    meaning:
      "The policy matches an ArchiveNode and a FederationPeer, and matched ArchiveNodes have the collections that the policy names.",
    reasons: {
      Resolved: "Nothing to do.",
      NoMatchingNode:
        "`spec.nodeName` or `spec.nodeSelector` matches no ArchiveNode. Correct it, or create or label one.",
      NoMatchingPeer:
        "`spec.peerIDs` or `spec.peerSelector` matches no FederationPeer, or `spec.mirror.peerRef` names none with a node id. Correct it, or create or label one.",
      ContestedPeerID:
        "Different archives claim to have had an id of `spec.peerIDs`, so its key may be stolen. The id selects none of them. Replace it with the partner's present id.",
      NoMatchingCollection:
        "No matched ArchiveNode has a collection that `spec.collections.include` names. The message names it. Correct it, or add it to an ArchiveNode.",
    },
  },
  Programmed: {
    meaning: "Every matched node that has a matched peer has loaded the policy.",
    reasons: {
      Programmed: "Nothing to do.",
      Propagating: "See `status.targets` for the nodes that lag. Wait.",
      Pending: READY_PENDING,
      NotAccepted: "See the Accepted condition.",
      NoPairs:
        "No matched node trusts a matched peer, or one has no active FederationPeer for the mirror's owner. Correct the FederationPeers, or select other nodes.",
      NameTaken: "Another mirror with the same `spec.mirror.name` has precedence. See the Conflicted condition.",
      Suspended: "`spec.suspend` is true: this SyncPolicy copies no files. Set it to false to resume.",
      DryRun:
        "`spec.mode` is DryRun: nothing is copied, and the message says what would be. Set it to Enforce to start copying.",
    },
  },
  Conflicted: {
    meaning:
      "Present when another active policy covers the same node, peer, collection and direction, or is a mirror with the same name; True when that one wins somewhere.",
    reasons: {
      HigherPrecedence: "Nothing to do. The message names the policies over which this one wins.",
      LowerPrecedence:
        "The message names the winner: higher `spec.priority`, then older, then name. Raise the priority or narrow the selectors.",
    },
  },
  Ready: {
    meaning:
      "Accepted, ResolvedRefs and Programmed, unless nothing is offered or all runs fail. A mirror follows its owner at every node.",
    reasons: {
      Pending: READY_PENDING,
      Ready: "Nothing to do.",
      NotAccepted: "See the Accepted condition.",
      Suspended: "`spec.suspend` is true: no runs start. Set it to false to resume.",
      NotResolved: "See the ResolvedRefs condition.",
      NoMatchingCollection: "See the ResolvedRefs condition.",
      NotProgrammed: "See the Programmed condition.",
      NothingOffered:
        "No peer offers a collection that a node has and the policy selects. Add one to `spec.collections` of the ArchiveNode, or correct the policy.",
      RunsFail:
        "No node could copy anything in its last run. The message names nodes and causes; a misspelt collection is one.",
      OwnerUnreachable:
        "The owner of the mirror does not respond, or refuses this archive, so its last rules apply. Check that it runs, and that each archive has the other as a peer. Only an owner that is lost for good needs a rebuild or a successor.",
      Refused:
        "The owner does not offer the collection to this archive. Create the policy with another `spec.mirror.collection`, or ask the owner to name this archive as a holder or custodian.",
      Closed:
        "The mirror shows nothing: its owner has deleted the collection or is no longer a partner or member, a stricter new owner awaits consent, or the pods need an upgrade for a rule. The message says which.",
      Conflict:
        "`spec.mirror.name` belongs to another collection or mirror. Create the policy with another name, or set `spec.mirror.takeOver` if the collection is a copy of the owner's.",
    },
  },
  CopiesSufficient: {
    meaning:
      "Present with `spec.replication`, and for a mirror whose owner sets a number of copies: every file has `minCopies` verified copies. Does not gate Ready.",
    reasons: copiesSufficient,
  },
  PeersFailing: {
    meaning: "Present and True only while copying from some peer keeps failing. Does not gate Ready.",
    reasons: {
      Failing:
        "Runs have failed for five minutes. The message names peers and causes: repair the connection, or correct the policy.",
      Stale:
        "Two scheduled runs have passed without a success. The message names peers and causes: repair the connection, or correct the policy.",
    },
  },
  CopyingStopped: {
    meaning: "Present and True only while restrictions of a peer's collection stop the policy.",
    reasons: {
      Restricted:
        "Ask the peer to name this archive as a custodian, and convert the policy to a mirror with `spec.mirror.takeOver`, which copies nothing again.",
      Pending: READY_PENDING,
    },
  },
  ConsentPending: {
    meaning: "Present and True only while a change made by the mirror's owner awaits consent. Does not gate Ready.",
    reasons: consentPending,
  },
  Reconciling: { meaning: "Present and True only while reconciliation is in progress.", reasons: reconciling },
  Stalled: {
    meaning: "Present and True only when the operator cannot make progress without intervention.",
    reasons: stalled,
  },
  Suspended: { meaning: "Present and True only while `spec.suspend` is true.", reasons: suspended },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;

export type ArchiveNodeConditionType = keyof typeof ARCHIVE_NODE_CONDITIONS;
export type FederationPeerConditionType = keyof typeof FEDERATION_PEER_CONDITIONS;
export type SyncPolicyConditionType = keyof typeof SYNC_POLICY_CONDITIONS;

/** Reasons of one condition type of an ArchiveNode: `ArchiveNodeReason<"Ready">`. */
export type ArchiveNodeReason<T extends ArchiveNodeConditionType> =
  keyof (typeof ARCHIVE_NODE_CONDITIONS)[T]["reasons"];
export type FederationPeerReason<T extends FederationPeerConditionType> =
  keyof (typeof FEDERATION_PEER_CONDITIONS)[T]["reasons"];
export type SyncPolicyReason<T extends SyncPolicyConditionType> = keyof (typeof SYNC_POLICY_CONDITIONS)[T]["reasons"];

export type ConditionStatus = "True" | "False" | "Unknown";

/** Condition of the API conventions. `lastTransitionTime` (RFC 3339, UTC, whole seconds) changes only with `status`. */
export interface Condition<T extends string = string> {
  readonly type: T;
  readonly status: ConditionStatus;
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime: string;
  readonly observedGeneration?: number;
}
