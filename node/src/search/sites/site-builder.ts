/** Brings the summaries of sites up to date, in short steps between which its thread answers queries. */
import type { DatabaseSync } from "node:sqlite";
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import type { FileLocations } from "../../archive/locations/file-locations.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import type { CatalogFollower } from "./catalog-follower.ts";
import { frontPageOf, type PageStart, readPageStart } from "./front-page.ts";
import { DUE } from "./schema.ts";
import { applyNote, type SiteId, storeSummary, summaryOf } from "./site-rows.ts";
import { SiteTally, type TalliedCapture } from "./site-tally.ts";
import type { SiteView } from "./site-view.ts";

const SLICE_MS = 5;
/** While files keep arriving, the builder pauses this long after each slice. */
const BUSY = { pauseMs: 45, forMs: 2_000 };
const NEXT_DUE =
  "SELECT site FROM sites INDEXED BY sites_due WHERE collection = ? AND due > 0 ORDER BY due DESC LIMIT 1";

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
    return this.#nextOf(collection) !== undefined || this.#parts.follower.hasFilesOf(collection);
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

  #nextOf(collection: string): SiteId | undefined {
    const row = prepared(this.#parts.database, NEXT_DUE).get(collection);
    return row && { collection, site: String(row["site"]) };
  }

  /** @returns whether a site was due */
  async #sumUpNext(collection: string, view: SiteView): Promise<boolean> {
    const { database, follower } = this.#parts;
    const id = this.#nextOf(collection);
    if (id === undefined) return false;
    const [version, withdrawal] = [view.version, follower.withdrawal];
    const tally = new SiteTally(view.scope);
    for (const captures of follower.capturesOf(id)) {
      for (const capture of captures) tally.add(capture);
      await this.#giveWay();
    }
    tally.finish();
    const front = await frontPageOf(tally, summaryOf(database, id)?.frontPage, (capture) => this.#read(capture));
    // Otherwise the site stays due, and is summed up under the new restrictions.
    if (version === view.version && withdrawal === follower.withdrawal) {
      inTransaction(database, () => {
        storeSummary(database, id, tally, front);
        applyNote(database, id, view.notes.get(id.site));
      });
    }
    return true;
  }

  async #read(capture: TalliedCapture): Promise<PageStart | undefined> {
    const found = this.#parts.follower.placeOf(capture);
    // Missing and damaged files are reported elsewhere.
    return found && readPageStart(this.#parts.files, found.hash, found.place).catch(() => undefined);
  }

  async #giveWay(): Promise<void> {
    const nowMs = performance.now();
    if (nowMs < this.#sliceEndMs) return;
    const { lastFile } = this.#parts.follower;
    if (lastFile !== this.#lastFile) this.#busyUntilMs = nowMs + BUSY.forMs;
    this.#lastFile = lastFile;
    await (nowMs < this.#busyUntilMs ? pause(BUSY.pauseMs) : nextTurn());
    this.#sliceEndMs = performance.now() + SLICE_MS;
  }
}
