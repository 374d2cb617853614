/**
 * What is in force for each mirror, and the local collections that follow from it. The states are in the journal, so
 * read replicas derive the same collections. A state outlives its entry: otherwise removing the entry would leave the
 * files to the next collection of that name.
 */

import { isDeepStrictEqual } from "node:util";
import { CLOSED_RULES, type CollectionRules } from "../../contract/collections/collection-rules.ts";
import { type LayeredRules, validLayers, withLayer } from "../../contract/collections/rule-layers.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { localRulesOf, type MirrorSetting } from "../../contract/settings/mirrors.ts";
import type { Edit } from "../catalog/journal.ts";
import type { CachedEdits, EditService, NewEdit } from "../edits/edits.ts";
import { isHiddenBrieflyFor, isHiddenFor } from "../lifecycle/closing-reasons.ts";
import { joinRules, RULE_CHUNK, splitRules } from "../lifecycle/long-mirror-rules.ts";
import { isStoredMirror, MIRROR_STATE } from "../lifecycle/stored-flags.ts";
import { decodeMirror, encodeMirror, isMirror, type MirrorState, mirrorReasons } from "../lifecycle/stored-mirror.ts";
import type { Settings } from "../settings/settings.ts";

export { isMirror, type MirrorState };

/** @param edits - the values of a journal that are in effect */
export function mirrorsAmong(edits: readonly Edit[]): readonly string[] {
  return edits.flatMap(({ kind, key, value }) => (kind === MIRROR_STATE && value && isStoredMirror(value) ? key : []));
}

export class MirrorStates {
  readonly #edits: Pick<EditService, "write">;
  readonly #stored: CachedEdits;
  readonly #chunks: CachedEdits;
  readonly #listeners = new Set<(names: readonly string[]) => void>();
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
        else states.set(name, decodeMirror(state));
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

  /** When the state was last stored, in epoch milliseconds. */
  savedAtMs(name: string): number {
    return Date.parse(this.#stored.get(name)?.editedAt ?? "") || 0;
  }

  /** @returns a function that unsubscribes */
  onChange(listener: (names: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * @param state - `null` removes it
   * @param others - are stored together with it
   * @throws {StorageError}
   * @throws {EditError}
   */
  async save(name: string, state: MirrorState | null, ...others: readonly NewEdit[]): Promise<void> {
    const { value, edits } = splitRules(name, state && encodeMirror(state), this.#chunks);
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

/** `true` prevails over a declared collection of the same name: other archives rely on the index of such a mirror. */
function fullTextOf({ isDivided, isIndexOnly, isTextOff }: MirrorState): Pick<CollectionConfig, "fullText"> {
  if (isDivided === true || isIndexOnly === true) return { fullText: true };
  return isTextOff === true ? { fullText: false } : {};
}

/** Whether a public mirror is closed only until a step ends that needs no person. */
export function isClosedBriefly(state: MirrorState | undefined, entry: MirrorSetting | undefined): boolean {
  if (state === undefined || !isHiddenBrieflyFor(mirrorReasons(state))) return false;
  return rulesInForce(state, entry).access === "Public";
}

export function mirroredCollection(
  name: string,
  state: MirrorState,
  entry: MirrorSetting | undefined,
): CollectionConfig {
  const { owner, movedTo = owner, collection, custodians = [], holders, enforcers, contributors, copies } = state;
  const isHidden = isHiddenFor(mirrorReasons(state));
  const { rules, layers }: LayeredRules = isHidden ? { rules: CLOSED_RULES } : layersInForce(state, entry);
  const adopters = state.adopter === undefined ? [] : [state.adopter.owner];
  return {
    name,
    ...rules,
    ...fullTextOf(state),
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
