/**
 * The attributes that search threads keep of each document, packed for many documents at once. The indexer stores a block
 * for each completed range of ids, so that a thread need not read a row for each document. Stored blocks are only a
 * shortcut: triggers (`schema.ts`) delete those that are outdated, and a missing one is made from the rows. A thread
 * reads a row for each document that has changed since, so the indexer merges these into their block before they are many.
 */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { prepared } from "../../archive/storage/database.ts";
import { firstFileIn } from "./first-file.ts";
import { BLOCK_DOCS, hasArrivals, hasAttributeBlocks, hasClasses, lastRevOf } from "./schema.ts";
import { YEAR_UNIT, yearOf } from "./year-unit.ts";

/** A time is split into a multiple of this, which is the same throughout a year, and a rest that fits in 32 bits. */
const TIME_BASE = YEAR_UNIT / 4;

/** The numbers of one document. `small` has its depth and title words in a byte each, and then its number of spans. */
export const FIELD = {
  id: 0,
  page: 1,
  host: 2,
  kind: 3,
  first: 4,
  last: 5,
  tie: 6,
  arrival: 7,
  small: 8,
  file: 9,
} as const;
const FIELDS = 10;
/** The blocks of released programs lack `file`. */
const RELEASED_FIELDS = 9;
/** Reading the rows of this many documents takes about half as many bytes as reading their block. */
const MAX_UNMERGED_DOCS = 32;

/** The attributes that have few combinations. It has `years` only if they are several. */
export type KindValues = [
  mime: string,
  language: string | null,
  collection: string,
  textClass: string | null,
  firstBase: number,
  lastBase: number,
  ...years: number[],
];

export interface AttributeBlock {
  readonly hosts: readonly string[];
  /** {@link KindValues} as JSON. */
  readonly kinds: readonly string[];
  readonly fields: number;
  /** So many fields for each document. Host and kind are indexes in the lists of this block. */
  readonly numbers: Uint32Array;
  /** The first and last capture in each year, of the documents with several years. */
  readonly spans: Float64Array;
}

type Row = [
  id: number,
  page: number,
  host: string,
  kind: string,
  first: number,
  last: number,
  tie: number,
  arrival: number,
  small: number,
  file: number,
  captures: string | null,
];

const rowsIn = (database: DatabaseSync): string => `SELECT d.id, page, host,
    json_array(mime, language, collection, ${hasClasses(database) ? "class" : "NULL"},
      first - first % ${TIME_BASE}, last - last % ${TIME_BASE}),
    first % ${TIME_BASE}, last % ${TIME_BASE}, tie,
    ${hasArrivals(database) ? "coalesce((SELECT arrival FROM arrivals WHERE doc = d.id), 0)" : "0"},
    min(255, depth) + 256 * min(255, title_words), ${firstFileIn(database)},
    CASE WHEN first / ${YEAR_UNIT} < last / ${YEAR_UNIT} THEN (SELECT group_concat(timestamp) FROM sightings s
      WHERE s.page = d.page AND s.timestamp BETWEEN first AND last AND s.doc = d.id) END
  FROM docs d CROSS JOIN pages p ON p.id = d.page`;
const IN_BLOCK = `BETWEEN :block * ${BLOCK_DOCS} AND (:block + 1) * ${BLOCK_DOCS} - 1`;

/** @param captures - times, separated by commas */
function spansOf(captures: string): readonly number[] {
  const spans: number[] = [];
  for (const time of Float64Array.from(captures.split(","), Number).sort()) {
    if (yearOf(spans.at(-1) ?? -1) === yearOf(time)) spans[spans.length - 1] = time;
    else spans.push(time, time);
  }
  return spans;
}

function indexIn(names: Map<string, number>, name: string): number {
  return names.get(name) ?? names.set(name, names.size).size - 1;
}

function blockOf(rows: readonly Row[]): AttributeBlock {
  const [hosts, kinds] = [new Map<string, number>(), new Map<string, number>()];
  const numbers = new Uint32Array(FIELDS * rows.length);
  const spans: number[] = [];
  rows.forEach(([id, page, host, kind, first, last, tie, arrival, small, file, captures], at) => {
    const own = captures === null ? [] : spansOf(captures);
    const years = own.filter((_time, index) => index % 2 === 0).map(yearOf);
    const kindAt = indexIn(kinds, years.length === 0 ? kind : `${kind.slice(0, -1)},${years.join()}]`);
    spans.push(...own);
    numbers.set(
      [id, page, indexIn(hosts, host), kindAt, first, last, tie, arrival, small + (years.length << 16), file],
      at * FIELDS,
    );
  });
  return {
    hosts: [...hosts.keys()],
    kinds: [...kinds.keys()],
    fields: FIELDS,
    numbers,
    spans: Float64Array.from(spans),
  };
}

function* documentsIn({ hosts, kinds, numbers, spans, fields }: AttributeBlock) {
  for (let at = 0, span = 0; at < numbers.length; at += fields) {
    const own = numbers.slice(at, at + fields);
    const field = (name: keyof typeof FIELD): number => own[FIELD[name]] ?? 0;
    const from = span;
    span += 2 * (field("small") >>> 16);
    const [host = "", kind = ""] = [hosts[field("host")], kinds[field("kind")]];
    yield [field("id"), { own, host, kind, spans: spans.subarray(from, span) }] as const;
  }
}

/** The documents of the second block replace those of the first. Both have all fields. */
function merged(whole: AttributeBlock, changed: AttributeBlock): AttributeBlock {
  const documents = [...new Map([...documentsIn(whole), ...documentsIn(changed)]).values()];
  const [hosts, kinds] = [new Map<string, number>(), new Map<string, number>()];
  const numbers = new Uint32Array(FIELDS * documents.length);
  documents.forEach(({ own, host, kind }, at) => {
    own[FIELD.host] = indexIn(hosts, host);
    own[FIELD.kind] = indexIn(kinds, kind);
    numbers.set(own, at * FIELDS);
  });
  const spans = Float64Array.from(documents.flatMap((one) => [...one.spans]));
  return { hosts: [...hosts.keys()], kinds: [...kinds.keys()], fields: FIELDS, numbers, spans };
}

type StoredBlock = { readonly names: string; readonly numbers: Uint8Array; readonly spans: Uint8Array };

/** SQLite does not notice damage inside a value, and access rules depend on these. */
const checksumOf = ({ names, numbers, spans }: StoredBlock): number => crc32(names) ^ crc32(numbers) ^ crc32(spans);

/** It uses the tables that the database has when it is created. */
export class AttributeReader {
  readonly #database: DatabaseSync;
  readonly #rows: string;
  readonly #hasBlocks: boolean;

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#rows = rowsIn(database);
    this.#hasBlocks = hasAttributeBlocks(database);
  }

  /** The documents that were added or changed after a revision. */
  changedAfter(rev: number): AttributeBlock {
    return this.#read("rev > :rev", { rev });
  }

  fromRows(block: number): AttributeBlock {
    return this.#read(`d.id ${IN_BLOCK}`, { block });
  }

  /**
   * What a reader at a revision lacks of one block. Call it in a transaction.
   *
   * @returns `whole`: replaces all its documents. `changed`: is applied afterwards
   */
  update(block: number, rev: number): { readonly whole?: AttributeBlock; readonly changed?: AttributeBlock } {
    const sql = "SELECT rev FROM attribute_blocks WHERE block = ?";
    const stored = this.#hasBlocks ? prepared(this.#database, sql).get(block) : undefined;
    if (stored === undefined) return { whole: this.fromRows(block) };
    const changed = this.#read(`d.id IN (SELECT doc FROM changed_docs WHERE doc ${IN_BLOCK}) AND +rev > :rev`, {
      block,
      rev,
    });
    return Number(stored["rev"]) <= rev ? { changed } : { whole: this.#stored(block), changed };
  }

  /** From the stored block if that can be used, which is far less to read than the rows. */
  current(block: number): AttributeBlock {
    const { whole, changed } = this.update(block, -1);
    if (whole?.fields !== FIELDS) return this.fromRows(block);
    return changed === undefined ? whole : merged(whole, changed);
  }

  #stored(block: number): AttributeBlock {
    const sql = "SELECT checksum, names, numbers, spans FROM attribute_blocks WHERE block = ?";
    const row = prepared(this.#database, sql).get(block) as StoredBlock & { readonly checksum: number };
    if (checksumOf(row) !== row.checksum) return this.fromRows(block);
    const names = JSON.parse(row.names) as Pick<AttributeBlock, "hosts" | "kinds">;
    // node:sqlite gives each value a buffer of its own.
    return {
      fields: RELEASED_FIELDS,
      ...names,
      numbers: new Uint32Array(row.numbers.buffer),
      spans: new Float64Array(row.spans.buffer),
    };
  }

  #read(condition: string, parameters: Readonly<Record<string, number>>): AttributeBlock {
    const statement = prepared(this.#database, `${this.#rows} WHERE ${condition}`);
    statement.setReturnArrays(true);
    // node:sqlite types rows as objects; setReturnArrays makes them arrays in column order.
    return blockOf(statement.all(parameters) as unknown as Row[]);
  }
}

/** The block of the highest id. It is not stored, because documents are still added to it. */
export function openBlockOf(database: DatabaseSync): number {
  return Number(prepared(database, `SELECT max(id) / ${BLOCK_DOCS} AS block FROM docs`).get()?.["block"] ?? 0);
}

/**
 * Those that are missing or have many changed documents. Highest first: a thread that loads meanwhile begins at the other end,
 * so the two share the work.
 */
export function dueBlocks(database: DatabaseSync, limit: number): readonly number[] {
  const sql = `WITH RECURSIVE n(block) AS (SELECT :open - 1 UNION ALL SELECT block - 1 FROM n WHERE block > 0)
    SELECT block FROM n WHERE block >= 0 AND (block NOT IN (SELECT block FROM attribute_blocks)
      OR (SELECT count(*) FROM changed_docs WHERE doc >= block * ${BLOCK_DOCS} AND doc < (block + 1) * ${BLOCK_DOCS}) > ${MAX_UNMERGED_DOCS})
    LIMIT :limit`;
  const rows = prepared(database, sql).all({ open: openBlockOf(database), limit });
  return rows.map((row) => Number(row["block"]));
}

/** Call it in the writer's transaction. */
export function storeBlocks(database: DatabaseSync, blocks: readonly number[]): void {
  const reader = new AttributeReader(database);
  const rev = lastRevOf(database);
  // An empty array may be bound as NULL.
  const sql = `INSERT INTO attribute_blocks
    VALUES (:block, :rev, :checksum, :names, coalesce(:numbers, x''), coalesce(:spans, x''))`;
  for (const block of blocks) {
    const { numbers, spans, ...names } = reader.current(block);
    const stored = {
      names: JSON.stringify(names),
      numbers: new Uint8Array(numbers.buffer),
      spans: new Uint8Array(spans.buffer),
    };
    // A trigger then forgets its changed documents.
    prepared(database, "DELETE FROM attribute_blocks WHERE block = ?").run(block);
    prepared(database, sql).run({ block, rev, checksum: checksumOf(stored), ...stored });
  }
}
