/** How the journal stores the state of a mirror, and which of its members close the mirror. Pure. */
import Type, { type Static } from "typebox";
import { CLOSED_RULES, type CollectionRules, CollectionRulesSchema } from "../../contract/collection-rules.ts";
import { MirrorStatusSchema } from "../../contract/mirror-status.ts";
import type { RecordedId } from "../../contract/present-id.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { ClosingReason } from "./closing-reasons.ts";

const NodeId = Type.Unsafe<RecordedId<"state">>(Type.String());

const MirrorStateSchema = Type.Object({
  /** The owner's node id when the mirror was added. */
  owner: NodeId,
  /** Its node id since it changed its identity. */
  movedTo: Type.Optional(Type.String()),
  collection: Type.String(),
  /** Of the record that is completely applied. */
  version: Type.Optional(Type.Integer()),
  feedHead: Type.Optional(Type.String()),
  /** Of the files that it lists as current. See `sumWith`. */
  fileSum: Type.Optional(Type.Integer()),
  /** It shows files that the owner has replaced, because it lacks the longer ones. */
  isReplacing: Type.Optional(Type.Boolean()),
  /** The node id that signed it, unless that is `owner`. */
  signer: Type.Optional(Type.String()),
  /** The owner's rules, and earlier ones that it lifted without consent. Absent before the first record. */
  rules: Type.Optional(CollectionRulesSchema),
  /** See `LayeredRules`. */
  layers: Type.Optional(Type.Array(CollectionRulesSchema)),
  /** Those of the entry. They still apply when it is gone, or has not reached a starting pod yet. */
  localRules: Type.Optional(CollectionRulesSchema),
  custodians: Type.Optional(Type.Array(NodeId)),
  holders: Type.Optional(Type.Array(NodeId)),
  enforcers: Type.Optional(Type.Array(Type.String())),
  /** The ids of the pending changes that the holder has declined. */
  declined: Type.Optional(Type.Array(Type.String())),
  /** See `MirrorOrigin`. */
  contributors: Type.Optional(Type.Array(NodeId)),
  copies: MirrorStatusSchema.properties.copies,
  /** As in the entry. */
  isDivided: Type.Optional(Type.Boolean()),
  /** The last entry has switched off the full text. */
  isTextOff: Type.Optional(Type.Boolean()),
  /** As in the last entry. */
  show: Type.Optional(Type.Enum(["Listed", "Unlisted", "Hidden"])),
  /** As in the entry when the first record arrived. */
  isIndexOnly: Type.Optional(Type.Boolean()),
  /** Closes the collection while many withdrawals are applied. */
  isHiding: Type.Optional(Type.Boolean()),
  /** The record that is applied is that of a deletion. */
  isDeleted: Type.Optional(Type.Boolean()),
  /** The version of the last applied record in which the collection was neither deleted nor in the trash. */
  liveVersion: Type.Optional(Type.Integer()),
  /** The accepted terms and all later restrictions, while the mirror is closed because its owner trashed the collection. */
  beforeTrash: Type.Optional(
    Type.Object({
      owner: NodeId,
      rules: CollectionRulesSchema,
      layers: Type.Optional(Type.Array(CollectionRulesSchema)),
      custodians: Type.Array(NodeId),
      /** By this archive's clock. */
      sinceMs: Type.Number(),
      /** The last one in which it was in the trash. */
      version: Type.Integer(),
    }),
  ),
  /** Closes the collection: a new owner hides more, and the holder has not consented to following it. */
  isOvertaken: Type.Optional(Type.Boolean()),
  /** The adoption that an administrator has confirmed, until the mirror follows it. The adopter may copy all files. */
  adopter: Type.Optional(Type.Object({ owner: Type.String(), collection: Type.String() })),
  /** Its new owner may lack its restrictions. No consent in advance applies until nothing waits for consent. */
  needsReview: Type.Optional(Type.Boolean()),
  ownFilesIn: Type.Optional(Type.String()),
  // The stored form of `Transition` and `OwnerTie`, which read replicas of all releases understand.
  takingOver: Type.Optional(CollectionRulesSchema),
  isHandingOver: Type.Optional(Type.Boolean()),
  isAdopted: Type.Optional(Type.Boolean()),
  isOfMember: Type.Optional(Type.Boolean()),
  isParted: Type.Optional(Type.Boolean()),
});
type StoredState = Readonly<Static<typeof MirrorStateSchema>>;

/** A change between a collection of this archive and a mirror. */
type Transition =
  /** Until the files that the owner lacks have left the local collection, which had these rules. */
  | { readonly type: "taking-over"; readonly rules: CollectionRules }
  /** This archive has handed the collection over, and no record of the new owner is applied yet. */
  | { readonly type: "handing-over" }
  /** It is a collection of this archive now. */
  | { readonly type: "adopted" };

/**
 * For an owner that is or was in a group with this archive. `parted`: it is no longer a member or a peer, so its
 * restrictions would not arrive. `unchecked`: it has succeeded such an owner.
 */
export type OwnerTie = "partner" | "parted" | "unchecked";

export type MirrorState = Omit<
  StoredState,
  "takingOver" | "isHandingOver" | "isAdopted" | "isOfMember" | "isParted"
> & {
  readonly transition?: Transition;
  readonly ownerTie?: OwnerTie;
};

export const hasPartedOwner = (state: MirrorState | undefined): boolean => (state?.ownerTie ?? "partner") !== "partner";

function fromStored({
  takingOver,
  isHandingOver,
  isAdopted,
  isOfMember,
  isParted,
  ...state
}: StoredState): MirrorState {
  return {
    ...state,
    ...(isHandingOver && { transition: { type: "handing-over" } }),
    ...(takingOver && { transition: { type: "taking-over", rules: takingOver } }),
    ...(isAdopted && { transition: { type: "adopted" } }),
    ...(isOfMember && { ownerTie: "partner" }),
    ...(isParted && { ownerTie: isOfMember ? "parted" : "unchecked" }),
  };
}

export function encodeMirror({ transition, ownerTie, ...state }: MirrorState): StoredState {
  return {
    ...state,
    ...(transition?.type === "handing-over" && { isHandingOver: true }),
    ...(transition?.type === "taking-over" && { takingOver: transition.rules }),
    ...(transition?.type === "adopted" && { isAdopted: true }),
    ...(ownerTie && ownerTie !== "unchecked" && { isOfMember: true }),
    ...(ownerTie && ownerTie !== "partner" && { isParted: true }),
  };
}

const isState = lazyValidator(MirrorStateSchema);
/** Stands for a state that a newer version has written. */
const UNREADABLE: MirrorState = { owner: "0".repeat(64), collection: "", rules: CLOSED_RULES };

/** The state of an adopted mirror stays, but its collection belongs to this archive. */
export function isMirror(
  state: MirrorState | undefined,
): state is MirrorState & { readonly transition?: Exclude<Transition, { type: "adopted" }> } {
  return state !== undefined && state.transition?.type !== "adopted";
}

export const decodeMirror = (value: unknown): MirrorState => (isState(value) ? fromStored(value) : UNREADABLE);

/**
 * How the owner has deleted the collection, as far as the mirror's state tells. `beforeTrash` outlasts the trash while the
 * return waits for consent, so it counts only until a later record is applied.
 */
export function ownersDeletion(state: MirrorState): "trashed" | "deleted" | undefined {
  const { isDeleted, beforeTrash, owner, version = 0 } = state;
  if (isDeleted === true) return "deleted";
  return beforeTrash?.owner === owner && version <= beforeTrash.version ? "trashed" : undefined;
}

/** Why a mirror is closed, as far as its state tells. `overtaken` and `parted` come first, because they need a person. */
export function mirrorReasons(state: MirrorState | undefined): readonly ClosingReason[] {
  if (state === UNREADABLE) return ["unreadable-state"];
  const reasons: ClosingReason[] = [];
  if (state?.isOvertaken === true) reasons.push("overtaken");
  if (hasPartedOwner(state)) reasons.push("parted");
  if (state?.transition?.type === "taking-over") reasons.push("taking-over");
  if (state?.isHiding === true) reasons.push("hiding");
  if (state?.rules === undefined) reasons.push("no-record");
  return reasons;
}
