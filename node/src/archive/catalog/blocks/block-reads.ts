/** Reads the blocks of captures (`block-table.ts`), and the index entries of one block. Uses SQL on an open database. */

import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { timestampText } from "../../../model/captures/timestamp.ts";
import { prepared } from "../../storage/database.ts";
import type { SeenCapture } from "../access.ts";
import { PAGES_COLUMN, pagesIn } from "../attachments.ts";
import { textOf } from "../blob-row.ts";
import type { Moment, Span } from "../stored-capture.ts";
import { blockAt, ENTRIES, isSameMoment, KIND, momentOf, spanParameters, talliesIn } from "./block-table.ts";
import type { Tally } from "./tallies.ts";

export interface Block extends Span {
  /** Of the requested collections. */
  readonly tallies: readonly Tally[];
  /** Whether the span may be only a part of what the tallies count. */
  readonly isPartial: boolean;
  /** Whether some of its keys are those of attached records (`../attachments.ts`). */
  readonly hasAttached: boolean;
}

export interface BlockList {
  /** For each requested name; 0 if it has never had a file. */
  readonly collections: readonly number[];
  readonly blocks: readonly Block[];
  /** Absent at the end. */
  readonly next: Moment | undefined;
}

export interface BlockEntry extends SeenCapture {
  readonly collection: number;
  /** Set if other collections have the file. Among the entries of one key and time, it is equal for the same record. */
  readonly record?: string;
}

/** 14 digits as numbers, both inclusive. */
export interface Times {
  readonly first: number;
  readonly last: number;
}

// A type, not an interface: it must fit the index signature of the calls.
export type BlockReads = {
  /** The first blocks of a span, cut to it. `undefined` if they have not been counted yet. */
  readonly captureBlocks: (input: Span & { readonly names: readonly string[] }) => BlockList | undefined;
  readonly blockEntries: (input: Span & Times & { readonly collections: readonly number[] }) => readonly BlockEntry[];
};

/** Other lookups wait for the thread in the meantime. */
const BLOCKS_PER_CALL = 500;
const BLOCKS = `SELECT urlkey, timestamp, tallies FROM capture_blocks INDEXED BY blocks_by_start
  WHERE (urlkey, timestamp) >= (SELECT urlkey, timestamp FROM capture_blocks WHERE id = ${blockAt(":fromKey", ":fromTime")})
    AND (urlkey, timestamp) < (:toKey, :toTime) ORDER BY urlkey, timestamp LIMIT ${BLOCKS_PER_CALL + 1}`;
const ANY_ATTACHED = "SELECT 1 FROM attachments INDEXED BY attachments_by_key WHERE urlkey BETWEEN ? AND ? LIMIT 1";

function captureBlocks(database: DatabaseSync, span: Span, names: readonly string[]): BlockList | undefined {
  if (prepared(database, "SELECT 1 FROM changed_files LIMIT 1").get() !== undefined) return undefined;
  const idOf = prepared(database, "SELECT id FROM collections WHERE name = ?");
  const collections = names.map((name) => Number(idOf.get(name)?.["id"] ?? 0));
  const wanted = new Set(collections);
  const rows = prepared(database, BLOCKS).all(spanParameters(span.from, span.to));
  const starts = rows.map(momentOf);
  const blocks: Block[] = [];
  for (const [at, row] of rows.slice(0, BLOCKS_PER_CALL).entries()) {
    const tallies = talliesIn(row)?.filter(({ collection }) => wanted.has(collection));
    if (tallies === undefined) return undefined;
    const [from, to] = [at === 0 ? span.from : momentOf(row), starts[at + 1] ?? span.to];
    const isPartial = !isSameMoment(from, momentOf(row)) || at === rows.length - 1;
    const hasAttached = prepared(database, ANY_ATTACHED).get(from.urlkey, to.urlkey) !== undefined;
    blocks.push({ from, to, tallies, isPartial, hasAttached });
  }
  return { collections, blocks, next: starts[BLOCKS_PER_CALL] };
}

/** Files with the same bytes have their captures in the same order, unless they are irregular. */
const BLOCK_ENTRIES = `SELECT t.id, t.urlkey, t.timestamp, f.shared || ' ' || (t.id - f.first_id) AS record, f.is_irregular,
    ${KIND} <> 'plain' OR EXISTS (SELECT 1 FROM attachments INDEXED BY attachments_by_key
      WHERE urlkey = t.urlkey AND timestamp = t.timestamp) AS needs_row
  ${ENTRIES} AND +t.timestamp BETWEEN :first AND :last`;
const DETAILS = `SELECT t.url, t.method, concat_ws(' ', b.hash, t.offset, t.skip) AS place, ${PAGES_COLUMN}
  FROM captures t CROSS JOIN blobs b ON b.sequence = t.blob WHERE t.id = ?`;

function toEntry(database: DatabaseSync, collection: number, row: Record<string, SQLOutputValue>): BlockEntry {
  const { id = 0, urlkey, timestamp, record, is_irregular: isIrregular, needs_row: needsRow } = row;
  const details = needsRow === 1 ? prepared(database, DETAILS).get(id) : undefined;
  return {
    collection,
    urlkey: String(urlkey),
    timestamp: timestampText(Number(timestamp)),
    ...(record !== null && { record: String(isIrregular === 1 ? details?.["place"] : record) }),
    ...(details && { url: String(details["url"]), method: textOf(details["method"]), ...pagesIn(details) }),
  };
}

export function blockReads(database: DatabaseSync): BlockReads {
  return {
    captureBlocks: (input) => captureBlocks(database, input, input.names),
    blockEntries: ({ from, to, first, last, collections }) =>
      collections.flatMap((collection) =>
        Array.from(
          prepared(database, BLOCK_ENTRIES).iterate({ ...spanParameters(from, to), first, last, collection }),
          (row) => toEntry(database, collection, row),
        ),
      ),
  };
}
