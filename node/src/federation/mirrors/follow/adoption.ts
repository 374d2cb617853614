/** Decides whether the collection of a mirror is orphaned. Adopting it lets the holder's staff read all of it. Pure. */
import { isPeerError, PeerError } from "../../../platform/outgoing/errors.ts";
import { isRefusedAsOwn } from "../../peers/route-failures.ts";
import { RecordError } from "../records/errors.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { MirrorError } from "./errors.ts";
import { isDeletedByOwner, isUndeclaredByOwner } from "./mirror-condition.ts";

/** `distrusted`: this archive has blocked or removed the owner, and so has not asked it. */
export type OwnerContact = "responds" | "not-offered" | "refuses" | "silent" | "distrusted";

export interface AdoptionFacts {
  readonly contact: OwnerContact;
  readonly stored: StoredRecord | undefined;
  /** Whether the mirror hides anything, or did before its owner closed it. */
  readonly isRestricted: boolean;
}

const REMEDY = "ask its administrator first; if its key was stolen, or it is lost for good, block it and try again";

/** What a failed request for the record says about the owner. */
export function contactAfter(error: unknown): OwnerContact {
  if (isPeerError(error, ["NOT_TRUSTED"])) return "distrusted";
  // An archive that was restored without its key reaches itself at the former owner's address.
  if (error instanceof PeerError && error.code === "NOT_ADMITTED") return isRefusedAsOwn(error) ? "silent" : "refuses";
  return error instanceof RecordError || isPeerError(error, ["TOO_MANY", "VERSION_UNSUPPORTED"])
    ? "responds"
    : "silent";
}

/** An owner that responds has given the collection up only if it has erased it, or no longer offers a public one. */
export function adoptionRefusal(name: string, { contact, stored, isRestricted }: AdoptionFacts): Error | undefined {
  if (contact === "distrusted") return undefined;
  const refusal = (cause: string): Error => new MirrorError("NOT_ADOPTABLE", { name, reason: `${cause}; ${REMEDY}` });
  if ((stored?.revokedBy?.notice ?? stored?.record)?.trashed) return refusal("its owner can restore it from the trash");
  if (isDeletedByOwner(stored)) return undefined;
  // A removed declaration is like a collection that is no longer offered, although its closing is signed.
  const isUndeclared = isUndeclaredByOwner(stored);
  if (contact === "responds" && !isUndeclared) return new MirrorError("OWNER_REACHABLE", { name });
  if (contact === "refuses" || (contact !== "silent" && isRestricted)) {
    return refusal("its owner still responds, and no longer admits this archive");
  }
  return stored?.isRevoked === true && !isUndeclared
    ? refusal("its owner has ended this archive's right to hold it")
    : undefined;
}
