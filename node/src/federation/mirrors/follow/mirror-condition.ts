/** Derives the state of a mirror, and what to tell its administrator. Pure. */
import type { Closure } from "../../../archive/collections/mirror-states.ts";
import type { MirrorStatus } from "../../../contract/mirror-status.ts";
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
  readonly closure?: Closure | undefined;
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

const deletionOf = (stored: StoredRecord | undefined): "trashed" | "deleted" =>
  (stored?.revokedBy?.notice ?? stored?.record)?.trashed ? "trashed" : "deleted";

export function conditionOf(facts: MirrorFacts): Condition {
  const { hasEntry, conflict, failure, stored, peer } = facts;
  const parted = `its files are kept and hidden, because ${peer} is no longer a member or a peer, so its takedowns would not arrive; add each other as peers, adopt it, or delete them`;
  const removed =
    facts.closure === "parted"
      ? ({ reason: "owner-left", message: parted } as const)
      : { message: "its files are kept; mirror it again, adopt it, or delete them" };
  if (!hasEntry) return { state: "Removed", ...removed };
  if (conflict !== undefined) return { state: "Conflict", message: conflict };
  if (failure !== undefined) return { state: "Waiting", message: `cannot apply the owner's record: ${failure}` };
  if (facts.closure === "overtaken") {
    return {
      state: "Closed",
      reason: "new-owner",
      message: "its new owner hides more than the former one; consent to following it",
    };
  }
  if (isDeletedByOwner(stored)) {
    const remedy = `if that was a mistake, its administrator can run archive-node collection recover ${facts.collection}`;
    return {
      state: "Closed",
      reason: deletionOf(stored),
      message: `${peer} has deleted the collection, so this copy may be the last one; ${remedy}`,
    };
  }
  if (stored?.isRevoked === true) {
    return {
      state: "Refused",
      reason: "revoked",
      message: `${peer} no longer lets this archive hold it; its files are kept and hidden`,
    };
  }
  if (stored !== undefined && recordRules(stored.record) === undefined) {
    return {
      state: "Closed",
      reason: "unknown-rule",
      message: `${peer} uses a rule that this version does not know; upgrade this archive`,
    };
  }
  return facts.closure === "parted" ? { state: "Closed", reason: "owner-left", message: parted } : connectionOf(facts);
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
