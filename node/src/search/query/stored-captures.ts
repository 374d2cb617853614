/** Reads the captures of documents with their digests, also from a database that has not been migrated yet. */
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { unpackDigest } from "../index/packed-digest.ts";
import { hasSightingDigests } from "../index/schema.ts";
import { captureFor, type TextCapture } from "./shown-captures.ts";

export interface StoredCapture extends TextCapture {
  readonly blob: number;
}

const UNSHARED_DIGEST = "(SELECT digest FROM docs WHERE id = s.doc)";
/** Packed digests are read as hex after a space, with which no other digest begins. A buffer for each row is much slower. */
const ANY_DIGEST = `CASE typeof(s.digest) WHEN 'blob' THEN ' ' || hex(s.digest) WHEN 'text' THEN s.digest
  ELSE ${UNSHARED_DIGEST} END`;

/** The databases that are known to be migrated. */
const migrated = new WeakSet<DatabaseSync>();

/** The SQL for the digest of the sighting `s`. Pass its value to {@link digestOf}. */
export function digestIn(database: DatabaseSync): string {
  if (!migrated.has(database) && !hasSightingDigests(database)) return UNSHARED_DIGEST;
  migrated.add(database);
  return ANY_DIGEST;
}

export const digestOf = (read: string): string =>
  read[0] === " " ? unpackDigest(Buffer.from(read.slice(1), "hex")) : read;

type Row = [timestamp: number, digest: string, text: number, blob: number];

const OF_DOC = "docs d CROSS JOIN sightings s ON s.page = d.page AND timestamp BETWEEN first AND last AND s.doc = d.id";

/** Create one for each query, because the database may be migrated before the next. */
export class StoredCaptures {
  readonly #database: DatabaseSync;
  #ofDoc: StatementSync | undefined;
  #atTime: StatementSync | undefined;

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  /** Oldest first. */
  of(doc: number): StoredCapture[] {
    this.#ofDoc ??= this.#select(`${OF_DOC} WHERE d.id = ? ORDER BY timestamp`);
    return capturesIn(this.#ofDoc.all(doc));
  }

  /** The capture that a hit of this time opens. */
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
