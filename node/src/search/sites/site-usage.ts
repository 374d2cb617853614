/** Stores and sums up how many captures and bytes each site takes. Covers only sites for which curators have made a record. */
import type { DatabaseSync } from "node:sqlite";
import type { Days, StoredAmount } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import { addressOfSite } from "../../contract/collections/site-address.ts";
import type { TalliedSite } from "./host-tally.ts";

const OF_ALL_DAYS = "SELECT address, captures, bytes FROM usage INDEXED BY usage_totals WHERE collection = :collection";
const OF_DAYS = `SELECT address, total(value ->> 0) AS captures, total(value ->> 1) AS bytes FROM usage
  LEFT JOIN json_each(days) ON key BETWEEN :from AND :to WHERE collection = :collection GROUP BY site`;

export function storeUsage(database: DatabaseSync, collection: string, { key, record, days }: TalliedSite): void {
  if (record === undefined) return;
  const sum = (of: keyof StoredAmount) => [...days.values()].reduce((total, day) => total + day[of], 0);
  const pairs = Array.from(days, ([day, { captures, bytes }]) => [day, [captures, bytes]]);
  prepared(database, "INSERT OR REPLACE INTO usage VALUES (:collection, :key, :address, :captures, :bytes, :days)").run(
    {
      collection,
      key,
      address: addressOfSite(record),
      captures: sum("captures"),
      bytes: sum("bytes"),
      days: JSON.stringify(Object.fromEntries(pairs)),
    },
  );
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
