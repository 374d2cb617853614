/** Derives a collection's role, lifecycle and change of owner from what is stored about it. Pure. */
import { areClosed } from "../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import type { HandoverState } from "../collections/collection-handovers.ts";
import type { ClosingReason } from "./closing-reasons.ts";
import { isMirror, type MirrorState, mirrorReasons, ownersDeletion } from "./stored-mirror.ts";

export const TRASH_DAYS = 30;

/**
 * Every state has `reasons`, because a deletion does not end them: a closed collection is still closed when it returns
 * from the trash. The list is empty for `open`, and never for `closed`.
 */
export type Lifecycle = { readonly reasons: readonly ClosingReason[] } & (
  | { readonly is: "open" } // grants no access by itself
  | { readonly is: "closed" }
  | { readonly is: "trashed"; readonly keptAtLeastUntil: Date }
  | { readonly is: "deleted"; readonly isInOwnersTrash: boolean } // by its owner; the holder still has the files
  | { readonly is: "erased" }
  | { readonly is: "absent" } // no entry has the name, although files may
);

/** A change of owner in progress. Both members can be set, because a former owner can take its collection back. */
interface Handover {
  /** Set while this archive offers its collection to another. Signing the offer turns the collection into a mirror here. */
  readonly giving: "offered" | "signed" | undefined;
  /**
   * Set once an administrator has accepted the owner's offer: the name that the mirror will get as this archive's
   * collection.
   */
  readonly takingAs: string | undefined;
}

export interface CollectionState {
  readonly role: "owner" | "holder";
  readonly lifecycle: Lifecycle;
  readonly handover?: Handover;
}

export interface StoredCollection {
  /** The entry that applies. A collection that is trashed or erased has none. */
  readonly entry: CollectionConfig | undefined;
  /** Whether the journal has a deletion in place of the entry. */
  readonly hasTombstone: boolean;
  /** When the collection went into the trash, while it is there. RFC 3339. */
  readonly trashedAt: string | undefined;
  /** See `ClosingMarks`. */
  readonly marks: readonly ClosingReason[];
  readonly mirror: MirrorState | undefined;
  readonly handover: HandoverState;
}

/** What a record of the owner says about a mirror. */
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
 * Derives the lifecycle from the journal alone, so read replicas get the same result. For a mirror, it reflects the owner's
 * record that is applied, which may not be the newest.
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
 * Derives the lifecycle of a mirror from its state and a record of its owner. The mirror's status passes the newest record,
 * which can say more than the one that is applied.
 */
export function mirrorLifecycle(state: MirrorState | undefined, record: RecordFacts): Lifecycle {
  const reasons = [...mirrorReasons(state)];
  if (record.isRevoked === true) reasons.push("revoked");
  if (record.hasUnknownRule === true) reasons.push("unknown-rule");
  // A deletion by the former owner says nothing about the collection of the new one.
  if (record.deletion === undefined || reasons.includes("overtaken")) return closedFor(reasons);
  return { is: "deleted", isInOwnersTrash: record.deletion === "trashed", reasons };
}

/** @returns `NaN` if the time cannot be read */
export const trashExpiryMs = (trashedAt: string): number => Date.parse(trashedAt) + TRASH_DAYS * DAY_MS;

function closedFor(reasons: readonly ClosingReason[]): Lifecycle {
  return reasons.length === 0 ? { is: "open", reasons } : { is: "closed", reasons };
}
