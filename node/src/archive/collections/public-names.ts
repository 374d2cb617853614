/**
 * Further names under which readers reach a collection. A name is stored in the journal before it takes effect. It stays
 * with its collection when that gets another one or is removed, so no link ever leads to a different collection.
 */
import Type from "typebox";
import { type NameProblem, newNameProblem } from "../../contract/collections/collection-settings.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { CollectionCause } from "../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CachedEdits, EditService, NewEdit } from "../edits/edits.ts";
import type { Entry, Settings } from "../settings/settings.ts";

export const PUBLIC_NAME = "collection-public-name";
/** Of one collection, with the former ones. */
export const MAX_PUBLIC_NAMES = 16;
/** `isCurrent` counts only for collections of users. The others have it in their entry. */
const isClaim = lazyValidator(Type.Object({ collection: Type.String(), isCurrent: Type.Boolean() }));

export type PublicNameRefusal = NameProblem | "public-name-used" | "public-name-limit";
/** Whether files are stored under a name. Their collection may be declared again. */
export type HasFiles = (name: string) => Promise<boolean>;

export const PUBLIC_NAME_REFUSALS: Readonly<Record<PublicNameRefusal, string>> = {
  "name-invalid": "a name has lowercase letters, digits, - and _, and starts and ends with a letter or digit",
  "name-reserved": "this name is reserved; choose another one",
  "public-name-used": "another collection or a mirror has or had this name, or has it as an alias; choose another one",
  "public-name-limit": `the collection has had ${MAX_PUBLIC_NAMES} public names; see archive-node collection release-name`,
};

interface Claim {
  readonly name: string;
  readonly collection: string;
  readonly isCurrent: boolean;
}

const isDeclared = ({ owner }: Entry<unknown>): boolean => owner === "file" || owner === "operator";

export class PublicNames {
  readonly #settings: Settings;
  readonly #edits: Pick<EditService, "write">;
  readonly #stored: CachedEdits;
  readonly #turns = new Semaphore();
  /** Declared collections that have no effect, because their name is a public name. */
  #displaced: readonly string[] = [];
  /** Why declared public names have no effect, as `claimDeclared` found it. */
  #refusals: readonly CollectionCause[] = [];

  /** @param edits - of an archive that has not started */
  constructor(settings: Settings, edits: Pick<EditService, "write" | "cached">) {
    this.#settings = settings;
    this.#edits = edits;
    this.#stored = edits.cached(PUBLIC_NAME);
    this.#stored.onChange(settings.derive("collections", (entries) => this.#applied(entries)));
  }

  /** The collection to which a present or former public name belongs. It may have been removed since. */
  collectionOf(name: string): string | undefined {
    const value = this.#stored.get(name)?.value;
    return isClaim(value) && this.#settings.get("collections", name) === undefined ? value.collection : undefined;
  }

  /** Whether a declared collection with this name has no effect, because the name is a public name. */
  readonly isDisplaced = (name: string): boolean =>
    this.collectionOf(name) !== undefined && this.#displaced.includes(name);

  /** @returns `undefined` if the collection can get this public name */
  async refusalOf(collection: string, name: string, hasFiles: HasFiles): Promise<PublicNameRefusal | undefined> {
    if (name === collection || this.collectionOf(name) === collection) return undefined;
    const problem = newNameProblem(name);
    if (problem !== undefined) return problem;
    if ((await hasFiles(name)) || this.#isUsed(name, collection)) return "public-name-used";
    const count = this.#claims().filter((claim) => claim.collection === collection).length;
    return count < MAX_PUBLIC_NAMES ? undefined : "public-name-limit";
  }

  /**
   * @param name - the collection's own name: it has no public one from now on
   * @returns why nothing was stored
   * @throws {StorageError}
   */
  async set(
    collection: string,
    name: string,
    hasFiles: HasFiles,
    author: string,
  ): Promise<PublicNameRefusal | undefined> {
    using _turn = await this.#turns.acquire();
    const refusal = await this.refusalOf(collection, name, hasFiles);
    if (refusal !== undefined) return refusal;
    const former = this.#claims().filter((one) => one.collection === collection && one.isCurrent && one.name !== name);
    const claims = [
      ...former.map((claim) => ({ ...claim, isCurrent: false })),
      ...(name === collection ? [] : [{ name, collection, isCurrent: true }]),
    ];
    if (claims.length > 0) await this.#edits.write(...claims.map((claim) => editOf(claim, author)));
    return undefined;
  }

  /** Frees a name. Its links stop working. @throws {StorageError} */
  async release(name: string, collection: string, author: string): Promise<void> {
    await this.#edits.write({ kind: PUBLIC_NAME, key: name, value: null, collection, author });
  }

  /** Stores the new public names of declared collections. Only the primary does this. @throws {StorageError} */
  async claimDeclared(hasFiles: HasFiles): Promise<void> {
    const refusals: CollectionCause[] = [];
    for (const { key: collection, value } of this.#settings.entries("collections").filter(isDeclared)) {
      const { publicName = collection, publicNames = [] } = value;
      if (publicName === collection || publicNames.includes(publicName)) continue;
      const refusal = await this.set(collection, publicName, hasFiles, "");
      if (refusal === undefined) continue;
      const subject = `the public name ${publicName} of the collection ${collection}`;
      refusals.push({ collection, cause: `${subject} has no effect: ${PUBLIC_NAME_REFUSALS[refusal]}` });
    }
    this.#refusals = refusals;
  }

  readonly notes = (): readonly CollectionCause[] => [
    ...this.#refusals,
    ...this.#displaced.map((collection) => ({
      collection,
      cause:
        `the collection ${collection} has no effect, because its name is or was the public name of another one: ` +
        "choose another name, or see archive-node collection release-name",
    })),
  ];

  #claims(): readonly Claim[] {
    return this.#stored.all().flatMap(({ key: name, value }) => (isClaim(value) ? { ...value, name } : []));
  }

  #isUsed(name: string, collection: string): boolean {
    const settings = this.#settings;
    const hasAlias = ({ name: other, aliases = [] }: CollectionConfig) =>
      other !== collection && aliases.some((alias) => alias.split("/")[1] === name);
    return (
      (this.#stored.get(name) ?? settings.get("collections", name) ?? settings.get("mirrors", name)) !== undefined ||
      settings.reserved("collections").has(name) ||
      settings.list("collections").some(hasAlias)
    );
  }

  /** Collections of users and mirrors cannot be created with such a name. If a restore brings one back, it keeps it. */
  #applied(entries: readonly Entry<CollectionConfig>[]): readonly Entry<CollectionConfig>[] {
    const claims = this.#claims().toSorted((one, other) => (one.name < other.name ? -1 : 1));
    const claimed = new Set(claims.map(({ name }) => name));
    this.#displaced = entries.flatMap((entry) => (isDeclared(entry) && claimed.has(entry.key) ? entry.key : []));
    const applying = entries.filter(({ key }) => !this.#displaced.includes(key));
    const names = new Set(applying.map(({ key }) => key));
    const byCollection = Map.groupBy(
      claims.filter(({ name }) => !names.has(name)),
      ({ collection }) => collection,
    );
    return applying.map((entry) => withNames(entry, byCollection.get(entry.key) ?? []));
  }
}

function withNames(entry: Entry<CollectionConfig>, claims: readonly Claim[]): Entry<CollectionConfig> {
  if (claims.length === 0) return entry;
  const current = entry.owner === "user" ? claims.find(({ isCurrent }) => isCurrent) : undefined;
  const publicNames = claims.map(({ name }) => name);
  return { ...entry, value: { ...entry.value, ...(current && { publicName: current.name }), publicNames } };
}

function editOf({ name, collection, isCurrent }: Claim, author: string): NewEdit {
  return { kind: PUBLIC_NAME, key: name, value: { collection, isCurrent }, collection, author };
}
