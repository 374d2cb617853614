/**
 * Brings the list of sites up to date, in short steps between which its thread answers queries. It first trims cards, then
 * updates the pages that have changed, and then makes the cards of their hosts.
 */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { makeCard } from "./card-maker.ts";
import type { CardTrimmer } from "./card-trimmer.ts";
import type { CatalogFollower, FollowerParts } from "./catalog-follower.ts";
import { type PageFiles, PageStarts } from "./page-starts.ts";
import type { KeptCapture } from "./page-tally.ts";
import { hasRecounts, recountSome } from "./recounts.ts";
import { DUE } from "./schema.ts";
import type { SiteCard } from "./site-card.ts";
import { hostPart, type KeyedSite, ON_HOST, sitesOn } from "./site-layout.ts";
import { cardOf, type SiteId, storeCard } from "./site-rows.ts";
import { storeUsage } from "./site-usage.ts";
import type { SiteView } from "./site-view.ts";

const SLICE_MS = 5;
/** While files keep arriving, the builder pauses this long after each slice. */
const BUSY = { pauseMs: 45, forMs: 2_000 };
/** Hosts that are stored together, unless making their cards takes longer than this. */
const BATCH = { sites: 256, ms: 250 };
/** Sites whose front pages are read at the same time. */
const AT_ONCE = 8;
/** In the order of the collection's page, so that its start is the first to be complete again. */
const NEXT_DUE = `SELECT site FROM sites INDEXED BY sites_due WHERE collection = ? AND due > 0
  ORDER BY due DESC, featured DESC, captures DESC LIMIT ?`;
const IS_DUE = `SELECT 1 FROM sites WHERE ${ON_HOST} AND +due > 0`;

export interface BuilderParts extends FollowerParts {
  readonly follower: CatalogFollower;
  readonly trimmer: CardTrimmer;
  readonly files: PageFiles;
  /** Called when no card has anything of a withdrawn file, although later files may be waiting. */
  readonly afterRound: () => void;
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

  hasWork(view: SiteView): boolean {
    return this.#dueIn(view.collection, 1).length > 0 || this.#isCounting(view);
  }

  /** Whether pages are left to update, so that it is not known yet which cards will change. */
  #isCounting(view: SiteView, upTo?: number): boolean {
    const { database, follower, trimmer } = this.#parts;
    if (trimmer.isBehind(view) || follower.hasChangedFiles) return true;
    return hasRecounts(database, view) || follower.hasFiles(view.collection, upTo);
  }

  /** Has the site's card made before the others. @returns whether it may change */
  prefer(view: SiteView, site: string): boolean {
    const id = { collection: view.collection, site: hostPart(site) };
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
    const { catalog, follower, views } = this.#parts;
    this.failure = undefined;
    this.#lastFile = catalog.lastFile;
    await this.#finish(follower.followCopies());
    while (views.untrimmed().length > 0) await this.#giveWay(true);
    while (follower.hasChangedFiles || views.current().some((view) => this.hasWork(view))) {
      await this.#round();
      if (!follower.hasChangedFiles) this.#parts.afterRound();
    }
  }

  async #round(): Promise<void> {
    const { catalog, follower, trimmer, views } = this.#parts;
    // Later files wait for the next round, so that a constant stream of them does not hold back the cards.
    let upTo = catalog.lastFile;
    for (let hasMore = true; hasMore;) {
      hasMore = false;
      if (follower.hasChangedFiles) {
        await this.#giveWay(true);
        await this.#finish(follower.removeFiles(trimmer.withdrawal));
        await this.#finish(follower.followCopies());
        // A later file may replace the withdrawn one. Without it, its sites would leave the list.
        upTo = catalog.lastFile;
      }
      // Collections take turns, so that a large one does not delay the others.
      for (const view of views.current()) hasMore = (await this.#advance(view, upTo)) || hasMore;
    }
  }

  /** @returns whether there was something to do */
  async #advance(view: SiteView, upTo: number): Promise<boolean> {
    const { database, follower, pages } = this.#parts;
    const host = view.tasks.next("measure");
    if (recountSome(database, pages, view)) await this.#giveWay();
    else if (host !== undefined) await this.#finish(follower.measure(view, host));
    else if (follower.hasFiles(view.collection, upTo)) await this.#finish(follower.addFiles(view, upTo));
    else if (this.#isCounting(view, upTo)) await this.#giveWay(true);
    else return this.#makeNextCards(view);
    return true;
  }

  async #finish(steps: Iterable<void>): Promise<void> {
    for (const _step of steps) await this.#giveWay();
    await this.#giveWay();
  }

  #dueIn(collection: string, limit: number): string[] {
    return prepared(this.#parts.database, NEXT_DUE)
      .all(collection, limit)
      .map((row) => String(row["site"]));
  }

  /** @returns whether a site was due */
  async #makeNextCards(view: SiteView): Promise<boolean> {
    const { database, catalog, pages, trimmer, files } = this.#parts;
    const { collection } = view;
    const due = [...(this.#wanted.get(collection) ?? new Set(this.#dueIn(collection, BATCH.sites).map(hostPart)))];
    this.#wanted.delete(collection);
    if (due.length === 0) return false;
    const [version, withdrawal, endMs] = [view.version, trimmer.withdrawal, performance.now() + BATCH.ms];
    const made: { readonly site: KeyedSite; readonly card: SiteCard | undefined }[] = [];
    await using starts = new PageStarts(files);
    const source = { rules: view, pages, read: (page: KeptCapture) => starts.read(catalog.placeOf(page)) };
    do {
      const sites = due.splice(0, AT_ONCE).flatMap((host) => sitesOn(view.layout, host));
      while (sites.length > 0) {
        const making = sites.splice(0, AT_ONCE).map(async (site) => {
          return { site, card: await makeCard(site, cardOf(database, { collection, site: site.key }), source) };
        });
        made.push(...(await Promise.all(making)));
        await this.#giveWay();
      }
    } while (due.length > 0 && performance.now() < endMs && this.#wanted.size === 0);
    // Otherwise the sites stay due, and their cards are made under the new restrictions.
    if (version !== view.version || withdrawal !== trimmer.withdrawal || trimmer.isBehind(view)) return true;
    inTransaction(database, () => {
      for (const { site, card } of made) {
        storeCard(database, { collection, site: site.key }, card, view.notes.get(site.key), DUE.no);
        storeUsage(database, collection, site);
      }
      for (const site of new Set(made.map((one) => hostPart(one.site.key)))) this.#removeEmpty({ collection, site });
    });
    return true;
  }

  #removeEmpty(host: SiteId): void {
    prepared(this.#parts.database, `DELETE FROM sites WHERE ${ON_HOST} AND counts IS NULL`).run(host);
  }

  async #giveWay(isSliceOver = false): Promise<void> {
    const nowMs = performance.now();
    if (nowMs < this.#sliceEndMs && !isSliceOver) return;
    const { lastFile } = this.#parts.catalog;
    if (lastFile !== this.#lastFile) this.#busyUntilMs = nowMs + BUSY.forMs;
    this.#lastFile = lastFile;
    await (nowMs < this.#busyUntilMs ? pause(BUSY.pauseMs) : nextTurn());
    // Readers check each card meanwhile, so this does not wait for a large file.
    this.#parts.trimmer.step();
    this.#sliceEndMs = performance.now() + SLICE_MS;
  }
}
