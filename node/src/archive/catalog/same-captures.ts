/** Lists the captures that a file has or had, and finds them in other files. Uses SQL on an open database. */

import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import { prepared } from "../storage/database.ts";
import { digestKey } from "../warc/digest.ts";
import type { SeenCapture } from "./access.ts";
import { PAGES_COLUMN, pagesIn } from "./attachments.ts";
import { textOf } from "./blob-row.ts";

export interface CaptureName {
  readonly urlkey: string;
  /** 14 digits. */
  readonly timestamp: string;
  /** The catalog does not keep those of withdrawn files. */
  readonly digest?: string;
}

export type FormerCursor = readonly [urlkey: string, timestamp: number, withdrawal: number];

export interface SameCaptureReads {
  /** A page of the captures of a withdrawn file. It can be empty although more follow. */
  readonly formerCaptures: (input: { readonly hash: string; readonly after: FormerCursor | undefined }) => {
    readonly captures: readonly CaptureName[];
    readonly next: FormerCursor | undefined;
  };
  /** Those of the captures that the collection has in files other than `except`. */
  readonly sameCaptures: (input: {
    readonly collection: string;
    readonly except: string;
    readonly captures: readonly CaptureName[];
  }) => { readonly found: readonly (SeenCapture & { readonly hash: string })[]; readonly isCut: boolean };
}

const PAGE = 2_000;
const MAX_ROWS = 50_000;
const OWN = "SELECT sequence FROM withdrawn WHERE hash = :hash";
const KEYS = `SELECT min(first_key) AS first, max(last_key) AS last FROM withdrawn_keys WHERE withdrawal IN (${OWN})`;
/** No index leads from a withdrawal to its captures, so those of all withdrawals in its range of keys are passed. */
const PASSED = `SELECT urlkey, timestamp, withdrawal FROM withdrawn_captures
  WHERE (urlkey, timestamp, withdrawal) > (:urlkey, :timestamp, :withdrawal) AND urlkey <= :last ORDER BY 1, 2, 3`;
/** The end of the page comes from the same statement, because a withdrawal can add rows at any time. */
const FORMER = `SELECT *, false AS is_end FROM (${PASSED} LIMIT ${PAGE}) WHERE withdrawal IN (${OWN})
  UNION ALL SELECT *, true FROM (${PASSED} LIMIT 1 OFFSET ${PAGE - 1})`;
const AT_TIME = `SELECT b.hash, t.digest, t.url, t.method, ${PAGES_COLUMN} FROM captures t INDEXED BY captures_by_key
  CROSS JOIN blobs b ON b.sequence = t.blob
  WHERE t.collection = (SELECT id FROM collections WHERE name = ?) AND t.urlkey = ? AND t.timestamp = ? AND b.hash <> ?`;

export function sameCaptureReads(database: DatabaseSync): SameCaptureReads {
  return {
    formerCaptures: ({ hash, after }) => {
      const { first = null, last = null } = prepared(database, KEYS).get({ hash }) ?? {};
      if (first === null) return { captures: [], next: undefined };
      const [urlkey, timestamp, withdrawal] = after ?? [first, -1, 0];
      const rows = prepared(database, FORMER).all({ hash, urlkey, timestamp, withdrawal, last });
      const end = rows.find((row) => row["is_end"] === 1);
      return {
        captures: rows
          .filter((row) => row !== end)
          .map((row) => ({ urlkey: String(row["urlkey"]), timestamp: timestampText(Number(row["timestamp"])) })),
        next: end && [String(end["urlkey"]), Number(end["timestamp"]), Number(end["withdrawal"])],
      };
    },
    sameCaptures: (input) => sameCaptures(database, input),
  };
}

function sameCaptures(
  database: DatabaseSync,
  { collection, except, captures }: Parameters<SameCaptureReads["sameCaptures"]>[0],
) {
  const found = [];
  let rows = 0;
  for (const { urlkey, timestamp, digest } of captures) {
    for (const row of prepared(database, AT_TIME).iterate(collection, urlkey, Number(timestamp), except)) {
      if (++rows > MAX_ROWS) return { found, isCut: true };
      if (mayBeEqual(digest, String(row["digest"])))
        found.push({
          urlkey,
          timestamp,
          hash: String(row["hash"]),
          url: String(row["url"]),
          method: textOf(row["method"]),
          ...pagesIn(row),
        });
    }
  }
  return { found, isCut: false };
}

/** A redirect and its target often have the same key and time. Digests of different algorithms cannot tell them apart. */
function mayBeEqual(digest: string | undefined, other: string): boolean {
  if (digest === undefined || digest === other) return true;
  const [first, second] = [digestKey(digest), digestKey(other)];
  return first === second || first.length !== second.length;
}
