/**
 * Files keep the name of their collection when its entry is removed. This remembers their restrictions, and applies them
 * to a new collection of that name, whoever creates it, until that is itself as strict or private.
 */
import { isDeepStrictEqual } from "node:util";
import {
  areAsStrict,
  type CollectionRules,
  fromStoredRules,
  isRestricted,
  rulesOf,
  tightened,
} from "../../contract/collection-rules.ts";
import { type Custody, custodyOf } from "../../contract/custody.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { CollectionCause } from "../../platform/lifecycle/node-state.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import type { Entry, Settings } from "../settings/settings.ts";

const EARLIER_RULES = "collection-earlier-rules";
/** In place of rules that are unknown, or too long for a line of the journal. */
const PRIVATE: CollectionRules = { access: "Private", embargoSeconds: 0, exclude: [] };
const MAX_RULE_BYTES = 200_000;

interface Remembered {
  readonly rules: CollectionRules & Custody;
  /** The file and the operator are one owner, because the operator uses the file for some images. */
  readonly owner: "user" | "configuration" | "nobody";
  /** A new ArchiveNode on a retained volume has new collections. */
  readonly uid?: string;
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

  notes(): readonly CollectionCause[] {
    return [...this.#wanted.keys()]
      .filter((key) => this.applyTo(key))
      .map((key) => ({
        collection: key,
        cause:
          `the collection ${key} has files of an earlier one with this name, and keeps its restrictions: choose another ` +
          "name, or set it to Private without networks, review the files, and then open it",
      }));
  }

  #restricted(entry: Entry<CollectionConfig>): Entry<CollectionConfig> {
    const earlier = this.#inherited(entry);
    if (earlier === undefined || keepsClosed(entry.value, earlier.rules)) return entry;
    const { networks: _networks, visibilityRules: _rules, custodians: _custodians, ...others } = entry.value;
    return { ...entry, value: { ...others, ...tightened(entry.value, earlier.rules) } };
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
      return earlier && { rules: earlier.rules, owner: "nobody" };
    }
    const { value } = entry;
    // A take-over may end before the earlier files have moved out.
    if (value.mirror !== undefined) return this.#remembered(name);
    const inherited = this.#inherited(entry);
    // An invalid entry is closed in this form. That is nobody's decision, so correcting it must not open the files.
    const isFallback = value.access === "Private" && value.networks?.length === 0;
    if (inherited !== undefined && (isFallback || !keepsClosed(value, inherited.rules))) return inherited;
    if (!isRestricted(value)) return undefined;
    const rules = Buffer.byteLength(JSON.stringify(value)) > MAX_RULE_BYTES ? PRIVATE : rulesOf(value);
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

function rememberedIn(edit: NewEdit | undefined): Remembered | undefined {
  if (edit === undefined) return undefined;
  const { rules, owner, uid } = membersOf(edit.value);
  return {
    rules: fromStoredRules(rules) ?? PRIVATE,
    owner: owner === "user" || owner === "configuration" ? owner : "nobody",
    ...(typeof uid === "string" && { uid }),
  };
}

/** Private is enough, so that staff can review the files without knowing their earlier rules. */
function keepsClosed(rules: CollectionRules, earlier: CollectionRules): boolean {
  return areAsStrict(rules, PRIVATE) || areAsStrict(rules, earlier);
}
