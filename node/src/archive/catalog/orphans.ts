/**
 * Finds the page of an orphan: a record that names its page only by the id of a record which its file lacks. Erasures of earlier
 * releases removed a page's response and left such records, so in their copies an orphan counts as a record of the erased page.
 * Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { erasedCaptures } from "../erasure/page-scope.ts";
import { prepared } from "../storage/database.ts";

/** Follows the rewrites back, because a later erasure may have made a copy of the copy. */
const EARLIER_ERASURES = `WITH RECURSIVE made (collection, hash, erasures) AS (
    SELECT c.name, b.hash, '[]' FROM blobs b JOIN collections c ON c.id = b.collection WHERE b.sequence = ?
    UNION SELECT m.collection, r.value ->> 'hash', r.value -> 'erasures' FROM made m CROSS JOIN edits r
      WHERE r.kind = 'rewritten-file' AND r.value ->> 'copy' = m.hash AND r.value ->> 'collection' = m.collection)
  SELECT DISTINCT e.value FROM made m CROSS JOIN json_each(m.erasures) id
    CROSS JOIN edits e ON e.kind = 'page-erasure' AND e.key = m.collection || '/' || id.value
  WHERE e.value ->> 'address' IS NOT NULL AND e.value ->> 'withAttached' IS NULL`;

/** For each such erasure that has made the file, a key and a time that it covers. */
export function pagesOfOrphans(database: DatabaseSync, sequence: number): readonly PageCapture[] {
  return prepared(database, EARLIER_ERASURES)
    .all(sequence)
    .flatMap(({ value }) => erasedCaptures(JSON.parse(String(value)) as AddressInTime).slice(0, 1))
    .map(({ keyFrom, timeFrom }) => ({ urlkey: keyFrom, timestamp: timeFrom }));
}
