/**
 * The one live view of the archive's settings. The configuration file, the operator and peers declare their entries;
 * those of users are edits in the journal, so read replicas and backups have them. Components read the merged view
 * whenever they need a value, or subscribe to the kinds that they use.
 */
import { acceptEntries, entryKey, entryProblem, membersOf } from "../../contract/settings/accept-entries.ts";
import { DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import {
  ENTRY_KINDS,
  SETTING_KINDS,
  type SettingKind,
  type SettingOwner,
  type SettingValue,
  type WrittenEntries,
} from "../../contract/settings/kinds.ts";
import type { EditService } from "../edits/edits.ts";
import { SettingsError } from "../errors.ts";
import { type Derivation, type Entry, MergedEntries, type OwnedProblem, RESERVED } from "./merged-entries.ts";
import { editOf, userEntries } from "./user-entries.ts";

export type { Entry };

export interface SettingProblem extends OwnedProblem {
  readonly kind: SettingKind;
}

/** For components that only read. */
export type SettingsView = Pick<Settings, "list" | "entries" | "get" | "onChange" | "problems">;

export interface SettingsParts {
  /** Of an archive that has not started. */
  readonly edits: Pick<EditService, "write" | "cached">;
  /** Called when a listener throws. The other listeners are still called. */
  readonly failed: (error: unknown) => void;
}

interface EntryChange<K extends SettingKind> {
  readonly kind: K;
  readonly key: string;
  /** `null` removes the entry. */
  readonly value: SettingValue<K> | null;
}

type Kinds = { readonly [K in SettingKind]: MergedEntries<SettingValue<K>> };

export class Settings {
  readonly #parts: SettingsParts;
  readonly #kinds = Object.fromEntries(SETTING_KINDS.map((kind) => [kind, new MergedEntries()])) as unknown as Kinds;
  readonly #deletions = new WeakSet<object>();
  #objectUid: string | undefined;

  constructor(parts: SettingsParts) {
    this.#parts = parts;
    for (const kind of SETTING_KINDS) {
      parts.edits.cached(ENTRY_KINDS[kind].editKind).onChange(() => this.#publish([kind]));
    }
    this.#publish(SETTING_KINDS);
  }

  /** Declared entries in their order, then those of users by key. The same array and values until they change. */
  list<K extends SettingKind>(kind: K): readonly SettingValue<K>[] {
    return this.#kinds[kind].values;
  }

  /** The same with keys and owners. */
  entries<K extends SettingKind>(kind: K): readonly Entry<SettingValue<K>>[] {
    return this.#kinds[kind].entries;
  }

  get<K extends SettingKind>(kind: K, key: string): Entry<SettingValue<K>> | undefined {
    return this.#kinds[kind].get(key);
  }

  /** The values of one owner, including those that another one overrides; `undefined` if it does not list the kind. */
  of<K extends SettingKind>(owner: SettingOwner, kind: K): ReadonlyMap<string, SettingValue<K>> | undefined {
    return this.#kinds[kind].of(owner);
  }

  /**
   * The listener is called synchronously, after all kinds of one declaration have taken effect.
   *
   * @returns a function that ends the subscription
   */
  onChange(kind: SettingKind, listener: () => void): () => void {
    const { listeners } = this.#kinds[kind];
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }

  /** Keys of deleted entries that no owner can use again. */
  reserved(kind: SettingKind): ReadonlySet<string> {
    return this.#kinds[kind].reserved;
  }

  /** The entries that are invalid, or name a collection that is deleted or read-only. */
  problems(): readonly SettingProblem[] {
    return SETTING_KINDS.flatMap((kind) => this.#problemsOf(kind).map((problem) => ({ ...problem, kind })));
  }

  #problemsOf<K extends SettingKind>(kind: K): readonly OwnedProblem[] {
    return this.#kinds[kind].problems((value) => {
      const name = ENTRY_KINDS[kind].collectionOf?.(value) ?? "";
      // A role in a mirror is valid: administrators see its size and its copies.
      if (kind !== "roles" && this.get("collections", name)?.value.mirror !== undefined) {
        return { path: "/collection", problem: `the collection "${name}" is a read-only mirror: choose another` };
      }
      const problem = `the collection "${name}" was deleted: choose another`;
      return this.reserved("collections").has(name) ? { path: "/collection", problem } : undefined;
    });
  }

  /**
   * Lets stored state decide what applies in place of the merged entries. Each derivation gets the result of those that
   * were added before it. `of` still returns what each owner has written.
   *
   * @returns a function to call when that state has changed
   */
  derive<K extends SettingKind>(kind: K, derivation: Derivation<SettingValue<K>>): () => void {
    const merged: MergedEntries<SettingValue<K>> = this.#kinds[kind];
    merged.derivations.push(derivation);
    this.#publish([kind]);
    return () => this.#publish([kind]);
  }

  /** Of the ArchiveNode that declares the operator's entries. */
  get objectUid(): string | undefined {
    return this.#objectUid;
  }

  /** Replaces all entries that an owner has of the given kinds. `undefined`: it no longer lists that kind. */
  declare(owner: Exclude<SettingOwner, "user">, written: WrittenEntries, objectUid?: string): void {
    this.#objectUid = objectUid ?? this.#objectUid;
    const kinds = SETTING_KINDS.filter((kind) => kind in written);
    for (const kind of kinds) this.#accept(owner, kind, written[kind]);
    this.#publish(kinds);
  }

  /**
   * Creates or replaces an entry of users. It is durable and in effect when this resolves.
   *
   * @throws {SettingsError}
   * @throws {EditError}
   * @throws {StorageError}
   */
  async save<K extends SettingKind>(kind: K, value: SettingValue<K>, author: string): Promise<void> {
    await this.write([{ kind, key: entryKey(kind, value), value }], author);
  }

  /**
   * Removes an entry of users, if there is one.
   *
   * @throws {SettingsError}
   * @throws {StorageError}
   */
  async remove(kind: SettingKind, key: string, author: string): Promise<void> {
    await this.write([{ kind, key, value: null }], author);
  }

  /** Saves and removes several entries, all or none. Each write merges its kinds anew, so prefer this to a loop. */
  async write<K extends SettingKind>(entries: readonly EntryChange<K>[], author: string): Promise<void> {
    for (const { kind, key, value } of entries) {
      const found = value && (this.reserved(kind).has(key) ? RESERVED : entryProblem(kind, value));
      if (found) throw new SettingsError("INVALID", { kind, ...found });
      // Users can make a member of a group a peer of their own.
      if (value === null || kind !== "peers" || this.get(kind, key)?.owner !== "group") this.checkOwner(kind, key);
    }
    if (entries.length > 0)
      await this.#parts.edits.write(...entries.map(({ kind, key, value }) => editOf(kind, key, value, author)));
  }

  /** @throws {SettingsError} unless users may change the entry */
  checkOwner(kind: SettingKind, key: string): void {
    const owner = this.get(kind, key)?.owner ?? "user";
    if (owner !== "user") throw new SettingsError("OTHER_OWNER", { kind, key, owner });
  }

  #accept<K extends SettingKind>(owner: SettingOwner, kind: K, written: readonly unknown[] | undefined): void {
    const merged = this.#kinds[kind];
    const { derivedFields = [] } = ENTRY_KINDS[kind];
    const isDerived = owner === "peer" || owner === "group";
    const allowed = isDerived ? written : written?.map((entry) => without(derivedFields, entry));
    merged.set(owner, allowed && acceptEntries(kind, allowed, merged.of(owner)));
  }

  #publish(kinds: readonly SettingKind[]): void {
    const changed = kinds.filter((kind) => this.#merge(kind));
    for (const listener of new Set(changed.flatMap((kind) => [...this.#kinds[kind].listeners]))) {
      try {
        listener();
      } catch (error) {
        this.#parts.failed(error);
      }
    }
  }

  #merge<K extends SettingKind>(kind: K): boolean {
    const merged = this.#kinds[kind];
    const stored = this.#parts.edits.cached(ENTRY_KINDS[kind].editKind).all();
    const { tombstone } = ENTRY_KINDS[kind];
    merged.reserved = new Set(stored.flatMap(({ key, value }) => (tombstone?.is(value) === true ? key : [])));
    merged.set("user", userEntries(kind, stored, this.#builtIn(kind)));
    // The last step of a deletion changes no entry.
    const deletions = stored.filter(({ key }) => merged.reserved.has(key));
    const hasDeletion = deletions.some((edit) => !this.#deletions.has(edit));
    for (const edit of deletions) this.#deletions.add(edit);
    return merged.merge(ENTRY_KINDS[kind]) || hasDeletion;
  }

  #builtIn<K extends SettingKind>(kind: K): ReadonlyMap<string, SettingValue<K>> {
    const isListed = (this.of("file", kind) ?? this.of("operator", kind)) !== undefined;
    if (kind !== "collections" || isListed) return new Map();
    return new Map([[DEFAULT_COLLECTION.name, DEFAULT_COLLECTION as SettingValue<K>]]);
  }
}

function without(fields: readonly string[], entry: unknown): unknown {
  const members = membersOf(entry);
  if (!fields.some((field) => field in members)) return entry;
  return Object.fromEntries(Object.entries(members).filter(([name]) => !fields.includes(name)));
}
