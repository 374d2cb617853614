/**
 * Reads the captures of a search document, with their content digests, from the table `sightings` of the full-text index. A
 * database that an earlier release wrote has only one digest for each document, which then counts for all its captures.
 */
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { unpackDigest } from "../index/packed-digest.ts";
import { hasSightingDigests } from "../index/schema.ts";
import { captureFor, type TextCapture } from "./shown-captures.ts";

export interface StoredCapture extends TextCapture {
  readonly blob: number;
}

const UNSHARED_DIGEST = "(SELECT digest FROM docs WHERE id = s.doc)";
/**
 * SQL for a capture's digest, which is stored as bytes, as text, or not at all if the document's digest applies. Bytes are
 * returned as hex, because creating a buffer for each row is much slower. A leading space marks the hex, since no digest that
 * is stored as text begins with one.
 */
const ANY_DIGEST = `CASE typeof(s.digest) WHEN 'blob' THEN ' ' || hex(s.digest) WHEN 'text' THEN s.digest
  ELSE ${UNSHARED_DIGEST} END`;

/** The databases that are known to have the column `sightings.digest`, so that their schema need not be checked again. */
const migrated = new WeakSet<DatabaseSync>();

/**
 * The SQL expression for the content digest of a capture. The statement must give the table `sightings`, which has a row for
 * each capture, the alias `s`. Decode the selected value with {@link digestOf}.
 */
export function digestIn(database: DatabaseSync): string {
  if (!migrated.has(database) && !hasSightingDigests(database)) return UNSHARED_DIGEST;
  migrated.add(database);
  return ANY_DIGEST;
}

export const digestOf = (read: string): string =>
  read[0] === " " ? unpackDigest(Buffer.from(read.slice(1), "hex")) : read;

type Row = [timestamp: number, digest: string, text: number, blob: number];

/** Joins documents (`d`) with their captures (`s`). */
export const OF_DOC =
  "docs d CROSS JOIN sightings s ON s.page = d.page AND timestamp BETWEEN first AND last AND s.doc = d.id";

/**
 * Reads the captures of search documents. Create one for each search: it keeps SQL statements for the present schema, and the
 * database may be migrated before the next search.
 */
export class StoredCaptures {
  readonly #database: DatabaseSync;
  #ofDoc: StatementSync | undefined;
  #atTime: StatementSync | undefined;

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  /** All captures of a document, oldest first. */
  of(doc: number): StoredCapture[] {
    this.#ofDoc ??= this.#select(`${OF_DOC} WHERE d.id = ? ORDER BY timestamp`);
    return capturesIn(this.#ofDoc.all(doc));
  }

  /** The document's capture with this timestamp. If several share that second, a full capture is preferred to a revisit. */
  at(page: number, doc: number, timestamp: number): StoredCapture | undefined {
    this.#atTime ??= this.#select("sightings s WHERE page = ? AND timestamp = ? AND doc = ?");
    const captures = capturesIn(this.#atTime.all(page, timestamp, doc));
    return captures.length === 1 ? captures[0] : captureFor(captures);
  }

  #select(from: string): StatementSync {
    const statement = prepared(
      this.#database,
      `SELECT timestamp, ${digestIn(this.#database)}, text, s.blob FROM ${from}`,
    );
    statement.setReturnArrays(true);
    return statement;
  }
}

/** node:sqlite types rows as objects; setReturnArrays makes them arrays in column order. */
function capturesIn(rows: unknown): StoredCapture[] {
  return (rows as Row[]).map((row) => ({
    timestamp: row[0],
    digest: digestOf(row[1]),
    isRevisit: row[2] === 0,
    blob: row[3],
  }));
}
