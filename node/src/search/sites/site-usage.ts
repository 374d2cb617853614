/** Stores and sums up how many captures and bytes each site takes. Covers only sites for which curators have made a record. */
import type { DatabaseSync } from "node:sqlite";
import type { Days, StoredAmount } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import { addressOfSite } from "../../contract/collections/site-address.ts";
import type { CatalogCapture, CatalogReads } from "./catalog-reads.ts";
import { hasRecord, type KeyedSite, type SiteLayout, siteOf } from "./site-layout.ts";
import { markHost, markInFile } from "./site-rows.ts";

const ADD = `INSERT INTO file_usage VALUES (:file, :site, :collection, :day, :captures, :bytes)
  ON CONFLICT DO UPDATE SET captures = captures + excluded.captures, bytes = bytes + excluded.bytes`;
const SUM_UP = `INSERT OR REPLACE INTO usage
  SELECT :collection, :site, :address, total(captures), total(bytes), json_group_object(day, json_array(captures, bytes))
  FROM (SELECT day, sum(captures) AS captures, total(bytes) AS bytes FROM file_usage INDEXED BY file_usage_by_site
    WHERE collection = :collection AND site = :site AND file NOT IN (SELECT file FROM repeats) GROUP BY day)`;
const OF_ALL_DAYS = "SELECT address, captures, bytes FROM usage INDEXED BY usage_totals WHERE collection = :collection";
const OF_DAYS = `SELECT address, total(value ->> 0) AS captures, total(value ->> 1) AS bytes FROM usage
  LEFT JOIN json_each(days) ON key BETWEEN :from AND :to WHERE collection = :collection GROUP BY site`;

interface Sum extends StoredAmount {
  /** Captures whose size is unknown. Each counts with the average of its file. */
  readonly unsized: number;
}

/** Sums up captures of any type, also hidden ones, by file and site. */
export class UsageTally {
  readonly #files = new Map<number, Map<string, Sum>>();

  add(layout: SiteLayout, capture: CatalogCapture): void {
    const site = siteOf(layout, capture);
    if (!hasRecord(site)) return;
    const sites = this.#files.get(capture.file) ?? new Map<string, Sum>();
    const { captures = 0, bytes = 0, unsized = 0 } = sites.get(site.key) ?? {};
    const sum = {
      captures: captures + 1,
      bytes: bytes + capture.bytes,
      unsized: unsized + Number(capture.bytes === 0),
    };
    this.#files.set(capture.file, sites.set(site.key, sum));
  }

  /** Adds the sums to those that are stored. Call it in a transaction. */
  store(database: DatabaseSync, catalog: CatalogReads, collection: string): void {
    for (const [file, sites] of this.#files) {
      const { day, bytesPerCapture } = catalog.factsOf(file);
      for (const [site, { captures, bytes, unsized }] of sites) {
        prepared(database, ADD).run({
          file,
          site,
          collection,
          day,
          captures,
          bytes: bytes + unsized * bytesPerCapture,
        });
        markInFile(database, { collection, site }, file);
        markHost(database, { collection, site });
      }
    }
  }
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
