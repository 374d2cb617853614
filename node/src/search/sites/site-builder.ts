/**
 * Brings the summaries of sites up to date, in short steps between which its thread answers queries. All sites of a host
 * are counted together, in one pass over its captures.
 */
import type { DatabaseSync } from "node:sqlite";
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import type { FileLocations } from "../../archive/locations/file-locations.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import type { CatalogFollower } from "./catalog-follower.ts";
import { type HostCapture, HostTally } from "./host-tally.ts";
import { PageStarts } from "./page-starts.ts";
import { DUE } from "./schema.ts";
import { frontOf } from "./site-front.ts";
import { hostPart, ON_HOST } from "./site-layout.ts";
import { type CountedSite, markInFile, type SiteId, storeSummary, summaryOf } from "./site-rows.ts";
import type { SiteView } from "./site-view.ts";

const SLICE_MS = 5;
/** While files keep arriving, the builder pauses this long after each slice. */
const BUSY = { pauseMs: 45, forMs: 2_000 };
/** Sites that are stored together, unless counting them takes longer than this. */
const BATCH = { sites: 64, ms: 250 };
/** Sites whose front pages are read at the same time. */
const AT_ONCE = 8;
/** In the order of the collection's page, so that its start is the first to be complete again. */
const NEXT_DUE = `SELECT site FROM sites INDEXED BY sites_due WHERE collection = ? AND due > 0
  ORDER BY due DESC, featured DESC, captures DESC LIMIT ?`;
const IS_DUE = `SELECT 1 FROM sites WHERE ${ON_HOST} AND +due > 0`;

interface TalliedHost {
  readonly id: SiteId;
  readonly tally: HostTally;
}

export interface BuilderParts {
  readonly database: DatabaseSync;
  readonly follower: CatalogFollower;
  readonly files: FileLocations;
  readonly views: ReadonlyMap<string, SiteView>;
}

export class SiteBuilder {
  /** Settles when nothing is left to do; absent while idle. */
  running: Promise<void> | undefined;
  /** Why the last run ended early. */
  failure: Error | undefined;
  readonly #parts: BuilderParts;
  /** Due hosts for which readers wait, by collection. */
  readonly #wanted = new Map<string, Set<string>>();
  #sliceEndMs = 0;
  #busyUntilMs = 0;
  #lastFile = 0;

  constructor(parts: BuilderParts) {
    this.#parts = parts;
  }

  /** Has the front pages that could not be read tried again. */
  retryUnread(): void {
    const sql = `UPDATE sites INDEXED BY sites_unread SET due = max(due, ${DUE.outdated}) WHERE is_unread = 1`;
    prepared(this.#parts.database, sql).run();
  }

  hasWork(collection: string): boolean {
    if (this.#parts.views.get(collection)?.isClearing === true) return true;
    return this.#dueIn(collection, 1).length > 0 || this.#parts.follower.hasFilesOf(collection);
  }

  /** Has the site counted before the others. @returns whether it is due */
  prefer({ collection, site }: SiteId): boolean {
    const id = { collection, site: hostPart(site) };
    if (prepared(this.#parts.database, IS_DUE).get(id) === undefined) return false;
    const wanted = this.#wanted.get(id.collection) ?? new Set();
    if (wanted.size < BATCH.sites) this.#wanted.set(id.collection, wanted.add(id.site));
    return true;
  }

  /** Never rejects. */
  start(): Promise<void> {
    this.running ??= this.#run()
      .catch((error: Error) => {
        this.failure = error;
      })
      .finally(() => {
        this.running = undefined;
      });
    return this.running;
  }

  async #run(): Promise<void> {
    const { follower, views } = this.#parts;
    this.failure = undefined;
    this.#lastFile = follower.lastFile;
    while ([...views.keys()].some((collection) => this.hasWork(collection))) {
      for (const _step of follower.readFiles(follower.lastFile)) await this.#giveWay();
      // Collections take turns, so that a large one does not delay the others.
      for (let hasDue = true; hasDue; ) {
        hasDue = false;
        for (const [collection, view] of views) hasDue = (await this.#sumUpNext(collection, view)) || hasDue;
      }
    }
  }

  #dueIn(collection: string, limit: number): string[] {
    return prepared(this.#parts.database, NEXT_DUE)
      .all(collection, limit)
      .map((row) => String(row["site"]));
  }

  /** @returns whether a site was due */
  async #sumUpNext(collection: string, view: SiteView): Promise<boolean> {
    const { database, follower, files } = this.#parts;
    if (view.isClearing) {
      await this.#giveWay(true);
      return true;
    }
    const due = [...(this.#wanted.get(collection) ?? new Set(this.#dueIn(collection, BATCH.sites).map(hostPart)))];
    this.#wanted.delete(collection);
    if (due.length === 0) return false;
    const [version, withdrawal, endMs] = [view.version, follower.withdrawal, performance.now() + BATCH.ms];
    const hosts: TalliedHost[] = [];
    const counted: CountedSite[] = [];
    await using starts = new PageStarts(files);
    do {
      const ids = due.splice(0, AT_ONCE).map((site) => ({ collection, site }));
      const tallied = await this.#tally(ids, view);
      hosts.push(...tallied);
      counted.push(...(await this.#withFrontPages(tallied, view, starts)));
    } while (due.length > 0 && performance.now() < endMs && this.#wanted.size === 0);
    // Otherwise the sites stay due, and are summed up under the new restrictions.
    if (version === view.version && !view.isClearing && withdrawal === follower.withdrawal) {
      inTransaction(database, () => {
        for (const { id, tally } of hosts) for (const file of tally.files.keys()) markInFile(database, id, file);
        for (const one of counted) storeSummary(database, one, view.notes.get(one.id.site));
      });
    }
    return true;
  }

  async #tally(ids: readonly SiteId[], view: SiteView): Promise<TalliedHost[]> {
    const { follower } = this.#parts;
    const tallied: TalliedHost[] = [];
    for (const id of ids) {
      const tally = new HostTally(id.site, view.layout.get(id.site) ?? [], view.scope, (file) =>
        follower.factsOf(file),
      );
      for (const captures of follower.capturesOf(id)) {
        for (const capture of captures) tally.add(capture);
        await this.#giveWay();
      }
      tallied.push({ id, tally });
    }
    return tallied;
  }

  async #withFrontPages(
    hosts: readonly TalliedHost[],
    { scope }: SiteView,
    starts: PageStarts,
  ): Promise<CountedSite[]> {
    const { database, follower } = this.#parts;
    const sites = hosts.flatMap(({ id, tally }) =>
      tally.finish().map((one) => ({ site: { ...one, id: { ...id, site: one.key } }, host: tally })),
    );
    const counted: CountedSite[] = [];
    while (sites.length > 0) {
      const reading = sites.splice(0, AT_ONCE).map(async ({ site, host }) => {
        const front = await frontOf(site, summaryOf(database, site.id), {
          scope,
          isInSite: (url) => host.siteOf(url) === site.key,
          capturesAt: (key) => this.#capturesAt(site.id, key),
          read: (page) => starts.read(follower.placeOf(page)),
        });
        return { ...site, ...front };
      });
      counted.push(...(await Promise.all(reading)));
      await this.#giveWay();
    }
    return counted;
  }

  async *#capturesAt(id: SiteId, key: string): AsyncGenerator<HostCapture, void> {
    for (const captures of this.#parts.follower.capturesOf(id, key)) {
      yield* captures;
      await this.#giveWay();
    }
  }

  async #giveWay(isSliceOver = false): Promise<void> {
    const nowMs = performance.now();
    if (nowMs < this.#sliceEndMs && !isSliceOver) return;
    const { lastFile } = this.#parts.follower;
    if (lastFile !== this.#lastFile) this.#busyUntilMs = nowMs + BUSY.forMs;
    this.#lastFile = lastFile;
    await (nowMs < this.#busyUntilMs ? pause(BUSY.pauseMs) : nextTurn());
    // Their lists are empty meanwhile, so this does not wait for a large site or file.
    for (const view of this.#parts.views.values()) if (view.isClearing) view.clearSome();
    this.#sliceEndMs = performance.now() + SLICE_MS;
  }
}
