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
  /** The owner's new node id, if the owner has changed its identity since. */
  movedTo: Type.Optional(Type.String()),
  collection: Type.String(),
  /** The version of the owner's record that is completely applied. */
  version: Type.Optional(Type.Integer()),
  feedHead: Type.Optional(Type.String()),
  /** A checksum of the files that this record lists as current. See `sumWith`. */
  fileSum: Type.Optional(Type.Integer()),
  /** The mirror still shows files that the owner has replaced, because it lacks their longer versions. */
  isReplacing: Type.Optional(Type.Boolean()),
  /** The node id that signed the applied record, unless that is `owner`. */
  signer: Type.Optional(Type.String()),
  /**
   * The owner's rules, plus the restrictions that the owner has lifted but the holder has not consented to lifting. Absent
   * before the first record.
   */
  rules: Type.Optional(CollectionRulesSchema),
  /** See `LayeredRules`. */
  layers: Type.Optional(Type.Array(CollectionRulesSchema)),
  /**
   * The holder's own restrictions, copied from the mirror's entry. They still apply when the entry is gone, or has not
   * reached a starting pod yet.
   */
  localRules: Type.Optional(CollectionRulesSchema),
  custodians: Type.Optional(Type.Array(NodeId)),
  holders: Type.Optional(Type.Array(NodeId)),
  enforcers: Type.Optional(Type.Array(Type.String())),
  /** The ids of the pending changes that the holder has declined. */
  declined: Type.Optional(Type.Array(Type.String())),
  /** See `MirrorOrigin`. */
  contributors: Type.Optional(Type.Array(NodeId)),
  copies: MirrorStatusSchema.properties.copies,
  /** Copied from the mirror's entry. */
  isDivided: Type.Optional(Type.Boolean()),
  /** The mirror's last entry has switched off the full text. */
  isTextOff: Type.Optional(Type.Boolean()),
  /** Copied from the mirror's last entry. */
  show: Type.Optional(Type.Enum(["Listed", "Unlisted", "Hidden"])),
  /** Copied from the mirror's entry when the first record arrived. */
  isIndexOnly: Type.Optional(Type.Boolean()),
  /** Closes the collection while many withdrawals are applied. */
  isHiding: Type.Optional(Type.Boolean()),
  /** The applied record says that the owner has erased the collection. */
  isDeleted: Type.Optional(Type.Boolean()),
  /** The version of the last applied record in which the collection was neither deleted nor in the trash. */
  liveVersion: Type.Optional(Type.Integer()),
  /**
   * Set while the owner has the collection in its trash. Keeps the terms that the holder had accepted, with all later
   * restrictions, so that the mirror can reopen under them.
   */
  beforeTrash: Type.Optional(
    Type.Object({
      owner: NodeId,
      rules: CollectionRulesSchema,
      layers: Type.Optional(Type.Array(CollectionRulesSchema)),
      custodians: Type.Array(NodeId),
      /** When the mirror learnt of the deletion, by this archive's clock. */
      sinceMs: Type.Number(),
      /** The version of the last record that had the collection in the trash. */
      version: Type.Integer(),
    }),
  ),
  /** Closes the collection: a new owner hides more, and the holder has not consented to following it. */
  isOvertaken: Type.Optional(Type.Boolean()),
  /** The adoption that an administrator has confirmed, until the mirror follows it. The adopter may copy all files. */
  adopter: Type.Optional(Type.Object({ owner: Type.String(), collection: Type.String() })),
  /**
   * The new owner may lack restrictions of the former one. So no consent in advance applies until an administrator has
   * decided on every pending change.
   */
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

/** A collection of this archive is turning into a mirror, or a mirror into such a collection. */
type Transition =
  /** A local collection is becoming the mirror, and still has files that the owner lacks. `rules` are its former rules. */
  | { readonly type: "taking-over"; readonly rules: CollectionRules }
  /** This archive has handed the collection over, and no record of the new owner is applied yet. */
  | { readonly type: "handing-over" }
  /** The mirror has become a collection of this archive. */
  | { readonly type: "adopted" };

/**
 * How this archive is connected to an owner that is or was in a group with it. `partner`: the owner is still a member or a
 * peer. `parted`: it is neither, so its restrictions would not arrive. `unchecked`: it has taken over from such an owner.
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

/**
 * Whether the state is that of a present mirror. An adopted mirror keeps its state, although the collection is now this
 * archive's own.
 */
export function isMirror(
  state: MirrorState | undefined,
): state is MirrorState & { readonly transition?: Exclude<Transition, { type: "adopted" }> } {
  return state !== undefined && state.transition?.type !== "adopted";
}

export const decodeMirror = (value: unknown): MirrorState => (isState(value) ? fromStored(value) : UNREADABLE);

/**
 * Whether the owner has trashed or erased the collection, as far as the mirror's state tells. `beforeTrash` stays set while
 * a return from the trash waits for consent, so it means "trashed" only until a later record is applied.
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
