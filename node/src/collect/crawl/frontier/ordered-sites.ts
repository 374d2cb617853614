/** The sites that a run was handed, with their seeds and their files, in the database of the crawl. */

import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { inTransaction, prepared } from "../../../archive/storage/database.ts";
import { type CrawlScope, Scope, siteOf } from "../scope/scope.ts";
import type { SiteProgress, SiteTask } from "../sites/site-orders.ts";
import type { FetchResults } from "./fetch-results.ts";
import { countIncomplete, IS_URL_CUT_SHORT, IS_URL_QUEUE_FULL } from "./page-omissions.ts";
import { factsOf } from "./problem-facts.ts";
import { IS_START } from "./queue-order.ts";
import type { QueuedLinks } from "./queued-links.ts";
import { seedListOf } from "./seed-list.ts";
import { resourceErrorsOf } from "./site-findings.ts";
import { type FetchResult, type QueuedTarget, seedTarget } from "./targets.ts";
import { type UrlTotals, urlTotals } from "./url-totals.ts";

export interface SiteSeed {
  readonly url: string;
  /** Otherwise the site has moved there. */
  readonly isOrdered: boolean;
  readonly hasScheme: boolean;
}

export interface SiteFile {
  readonly name: string;
  /** `undefined` until it is finished. */
  readonly content: { readonly hash: string; readonly size: number } | undefined;
}

export class OrderedSites {
  readonly #database: DatabaseSync;
  readonly #links: QueuedLinks;
  readonly #results: FetchResults;

  constructor(database: DatabaseSync, links: QueuedLinks, results: FetchResults) {
    this.#database = database;
    this.#links = links;
    this.#results = results;
  }

  clear(): void {
    this.#database.exec("DELETE FROM orders; DELETE FROM files; DELETE FROM site_files");
  }

  /** Whether this is the order in effect for its site. */
  has({ site, key }: SiteTask): boolean {
    return this.#sql("SELECT 1 FROM orders WHERE site = :site AND key = :key").get({ site, key }) !== undefined;
  }

  /** Replaces the last order for the site. */
  apply(task: SiteTask, seeds: readonly string[], scope: CrawlScope): void {
    const { site, key, attempt = "", continued, browser, payloads = [] } = task;
    inTransaction(this.#database, () => {
      const order = { site, key, attempt: continued === undefined ? String(attempt) : `${attempt}\n${continued}` };
      this.#requeue(task);
      this.#sql("INSERT OR REPLACE INTO orders VALUES (:site, :key, :attempt)").run(order);
      this.#replaceSeeds(site, seeds);
      this.#adoptOrphans(site, scope);
      // URLs that a released version queued have no seed.
      this.#sql(
        `UPDATE urls SET browser = :browser,
           state = iif(seed IS NULL OR seed IN (SELECT id FROM seeds WHERE site = :site), 'waiting', 'unwanted')
         WHERE site = :site AND state IN ('waiting', 'held', 'unwanted')`,
      ).run({ site, browser: browser === true ? 1 : null });
      const keep = this.#sql("INSERT OR IGNORE INTO originals (digest, url, date) VALUES (:digest, :url, :date)");
      for (const { digest, url, date } of payloads) keep.run({ digest, url, date });
    });
  }

  /** Takes the queued URLs of a site out of the queue until its next order. */
  hold(site: string): void {
    inTransaction(this.#database, () => {
      this.#sql("UPDATE urls SET state = 'held' WHERE site = ? AND state = 'waiting'").run(site);
      this.#sql("UPDATE orders SET key = NULL WHERE site = ?").run(site);
    });
  }

  /** Leaves a URL that was taken, and the queued pages of its site, to the next order. Start pages stay in the queue. */
  defer({ id, site = "" }: QueuedTarget, withResources: boolean): void {
    inTransaction(this.#database, () => {
      this.#sql("UPDATE urls SET state = 'held' WHERE id = ?").run(id);
      this.#sql(
        `UPDATE urls SET state = 'held'
         WHERE site = :site AND state = 'waiting' AND (level = 0 OR :withResources) AND NOT (${IS_START})`,
      ).run({ site, withResources: Number(withResources) });
    });
  }

  /** What was received for a URL, including what a browser loaded. */
  bytesOf({ id }: QueuedTarget): number {
    return Number(this.#sql("SELECT bytes FROM urls WHERE id = ?").get(id)?.["bytes"] ?? 0);
  }

  seedsOf(site: string): readonly SiteSeed[] {
    const rows = this.#sql("SELECT url, id, has_scheme FROM seeds WHERE site = ?").all(site);
    return rows.map((row) => ({
      url: String(row["url"]),
      isOrdered: row["id"] !== null,
      hasScheme: row["has_scheme"] !== 0,
    }));
  }

  /** Hosts of its queued URLs. */
  hostsOf(site: string): readonly string[] {
    const rows = this.#sql("SELECT DISTINCT host FROM urls WHERE site = ? AND state = 'waiting'").all(site);
    return rows.map(({ host }) => String(host));
  }

  /** Whether a site has URLs in one of these states, on any host. */
  hasUrls(site: string, ...states: readonly (FetchResult | "waiting" | "running")[]): boolean {
    const exists = this.#sql("SELECT 1 FROM urls WHERE site = :site AND state = :state");
    return states.some((state) => exists.get({ site, state }) !== undefined);
  }

  totalsOf(site: string): UrlTotals & Pick<SiteProgress, "failed" | "problems" | "connection"> {
    const unfetched = this.#sql("SELECT count(*) AS urls FROM urls WHERE site = ? AND state = 'failed'").get(site);
    const errors = resourceErrorsOf(this.#database, ["site", site]);
    // Every member, of any version, opens a site with failures again at a retry.
    const failed = Number(unfetched?.["urls"]) + errors.count - errors.permanent;
    const totals = urlTotals(this.#database, "site", site);
    const incomplete = countIncomplete(this.#database, "site", site);
    const count = (which: string) => countIncomplete(this.#database, "site", site, which);
    const [cutShort, queueFull] = [count(IS_URL_CUT_SHORT), incomplete && count(IS_URL_QUEUE_FULL)];
    const problems = {
      ...totals.problems,
      ...(incomplete > 0 && { incomplete }),
      ...(cutShort > 0 && { "cut-short": cutShort }),
      ...(queueFull > 0 && { "queue-full": queueFull }),
    };
    const connection = totals.result === "unreachable" ? this.#connectionOf(site) : undefined;
    return { ...totals, problems, failed, ...(connection !== undefined && { connection }) };
  }

  /** Reads the seed whose `detail` the totals show. */
  #connectionOf(site: string): string | undefined {
    const row = this.#sql(
      `SELECT problem, detail, facts FROM (SELECT *, min(id) OVER (PARTITION BY problem) AS first_id FROM urls WHERE site = ?)
       WHERE depth = 0 AND level = 0 AND detail NOT NULL ORDER BY first_id, detail LIMIT 1`,
    ).get(site);
    return row && factsOf(row).connection;
  }

  /** Records that a site is complete only with these files. */
  addFiles(site: string, files: Iterable<string>): void {
    for (const file of files) {
      this.#sql("INSERT OR IGNORE INTO files (name) VALUES (?)").run(file);
      this.#sql("INSERT OR IGNORE INTO site_files VALUES (:site, :file)").run({ site, file });
    }
  }

  filesOf(site: string): readonly SiteFile[] {
    const rows = this.#sql("SELECT name, hash, size FROM site_files JOIN files ON name = file WHERE site = ?").all(
      site,
    );
    return rows.map(({ name, hash, size }) => ({
      name: String(name),
      content: hash === null ? undefined : { hash: String(hash), size: Number(size) },
    }));
  }

  /** Names of the files whose content is not recorded yet. */
  get unhashedFiles(): readonly string[] {
    const rows = this.#sql("SELECT name FROM files WHERE hash IS NULL").all();
    return rows.map(({ name }) => String(name));
  }

  setContent(name: string, { hash, size }: NonNullable<SiteFile["content"]>): void {
    this.#sql("UPDATE files SET hash = :hash, size = :size WHERE name = :name").run({ name, hash, size });
  }

  /** The caller provides the transaction. */
  removeFile(name: string): void {
    this.#sql("DELETE FROM files WHERE name = ?").run(name);
    this.#sql("DELETE FROM site_files WHERE file = ?").run(name);
  }

  /** Returns to the queue what an order asks for, compared with the last one. */
  #requeue({ site, attempt = "", continued = 0, browser }: SiteTask): void {
    const last = this.#sql("SELECT attempt FROM orders WHERE site = ?").get(site);
    if (last === undefined) return;
    const [lastAttempt, lastContinued = 0] = String(last["attempt"]).split("\n");
    if (continued > Number(lastContinued)) this.#results.retry("cut-short", site);
    if (lastAttempt === String(attempt)) return;
    this.#results.retry("site", site);
    if (browser === true) this.#results.retry("plain", site);
  }

  #replaceSeeds(site: string, seeds: readonly string[]): void {
    const { urls, withoutScheme } = seedListOf({ seeds: [...seeds] });
    const wanted = new Set(urls.filter((url) => siteOf(url) === site));
    const known = new Set(this.seedsOf(site).flatMap(({ url, isOrdered }) => (isOrdered ? url : [])));
    for (const url of known) if (!wanted.has(url)) this.#sql("DELETE FROM seeds WHERE url = ?").run(url);
    const added = [...wanted].filter((url) => !known.has(url));
    for (const url of added) {
      const seed = { url, site, id: this.#addSeed(site, url), hasScheme: withoutScheme.has(url) ? 0 : 1 };
      this.#sql("INSERT OR REPLACE INTO seeds VALUES (:url, :site, :id, :hasScheme)").run(seed);
    }
    this.#sql("UPDATE run SET seeds = coalesce(seeds, 0) + ?").run(added.length);
  }

  /** A URL is queued once, for the first seed that led to it. The other seeds may need it after that one was removed. */
  #adoptOrphans(site: string, scope: CrawlScope): void {
    const seeds = this.#sql("SELECT url, id FROM seeds WHERE site = ? ORDER BY id").all(site);
    const seed = seeds.find(({ id }) => id !== null)?.["id"];
    if (seed === undefined) return;
    const { includes } = new Scope(
      scope,
      seeds.map(({ url }) => String(url)),
    );
    const orphans = this.#sql(
      `SELECT id, coalesce(url, key) AS url, level FROM urls WHERE site = :site AND state IN ('waiting', 'held', 'unwanted')
       AND seed NOT IN (SELECT id FROM seeds WHERE site = :site AND id IS NOT NULL)`,
    ).all({ site });
    for (const { id, url, level } of orphans) {
      if (level !== 0 || includes(String(url)))
        this.#sql("UPDATE urls SET seed = ? WHERE id = ?").run(seed, Number(id));
    }
  }

  /** @returns the id of its URL */
  #addSeed(site: string, url: string): number {
    const key = withoutSession(url);
    this.#links.addSeed({ ...seedTarget(url), site });
    return Number(this.#sql("SELECT id FROM urls WHERE key = ?").get(key)?.["id"]);
  }

  #sql(text: string) {
    return prepared(this.#database, text);
  }
}
