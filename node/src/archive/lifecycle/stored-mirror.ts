/** How the journal stores the state of a mirror, and which fields of that state close the mirror. Pure. */
import Type, { type Static } from "typebox";
import {
  CLOSED_RULES,
  type CollectionRules,
  CollectionRulesSchema,
} from "../../contract/collections/collection-rules.ts";
import type { RecordedId } from "../../contract/identity/present-id.ts";
import { MirrorStatusSchema } from "../../contract/reports/mirror-status.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { MarkSchema } from "../../protocol/record-lineage.ts";
import type { ClosingReason } from "./closing-reasons.ts";

const NodeId = Type.Unsafe<RecordedId<"state">>(Type.String());

const MirrorStateSchema = Type.Object({
  /** The owner's node id when the mirror was added. */
  owner: NodeId,
  /** The owner's new node id, if the owner has changed its identity since. */
  movedTo: Type.Optional(Type.String()),
  collection: Type.String(),
  /** The version of the owner's last collection record that this mirror has applied completely. */
  version: Type.Optional(Type.Integer()),
  /**
   * The version in which the owner last changed its rules or withdrawals, according to that record. A change of it sends the
   * state, and with it the signed record, to the newest backup.
   */
  rulesVersion: Type.Optional(Type.Integer()),
  /**
   * The marks of the records whose restrictions are in force here. While the owner's record does not know one of them, it may
   * have lost restrictions instead of ending them, so nothing opens without a person's consent.
   */
  marks: Type.Optional(Type.Array(MarkSchema)),
  feedHead: Type.Optional(Type.String()),
  /**
   * A checksum of the set of files that the collection has according to the owner's applied record (see `sumWith`). Comparing
   * it with the checksum of the files here shows whether the mirror is complete.
   */
  fileSum: Type.Optional(Type.Integer()),
  /** Set while the mirror still shows files that the owner has replaced by longer versions, which are not copied here yet. */
  isReplacing: Type.Optional(Type.Boolean()),
  /** The node id that signed the collection record which was last applied. Absent if that id is the one in the field `owner`. */
  signer: Type.Optional(Type.String()),
  /**
   * The owner's rules, plus the restrictions that the owner has lifted but the holder has not consented to lifting. Absent
   * until the owner's first collection record is applied.
   */
  rules: Type.Optional(CollectionRulesSchema),
  /**
   * The separate sets of rules that were merged into `rules`. A capture is shown only if every set allows it. Absent if `rules`
   * alone say the same. See `LayeredRules`.
   */
  layers: Type.Optional(Type.Array(CollectionRulesSchema)),
  /**
   * The holder's own restrictions, copied from the mirror's settings. With this copy they still apply when those settings are
   * removed, or have not reached a starting pod yet.
   */
  localRules: Type.Optional(CollectionRulesSchema),
  custodians: Type.Optional(Type.Array(NodeId)),
  holders: Type.Optional(Type.Array(NodeId)),
  enforcers: Type.Optional(Type.Array(Type.String())),
  /** The ids of the owner's changes that need the holder's consent, and that the holder has declined. */
  declined: Type.Optional(Type.Array(Type.String())),
  /** The node ids of the archives that crawl into the owner's collection in a campaign. Set only if this archive is one of them. */
  contributors: Type.Optional(Type.Array(NodeId)),
  copies: MirrorStatusSchema.properties.copies,
  /** The files are divided among the holders, so this mirror copies only its share. Copied from the mirror's settings. */
  isDivided: Type.Optional(Type.Boolean()),
  /** The mirror's latest settings switch off its full-text index. This copy still applies if those settings are removed. */
  isTextOff: Type.Optional(Type.Boolean()),
  /** How the mirror appears on this archive's own web pages. Copied from the mirror's latest settings. */
  show: Type.Optional(Type.Enum(["Listed", "Unlisted", "Hidden"])),
  /**
   * Whether this is an index-only mirror. Copied from the mirror's settings when the owner's first collection record arrived,
   * and fixed from then on.
   */
  isIndexOnly: Type.Optional(Type.Boolean()),
  /**
   * Set while the mirror applies a large batch of the owner's withdrawals. The mirror is closed meanwhile, so that the files
   * which are not removed yet cannot be read.
   */
  isHiding: Type.Optional(Type.Boolean()),
  /** Set if the owner has erased the collection, according to its collection record that was last applied here. */
  isDeleted: Type.Optional(Type.Boolean()),
  /** The version of the owner's last applied collection record in which the collection was neither erased nor in the trash. */
  liveVersion: Type.Optional(Type.Integer()),
  /**
   * Set while the owner has the collection in its trash. Keeps the rules and custodians that the holder had accepted before,
   * with all later restrictions. If the owner restores the collection, the mirror can reopen with these.
   */
  beforeTrash: Type.Optional(
    Type.Object({
      owner: NodeId,
      rules: CollectionRulesSchema,
      layers: Type.Optional(Type.Array(CollectionRulesSchema)),
      custodians: Type.Array(NodeId),
      /** When the mirror learnt that the owner had moved the collection into the trash, by this archive's clock. */
      sinceMs: Type.Number(),
      /** The version of the owner's last collection record that had the collection in the trash. */
      version: Type.Integer(),
    }),
  ),
  /**
   * Set if the collection has a new owner whose rules hide more, and the holder has not consented to following that owner. The
   * mirror is closed meanwhile.
   */
  isOvertaken: Type.Optional(Type.Boolean()),
  /**
   * The archive that has adopted the collection after the loss of its owner, and its name for the collection. Set from when an
   * administrator here confirms the adoption until the mirror follows the new owner. That archive may copy all files.
   */
  adopter: Type.Optional(Type.Object({ owner: Type.String(), collection: Type.String() })),
  /**
   * Set after an adoption, because the new owner's rules may lack restrictions of the former owner. While it is set, the
   * consent that the mirror's settings give in advance does not apply. It is cleared when no change waits for an
   * administrator's decision any more.
   */
  needsReview: Type.Optional(Type.Boolean()),
  ownFilesIn: Type.Optional(Type.String()),
  // These five fields are the stored form of `transition` and `ownerTie` in `MirrorState`. They are stored as separate fields
  // because read replicas that run an earlier release understand only this form.
  takingOver: Type.Optional(CollectionRulesSchema),
  isHandingOver: Type.Optional(Type.Boolean()),
  isAdopted: Type.Optional(Type.Boolean()),
  isOfMember: Type.Optional(Type.Boolean()),
  isParted: Type.Optional(Type.Boolean()),
});
type StoredState = Readonly<Static<typeof MirrorStateSchema>>;

/** A collection of this archive is turning into a mirror, or a mirror into such a collection. */
type Transition =
  /**
   * A collection of this archive is becoming a mirror of another archive's collection, and still has files that the other
   * archive lacks. `rules` are the rules that the collection had before.
   */
  | { readonly type: "taking-over"; readonly rules: CollectionRules }
  /** This archive has handed the collection over, and no record of the new owner is applied yet. */
  | { readonly type: "handing-over" }
  /** The mirror has become a collection of this archive. */
  | { readonly type: "adopted" };

/**
 * Whether this archive is still connected to a mirror's owner, if that owner is or was in a group with it.
 *
 * - `partner`: the owner is still a member or a peer.
 * - `parted`: the owner is neither, so its new restrictions would not arrive. The mirror is closed.
 * - `unchecked`: a new owner has replaced a `parted` one. The mirror stays closed until the connection to it is known.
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
/**
 * Used in place of a stored mirror state that fails validation, as when a newer release has written it. Its rules hide
 * everything. Its owner and collection exist nowhere, but have a valid form, because requests to other holders name them.
 */
const UNREADABLE: MirrorState = { owner: "0".repeat(64), collection: "unknown", rules: CLOSED_RULES };

/**
 * Whether the state belongs to a collection that is still a mirror. The existence of a state does not prove that, because the
 * state is kept when this archive becomes the collection's owner.
 */
export function isMirror(
  state: MirrorState | undefined,
): state is MirrorState & { readonly transition?: Exclude<Transition, { type: "adopted" }> } {
  return state !== undefined && state.transition?.type !== "adopted";
}

/** Such a state must not be changed and stored, because the placeholder would replace what an upgrade can still read. */
export const isUnreadable = (state: MirrorState | undefined): boolean => state === UNREADABLE;

export const decodeMirror = (value: unknown): MirrorState => (isState(value) ? fromStored(value) : UNREADABLE);

/**
 * Whether the owner has moved the mirrored collection into its trash or erased it, according to the mirror's state.
 * `beforeTrash` alone does not prove the trash: the field stays set after the owner has restored the collection, while that
 * change waits for the holder's consent. So it counts only until a later collection record is applied.
 */
export function ownersDeletion(state: MirrorState): "trashed" | "deleted" | undefined {
  const { isDeleted, beforeTrash, owner, version = 0 } = state;
  if (isDeleted === true) return "deleted";
  return beforeTrash?.owner === owner && version <= beforeTrash.version ? "trashed" : undefined;
}

/**
 * The reasons for which a mirror is closed, according to its stored state. A new owner with stricter rules (`overtaken`) and a
 * lost connection to the owner (`parted`) are listed first, because an administrator must act on them.
 */
export function mirrorReasons(state: MirrorState | undefined): readonly ClosingReason[] {
  if (isUnreadable(state)) return ["unreadable-state"];
  const reasons: ClosingReason[] = [];
  if (state?.isOvertaken === true) reasons.push("overtaken");
  if (hasPartedOwner(state)) reasons.push("parted");
  if (state?.transition?.type === "taking-over") reasons.push("taking-over");
  if (state?.isHiding === true) reasons.push("hiding");
  if (state?.rules === undefined) reasons.push("no-record");
  return reasons;
}
