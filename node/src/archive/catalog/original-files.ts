/** Finds the files with the captures that revisit records refer to. Uses SQL on an open database. */

import type { DatabaseSync } from "node:sqlite";
import { IS_NOTE } from "../captures/record-class.ts";
import { prepared } from "../storage/database.ts";
import { digestKey } from "../warc/digest.ts";

export interface OriginalFilesInput {
  readonly collection: string;
  /** See `RevisitTarget`. */
  readonly targets: readonly { readonly urlkey: string; readonly timestamp: string; readonly digest?: string }[];
}

/** Bounds the work for a URL with very many captures. */
const MAX_ROWS = 10_000;
const ORIGINALS = `SELECT c.digest, c.timestamp, b.hash FROM captures c INDEXED BY captures_by_key JOIN blobs b ON b.sequence = c.blob
  WHERE c.collection = (SELECT id FROM collections WHERE name = :collection) AND c.urlkey = :urlkey
    AND c.type <> 'revisit' AND c.status IS NOT 304 AND NOT (${IS_NOTE})`;
const EARLIER = `${ORIGINALS} AND c.timestamp <= :time ORDER BY c.timestamp DESC LIMIT ${MAX_ROWS}`;
const LATER = `${ORIGINALS} AND c.timestamp > :time ORDER BY c.timestamp LIMIT ${MAX_ROWS}`;

export function originalFiles(
  database: DatabaseSync,
  { collection, targets }: OriginalFilesInput,
): readonly (string | undefined)[] {
  return targets.map((target) => originalFile(database, collection, target));
}

function originalFile(
  database: DatabaseSync,
  collection: string,
  { urlkey, timestamp, digest }: OriginalFilesInput["targets"][number],
): string | undefined {
  const values = { collection, urlkey, time: Number(timestamp) };
  const latest = prepared(database, EARLIER).get(values);
  if (digest === undefined) return latest && String(latest["hash"]);
  const key = digestKey(digest);
  for (const query of [EARLIER, LATER]) {
    for (const row of prepared(database, query).iterate(values)) {
      if (digestKey(String(row["digest"])) === key) return String(row["hash"]);
    }
  }
  // The capture that the record names may have a digest of another algorithm.
  return latest?.["timestamp"] === values.time ? String(latest["hash"]) : undefined;
}
