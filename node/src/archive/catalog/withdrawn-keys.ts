/** For those who follow the changes of a collection: the URL keys that withdrawals have touched. Uses SQL on an open database. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import { catalogEpoch } from "./epoch.ts";
import type { FormerCursor } from "./same-captures.ts";

/** The arrival or the withdrawal of a file. */
export interface FileEvent {
  readonly sequence: number;
  readonly hash: string;
}

export type WithdrawnKeyReads = {
  /**
   * The keys of the captures that left the collection with the withdrawals after the sequence `since`. A page can be empty
   * although more follow.
   */
  readonly withdrawnKeys: (input: {
    readonly collection: string;
    readonly since: number;
    readonly after: FormerCursor | undefined;
  }) => { readonly keys: readonly string[]; readonly next: FormerCursor | undefined };
  /** The catalog's epoch, and whether it has had these events. After a restore, the same sequences may mean other files. */
  readonly hadEvents: (events: readonly FileEvent[]) => { readonly epoch: string; readonly hadAll: boolean };
};

const SINCE = `SELECT sequence FROM withdrawn INDEXED BY withdrawn_by_collection
  WHERE collection = (SELECT id FROM collections WHERE name = :collection) AND sequence > :since`;
const KEYS = `SELECT min(first_key) AS first, max(last_key) AS last FROM withdrawn_keys WHERE withdrawal IN (${SINCE})`;
/** No index leads from a withdrawal to its captures, so those of all withdrawals in the range of keys are passed. */
const PASSED = `SELECT urlkey, timestamp, withdrawal FROM withdrawn_captures
  WHERE (urlkey, timestamp, withdrawal) > (:urlkey, :timestamp, :withdrawal) AND urlkey <= :last ORDER BY 1, 2, 3`;
/** The end of the page comes from the same statement, because a withdrawal can add rows at any time. */
const PAGE = `SELECT *, false AS is_end FROM (${PASSED} LIMIT :passed + 0) WHERE withdrawal IN (${SINCE})
  UNION ALL SELECT *, true FROM (${PASSED} LIMIT 1 OFFSET :passed - 1)`;
const HAD = `SELECT 1 FROM blobs WHERE sequence = :sequence AND hash = :hash
  UNION ALL SELECT 1 FROM withdrawn INDEXED BY withdrawn_by_hash WHERE hash = :hash AND :sequence IN (sequence, blob)`;

/** @param passed - how many rows one call reads */
export function withdrawnKeyReads(database: DatabaseSync, passed: number): WithdrawnKeyReads {
  return {
    withdrawnKeys: ({ collection, since, after }) => {
      const { first = null, last = null } = prepared(database, KEYS).get({ collection, since }) ?? {};
      if (first === null) return { keys: [], next: undefined };
      const [urlkey, timestamp, withdrawal] = after ?? [first, -1, 0];
      const rows = prepared(database, PAGE).all({ collection, since, urlkey, timestamp, withdrawal, last, passed });
      const end = rows.find((row) => row["is_end"] === 1);
      return {
        keys: [...new Set(rows.filter((row) => row !== end).map((row) => String(row["urlkey"])))],
        next: end && [String(end["urlkey"]), Number(end["timestamp"]), Number(end["withdrawal"])],
      };
    },
    hadEvents: (events) => ({
      epoch: catalogEpoch(database),
      hadAll: events.every(({ sequence, hash }) => prepared(database, HAD).get({ sequence, hash }) !== undefined),
    }),
  };
}
