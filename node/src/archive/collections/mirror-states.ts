/**
 * What is in force for each mirror, and the local collections that follow from it. The states are in the journal, so
 * read replicas derive the same collections. A state outlives its entry: otherwise removing the entry would leave the
 * files to the next collection of that name.
 */

import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import { CLOSED_RULES, type CollectionRules, CollectionRulesSchema } from "../../contract/collection-rules.ts";
import { MirrorStatusSchema } from "../../contract/mirror-status.ts";
import type { RecordedId } from "../../contract/present-id.ts";
import { type LayeredRules, validLayers, withLayer } from "../../contract/rule-layers.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { localRulesOf, type MirrorSetting } from "../../contract/settings/mirrors.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { Edit } from "../catalog/journal.ts";
import type { CachedEdits, EditService, NewEdit } from "../edits/edits.ts";
import type { Settings } from "../settings/settings.ts";
import { joinRules, RULE_CHUNK, splitRules } from "./long-mirror-rules.ts";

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

export type Closure = "overtaken" | "parted" | "taking-over" | "hiding";

/** Why a mirror shows nothing, whatever its rules. The reasons that need a person come first. */
export function closureOf(state: MirrorState | undefined): Closure | undefined {
  if (state?.isOvertaken === true) return "overtaken";
  if (hasPartedOwner(state)) return "parted";
  if (state?.transition?.type === "taking-over") return "taking-over";
  return state?.isHiding === true ? "hiding" : undefined;
}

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

function toStored({ transition, ownerTie, ...state }: MirrorState): StoredState {
  return {
    ...state,
    ...(transition?.type === "handing-over" && { isHandingOver: true }),
    ...(transition?.type === "taking-over" && { takingOver: transition.rules }),
    ...(transition?.type === "adopted" && { isAdopted: true }),
    ...(ownerTie && ownerTie !== "unchecked" && { isOfMember: true }),
    ...(ownerTie && ownerTie !== "partner" && { isParted: true }),
  };
}

export const MIRROR_STATE = "mirror-state";
const isState = lazyValidator(MirrorStateSchema);
/** Stands for a state that a newer version has written. */
const UNREADABLE: MirrorState = { owner: "0".repeat(64), collection: "", rules: CLOSED_RULES };

/** The state of an adopted mirror stays, but its collection belongs to this archive. */
export function isMirror(
  state: MirrorState | undefined,
): state is MirrorState & { readonly transition?: Exclude<Transition, { type: "adopted" }> } {
  return state !== undefined && state.transition?.type !== "adopted";
}

/** @param edits - the values of a journal that are in effect */
export function mirrorsAmong(edits: readonly Edit[]): readonly string[] {
  return edits.flatMap(({ kind, key, value }) =>
    kind === MIRROR_STATE && value && isMirror(fromStored(value as StoredState)) ? key : [],
  );
}

export class MirrorStates {
  readonly #edits: Pick<EditService, "write">;
  readonly #stored: CachedEdits;
  readonly #chunks: CachedEdits;
  readonly #listeners: ((names: readonly string[]) => void)[] = [];
  #states: ReadonlyMap<string, MirrorState> = new Map();

  /** @param edits - of an archive that has not started */
  constructor(settings: Pick<Settings, "get" | "declare" | "onChange">, edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#chunks = edits.cached(RULE_CHUNK);
    this.#stored = edits.cached(MIRROR_STATE);
    const derive = (): void => {
      const collections = [...this.#states]
        .filter(([, state]) => isMirror(state))
        .map(([name, state]) => mirroredCollection(name, state, settings.get("mirrors", name)?.value));
      settings.declare("peer", { collections });
    };
    const read = (edited: readonly string[]): void => {
      const states = new Map(this.#states);
      for (const name of edited) {
        const stored = this.#stored.get(name);
        const state = stored && joinRules(name, stored.value, this.#chunks);
        if (stored === undefined) states.delete(name);
        else states.set(name, isState(state) ? fromStored(state) : UNREADABLE);
      }
      const changed = edited.filter((name) => !isDeepStrictEqual(states.get(name), this.#states.get(name)));
      this.#states = new Map([...states].sort(([one], [other]) => (one < other ? -1 : 1)));
      derive();
      for (const listener of this.#listeners) listener(changed);
    };
    for (const kind of [this.#chunks, this.#stored])
      kind.onChange((changed) => read([...new Set(changed.map(({ key }) => key.replace(/\/\d+$/, "")))]));
    settings.onChange("mirrors", derive);
  }

  /** By the name of the local collection. */
  get all(): ReadonlyMap<string, MirrorState> {
    return this.#states;
  }

  onChange(listener: (names: readonly string[]) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * @param state - `null` removes it
   * @param others - are stored together with it
   * @throws {StorageError}
   * @throws {EditError}
   */
  async save(name: string, state: MirrorState | null, ...others: readonly NewEdit[]): Promise<void> {
    const { value, edits } = splitRules(name, state && toStored(state), this.#chunks);
    await this.#edits.write(...others, ...edits, {
      kind: MIRROR_STATE,
      key: name,
      value,
      collection: name,
      author: "",
    });
  }
}

/** The rules that apply unless the mirror is closed for a moment. */
export function rulesInForce(state: MirrorState, entry: MirrorSetting | undefined): CollectionRules {
  return layersInForce(state, entry).rules;
}

function layersInForce(state: MirrorState, entry: MirrorSetting | undefined): LayeredRules {
  const { rules = CLOSED_RULES, layers, localRules } = state;
  const added = [localRules ?? [], entry?.rules === undefined ? [] : localRulesOf(entry)].flat();
  return added.reduce(withLayer, { rules, layers: validLayers({ rules, layers }) });
}

export function mirroredCollection(
  name: string,
  state: MirrorState,
  entry: MirrorSetting | undefined,
): CollectionConfig {
  const { owner, movedTo = owner, collection, custodians = [], holders, enforcers, contributors, copies } = state;
  const { rules, layers }: LayeredRules = closureOf(state) ? { rules: CLOSED_RULES } : layersInForce(state, entry);
  const adopters = state.adopter === undefined ? [] : [state.adopter.owner];
  return {
    name,
    ...rules,
    mirror: {
      owner: movedTo,
      collection,
      ...(state.isIndexOnly === true && { isIndexOnly: true }),
      ...(state.show && { show: state.show }),
      custodians: state.transition?.type === "taking-over" ? [] : [...new Set([...custodians, ...adopters])],
      ...(holders && { holders }),
      ...(enforcers && { enforcers }),
      ...(layers && { layers }),
      ...(contributors && { contributors }),
      ...(copies && { copies }),
    },
  };
}
