/** Derives the state of a mirror, and what to tell its administrator. Pure. */

import { reopeningStep } from "../../../archive/lifecycle/closing-reasons.ts";
import { type Lifecycle, mirrorLifecycle, type RecordFacts } from "../../../archive/lifecycle/describe-collection.ts";
import type { MirrorState } from "../../../archive/lifecycle/stored-mirror.ts";
import type { MirrorStatus } from "../../../contract/reports/mirror-status.ts";
import { isDeletion, recordRules } from "../../../protocol/collection-record.ts";
import type { Contact } from "../../documents/document-follower.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { MirrorError } from "./errors.ts";

export interface MirrorFacts {
  readonly hasEntry: boolean;
  /** Why the entry has no effect. */
  readonly conflict?: string;
  /** Why the last record could not be applied. */
  readonly failure?: string;
  readonly stored: StoredRecord | undefined;
  readonly isApplied: boolean;
  readonly state?: MirrorState | undefined;
  /** Whether the state under the mirror's name is unreadable. Such a state names no owner, so it belongs to no entry. */
  readonly isUnreadable: boolean;
  /** See `FollowedMirror`. */
  readonly getsFiles: boolean;
  readonly contact: Contact | undefined;
  /** The name of the owner to show, and its name for the collection. */
  readonly peer: string;
  readonly collection: string;
}

type Condition = Pick<MirrorStatus, "state" | "reason" | "message">;

/** Also into its trash. Holders that do not get the record of the deletion get its notice. */
export function isDeletedByOwner(stored: StoredRecord | undefined): boolean {
  return stored !== undefined && isDeletion(stored.revokedBy?.notice ?? stored.record);
}

export function isUndeclaredByOwner(stored: StoredRecord | undefined): boolean {
  return (
    (stored?.revokedBy?.notice ?? stored?.record)?.undeclared === true && stored?.revokedBy?.notice.only === undefined
  );
}

function recordFacts(stored: StoredRecord): RecordFacts {
  const deletion = (stored.revokedBy?.notice ?? stored.record).trashed ? "trashed" : "deleted";
  return {
    deletion: isDeletedByOwner(stored) ? deletion : undefined,
    isRevoked: stored.isRevoked,
    hasUnknownRule: recordRules(stored.record) === undefined,
  };
}

export function conditionOf(facts: MirrorFacts): Condition {
  if (!facts.isUnreadable) return conditionOfReadable(facts);
  const step = reopeningStep("unreadable-state", facts.collection);
  return { state: "Closed", message: `this version cannot read its state, which a later one may have stored; ${step}` };
}

function conditionOfReadable(facts: MirrorFacts): Condition {
  const { hasEntry, conflict, failure, stored, peer, collection } = facts;
  const lifecycle = mirrorLifecycle(facts.state, stored === undefined ? {} : recordFacts(stored));
  const { reasons } = lifecycle;
  const parted = `its files are kept and hidden, because ${peer} is no longer a member or a peer, so its takedowns would not arrive; ${reopeningStep("parted", collection)}, adopt it, or delete them`;
  const removed =
    reasons[0] === "parted"
      ? ({ reason: "owner-left", message: parted } as const)
      : { message: "its files are kept; mirror it again, adopt it, or delete them" };
  if (!hasEntry) return { state: "Removed", ...removed };
  if (conflict !== undefined) return { state: "Conflict", message: conflict };
  if (failure !== undefined) return { state: "Waiting", message: `cannot apply the owner's record: ${failure}` };
  if (reasons[0] === "overtaken") {
    return {
      state: "Closed",
      reason: "new-owner",
      message: `its new owner hides more than the former one; ${reopeningStep("overtaken", collection)}`,
    };
  }
  const removal = removalOf(facts, lifecycle);
  if (removal !== undefined) return removal;
  if (reasons.includes("revoked")) {
    return {
      state: "Refused",
      reason: "revoked",
      message: `${peer} no longer lets this archive hold it; its files are kept and hidden; ${reopeningStep("revoked", collection)}, or delete them`,
    };
  }
  if (reasons.includes("unknown-rule")) {
    return {
      state: "Closed",
      reason: "unknown-rule",
      message: `${peer} uses a rule that this version does not know; ${reopeningStep("unknown-rule", collection)}`,
    };
  }
  return reasons[0] === "parted" ? { state: "Closed", reason: "owner-left", message: parted } : connectionOf(facts);
}

function removalOf({ stored, peer, collection }: MirrorFacts, lifecycle: Lifecycle): Condition | undefined {
  if (lifecycle.is === "deleted") {
    const remedy = `if that was a mistake, its administrator can run archive-node collection recover ${collection}`;
    return {
      state: "Closed",
      reason: lifecycle.isInOwnersTrash ? "trashed" : "deleted",
      message: `${peer} has deleted the collection, so this copy may be the last one; ${remedy}`,
    };
  }
  if (isUndeclaredByOwner(stored)) {
    return {
      state: "Closed",
      reason: "undeclared",
      message: `${peer} has removed the collection from its configuration; its files are kept and hidden until it is declared again`,
    };
  }
  return undefined;
}

function connectionOf({ contact, isApplied, getsFiles, stored, peer, collection }: MirrorFacts): Condition {
  switch (contact?.state) {
    case undefined:
      return { state: "Waiting" };
    case "stored":
    case "current":
    case "behind":
      if (!isApplied) return { state: "Waiting" };
      if (getsFiles || stored?.record.excerpt === true) return { state: "Following" };
      return {
        state: "Following",
        reason: "not-custodian",
        message: `the collection is private, so nothing more is copied unless ${peer} names this archive as a custodian`,
      };
    case "unreachable": {
      const { message } = new MirrorError("MIRROR_PEER_UNREACHABLE", { peer, reason: contact.reason });
      return { state: isApplied ? "OwnerUnreachable" : "Waiting", message };
    }
    case "unsupported":
      return {
        state: "Refused",
        reason: "unsupported",
        message: new MirrorError("MIRRORS_UNSUPPORTED", { peer }).message,
      };
    case "not-offered":
    case "revoked":
      return { state: "Refused", message: new MirrorError("NOT_OFFERED", { peer, collection }).message };
  }
}
