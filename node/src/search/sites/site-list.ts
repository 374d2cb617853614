/**
 * Lists the sites of collections. Each member of an archive derives them from its catalog: in the background once no files
 * have arrived for a moment, and whenever a reader asks. Without recent readers, the thread ends when idle.
 */

import { isDarkCopy } from "../../archive/access.ts";
import type { LocationSettings } from "../../archive/locations/file-locations.ts";
import type {
  Days,
  FoundSite,
  FrontPages,
  ListedSite,
  SiteListing,
  SiteListService,
  SiteMatches,
  SiteQuery,
  SiteUsage,
} from "../../archive/services/site-list.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { parseSite, type Site } from "../../contract/collections/site-address.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../platform/scheduling/background.ts";
import { THREAD_IDLE_MS, WorkerCalls } from "../../platform/threads/worker-calls.ts";
import { removeDatabase } from "../index/schema.ts";
import { bestSites, type PickedSites } from "./best-sites.ts";
import { siteRelations } from "./site-relations.ts";
import type { ViewInput } from "./site-view.ts";
import { ViewInputs, type ViewSources } from "./view-inputs.ts";

export interface SiteListFiles {
  readonly sites: string;
  readonly catalog: string;
  readonly locations: LocationSettings;
}

interface FoundSoFar extends FoundSite {
  /** The site is being counted, or the titles of its pages are being read. */
  readonly isPending: boolean;
}

// A type, not an interface: it must fit the index signature of the calls.
export type SiteListCalls = {
  readonly list: (input: { readonly view: ViewInput; readonly query: SiteQuery }) => Promise<SiteListing>;
  readonly find: (input: { readonly view: ViewInput; readonly wanted: Site }) => Promise<FoundSoFar>;
  /** The first of the wanted sites that are listed. */
  readonly pick: (input: {
    readonly view: ViewInput;
    readonly wanted: readonly Site[];
    readonly limit: number;
  }) => Promise<PickedSites>;
  readonly described: (view: ViewInput) => Promise<readonly ListedSite[] | undefined>;
  readonly usage: (input: { readonly view: ViewInput; readonly days: Days | undefined }) => Promise<SiteUsage>;
  readonly update: (views: readonly ViewInput[]) => void;
  /**
   * @returns whether the titles of the files that were withdrawn before the last update have left the files of the database.
   * `undefined` if this thread has had no update
   */
  readonly scrub: (input: undefined) => boolean | undefined;
  /** See `SiteListService`. */
  readonly rewrite: (input: undefined) => boolean;
  readonly isRunning: (input: undefined) => boolean;
};

export interface SiteListParts extends ViewSources {
  readonly files: SiteListFiles;
  /** Grows with each file and each withdrawal of one; 0 for an empty archive. */
  readonly catalogPosition: (signal: AbortSignal) => Promise<number>;
  readonly nextChange: () => Promise<void>;
  readonly failed: (error: unknown) => void;
}

const QUIET_MS = 5_000;
/** Under a constant stream of files, an update starts after this many checks. */
const MAX_CHECKS = 60;
const POLL_MS = 500;
/** A failed update is repeated without a new file too, because an erasure waits for it. */
const RETRY_MS = 10 * 60_000;
/** Starting the thread takes several times as long as a page may, so it keeps running for this long after a reader. */
const READER_IDLE_MS = 10 * 60_000;
/** A slow bucket or a large site must not hold up its page for longer. */
const PENDING_MS = 1_000;
/** A busy list must not hold up a search for longer. */
const MATCH_MS = 2_000;
const SETTLE_MS = 3_000;
const NO_SITES = { sites: [], total: 0, period: undefined, isUpdating: false };

export class SiteList implements SiteListService {
  readonly #parts: SiteListParts;
  readonly #thread: WorkerCalls<SiteListCalls>;
  readonly #lifetime = new AbortController();
  readonly #views: ViewInputs;
  #following: Promise<void> = Promise.resolve();
  /** Calls wait for it, so that they do not reach a damaged database. */
  #discarding: Promise<void> = Promise.resolve();
  /** Set while there are recent readers. */
  #readerTimer: NodeJS.Timeout | undefined;
  #scrubbedUpTo = 0;

  constructor(parts: SiteListParts) {
    this.#parts = parts;
    this.#views = new ViewInputs(parts);
    const url = new URL("./site-list.worker.ts", import.meta.url);
    this.#thread = new WorkerCalls({
      url,
      name: "site list",
      workerData: parts.files,
      idleMs: THREAD_IDLE_MS,
      isKept: () => this.#readerTimer !== undefined,
    });
  }

  get scrubbedUpTo(): number {
    return this.#scrubbedUpTo;
  }

  start(): void {
    this.#following = this.#follow(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    clearTimeout(this.#readerTimer);
    await this.#following;
    await this.#thread.abandon();
    await this.#thread.close();
  }

  async list(collection: string, query: SiteQuery, signal: AbortSignal): Promise<SiteListing> {
    return (await this.#read(collection, (view) => this.#thread.call("list", { view, query }, signal))) ?? NO_SITES;
  }

  recorded(collection: string): readonly Site[] {
    return this.#views.recordedIn(collection);
  }

  async find(collection: string, address: string, signal: AbortSignal): Promise<FoundSite> {
    const wanted = parseSite(`http://${address}`).site ?? { host: address };
    // The thread answers one call at a time, so the waiting is done here.
    for (let waitedMs = 0; ;) {
      const found = await this.#read(collection, (view) => this.#thread.call("find", { view, wanted }, signal));
      if (!found?.isPending || waitedMs >= PENDING_MS) return { site: found?.site, isUpdating: !!found?.isUpdating };
      const delayMs = 3 + waitedMs / 2;
      await background.pause(delayMs, { signal });
      waitedMs += delayMs;
    }
  }

  async matching(collections: readonly string[], q: string, limit: number, signal: AbortSignal): Promise<SiteMatches> {
    const notes = collections.flatMap((name) => this.#views.notesIn(name));
    let inTime: AbortSignal | undefined;
    return bestSites(notes, q, limit, (collection, sites) => {
      inTime ??= anySignal([signal, AbortSignal.timeout(MATCH_MS)]);
      return this.#pick(collection, sites, limit, inTime);
    });
  }

  async #pick(collection: string, sites: readonly Site[], limit: number, signal: AbortSignal) {
    const wanted = sites.map(({ host, path }) => ({ host, ...(path && { path }) }));
    const picked = await this.#read(collection, (view) => this.#thread.call("pick", { view, wanted, limit }, signal));
    return picked ?? { sites: [], isPending: false };
  }

  async described(collection: string, signal: AbortSignal): Promise<readonly ListedSite[] | undefined> {
    await this.settled(collection, signal);
    return this.#read(collection, (view) => this.#thread.call("described", view, signal));
  }

  relations(
    collection: string,
    addresses: readonly string[],
    isReadable: (name: string) => boolean,
    signal: AbortSignal,
  ) {
    const listed = async (name: string, sites: readonly Site[]) =>
      (await this.#pick(name, sites, sites.length, signal)).sites.map(({ site }) => site);
    return siteRelations({ settings: this.#parts.settings, isReadable, listed }, collection, addresses);
  }

  async settled(collection: string, signal: AbortSignal): Promise<void> {
    for (let waitedMs = 0; waitedMs < SETTLE_MS; waitedMs += POLL_MS) {
      if (!(await this.list(collection, { limit: 1 }, signal)).isUpdating) return;
      await background.pause(POLL_MS, { signal });
    }
  }

  async usage(collection: string, days: Days | undefined, signal: AbortSignal): Promise<SiteUsage> {
    const usage = await this.#read(collection, (view) => this.#thread.call("usage", { view, days }, signal));
    return usage ?? { sites: new Map(), total: undefined, isUpdating: false };
  }

  async rewrite(signal: AbortSignal): Promise<boolean> {
    await this.#discarding;
    return this.#thread.call("rewrite", undefined, signal);
  }

  async frontPages(collections: readonly string[], limit: number, signal: AbortSignal): Promise<readonly FrontPages[]> {
    await this.#update(signal);
    const found: FrontPages[] = [];
    for (const collection of collections) {
      const config = this.#parts.settings.get("collections", collection)?.value;
      if (config === undefined) continue;
      const { sites } = await this.#thread.call("list", { view: this.#views.of(config), query: { limit } }, signal);
      found.push({ collection, pages: sites.map(({ front }) => front) });
    }
    return found;
  }

  async #read<T>(collection: string, call: (view: ViewInput) => Promise<T>): Promise<T | undefined> {
    clearTimeout(this.#readerTimer);
    this.#readerTimer = setTimeout(() => void this.#afterReaders(), READER_IDLE_MS).unref();
    await this.#discarding;
    const config = this.#parts.settings.get("collections", collection)?.value;
    if (config === undefined) return undefined;
    return call(this.#views.of(config)).catch((error: unknown) => {
      this.#discardIfDamaged(error);
      throw error;
    });
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let changed = this.#parts.nextChange();
      let limit = signal;
      try {
        const position = await this.#quietPosition(signal);
        if (position !== this.#scrubbedUpTo) await this.#updateAndScrub(position, signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#parts.failed(error);
        this.#discardIfDamaged(error);
        changed = this.#parts.nextChange();
        limit = anySignal([signal, AbortSignal.timeout(RETRY_MS)]);
      }
      await untilAborted(changed, limit);
    }
  }

  async #quietPosition(signal: AbortSignal): Promise<number> {
    let position = await this.#parts.catalogPosition(signal);
    for (let checks = 0, before = -1; position !== before && checks < MAX_CHECKS; checks += 1) {
      await background.pause(QUIET_MS, { signal });
      before = position;
      position = await this.#parts.catalogPosition(signal);
    }
    return position;
  }

  /** A stream of files can keep the builder running for days, so later positions are scrubbed meanwhile. */
  async #updateAndScrub(first: number, signal: AbortSignal): Promise<void> {
    await this.#beginUpdate(signal);
    for (let position = first; ; await background.pause(POLL_MS, { signal })) {
      const isRunning = await this.#thread.call("isRunning", undefined, signal);
      const isScrubbed = await this.#thread.call("scrub", undefined, signal);
      if (isScrubbed === undefined) await this.#beginUpdate(signal);
      if (isScrubbed !== true) continue;
      this.#scrubbedUpTo = position;
      if (!isRunning) return;
      position = await this.#parts.catalogPosition(signal);
      if (position !== this.#scrubbedUpTo) await this.#beginUpdate(signal);
    }
  }

  async #update(signal: AbortSignal): Promise<void> {
    await this.#beginUpdate(signal);
    while (await this.#thread.call("isRunning", undefined, signal)) await background.pause(POLL_MS, { signal });
  }

  async #beginUpdate(signal: AbortSignal): Promise<void> {
    await this.#discarding;
    const views = this.#parts.settings
      .list("collections")
      .filter((config) => !isDarkCopy(config))
      .map((config) => this.#views.of(config));
    await this.#thread.call("update", views, signal);
  }

  /** Lets the counting that readers have caused finish; the thread then becomes idle. */
  async #afterReaders(): Promise<void> {
    const { signal } = this.#lifetime;
    this.#readerTimer = undefined;
    await this.#update(signal).catch((error: unknown) => {
      if (signal.aborted) return;
      this.#parts.failed(error);
      this.#discardIfDamaged(error);
    });
  }

  #discardIfDamaged(error: unknown): void {
    if (!(error instanceof StorageError && error.code === "INDEX_DAMAGED")) return;
    this.#discarding = this.#thread
      .abandon()
      .then(() => removeDatabase(this.#parts.files.sites))
      .catch(this.#parts.failed);
  }
}
