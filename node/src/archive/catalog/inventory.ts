/** Lists all files of a collection compactly, for reconciliation with a peer. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import { catalogEpoch } from "./epoch.ts";

export interface CatalogInventory {
  /** Identifies the numbering. In another epoch, the same sequence numbers refer to other files. */
  readonly epoch: string;
  /** The result covers all changes after the requested sequence number, up to and including this one. */
  readonly through: number;
  readonly more: boolean;
  /** The creation time of each file's content, in seconds since 1970; 0 if unknown. */
  readonly times: Float64Array;
  /** Their hashes, 32 bytes each. */
  readonly ids: Uint8Array;
  /** Hashes of files that were withdrawn since, and are not held again. */
  readonly withdrawn: readonly string[];
}

export interface InventoryInput {
  readonly collection: string;
  readonly after: number;
  readonly limit: number;
}

export function inventoryOf(
  database: DatabaseSync,
  { collection, after, limit }: InventoryInput,
  lastGiven: number,
): CatalogInventory {
  const collections = prepared(database, "SELECT id FROM collections WHERE name = ?").get(collection);
  const id = Number(collections?.["id"] ?? -1);
  // A row for each file would take ten times the memory of the result.
  const files = prepared(
    database,
    `SELECT count(*) AS count, max(sequence) AS last, unhex(group_concat(hash, '')) AS ids, json_group_array(time) AS times
       FROM (SELECT sequence, hash, coalesce(created_seconds, 0) AS time FROM blobs INDEXED BY blobs_by_collection
         WHERE collection = :id AND sequence > :after AND sequence <= :lastGiven ORDER BY sequence LIMIT :limit + 0)`,
  ).get({ id, after, lastGiven, limit });
  const through = Number(files?.["count"]) < limit ? lastGiven : Number(files?.["last"]);
  const times = Float64Array.from(JSON.parse(String(files?.["times"])) as number[]);
  const ids = (files?.["ids"] as Uint8Array | null) ?? new Uint8Array(0);
  const withdrawn = prepared(
    database,
    `SELECT DISTINCT w.hash FROM withdrawn w WHERE w.collection = :id AND w.sequence > :after AND w.sequence <= :through
       AND NOT EXISTS (SELECT 1 FROM blobs b WHERE b.collection = w.collection AND b.hash = w.hash)`,
  )
    .all({ id, after, through })
    .map((row) => String(row["hash"]));
  const epoch = catalogEpoch(database);
  return { epoch, through, more: through < lastGiven, times, ids, withdrawn };
}
