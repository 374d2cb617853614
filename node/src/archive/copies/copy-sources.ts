/**
 * The archives whose files policies have copied into a collection, and what each has allowed for them. This is in the
 * journal, so read replicas derive the same collections.
 */
import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import { isAmong, type PresentId } from "../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { type CachedEdits, type EditService, internalEdit } from "../edits/edits.ts";
import { IDENTITY_KINDS } from "../edits/identity-edits.ts";

/** The key is the collection, and the node id that the origins of the files name. */
const KIND = "copy-source";

const TermsSchema = Type.Object({
  /** Some files arrived under the level `Federation`. */
  isRestricted: Type.Boolean(),
  /** The source has not stated its level, so it is that of the collection. */
  isAssumed: Type.Optional(Type.Boolean()),
  /** The source has become public. That applies once the holder consents. */
  isOpening: Type.Optional(Type.Boolean()),
  /** Whom the source has last named. */
  partners: Type.Array(Type.String()),
  /** False while the source withholds all of the files. */
  isShown: Type.Boolean(),
  /** An administrator has lifted the level and the list of partners. */
  isOverruled: Type.Optional(Type.Boolean()),
  /** The peers that have passed files on. They are asked where the source is silent. */
  relays: Type.Optional(Type.Array(Type.String())),
  /** The source's name for the collection, if it differs. */
  remote: Type.Optional(Type.String()),
  /** The ids of the changes that an administrator has declined. */
  declined: Type.Optional(Type.Array(Type.String())),
});
export type SourceTerms = Static<typeof TermsSchema>;
const areTerms = lazyValidator(TermsSchema);

export const NO_TERMS: SourceTerms = { isRestricted: false, partners: [], isShown: false };
const UNREADABLE: SourceTerms = { ...NO_TERMS, isRestricted: true, isShown: true };

export interface SourceName {
  readonly collection: string;
  /** Node id. */
  readonly source: string;
}
export type CopySource = SourceName & SourceTerms;

export const sourceKey = ({ collection, source }: SourceName): string => `${collection}/${source}`;

export function sourceNamed(key: string): SourceName {
  const [collection = "", source = ""] = key.split("/");
  return { collection, source };
}

/** Whether only the source and its partners may have the files. */
export const restricts = ({ isRestricted, isOverruled }: SourceTerms): boolean => isRestricted && isOverruled !== true;

export class CopySources {
  readonly #edits: Pick<EditService, "write" | "presentId">;
  readonly #caches: readonly CachedEdits[];
  /** By collection and source. */
  readonly #terms = new Map<string, Map<string, SourceTerms>>();
  readonly #turns = new Semaphore();

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "cached" | "presentId">) {
    this.#edits = edits;
    this.#caches = [KIND, ...IDENTITY_KINDS].map((kind) => edits.cached(kind));
    edits.cached(KIND).onChange((changed) => {
      for (const { key, value } of changed) {
        const { collection, source } = sourceNamed(key);
        const terms = this.#terms.getOrInsert(collection, new Map());
        if (value === null) terms.delete(source);
        else terms.set(source, areTerms(value) ? value : UNREADABLE);
      }
    });
  }

  /** Also when a source or a partner changes its key. */
  onChange(listener: () => void): void {
    for (const cache of this.#caches) cache.onChange(listener);
  }

  get({ collection, source }: SourceName): SourceTerms | undefined {
    return this.#terms.get(collection)?.get(source);
  }

  in(collection: string): readonly CopySource[] {
    return Array.from(this.#terms.get(collection) ?? [], ([source, terms]) => ({ ...terms, collection, source }));
  }

  all(): readonly CopySource[] {
    return [...this.#terms.keys()].flatMap((collection) => this.in(collection));
  }

  /** Under any of the ids that the archive has had. */
  find(collection: string, nodeId: string): CopySource | undefined {
    return this.in(collection).find(({ source }) => isAmong([source], this.#edits.presentId)(nodeId));
  }

  /** The sources whose restricted copies the collection shows. */
  restricting(collection: string): readonly CopySource[] {
    return this.in(collection).filter((one) => one.isShown && restricts(one));
  }

  /** The entry as it applies: no wider than these sources allow. */
  limited(entry: CollectionConfig): CollectionConfig {
    const [first, ...others] = this.restricting(entry.name).map((one) => allowedBy(one, this.#edits.presentId));
    if (first === undefined) return entry;
    const { networks: _networks, access, ...rest } = entry;
    const copyReaders = [...others.reduce((all, allowed) => all.intersection(allowed), first)].sort();
    return { ...rest, access: access === "Public" ? "Federation" : access, copyReaders };
  }

  /**
   * Changes take turns, and write only what differs.
   *
   * @param change - gets and returns `undefined` for no entry
   * @throws {StorageError}
   */
  async update(name: SourceName, change: (terms: SourceTerms | undefined) => SourceTerms | undefined): Promise<void> {
    using _turn = await this.#turns.acquire(sourceKey(name));
    const before = this.get(name);
    const after: unknown = JSON.parse(JSON.stringify(change(before) ?? null));
    if (!isDeepStrictEqual(after, before ?? null)) await this.#edits.write(internalEdit(KIND, sourceKey(name), after));
  }
}

/** The present node ids of those who may have a restricted copy. */
export function allowedBy(
  { source, partners }: Pick<CopySource, "source" | "partners">,
  presentId: PresentId,
): ReadonlySet<string> {
  return new Set([source, ...partners].map((nodeId) => presentId(nodeId)));
}
