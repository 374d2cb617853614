/**
 * Stores and sums up how many captures and bytes each site takes.
 *
 * - `host_usage` has the share of every host in each file, so that a first record need not read the captures of its host. It is
 *   ordered by runs of files: a file changes only the pages of its run, and a host is found with one seek in each run.
 * - `file_usage` has the same for the sites with a record. The rows of a host include the sites at its paths.
 * - `usage` has their sums, without that overlap.
 */
import type { DatabaseSync } from "node:sqlite";
import type { Days, StoredAmount } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import { addressOfSite } from "../../contract/collections/site-address.ts";
import type { CatalogCapture, CatalogReads } from "./catalog-reads.ts";
import { hasRecord, hostPart, type KeyedSite, ON_HOST, type SiteLayout, siteOf } from "./site-layout.ts";
import { IS_SITE, markHost, type SiteId } from "./site-rows.ts";

const FILES_IN_RUN = 32;
const ADDED = "ON CONFLICT DO UPDATE SET captures = captures + excluded.captures, bytes = bytes + excluded.bytes";
const ADD = `INSERT INTO file_usage VALUES (:file, :site, :collection, :day, :captures, :bytes) ${ADDED}`;
const ADD_TO_HOST = `INSERT INTO host_usage VALUES (:run, :site, :file, :collection, :captures, :bytes) ${ADDED}`;
const OF_HOST = "SELECT file, captures, bytes FROM host_usage WHERE run = ? AND site = ? AND collection = ?";
const SIGN = "iif(site = :site, 1, -1)";
const SUM_UP = `INSERT OR REPLACE INTO usage
  SELECT :collection, :site, :address, total(captures), total(bytes), json_group_object(day, json_array(captures, bytes))
  FROM (SELECT day, sum(${SIGN} * captures) AS captures, total(${SIGN} * bytes) AS bytes
    FROM file_usage INDEXED BY file_usage_by_site
    WHERE ${ON_HOST} AND file NOT IN (SELECT file FROM repeats) GROUP BY day) WHERE captures > 0`;
const OF_ALL_DAYS = "SELECT address, captures, bytes FROM usage INDEXED BY usage_totals WHERE collection = :collection";
const OF_DAYS = `SELECT address, total(value ->> 0) AS captures, total(value ->> 1) AS bytes FROM usage
  LEFT JOIN json_each(days) ON key BETWEEN :from AND :to WHERE collection = :collection GROUP BY site`;

interface Sum extends StoredAmount {
  /** Captures whose size is unknown. Each counts with the average of its file. */
  readonly unsized: number;
}

const runOf = (file: number): number => Math.floor(file / FILES_IN_RUN);

/** Sums up captures of any type, also hidden ones, by file and site. */
export class UsageTally {
  readonly #files = new Map<number, Map<string, Sum>>();

  /** Counts it for its host, and for the site at its path if there is one. */
  add(layout: SiteLayout, capture: CatalogCapture): void {
    const { key, laidOut } = siteOf(layout, capture);
    this.addTo(key, capture);
    if (laidOut?.path !== undefined) this.addTo(hostPart(key), capture);
  }

  addTo(site: string, { file, bytes }: CatalogCapture): void {
    this.#add(site, file, { captures: 1, bytes, unsized: Number(bytes === 0) });
  }

  /** Adds what `store` has noted for a host, in the files up to this sequence. */
  *addHost(database: DatabaseSync, { collection, site }: SiteId, upTo: number): Generator<void, void> {
    for (let run = 0; run <= runOf(upTo); run += 1) {
      for (const { file, captures, bytes } of prepared(database, OF_HOST).all(run, site, collection))
        this.#add(site, Number(file), { captures: Number(captures), bytes: Number(bytes), unsized: 0 });
      yield;
    }
  }

  #add(site: string, file: number, more: Sum): void {
    const sites = this.#files.get(file) ?? new Map<string, Sum>();
    const { captures = 0, bytes = 0, unsized = 0 } = sites.get(site) ?? {};
    const sum = { captures: captures + more.captures, bytes: bytes + more.bytes, unsized: unsized + more.unsized };
    this.#files.set(file, sites.set(site, sum));
  }

  /** Adds the sums of new captures to those that are stored. Call it in a transaction. */
  store(database: DatabaseSync, catalog: CatalogReads, collection: string, layout: SiteLayout): void {
    for (const { day, ...row } of this.#rows(catalog, collection)) {
      const isHost = row.site === hostPart(row.site);
      if (isHost) prepared(database, ADD_TO_HOST).run({ ...row, run: runOf(row.file) });
      if (isHost && !layout.get(row.site)?.some(({ path, lacksRecord }) => !path && !lacksRecord)) continue;
      prepared(database, ADD).run({ ...row, day });
      markHost(database, row);
    }
  }

  /** Makes the sums, which are all of this site, its usage. Call it in a transaction. */
  replace(database: DatabaseSync, catalog: CatalogReads, id: SiteId): void {
    prepared(database, `DELETE FROM file_usage WHERE ${IS_SITE}`).run(id);
    for (const row of this.#rows(catalog, id.collection)) prepared(database, ADD).run(row);
    markHost(database, id);
  }

  *#rows(catalog: CatalogReads, collection: string) {
    for (const [file, sites] of this.#files) {
      const { day, bytesPerCapture } = catalog.factsOf(file);
      for (const [site, { captures, bytes, unsized }] of sites)
        yield { file, site, collection, day, captures, bytes: bytes + unsized * bytesPerCapture };
    }
  }
}

export function removeUsage(database: DatabaseSync, file: number): void {
  prepared(database, "DELETE FROM host_usage WHERE run = ? AND file = ?").run(runOf(file), file);
  prepared(database, "DELETE FROM file_usage WHERE file = ?").run(file);
}

/** Derives the usage of a site from that of its files. */
export function storeUsage(database: DatabaseSync, collection: string, site: KeyedSite): void {
  if (site.laidOut === undefined || !hasRecord(site)) return;
  prepared(database, SUM_UP).run({ collection, site: site.key, address: addressOfSite(site.laidOut) });
}

/**
 * The captures and bytes of each site with a record, by the site's host and path. With `days`, only the files that arrived in
 * that range of days count.
 */
export function usageIn(database: DatabaseSync, collection: string, days?: Days): ReadonlyMap<string, StoredAmount> {
  const rows = prepared(database, days === undefined ? OF_ALL_DAYS : OF_DAYS).all({ collection, ...days });
  return new Map(
    rows.map(({ address, captures, bytes }) => [String(address), { captures: Number(captures), bytes: Number(bytes) }]),
  );
}
