/** The entries of one kind from all owners, and the merged view of them. */
import { isDeepStrictEqual } from "node:util";
import type { AcceptedEntries, EntryProblem } from "../../contract/settings/accept-entries.ts";
import type { EntryKind, FieldProblem } from "../../contract/settings/entry-kind.ts";
import { SETTING_OWNERS, type SettingOwner } from "../../contract/settings/kinds.ts";

export interface Entry<V> {
  readonly key: string;
  readonly value: V;
  readonly owner: SettingOwner;
}

export interface OwnedProblem extends EntryProblem {
  readonly owner: SettingOwner;
  /** The entry is valid, but has no effect because it names something that was deleted. */
  readonly isObsolete?: boolean;
}

export const RESERVED = {
  path: "/name",
  problem: "the name stays reserved after its deletion: choose another",
} as const;

/** Turns the entries that the owners ask for into those that apply. */
export type Derivation<V> = (entries: readonly Entry<V>[]) => readonly Entry<V>[];

export class MergedEntries<V> {
  readonly listeners = new Set<() => void>();
  readonly #owned = new Map<SettingOwner, AcceptedEntries<V>>();
  #byKey: ReadonlyMap<string, Entry<V>> = new Map();
  entries: readonly Entry<V>[] = [];
  values: readonly V[] = [];
  /** Keys of deleted entries, which no owner can use. */
  reserved: ReadonlySet<string> = new Set();
  readonly derivations: Derivation<V>[] = [];

  get(key: string): Entry<V> | undefined {
    return this.#byKey.get(key);
  }

  /** @returns `undefined` if the owner has not listed this kind. Includes entries that another owner overrides. */
  of(owner: SettingOwner): ReadonlyMap<string, V> | undefined {
    return this.#owned.get(owner)?.values;
  }

  /** @param deletedIn - finds a reference to something that was deleted */
  problems(deletedIn: (value: V) => FieldProblem | undefined): readonly OwnedProblem[] {
    return [...this.#owned].flatMap(([owner, { values, problems }]) => {
      const obsolete = [...(owner === "user" ? [] : values)].flatMap(([key, value], index) => {
        const found = this.reserved.has(key) ? RESERVED : deletedIn(value);
        return found === undefined ? [] : { ...found, key, index, isObsolete: true };
      });
      return [...problems, ...obsolete].map((problem) => ({ ...problem, owner }));
    });
  }

  /** Takes effect with the next `merge`. */
  set(owner: SettingOwner, accepted: AcceptedEntries<V> | undefined): void {
    if (accepted === undefined) this.#owned.delete(owner);
    else this.#owned.set(owner, accepted);
  }

  /**
   * Entries and values that have not changed stay the same objects, so that components can compare them cheaply.
   *
   * @returns whether the view has changed
   */
  merge({
    prevails = () => false,
    overriding = (value) => value,
  }: Pick<EntryKind<V>, "prevails" | "overriding">): boolean {
    const applying = (own: V, earlier: V | undefined): V | undefined => {
      if (earlier === undefined) return own;
      return prevails(own) && !prevails(earlier) ? overriding(own, earlier) : undefined;
    };
    const byKey = new Map<string, Entry<V>>();
    for (const owner of SETTING_OWNERS) {
      for (const [key, own] of this.of(owner) ?? []) {
        const value = this.reserved.has(key) ? undefined : applying(own, byKey.get(key)?.value);
        if (value !== undefined) byKey.set(key, { key, value, owner });
      }
    }
    const derived = this.derivations.reduce<readonly Entry<V>[]>(
      (before, derive) => derive(before),
      [...byKey.values()],
    );
    const entries = derived.map((entry) => reused(this.#byKey.get(entry.key), entry));
    if (entries.length === this.entries.length && entries.every((entry, at) => entry === this.entries[at]))
      return false;
    this.#byKey = new Map(entries.map((entry) => [entry.key, entry]));
    this.entries = entries;
    this.values = entries.map(({ value }) => value);
    return true;
  }
}

function reused<V>(before: Entry<V> | undefined, entry: Entry<V>): Entry<V> {
  if (before === undefined || !isDeepStrictEqual(before.value, entry.value)) return entry;
  return before.owner === entry.owner ? before : { ...entry, value: before.value };
}
