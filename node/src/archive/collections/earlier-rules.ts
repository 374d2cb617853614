/**
 * Files keep the name of their collection when its entry is removed. This remembers their restrictions, and applies them
 * to a new collection of that name, whoever creates it, until that is itself as strict or private. A restore does the
 * same with the rules of its backup.
 */
import { isDeepStrictEqual } from "node:util";
import {
  areAsStrict,
  areClosed,
  CLOSED_RULES,
  type CollectionRules,
  fromStoredRules,
  inheritsRules,
  isRestricted,
  rulesOf,
  stricterRules,
  tightened,
} from "../../contract/collections/collection-rules.ts";
import { type Custody, custodyOf, isAsNarrow, narrowerCustody } from "../../contract/collections/custody.ts";
import { liftedRestrictions } from "../../contract/collections/lifted-restrictions.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { CollectionCause } from "../../platform/lifecycle/node-state.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import type { Entry, Settings } from "../settings/settings.ts";

const EARLIER_RULES = "collection-earlier-rules";
/** In place of rules that are unknown, or too long for a line of the journal. */
const PRIVATE: CollectionRules = { access: "Private", embargoSeconds: 0, exclude: [] };
const MAX_RULE_BYTES = 200_000;

/** What a restore requires of a collection. */
export interface RequiredRules extends CollectionRules, Custody {
  /** A block of a peer may be lost, so the custodians and the group of a declaration do not apply either. */
  readonly isInDoubt?: true;
}

export function meetsRules(collection: CollectionConfig, required: RequiredRules): boolean {
  // The custody of a mirror is its owner's decision.
  const needsCustody = required.isInDoubt === true && collection.mirror === undefined;
  return areAsStrict(collection, required) && (!needsCustody || isAsNarrow(collection, required));
}

interface Remembered {
  readonly rules: RequiredRules;
  /** The file and the operator are one owner, because the operator uses the file for some images. */
  readonly owner: "user" | "configuration" | "nobody";
  /** A new ArchiveNode on a retained volume has new collections. */
  readonly uid?: string;
  /** A declaration that was private before the restore is no decision to lift them. */
  readonly isRestored?: true;
}

export interface Inheritance {
  readonly rules: CollectionRules;
  readonly summary: string;
}

export class EarlierRules {
  readonly #settings: Settings;
  readonly #stored: CachedEdits;
  /** As their owners have written them. */
  #wanted: ReadonlyMap<string, Entry<CollectionConfig>> = new Map();

  /** @param changed - called when `unsaved` may have changed */
  constructor(settings: Settings, edits: Pick<EditService, "cached">, changed: () => void) {
    this.#settings = settings;
    this.#stored = edits.cached(EARLIER_RULES);
    const refresh = settings.derive("collections", (entries) => {
      this.#wanted = new Map(entries.map((entry) => [entry.key, entry]));
      changed();
      return entries.map((entry) => this.#restricted(entry));
    });
    this.#stored.onChange(refresh);
  }

  has(name: string): boolean {
    return this.#stored.get(name) !== undefined;
  }

  of(name: string): CollectionRules | undefined {
    return this.#remembered(name)?.rules;
  }

  /** The key of each edit is the name of a collection. */
  unsaved(): readonly NewEdit[] {
    const names = new Set([...this.#wanted.keys(), ...this.#stored.all().map(({ key }) => key)]);
    return [...names].flatMap((name) => this.unsavedOf(name));
  }

  unsavedOf(name: string): readonly NewEdit[] {
    const next = this.#next(name);
    return isDeepStrictEqual(next, this.#remembered(name)) ? [] : [internalEdit(EARLIER_RULES, name, next ?? null)];
  }

  /** For files whose collection was removed before any rules were remembered. */
  ofUnknown(name: string): NewEdit {
    return internalEdit(EARLIER_RULES, name, { rules: PRIVATE, owner: "nobody" });
  }

  /** Whether they make the collection show less than its entry says. */
  applyTo(name: string): boolean {
    const entry = this.#wanted.get(name);
    return entry !== undefined && this.#restricted(entry) !== entry;
  }

  /** The rules in force, and what the entry would lift of them, without addresses. `undefined` unless they apply. */
  inheritanceOf(name: string): Inheritance | undefined {
    const entry = this.#wanted.get(name);
    if (entry === undefined || !this.applyTo(name)) return undefined;
    const { value } = this.#restricted(entry);
    return { rules: rulesOf(value), summary: liftedRestrictions(value, entry.value).join(", ") };
  }

  /** What would apply if the entry had this value. */
  restricting(value: CollectionConfig): CollectionConfig {
    const entry = this.#wanted.get(value.name);
    return entry === undefined ? value : this.#restricted({ ...entry, value }).value;
  }

  /** Keeps the rules of a backup in force where a declared collection is less strict, invalid, or declared only later. */
  keeping(name: string, required: readonly RequiredRules[]): readonly NewEdit[] {
    const entry = this.#wanted.get(name);
    if (entry === undefined) {
      // Without remembered rules, its files become private.
      const last = this.#remembered(name);
      // Closed rules only stand for a deletion, which a recovery may undo.
      const kept = required.filter((one) => !areClosed(one));
      if (last !== undefined) return [restoredEdit(name, [last.rules, ...kept])];
      return kept.some(({ isInDoubt }) => isInDoubt) ? [restoredEdit(name, kept)] : [];
    }
    if (entry.value.mirror !== undefined) return [];
    if (entry.owner === "user") return this.#doubting(name, required);
    const isInvalid = isFallback(entry.value);
    const earlier = isInvalid || isTooLong(entry.value) ? this.#inherited(entry) : this.#remembered(name);
    const unmet = [...(earlier ? [earlier.rules] : []), ...required].filter((one) =>
      isInvalid ? isRestricted(one) : !meetsRules(entry.value, one),
    );
    return unmet.length === 0 ? [] : [restoredEdit(name, unmet)];
  }

  /** The restore has restricted the user's entry itself, but a declaration may replace it before anybody has reviewed it. */
  #doubting(name: string, required: readonly RequiredRules[]): readonly NewEdit[] {
    if (!required.some(({ isInDoubt }) => isInDoubt)) return [];
    const next = this.#next(name);
    return next === undefined || areClosed(next.rules) ? [] : [internalEdit(EARLIER_RULES, name, inDoubt(next))];
  }

  /** Lets the entry apply as it is written. */
  lifting(name: string): readonly NewEdit[] {
    const entry = this.#wanted.get(name);
    return entry && this.applyTo(name) ? [internalEdit(EARLIER_RULES, name, this.#own(entry) ?? null)] : [];
  }

  notes(): readonly CollectionCause[] {
    return [...this.#wanted.keys()].flatMap((collection) => {
      const inheritance = this.inheritanceOf(collection);
      if (inheritance === undefined) return [];
      const cause =
        `the collection ${collection} has files of an earlier one with this name, or of a backup, and keeps its restrictions ` +
        `(not in effect: ${inheritance.summary}): add them to its settings, or lift them on its settings page`;
      return { collection, cause, isInherited: true };
    });
  }

  #restricted(entry: Entry<CollectionConfig>): Entry<CollectionConfig> {
    const earlier = this.#inherited(entry);
    if (earlier === undefined || !isBound(entry, earlier)) return entry;
    const { networks: _networks, visibilityRules: _rules, custodians: _custodians, group, ...others } = entry.value;
    const keptGroup = group !== undefined && earlier.rules.isInDoubt !== true && { group };
    return { ...entry, value: { ...others, ...keptGroup, ...tightened(entry.value, earlier.rules) } };
  }

  /** What is remembered of another collection with the name of this one. A mirror shows only files that its owner signed. */
  #inherited(entry: Entry<CollectionConfig>): Remembered | undefined {
    const earlier = this.#remembered(entry.key);
    if (earlier === undefined || entry.value.mirror !== undefined) return undefined;
    const { owner, uid = earlier.uid } = this.#originOf(entry);
    return owner === earlier.owner && uid === (earlier.uid ?? uid) ? undefined : earlier;
  }

  #next(name: string): Remembered | undefined {
    const entry = this.#wanted.get(name);
    if (entry === undefined) {
      const earlier = this.#remembered(name);
      return earlier && { rules: earlier.rules, owner: "nobody", ...(earlier.isRestored && { isRestored: true }) };
    }
    const { value } = entry;
    // A take-over may end before the earlier files have moved out.
    if (value.mirror !== undefined) return this.#remembered(name);
    const inherited = this.#inherited(entry);
    if (inherited !== undefined && (isFallback(value) || isBound(entry, inherited))) return inherited;
    const [own, last] = [this.#own(entry), this.#remembered(name)];
    // A doubt lasts until the user changes the rules or the custody.
    return own !== undefined && isDeepStrictEqual(inDoubt(own), last) ? last : own;
  }

  #own(entry: Entry<CollectionConfig>): Remembered | undefined {
    const { value } = entry;
    if (!isRestricted(value)) return undefined;
    const rules = isTooLong(value) ? PRIVATE : rulesOf(value);
    return { rules: fromStoredRules({ ...rules, ...custodyOf(value) }) ?? PRIVATE, ...this.#originOf(entry) };
  }

  #originOf({ owner }: Entry<CollectionConfig>): Omit<Remembered, "rules"> {
    const uid = owner === "operator" ? this.#settings.objectUid : undefined;
    return { owner: owner === "user" ? "user" : "configuration", ...(uid !== undefined && { uid }) };
  }

  #remembered(name: string): Remembered | undefined {
    return rememberedIn(this.#stored.get(name));
  }
}

function restoredEdit(name: string, kept: readonly RequiredRules[]): NewEdit {
  const all = kept.reduce((one, other) => ({ ...stricterRules(one, other), ...narrowerCustody(one, other) }));
  const doubt = kept.some(({ isInDoubt }) => isInDoubt) && { isInDoubt: true };
  const rules = { ...(isTooLong(all) ? CLOSED_RULES : rulesOf(all)), ...custodyOf(all), ...doubt };
  return internalEdit(EARLIER_RULES, name, { rules, owner: "nobody", isRestored: true });
}

function inDoubt(remembered: Remembered): Remembered {
  return { ...remembered, rules: { ...remembered.rules, isInDoubt: true }, isRestored: true };
}

function rememberedIn(edit: NewEdit | undefined): Remembered | undefined {
  if (edit === undefined) return undefined;
  const { rules, owner, uid, isRestored } = membersOf(edit.value);
  const { isInDoubt } = membersOf(rules);
  return {
    rules: { ...(fromStoredRules(rules) ?? PRIVATE), ...(isInDoubt === true && { isInDoubt }) },
    owner: owner === "user" || owner === "configuration" ? owner : "nobody",
    ...(typeof uid === "string" && { uid }),
    ...(isRestored === true && { isRestored }),
  };
}

/** An invalid entry is closed in this form. That is nobody's decision, so correcting it must not open the files. */
const isFallback = ({ access, networks }: CollectionRules): boolean => access === "Private" && networks?.length === 0;

const isTooLong = (rules: CollectionRules): boolean => Buffer.byteLength(JSON.stringify(rules)) > MAX_RULE_BYTES;

function isBound({ value }: Entry<CollectionConfig>, { rules, isRestored }: Remembered): boolean {
  return isRestored ? !meetsRules(value, rules) : inheritsRules(value, rules);
}
