/**
 * Keeps what inventories need of the captures of collections, so that the next inventory reads only the documents that have
 * changed. Hidden captures are kept too: the caller decides anew each time what is visible.
 */
import type { DatabaseSync, SQLInputValue } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { hitNumberOf } from "../index/tie-breaker.ts";
import { grown } from "./capture-years.ts";
import type { DocColumns } from "./doc-columns.ts";
import { addDoc, grownSet, hasDoc } from "./doc-sets.ts";
import { digestIn, digestOf, OF_DOC } from "./stored-captures.ts";

/** The numbers of a capture, in this order. `day` and `time` are the two parts of its timestamp. */
export const CAPTURE = { doc: 0, blob: 1, hit: 2, day: 3, time: 4, length: 5 } as const;
/** Splits a 14-digit timestamp into two 32-bit numbers. */
export const DAY_UNIT = 1_000_000;
/** For all collections together; about 800,000 captures. A collection that does not fit is read whole each time. */
const MAX_KEPT_BYTES = 16 * 1024 ** 2;
/** Rows between two looks at the clock. */
const ROWS_PER_CHECK = 4_096;

const CHANGED = "SELECT id FROM docs WHERE rev > ?";
const OF_COLLECTION = "pages p CROSS JOIN sightings s ON s.page = p.id WHERE p.collection = ?";
const OF_DOCS = `json_each(?) wanted CROSS JOIN ${OF_DOC} CROSS JOIN pages p ON p.id = d.page WHERE d.id = wanted.value`;

type Sighting = [doc: number, timestamp: number, blob: number, urlkey: string, digest: string];

export interface CaptureSource {
  readonly database: DatabaseSync;
  /** Up to date with the database, in the same transaction. */
  readonly columns: DocColumns;
  /** Whether the deadline has passed. */
  readonly isLate: () => boolean;
}

interface Kept {
  readonly rev: number;
  readonly numbers: Uint32Array;
}

export class KeptCaptures {
  readonly #kept = new Map<string, Kept>();

  /** All captures of a collection, as in {@link CAPTURE}; `undefined` if the time has run out. */
  of(source: CaptureSource, collection: string): Uint32Array | undefined {
    const before = this.#kept.get(collection);
    this.#kept.delete(collection);
    const numbers =
      before === undefined
        ? read(source, OF_COLLECTION, collection, new Uint32Array())
        : updated(source, collection, before);
    const keptBytes = [...this.#kept.values()].reduce((sum, kept) => sum + kept.numbers.byteLength, 0);
    if (numbers !== undefined && keptBytes + numbers.byteLength <= MAX_KEPT_BYTES)
      this.#kept.set(collection, { rev: source.columns.rev, numbers });
    return numbers;
  }
}

/** A document gets a new revision whenever it gains or loses a capture. */
function updated(source: CaptureSource, collection: string, { rev, numbers }: Kept): Uint32Array | undefined {
  const { database, columns } = source;
  const id = columns.collections.find(collection);
  const changed = Array.from(prepared(database, CHANGED).iterate(rev), (row) => Number(row["id"]))
    .filter((doc) => columns.kindOf(doc).collection === id)
    .sort((a, b) => a - b);
  const isChanged = grownSet(new Int32Array(), columns.maxDoc);
  for (const doc of changed) addDoc(isChanged, doc);
  let length = 0;
  for (let at = 0; at < numbers.length; at += CAPTURE.length) {
    const doc = numbers[at + CAPTURE.doc] ?? 0;
    if (hasDoc(isChanged, doc) || !hasDoc(columns.present, doc)) continue;
    if (length < at) numbers.copyWithin(length, at, at + CAPTURE.length);
    length += CAPTURE.length;
  }
  return read(source, OF_DOCS, JSON.stringify(changed), numbers.subarray(0, length));
}

/** @param known - the result begins with these */
function read(
  { database, isLate }: CaptureSource,
  from: string,
  parameter: SQLInputValue,
  known: Uint32Array,
): Uint32Array | undefined {
  const statement = database.prepare(`SELECT s.doc, s.timestamp, s.blob, urlkey, ${digestIn(database)} FROM ${from}`);
  statement.setReturnArrays(true);
  let numbers = grown(known, new Uint32Array(known.length + ROWS_PER_CHECK * CAPTURE.length));
  let { length } = known;
  // node:sqlite types rows as objects; setReturnArrays makes them arrays in column order.
  for (const [doc, timestamp, blob, urlkey, digest] of statement.iterate(parameter) as unknown as Iterable<Sighting>) {
    const hit = hitNumberOf({ urlkey, digest: digestOf(digest) });
    if (length === numbers.length) numbers = grown(numbers, new Uint32Array(2 * length));
    numbers.set([doc, blob, hit, Math.floor(timestamp / DAY_UNIT), timestamp % DAY_UNIT], length);
    length += CAPTURE.length;
    if ((length - known.length) % (ROWS_PER_CHECK * CAPTURE.length) === 0 && isLate()) return undefined;
  }
  return numbers.slice(0, length);
}
