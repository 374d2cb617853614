/** Decides what the holder of a mirror does next, and which records it watches. Pure. */
import { isMirror, type MirrorState, type OwnerTie } from "../../../archive/lifecycle/stored-mirror.ts";
import { literalId, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { MirrorShow } from "../../../contract/settings/collections.ts";
import {
  CONSENT_KINDS,
  type ConsentKind,
  localRulesOf,
  type MirrorSetting,
} from "../../../contract/settings/mirrors.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { refOf, type StateChange } from "./apply-record.ts";
import { type Binding, follows } from "./binding.ts";
import { unknownMarks } from "./consent.ts";
import { MirrorError } from "./errors.ts";

export interface ObservedMirror {
  /** `forbidden`: it is a user's, and the trust document allows none. */
  readonly entry: { readonly setting: MirrorSetting; readonly binding: Binding } | "forbidden" | undefined;
  readonly state: MirrorState | undefined;
  /** The record that the state names. */
  readonly stored: StoredRecord | undefined;
  /** Whether a peer has confirmed the record that the entry names. */
  readonly isConfirmed: boolean;
  /** The one that the state names. `hasCampaign`: this archive has accepted a campaign of it. */
  readonly owner: { readonly isMember: boolean; readonly isPartner: boolean; readonly hasCampaign: boolean };
  /** Present if a group has placed a copy under this name. */
  readonly placed: { readonly owner: string; readonly show: MirrorShow | undefined } | undefined;
  readonly newOwner: CollectionRef | undefined;
  /** The new owner, if its adoption is confirmed and complete. */
  readonly adopter?: CollectionRef | undefined;
  readonly self: PresentNodeId;
  readonly presentId: PresentId;
}

export type MirrorAction =
  /** Creates the closed collection of an entry whose name is free. */
  | { readonly type: "claim"; readonly state: MirrorState }
  | { readonly type: "take-over"; readonly ref: CollectionRef }
  | { readonly type: "follow-adopter"; readonly ref: CollectionRef }
  /** Frees the name of a mirror that has neither an entry nor files. */
  | { readonly type: "forget"; readonly ref: CollectionRef }
  /** Stores the change, and applies the record with the consents that were given in advance. */
  | {
      readonly type: "update";
      readonly change: StateChange;
      readonly stored: StoredRecord | undefined;
      readonly accepted: ReadonlySet<ConsentKind>;
    };

/** `kept`: of files without an entry in effect, to which the owner's restrictions still apply. */
export const WATCH_KINDS = ["entry", "kept", "newOwner"] as const;
export type WatchKind = (typeof WATCH_KINDS)[number];

export interface HolderPlan {
  /** None depends on the success of another. */
  readonly actions: readonly MirrorAction[];
  readonly watches: Readonly<Record<WatchKind, CollectionRef | undefined>>;
  /** Why the entry has no effect. */
  readonly conflict: MirrorError | undefined;
}

export function planMirror(observed: ObservedMirror): HolderPlan {
  const { entry, newOwner, isConfirmed } = observed;
  const { setting, binding } =
    entry === "forbidden" ? { setting: undefined, binding: new MirrorError("MIRROR_FORBIDDEN", {}) } : (entry ?? {});
  const state = isMirror(observed.state) ? observed.state : undefined;
  const actions = state === undefined ? [] : [actionFor(state, setting, observed), ...followingOf(observed, binding)];
  const named = setting && { owner: setting.peer, collection: setting.collection };
  if (setting && binding === "free") actions.push({ type: "claim", state: firstStateOf(setting) });
  if (named && binding === "take-over" && isConfirmed) actions.push({ type: "take-over", ref: named });
  const conflict = binding instanceof MirrorError ? binding : undefined;
  return { actions, conflict, watches: watchesOf(state, binding, named, newOwner) };
}

/** A declared mirror changes its owner by a take-over. */
const followingOf = ({ adopter }: ObservedMirror, binding: Binding | undefined): readonly MirrorAction[] =>
  adopter === undefined || binding === "take-over" ? [] : [{ type: "follow-adopter", ref: adopter }];

function watchesOf(
  state: MirrorState | undefined,
  binding: Binding | undefined,
  named: CollectionRef | undefined,
  expected: CollectionRef | undefined,
): HolderPlan["watches"] {
  const [kept, newOwner] = state?.version === undefined ? [] : [refOf(state), expected];
  if (binding === "bound") return { entry: state && refOf(state), kept: undefined, newOwner };
  return { entry: binding === "take-over" ? named : undefined, kept, newOwner };
}

function firstStateOf({ peer, collection, indexOnly, fullText, placed }: MirrorSetting): MirrorState {
  return {
    owner: literalId(peer),
    collection,
    ...(indexOnly && { isIndexOnly: true }),
    ...(fullText === false && { isTextOff: true }),
    ...(placed && { show: placed.show }),
  };
}

function actionFor(state: MirrorState, entered: MirrorSetting | undefined, observed: ObservedMirror): MirrorAction {
  const { stored, placed, presentId } = observed;
  const setting = entered && follows(entered, state, presentId) ? entered : undefined;
  // It has no files before its first record.
  const isEmpty = state.rules === undefined && state.transition?.type !== "taking-over";
  if (isEmpty && setting === undefined) return { type: "forget", ref: refOf(state) };
  const owner = literalId(presentId(state.owner));
  const change = {
    custodians: state.custodians?.map(presentId).map(literalId),
    contributors: contributorsOf(observed),
    movedTo: owner === state.owner ? undefined : owner,
    ownerTie: tieOf(state, observed),
    ...(setting ? storedOf(setting) : { show: placed?.show ?? state.show }),
    ...(isEmpty && { isIndexOnly: setting?.indexOnly || undefined }),
  };
  return { type: "update", change, stored, accepted: acceptedInAdvance(setting, observed) };
}

/** Only its group may have told this archive how to reach the owner, and made the owner respond. */
function tieOf(state: MirrorState, { owner, placed, presentId }: ObservedMirror): OwnerTie | undefined {
  const wasMember = state.ownerTie === "partner" || state.ownerTie === "parted";
  const isPlaced = placed !== undefined && presentId(placed.owner) === presentId(state.owner);
  if (!wasMember && !owner.isMember && !isPlaced) return undefined;
  return owner.isPartner ? "partner" : "parted";
}

/** An invitation alone grants nothing: this archive must have accepted a campaign of the owner. */
function contributorsOf({ stored, owner, self, presentId }: ObservedMirror): string[] | undefined {
  const contributors = stored?.isRevoked === false ? stored.record.contributors?.map(presentId) : undefined;
  return owner.hasCampaign && contributors?.includes(self) === true ? contributors : undefined;
}

/** What still applies when the entry is gone. The entry of a group takes its rules from the state. */
function storedOf(setting: MirrorSetting): StateChange {
  const { divided: isDivided, fullText, placed, rules } = setting;
  return {
    isDivided,
    isTextOff: fullText === false || undefined,
    show: placed?.show,
    ...(placed === undefined && { localRules: rules && localRulesOf(setting) }),
  };
}

function acceptedInAdvance(
  setting: MirrorSetting | undefined,
  { state, stored, placed }: ObservedMirror,
): Set<ConsentKind> {
  const accepted = new Set(CONSENT_KINDS.filter((kind) => setting?.consent?.[kind] === true));
  // They were given to the owner, and a former one only passes on what another has decided.
  if (stored?.record.offer?.signed !== undefined || state?.needsReview === true) accepted.clear();
  if (state !== undefined && stored !== undefined && unknownMarks(state, stored).length > 0)
    for (const kind of ["opening", "custodians"] as const) accepted.delete(kind);
  if (placed !== undefined) accepted.add("custodians");
  return accepted;
}
