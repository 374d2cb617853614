/** Condition types and reasons of an ArchiveCollection. */
import { type ConditionDefinition, copiesSufficient, READY_PENDING, reconciling } from "./shared.ts";

export const ARCHIVE_COLLECTION_CONDITIONS = {
  Accepted: {
    meaning: "The spec is valid, and the ArchiveNode allows all of it.",
    reasons: {
      Accepted: "Nothing to do.",
      NodeNotFound: "`spec.nodeRef` names no ArchiveNode of this namespace. Create it, or replace this object.",
      NameNotAllowed:
        "The object has no effect. Ask for the name to be added to `spec.allowInCollections.names` of the ArchiveNode.",
      NameTaken: "The object has no effect, because a mirror has this name. Create it with another name.",
      NameReserved:
        "The object has no effect, because a deleted collection had this name, or it is the public name of another one. If only `publicName` is refused, the rest applies. Choose another name.",
      NoRoom:
        "An archive can declare 256 collections, and its objects can have 512 KiB together. A further collection has no effect. Beyond that size, those with the largest specs show nothing.",
      PeerNotFound:
        "A custodian or holder names a FederationPeer that does not exist, has no node id yet, or does not select the archive. All else applies. Create it, or correct the name.",
      NotAllowed:
        "The restrictions apply, but the parts that the message names are left out. Remove them, or ask for them to be added to `spec.allowInCollections` of the ArchiveNode.",
      InvalidSpec:
        "The message names an invalid field. New restrictions apply, but none is lifted while a rule is invalid.",
    },
  },
  Ready: {
    meaning: "Accepted, and every pod of the archive has reported that it enforces the rules of this generation.",
    reasons: {
      Ready: "Nothing to do.",
      Pending: READY_PENDING,
      NotAccepted: "See the Accepted condition.",
      Unavailable: "The pods of the ArchiveNode are not running, or do not respond. See the ArchiveNode.",
      RestoreNeeded: "The rules are enforced, but the archive lacks files of its backups. See the ArchiveNode.",
      Hibernated: "The ArchiveNode has no pods. They get this generation before they serve again. Nothing to do.",
      Suspended: "The ArchiveNode is suspended, and applies no changes. Set its `spec.suspend` to false.",
    },
  },
  Restricted: {
    meaning: "Present and True only while rules besides this spec apply to the collection. Does not gate Ready.",
    reasons: {
      DeclaredTwice:
        "`spec.collections` of the ArchiveNode or another object has the same collection, and the restrictions of all apply. Remove one of them.",
      AwaitingHolders:
        "The collection may have lost later rules, and is private until holders respond: all after a restore. After a failover or a forced promotion, it usually opens within seconds. Wait, or reopen it.",
      Inherited:
        "The collection keeps the restrictions that its name had before, for example in a backup or in the browser. Add them to the spec, or lift them with `kubectl archive collection ARCHIVE lift NAME`.",
    },
  },
  CopiesSufficient: {
    meaning: "Present if a number of copies is set: every file has `minCopies` verified copies. Does not gate Ready.",
    reasons: copiesSufficient,
  },
  Reconciling: {
    meaning: "Present and True only while the object is neither Ready nor Stalled.",
    reasons: reconciling,
  },
  Stalled: {
    meaning: "Present and True only when the spec cannot take full effect without intervention.",
    reasons: {
      NotAccepted: "See the Accepted condition.",
    },
  },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;

export type ArchiveCollectionConditionType = keyof typeof ARCHIVE_COLLECTION_CONDITIONS;
export type ArchiveCollectionReason<T extends ArchiveCollectionConditionType> =
  keyof (typeof ARCHIVE_COLLECTION_CONDITIONS)[T]["reasons"];
