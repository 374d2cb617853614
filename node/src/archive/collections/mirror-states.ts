/**
 * What is in force for each mirror, and the local collections that follow from it. The states are in the journal, so
 * read replicas derive the same collections. A state outlives its entry: otherwise removing the entry would leave the
 * files to the next collection of that name.
 */

import Type, { type Static } from "typebox";
import { CLOSED_RULES, type CollectionRules, CollectionRulesSchema } from "../../contract/collection-rules.ts";
import { MirrorStatusSchema } from "../../contract/mirror-status.ts";
import { type LayeredRules, validLayers, withLayer } from "../../contract/rule-layers.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { localRulesOf, type MirrorSetting } from "../../contract/settings/mirrors.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { Edit } from "../catalog/journal.ts";
import type { CachedEdits, EditService, NewEdit } from "../edits/edits.ts";
import type { Settings } from "../settings/settings.ts";
import { joinRules, RULE_CHUNK, splitRules } from "./long-mirror-rules.ts";

const MirrorStateSchema = Type.Object({
  /** The owner's node id when the mirror was added. */
  owner: Type.String(),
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
  custodians: Type.Optional(Type.Array(Type.String())),
  holders: Type.Optional(Type.Array(Type.String())),
  enforcers: Type.Optional(Type.Array(Type.String())),
  /** The ids of the pending changes that the holder has declined. */
  declined: Type.Optional(Type.Array(Type.String())),
  /** See `MirrorOrigin`. */
  contributors: Type.Optional(Type.Array(Type.String())),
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
  /** The rules of the local collection, until the files that the owner lacks have left it. */
  takingOver: Type.Optional(CollectionRulesSchema),
  /** This archive has handed the collection over, and no record of the new owner is applied yet. */
  isHandingOver: Type.Optional(Type.Boolean()),
  /** Closes the collection: a new owner hides more, and the holder has not consented to following it. */
  isOvertaken: Type.Optional(Type.Boolean()),
  /** Its owner is in a group with this archive, or has been. */
  isOfMember: Type.Optional(Type.Boolean()),
  /** Closes the collection: that owner is no longer a member or a peer, so its restrictions would not arrive. */
  isParted: Type.Optional(Type.Boolean()),
  ownFilesIn: Type.Optional(Type.String()),
  /** It is a collection of this archive now. */
  isAdopted: Type.Optional(Type.Boolean()),
});
export type MirrorState = Readonly<Static<typeof MirrorStateSchema>>;

export const MIRROR_STATE = "mirror-state";
const isState = lazyValidator(MirrorStateSchema);
/** Stands for a state that a newer version has written. */
const UNREADABLE: MirrorState = { owner: "0".repeat(64), collection: "", rules: CLOSED_RULES };

/**
 * Holds the files that the owner has withdrawn, until the holder consents to their deletion. No collection can have
 * this name, so nothing shows them. Only the owner can download one, by its hash.
 */
export const quarantineOf = (mirror: string): string => `withdrawn.${mirror}`;

export const withoutQuarantine = (name: string): string => name.replace(/^withdrawn\./, "");

/** The state of an adopted mirror stays, but its collection belongs to this archive. */
export function isMirror<S extends Pick<MirrorState, "isAdopted">>(
  state: S | null | undefined,
): state is S & { readonly isAdopted?: false } {
  return state !== undefined && state !== null && state.isAdopted !== true;
}

/** @param edits - the values of a journal that are in effect */
export function mirrorsAmong(edits: readonly Edit[]): readonly string[] {
  return edits.flatMap(({ kind, key, value }) => (kind === MIRROR_STATE && isMirror(value as MirrorState) ? key : []));
}

export class MirrorStates {
  readonly #edits: Pick<EditService, "write">;
  readonly #stored: CachedEdits;
  readonly #chunks: CachedEdits;
  readonly #listeners: (() => void)[] = [];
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
    const read = (): void => {
      const sorted = this.#stored.all().toSorted((one, other) => (one.key < other.key ? -1 : 1));
      const states = sorted.map(({ key, value }) => [key, joinRules(key, value, this.#chunks)] as const);
      this.#states = new Map(states.map(([name, state]) => [name, isState(state) ? state : UNREADABLE]));
      derive();
      for (const listener of this.#listeners) listener();
    };
    this.#chunks.onChange(read);
    this.#stored.onChange(read);
    settings.onChange("mirrors", derive);
  }

  /** By the name of the local collection. */
  get all(): ReadonlyMap<string, MirrorState> {
    return this.#states;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /**
   * @param state - `null` removes it
   * @param others - are stored together with it
   * @throws {StorageError}
   * @throws {EditError}
   */
  async save(name: string, state: MirrorState | null, ...others: readonly NewEdit[]): Promise<void> {
    const { value, edits } = splitRules(name, state, this.#chunks);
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

function mirroredCollection(name: string, state: MirrorState, entry: MirrorSetting | undefined): CollectionConfig {
  const { owner, movedTo = owner, collection, custodians = [], holders, enforcers, contributors, copies } = state;
  const isClosed = [state.isHiding, state.isOvertaken, state.isParted].includes(true) || state.takingOver !== undefined;
  const { rules, layers }: LayeredRules = isClosed ? { rules: CLOSED_RULES } : layersInForce(state, entry);
  return {
    name,
    ...rules,
    mirror: {
      owner: movedTo,
      collection,
      ...(state.isIndexOnly === true && { isIndexOnly: true }),
      ...(state.show && { show: state.show }),
      custodians: state.takingOver === undefined ? custodians : [],
      ...(holders && { holders }),
      ...(enforcers && { enforcers }),
      ...(layers && { layers }),
      ...(contributors && { contributors }),
      ...(copies && { copies }),
    },
  };
}
