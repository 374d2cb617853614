/** Rules out, in one call, the collections that have nothing to do with a file or with some keys. */

import type { DatabaseSync } from "node:sqlite";
import { collectionOf } from "../history/listed-names.ts";
import { prepared } from "../storage/database.ts";
import { LONGER_VERSION } from "../withdrawals/replacements.ts";
import type { KeyRange } from "./key-ranges.ts";
import { NEXT_KEY } from "./tracked-keys.ts";

export type CandidateReads = {
  /** Those that have it, also on a shelf, or know another version of it. */
  readonly mayHaveFile: (hash: string) => readonly string[];
  /** Includes each of the collections that has a capture in one of the ranges. */
  readonly mayHaveKeys: (input: {
    readonly collections: readonly string[];
    readonly ranges: readonly KeyRange[];
  }) => readonly string[];
};

const OF_FILE = `SELECT name FROM collections WHERE id IN (SELECT collection FROM blobs WHERE hash = :hash)
  UNION ALL SELECT collection FROM former_files WHERE hash = :hash AND successor IS NOT NULL
  UNION ALL SELECT collection FROM former_files WHERE successor = :hash
  UNION ALL SELECT substr(key, 1, instr(key, '/') - 1) FROM edits
    WHERE kind = '${LONGER_VERSION}' AND (substr(key, instr(key, '/') + 1) = :hash OR value = json_quote(:hash))`;
/** For each collection, because other lookups wait for the thread. */
const MAX_SEEKS = 32;

export function candidateReads(database: DatabaseSync): CandidateReads {
  return {
    mayHaveFile: (hash) =>
      prepared(database, OF_FILE)
        .all({ hash })
        .map(({ name }) => collectionOf(String(name))),
    mayHaveKeys: ({ collections, ranges }) => {
      const sorted = ranges.toSorted((a, b) => Number(a.keyFrom > b.keyFrom) - Number(a.keyFrom < b.keyFrom));
      return collections.filter((collection) => mayHaveKeys(database, collection, sorted));
    },
  };
}

/** Each seek skips all ranges before the collection's next key, so one of other sites takes few. */
function mayHaveKeys(database: DatabaseSync, collection: string, sorted: readonly KeyRange[]): boolean {
  let next: string | undefined;
  let seeks = 0;
  for (const { keyFrom, keyTo } of sorted) {
    if (next === undefined || next < keyFrom) {
      const row = prepared(database, NEXT_KEY).get(collection, keyFrom);
      if (row === undefined) return false;
      next = String(row["urlkey"]);
      seeks += 1;
    }
    if (next < keyTo || seeks > MAX_SEEKS) return true;
  }
  return false;
}
