/** Finds out what the plain lists say: the collections, their files in parts, and which files must not be published. */
import { hash as digestOf } from "node:crypto";
import type { ArchiveServices, BlobInfo } from "../../../archive/archive.ts";
import { CLOSED_RULES, hidesCaptures, rulesOf } from "../../../contract/collections/collection-rules.ts";
import { type CollectionConfig, DEFAULT_COLLECTION } from "../../../contract/settings/collections.ts";
import type { AddressInTime } from "../../../model/takedowns/address-in-time.ts";

export type ListServices = Pick<
  ArchiveServices,
  "collectionList" | "hiddenCollections" | "withdrawnPages" | "withdrawals" | "holdings" | "history" | "stored"
>;

export interface ListedCollection extends CollectionConfig {
  readonly title: string;
  /** `as-last-known`: its entry may be in a configuration file, which a command on a stopped node does not read. */
  readonly standing: "present" | "as-last-known" | "closed";
  readonly pages: readonly AddressInTime[];
}

/** Consecutive files of a collection. New files change only the last part. */
export interface ListPart {
  readonly hashes: readonly string[];
  /** Those with hidden captures. */
  readonly hidden: ReadonlySet<string>;
  /** Former files that older backups may have, and that were withdrawn or may have hidden captures. */
  readonly removed: readonly string[];
  readonly files: () => AsyncIterable<BlobInfo>;
}

const FILES_PER_PART = 1_000;
/** Few, so that the lookups of readers are served in between. */
const FILES_PER_SCAN = 20;

export const versionOf = (value: unknown): string => digestOf("sha256", JSON.stringify(value)).slice(0, 16);

const hidesAny = (collection: ListedCollection): boolean => hidesCaptures(collection) || collection.pages.length > 0;

const dependsOnAge = (collection: ListedCollection): boolean =>
  (collection.mirror?.layers ?? [collection]).some(({ visibilityRules = [] }) =>
    visibilityRules.some((rule) => /\s(?:older|newer)=/.test(rule)),
  );

export class Survey {
  readonly #services: ListServices;
  readonly #isStopped: boolean;
  /** By collection and number of the part. Without it, each backup would read all captures of restricted collections. */
  readonly #scans = new Map<string, { readonly version: string; readonly hidden: readonly number[] }>();

  constructor(services: ListServices, isStopped = false) {
    this.#services = services;
    this.#isStopped = isStopped;
  }

  async collections(): Promise<readonly ListedCollection[]> {
    const { collectionList, hiddenCollections, withdrawnPages } = this.#services;
    const known = (await hiddenCollections.withKnown()).map(({ name }) => name);
    return [...new Set([...known, ...collectionList.deleted()])].sort().map((name) => ({
      ...this.#entryOf(name),
      title: collectionList.descriptionOf(name).title || name,
      pages: withdrawnPages.of(name).map(({ address, from, to }) => ({ address, from, to })),
    }));
  }

  /** Changes with every restriction, and stays the same after a restart. */
  async restrictionsVersion(collections: readonly ListedCollection[], signal: AbortSignal): Promise<string> {
    const facts: unknown[] = [];
    for (const one of collections)
      facts.push([one.name, rulesOf(one), one.pages, await this.#services.withdrawals.lastIn(one.name, signal)]);
    return versionOf(facts);
  }

  async *parts(collection: ListedCollection, signal: AbortSignal): AsyncGenerator<ListPart, void> {
    const { name, pages, mirror } = collection;
    const rules = versionOf([rulesOf(collection), mirror?.layers, pages]);
    const page = { limit: FILES_PER_PART, withDamaged: true };
    for (let [after, number, hasMore] = [0, 0, true]; hasMore; number += 1) {
      const { ids, withdrawn, through, more } = await this.#services.holdings.inventory(name, after, signal, page);
      const bytes = Buffer.from(ids);
      const hashes = Array.from({ length: ids.length / 32 }, (_, at) => bytes.toString("hex", 32 * at, 32 * at + 32));
      const scan = { key: `${name}/${number}`, version: `${rules} ${digestOf("sha256", bytes)}`, hashes };
      const range = { after, through };
      yield {
        hashes,
        hidden: await this.#hidden(collection, scan, signal),
        removed: await this.#removed(collection, withdrawn, signal),
        files: () => this.#files(name, range, signal),
      };
      [after, hasMore] = [through, more];
    }
  }

  #entryOf(name: string): Omit<ListedCollection, "title" | "pages"> {
    const { collectionList, hiddenCollections } = this.#services;
    const entry = collectionList.all().find((one) => one.name === name);
    if (entry !== undefined) return { ...entry, standing: "present" };
    const last = rulesOf(hiddenCollections.lastRulesOf(name) ?? DEFAULT_COLLECTION);
    if (this.#isStopped && !collectionList.isReserved(name)) return { ...last, name, standing: "as-last-known" };
    return { ...last, ...CLOSED_RULES, exclude: last.exclude, name, standing: "closed" };
  }

  async #hidden(
    collection: ListedCollection,
    { key, version, hashes }: { readonly key: string; readonly version: string; readonly hashes: readonly string[] },
    signal: AbortSignal,
  ): Promise<ReadonlySet<string>> {
    const { name, standing } = collection;
    if (!hidesAny(collection)) return new Set();
    const before = this.#scans.get(key);
    // Time only ends embargoes, unless a rule depends on the age of captures.
    const isKnown = before?.version === version && !dependsOnAge(collection);
    const asked = isKnown ? before.hidden.map((at) => hashes[at] as string) : hashes;
    const rules = standing === "closed" ? undefined : collection;
    const hidden = new Set<string>();
    for (let at = 0; at < asked.length; at += FILES_PER_SCAN) {
      const some = asked.slice(at, at + FILES_PER_SCAN);
      const found = await this.#services.withdrawnPages.withHiddenCaptures(name, some, signal, rules);
      for (const hash of found) hidden.add(hash);
    }
    this.#scans.set(key, { version, hidden: hashes.flatMap((hash, at) => (hidden.has(hash) ? at : [])) });
    return hidden;
  }

  async #removed(collection: ListedCollection, former: readonly string[], signal: AbortSignal) {
    if (hidesAny(collection)) return former;
    const states = await this.#services.history.states(collection.name, former, signal);
    return former.filter((hash) => states.get(hash)?.hiddenBy !== undefined);
  }

  async *#files(
    name: string,
    range: { readonly after: number; readonly through: number },
    signal: AbortSignal,
  ): AsyncGenerator<BlobInfo, void> {
    for (let { after } = range; after < range.through;) {
      const query = { after, limit: FILES_PER_PART, withDamaged: true };
      const page = await this.#services.holdings.changes(name, query, signal);
      if (page.blobs === undefined) return;
      yield* page.blobs.filter(({ sequence }) => sequence <= range.through);
      after = page.more ? page.next : range.through;
    }
  }
}
