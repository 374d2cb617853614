/**
 * Derives from what is stored about a collection whether this archive is its owner or a holder, whether it is open, closed or
 * deleted, and whether a handover is in progress. Pure.
 */
import { areClosed } from "../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import type { ClosingReason } from "./closing-reasons.ts";
import type { HandoverState } from "./stored-handovers.ts";
import { isMirror, type MirrorState, mirrorReasons, ownersDeletion } from "./stored-mirror.ts";

export const TRASH_DAYS = 30;

/**
 * Whether a collection is open, closed or deleted. `reasons` says why it is closed: the list is empty for `open`, and never
 * empty for `closed`. The other states have the list too, because a closed collection that is moved into the trash is still
 * closed when it returns.
 */
export type Lifecycle = { readonly reasons: readonly ClosingReason[] } & (
  | { readonly is: "open" } // not closed; its rules still decide who may read it
  | { readonly is: "closed" }
  | { readonly is: "trashed"; readonly keptAtLeastUntil: Date }
  | { readonly is: "deleted"; readonly isInOwnersTrash: boolean } // a mirror that its owner deleted; the files are still here
  | { readonly is: "erased" }
  | { readonly is: "absent" } // no collection has this name, although stored files may still be listed under it
);

/**
 * A change of owner in progress. Both fields can be set at once, because an archive that has given its collection away can
 * accept an offer to take it back.
 */
interface Handover {
  /**
   * Set while this archive hands its collection over to another. `offered`: the offer is not signed yet, and this archive is
   * still the owner. `signed`: the offer is signed, which turns the collection into a mirror here.
   */
  readonly giving: "offered" | "signed" | undefined;
  /**
   * Set once an administrator here has accepted the owner's offer to hand the mirrored collection over: the name that the
   * collection will have when this archive owns it.
   */
  readonly takingAs: string | undefined;
}

export interface CollectionState {
  readonly role: "owner" | "holder";
  readonly lifecycle: Lifecycle;
  readonly handover?: Handover;
}

export interface StoredCollection {
  /** The collection's current settings. `undefined` for a collection that is in the trash, is erased or never existed. */
  readonly entry: CollectionConfig | undefined;
  /** Whether the journal has a marker that the collection was erased, in place of its settings. */
  readonly hasTombstone: boolean;
  /** When the collection went into the trash, while it is there. RFC 3339. */
  readonly trashedAt: string | undefined;
  /** The reasons for which the collection is closed because its latest rules may be lost. See `ClosingMarks`. */
  readonly marks: readonly ClosingReason[];
  readonly mirror: MirrorState | undefined;
  readonly handover: HandoverState;
}

/**
 * What a collection record from a mirror's owner says: whether the owner has deleted the collection, has ended this archive's
 * permission to hold it, or uses a rule that this release does not know.
 */
export interface RecordFacts {
  readonly deletion?: "trashed" | "deleted" | undefined;
  readonly isRevoked?: boolean;
  readonly hasUnknownRule?: boolean;
}

export function describeCollection(stored: StoredCollection): CollectionState {
  const { offer, accepted } = stored.handover;
  const handover: Handover = { giving: offer && (offer.signed ? "signed" : "offered"), takingAs: accepted?.as };
  return {
    role: stored.entry?.mirror === undefined ? "owner" : "holder",
    lifecycle: collectionLifecycle(stored),
    ...((offer ?? accepted) && { handover }),
  };
}

/**
 * Says whether a collection is open, closed or deleted. Uses only data from the journal, so read replicas get the same result.
 * For a mirror, the result follows the owner's collection record that was last applied here, although a newer one may have
 * arrived.
 */
export function collectionLifecycle(stored: Omit<StoredCollection, "handover">): Lifecycle {
  const { entry, hasTombstone, trashedAt, marks, mirror } = stored;
  if (trashedAt !== undefined)
    return { is: "trashed", keptAtLeastUntil: new Date(trashExpiryMs(trashedAt)), reasons: marks };
  if (hasTombstone) return { is: "erased", reasons: marks };
  if (entry === undefined) return { is: "absent", reasons: marks };
  const ofMirror = isMirror(mirror) ? mirrorLifecycle(mirror, { deletion: ownersDeletion(mirror) }) : undefined;
  const reasons = [...marks, ...(ofMirror?.reasons ?? [])];
  if (ofMirror !== undefined && ofMirror.is !== "open") return { ...ofMirror, reasons };
  return closedFor(areClosed(entry) ? [...reasons, "unknown"] : reasons);
}

/**
 * Says whether a mirror is open, closed or deleted by its owner, from its stored state and a collection record of the owner.
 * The code that reports a mirror's status passes the newest record that has arrived. That record may not be applied yet, and so
 * can tell of a deletion, for example, that the stored state lacks.
 */
export function mirrorLifecycle(state: MirrorState | undefined, record: RecordFacts): Lifecycle {
  const reasons = [...mirrorReasons(state)];
  if (record.isRevoked === true) reasons.push("revoked");
  if (record.hasUnknownRule === true) reasons.push("unknown-rule");
  // `overtaken` means that the collection has a new owner, while this record is from the former one. A deletion in the record
  // is then ignored, because the collection lives on at the new owner.
  if (record.deletion === undefined || reasons.includes("overtaken")) return closedFor(reasons);
  return { is: "deleted", isInOwnersTrash: record.deletion === "trashed", reasons };
}

/** When a collection's time in the trash ends, in epoch milliseconds. `NaN` if `trashedAt` is not a valid time. */
export const trashExpiryMs = (trashedAt: string): number => Date.parse(trashedAt) + TRASH_DAYS * DAY_MS;

function closedFor(reasons: readonly ClosingReason[]): Lifecycle {
  return reasons.length === 0 ? { is: "open", reasons } : { is: "closed", reasons };
}
