/** Lists the captures that a file has or had, and finds them in other files. Uses SQL on an open database. */
import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../contract/timestamp.ts";
import { prepared } from "../storage/database.ts";
import { digestKey } from "../warc/digest.ts";
import type { SeenCapture } from "./access.ts";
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
/** No index leads from a withdrawal to its captures. */
const FORMER = `SELECT urlkey, timestamp, withdrawal FROM withdrawn_captures
  WHERE (urlkey, timestamp, withdrawal) > (?, ?, ?) ORDER BY 1, 2, 3 LIMIT ${PAGE}`;
const AT_TIME = `SELECT b.hash, c.digest, c.url, c.method FROM captures c INDEXED BY captures_by_key
  CROSS JOIN blobs b ON b.sequence = c.blob
  WHERE c.collection = (SELECT id FROM collections WHERE name = ?) AND c.urlkey = ? AND c.timestamp = ? AND b.hash <> ?`;

export function sameCaptureReads(database: DatabaseSync): SameCaptureReads {
  return {
    formerCaptures: ({ hash, after = ["", 0, 0] }) => {
      const withdrawals = prepared(database, "SELECT sequence FROM withdrawn WHERE hash = ? AND blob > 0").all(hash);
      const own = new Set(withdrawals.map(({ sequence }) => Number(sequence)));
      const rows = (own.size === 0 ? [] : prepared(database, FORMER).all(...after)).map(
        ({ urlkey, timestamp, withdrawal }): FormerCursor => [String(urlkey), Number(timestamp), Number(withdrawal)],
      );
      const captures = rows.flatMap(([urlkey, time, withdrawal]) =>
        own.has(withdrawal) ? { urlkey, timestamp: timestampText(time) } : [],
      );
      return { captures, next: rows[PAGE - 1] };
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
