/**
 * Brings the stored state in line with the list of collections, on the primary. It decides only by what is stored, so it
 * continues after a crash or a promotion. Read replicas and buckets follow the withdrawals.
 *
 * - The files, tags, notes on sites, description and image of a deleted collection are removed, once it has left the trash.
 * - The restrictions of a collection in the configuration file are added to the entry that would take its place without it.
 * - The entry of users is removed once the operator declares their collection.
 * - Declared public names and changes of declared descriptions are stored.
 * - Images lose their metadata.
 */

import type { Component } from "../../platform/lifecycle/component.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../platform/scheduling/background.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import type { ArchiveServices, WithdrawalService } from "../archive.ts";
import { COLLECTION_IMAGE } from "./collection-images.ts";
import { DESCRIPTION } from "./collection-list.ts";
import { PUBLIC_NAME } from "./public-names.ts";

export interface UpkeepParts {
  readonly services: Pick<
    ArchiveServices,
    "settings" | "collectionList" | "blobs" | "holdings" | "history" | "edits" | "tags"
  >;
  readonly withdraw: WithdrawalService["withdraw"];
  /** Gets the reason of a failed pass, and `undefined` after one that succeeded. */
  readonly report: (problem: string | undefined) => void;
}

const PAGE = 100;
/** Every upload starts another pass, because one that began before a deletion may end after it. */
const PAUSE_MS = 1_000;

export class CollectionUpkeep extends BackgroundTask implements Component {
  readonly name = "collection upkeep";
  readonly #parts: UpkeepParts;
  /** Deleted collections of which only files can be left. */
  readonly #cleared = new Set<string>();
  #changed = Promise.withResolvers<void>();

  constructor(parts: UpkeepParts) {
    super();
    this.#parts = parts;
  }

  override async start(): Promise<void> {
    const { settings, edits } = this.#parts.services;
    const wake = (): void => this.#changed.resolve();
    for (const kind of [PUBLIC_NAME, DESCRIPTION, COLLECTION_IMAGE]) edits.cached(kind).onChange(wake);
    settings.onChange("mirrors", wake);
    settings.onChange("collections", () => {
      wake();
      for (const name of this.#cleared) if (!settings.reserved("collections").has(name)) this.#cleared.delete(name);
    });
    await super.start();
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { services, report } = this.#parts;
    while (!signal.aborted) {
      const changed = Promise.withResolvers<void>();
      this.#changed = changed;
      const nextFile = services.holdings.nextChange();
      try {
        const hasWork = await this.#pass(signal);
        report(undefined);
        await untilAborted(Promise.race(hasWork ? [changed.promise, nextFile] : [changed.promise]), signal);
      } catch (error) {
        if (!signal.aborted) report(`cannot apply a change of collections to the stored files: ${String(error)}`);
      }
      await background.pause(PAUSE_MS, { signal }).catch(() => undefined);
    }
  }

  /** @returns whether a new file could need another pass */
  async #pass(signal: AbortSignal): Promise<boolean> {
    const { collectionList } = this.#parts.services;
    await collectionList.removeReplaced();
    await collectionList.publicNames.claimDeclared(async (name) => (await this.#filesOf(name, signal)).length > 0);
    await collectionList.followDeclaredDescriptions();
    for (const { name } of collectionList.own()) await collectionList.images.removeMetadata(name, signal);
    const unprotected = collectionList.unprotected();
    for (const name of unprotected) {
      if ((await this.#filesOf(name, signal)).length > 0) await collectionList.protect(name);
    }
    const deleted = collectionList.deleted().filter((name) => collectionList.isErased(name));
    for (const name of deleted) await this.#empty(name, signal);
    return unprotected.length + deleted.length > 0;
  }

  async #empty(name: string, signal: AbortSignal): Promise<void> {
    let hasFiles = true;
    while (hasFiles) hasFiles = await this.#erasePage(name, signal);
    using _held = await this.#parts.services.collectionList.erasing.acquire(name, signal);
    if (this.#parts.services.collectionList.isErased(name)) await this.#clear(name, signal);
  }

  /** @returns false if no file was left, or the deletion has been undone */
  async #erasePage(name: string, signal: AbortSignal): Promise<boolean> {
    const { collectionList, history } = this.#parts.services;
    using _held = await collectionList.erasing.acquire(name, signal);
    if (!collectionList.isErased(name)) return false;
    const files = await this.#filesOf(name, signal);
    for (const hash of files) await this.#withdraw(name, hash, signal);
    if (files.length > 0) return true;
    const page = await history.keptFiles(name, "trash", signal).next();
    if (page.done) return false;
    for (const file of page.value.slice(0, PAGE)) await history.discard(file, "trash");
    return true;
  }

  async #clear(name: string, signal: AbortSignal): Promise<void> {
    if (this.#cleared.has(name)) return;
    const { tags, collectionList, settings, history } = this.#parts.services;
    // Otherwise the archive would show these files from the peers that keep them, without the collection's rules.
    for await (const hash of history.freedFiles(name, signal)) await this.#withdraw(name, hash, signal);
    for (const kind of ["sites", "siteCare"] as const) {
      const own = settings.entries(kind).filter(({ value, owner }) => value.collection === name && owner === "user");
      await settings.write(
        own.map(({ key }) => ({ kind, key, value: null })),
        "",
      );
    }
    await tags.removeAll(name);
    await collectionList.removeDescription(name);
    this.#cleared.add(name);
  }

  async #filesOf(name: string, signal: AbortSignal): Promise<readonly string[]> {
    const page = await this.#parts.services.blobs.blobs(name, { limit: PAGE, after: undefined }, signal);
    return page?.blobs.map(({ hash }) => hash) ?? [];
  }

  async #withdraw(name: string, hash: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    // Does not wait for the indexer: no search includes a deleted collection.
    await this.#parts.withdraw(name, hash, AbortSignal.abort(), { cause: "deleted" });
  }
}
