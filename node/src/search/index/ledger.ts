/**
 * The primary's record of what OpenSearch must hold. It is a full-text database without words: pages, captures and withdrawals are
 * kept by the same code as in the embedded index. New texts wait in an outbox, committed together with the indexer's position, until
 * OpenSearch has acknowledged them. Changes are exported in the order of their revisions, and sending one twice is harmless.
 */

import { randomBytes } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import type { LedgerIdentity } from "../../model/replicas/member-api.ts";
import type { TextStore } from "./document-writer.ts";
import { FILE_PLACES, placeOfFile } from "./file-places.ts";
import { firstFileIn } from "./first-file.ts";
import { IndexWriter } from "./index-writer.ts";
import { unpackDigest } from "./packed-digest.ts";
import type { ContentEncoder } from "./packed-document.ts";
import { lastRevOf, openReader, openWriter, RENDERED_TEXT, removeDatabase } from "./schema.ts";
import type { TextClass } from "./text-class.ts";

/** Revisions are reduced by this for the checksum, so that their sum stays exact in a double. */
export const CHECKSUM_MODULUS = 65_521;

const TABLES = `
${FILE_PLACES};
CREATE TABLE IF NOT EXISTS outbox(doc INTEGER PRIMARY KEY, json BLOB NOT NULL);
CREATE TRIGGER IF NOT EXISTS outbox_of_removed AFTER DELETE ON docs BEGIN DELETE FROM outbox WHERE doc = old.id; END;
-- 'source': identifies the catalog and the index. 'generation': names its index. 'rev': the last revision that OpenSearch has.
CREATE TABLE IF NOT EXISTS export(id INTEGER PRIMARY KEY CHECK (id = 1), source TEXT NOT NULL, generation TEXT NOT NULL,
  rev INTEGER NOT NULL DEFAULT 0, sequence INTEGER NOT NULL DEFAULT 0, withdrawn INTEGER NOT NULL DEFAULT 0);`;

/** A ledger that goes on indexing is no longer the one that was offered (sealed-ledger.ts). */
const BREAK_SEAL = "BEGIN; DELETE FROM meta WHERE key = 'seal'; DROP TABLE IF EXISTS sealed_files; COMMIT";

const CHANGES = `SELECT rev, id AS doc, 0 AS is_removed FROM docs WHERE rev > ?1
  UNION ALL SELECT rev, doc, 1 FROM removed_docs WHERE rev > ?1 ORDER BY rev LIMIT ?2`;
const documentIn = (database: DatabaseSync): string => `SELECT page, collection, urlkey, url, tie, class, json,
    coalesce((SELECT spelling FROM spellings WHERE doc = d.id), 0) AS spelling,
    coalesce(arrival, d.id) AS arrival, ${firstFileIn(database)} AS first_file,
    EXISTS (SELECT 1 FROM docs o WHERE o.page = d.page AND o.id < d.id) AS is_repeat
  FROM docs d JOIN pages p ON p.id = d.page LEFT JOIN outbox ON outbox.doc = d.id
  LEFT JOIN arrivals ON arrivals.doc = d.id WHERE d.id = ?`;
const SIGHTINGS = `SELECT timestamp, hash, text, coalesce(s.digest, d.digest) AS digest
  FROM docs d CROSS JOIN sightings s ON s.page = d.page AND timestamp BETWEEN first AND last AND s.doc = d.id
  CROSS JOIN blob_stats b ON b.blob = s.blob WHERE d.id = ? ORDER BY timestamp, s.blob`;
const ORIGINAL = "SELECT urlkey, timestamp, hash FROM borrowed JOIN blob_stats USING (blob) WHERE doc = ?";

export interface Sighting {
  /** 14 digits as a number. */
  readonly timestamp: number;
  /** Hash of the archive file. */
  readonly file: string;
  /** Of its payload. */
  readonly digest: string;
  /** False for browser-rendered text. */
  readonly isCapture: boolean;
  readonly isRevisit: boolean;
}

export interface LedgerDocument {
  /** The id that it had before it was read again. It falls when an earlier document joins this one. */
  readonly arrival: number;
  /** See `first-file.ts` and `file-places.ts`. */
  readonly firstFile: number;
  readonly page: number;
  /** See `spellings.ts`; 0 for none. */
  readonly spelling: number;
  readonly collection: string;
  readonly urlkey: string;
  readonly url: string;
  readonly tie: number;
  readonly class: TextClass;
  /** Whether its page has an earlier text. */
  readonly isRepeat: boolean;
  readonly sightings: readonly Sighting[];
  /** The capture of another URL whose text it has borrowed. */
  readonly original: (Pick<Sighting, "timestamp" | "file"> & { readonly urlkey: string }) | undefined;
  /** The outbox content; absent if OpenSearch already has it. */
  readonly json: Uint8Array | undefined;
}

export interface Change {
  readonly rev: number;
  readonly doc: number;
  /** Absent when it was removed. */
  readonly document: LedgerDocument | undefined;
}

/** The sequence numbers up to which files and withdrawals are visible in OpenSearch. */
export interface Published {
  readonly sequence: number;
  readonly withdrawn: number;
}

export interface Totals {
  readonly documents: number;
  readonly checksum: number;
}

interface OutboxOptions {
  /** The part of a document that never changes, as a JSON object. */
  readonly encode: ContentEncoder;
  readonly onFlush: () => void;
}

export class Ledger implements Disposable {
  readonly writer: IndexWriter;
  readonly identity: LedgerIdentity;
  readonly #database: DatabaseSync;
  /** Sees only what is committed, while the writer's transaction may be open for seconds. */
  readonly #committed: DatabaseSync;
  readonly #documentSql: string;
  #exportedRev: number;

  /** @param source - identifies the catalog and the index; a ledger of another source is replaced by an empty one */
  constructor(file: string, source: string, outbox: OutboxOptions) {
    this.#database = openLedger(file, source);
    this.#committed = openReader(file);
    this.#documentSql = documentIn(this.#database);
    this.writer = new IndexWriter(this.#database, outboxTexts(this.#database, outbox));
    this.identity = identityOf(this.#database);
    this.#exportedRev = Number(this.#database.prepare("SELECT rev FROM export").get()?.["rev"]);
  }

  get exportedRev(): number {
    return this.#exportedRev;
  }

  get committedRev(): number {
    return lastRevOf(this.#committed);
  }

  /** Size of the committed texts that wait to be exported. */
  get outboxBytes(): number {
    return Number(prepared(this.#committed, "SELECT total(length(json)) AS bytes FROM outbox").get()?.["bytes"]);
  }

  get published(): Published {
    const row = prepared(this.#database, "SELECT sequence, withdrawn FROM export").get();
    return { sequence: Number(row?.["sequence"]), withdrawn: Number(row?.["withdrawn"]) };
  }

  set published({ sequence, withdrawn }: Published) {
    prepared(this.#database, "UPDATE export SET sequence = :sequence, withdrawn = :withdrawn").run({
      sequence,
      withdrawn,
    });
  }

  /** The next committed changes that OpenSearch does not have. Documents are read one by one, so the caller can stop early. */
  *changes(limit: number): Generator<Change, void> {
    for (const row of prepared(this.#committed, CHANGES).all(this.#exportedRev, limit)) {
      const doc = Number(row["doc"]);
      yield { rev: Number(row["rev"]), doc, document: row["is_removed"] === 1 ? undefined : this.#document(doc) };
    }
  }

  /** Records that OpenSearch has these changes. A savepoint works inside and outside of the writer's transaction. */
  acknowledge(changes: readonly Change[]): void {
    const rev = changes.at(-1)?.rev ?? this.#exportedRev;
    this.#database.exec("SAVEPOINT acknowledged");
    try {
      for (const { doc } of changes) prepared(this.#database, "DELETE FROM outbox WHERE doc = ?").run(doc);
      // Each withdrawal reads the removed documents that are still marked.
      const markPurged = "UPDATE removed_docs SET in_postings = 0 WHERE rev > :after AND rev <= :upTo";
      prepared(this.#database, markPurged).run({ after: this.#exportedRev, upTo: rev });
      prepared(this.#database, "UPDATE export SET rev = ?").run(rev);
      this.#database.exec("RELEASE acknowledged");
    } catch (error) {
      if (this.#database.isTransaction) this.#database.exec("ROLLBACK TO acknowledged; RELEASE acknowledged");
      throw error;
    }
    this.#exportedRev = rev;
  }

  /** What OpenSearch must hold when all committed changes are exported. */
  totals(): Totals {
    const sql = `SELECT count(*) AS documents, total(rev % ${CHECKSUM_MODULUS}) AS checksum FROM docs`;
    const row = prepared(this.#committed, sql).get();
    return { documents: Number(row?.["documents"]), checksum: Number(row?.["checksum"]) };
  }

  /** Makes the next start begin an empty ledger, because its index is lost. */
  abandon(): void {
    if (this.#database.isTransaction) this.#database.exec("ROLLBACK");
    this.#database.exec("UPDATE export SET source = ''");
  }

  [Symbol.dispose](): void {
    this.#committed.close();
    this.#database.close();
  }

  #document(doc: number): LedgerDocument {
    const row = prepared(this.#committed, this.#documentSql).get(doc) ?? {};
    const page = Number(row["page"]);
    const sightings = prepared(this.#committed, SIGHTINGS).all(doc);
    const original = prepared(this.#committed, ORIGINAL).get(doc);
    return {
      arrival: Number(row["arrival"]),
      firstFile: placeOfFile(this.#committed, Number(row["first_file"])),
      page,
      spelling: Number(row["spelling"]),
      original: original && {
        urlkey: String(original["urlkey"]),
        timestamp: Number(original["timestamp"]),
        file: String(original["hash"]),
      },
      collection: String(row["collection"]),
      urlkey: String(row["urlkey"]),
      url: String(row["url"]),
      tie: Number(row["tie"]),
      class: row["class"] as TextClass,
      isRepeat: row["is_repeat"] === 1,
      json: row["json"] instanceof Uint8Array ? row["json"] : undefined,
      sightings: sightings.map((sighting) => ({
        timestamp: Number(sighting["timestamp"]),
        file: String(sighting["hash"]),
        digest: unpackDigest(sighting["digest"]),
        isRevisit: Number(sighting["text"]) === 0,
        isCapture: sighting["text"] !== RENDERED_TEXT,
      })),
    };
  }
}

export function identityOf(database: DatabaseSync): LedgerIdentity {
  const sql = "SELECT source, generation, (SELECT value FROM meta WHERE key = 'writer') AS writer FROM export";
  const { source, generation, writer } = database.prepare(sql).get() ?? {};
  return { source: String(source), generation: String(generation), writer: String(writer ?? "") };
}

function openLedger(file: string, source: string): DatabaseSync {
  const database = openWriter(file);
  // A power cut must not undo a transaction whose documents OpenSearch already has: their ids would be reused.
  database.exec(`PRAGMA synchronous = FULL; ${TABLES} ${BREAK_SEAL}`);
  const generation = randomBytes(6).toString("hex");
  database
    .prepare("INSERT OR IGNORE INTO export(id, source, generation) VALUES (1, :source, :generation)")
    .run({ source, generation });
  if (database.prepare("SELECT source FROM export").get()?.["source"] === source) return database;
  database.close();
  removeDatabase(file);
  return openLedger(file, source);
}

function outboxTexts(database: DatabaseSync, { encode, onFlush }: OutboxOptions): TextStore {
  const add = database.prepare("INSERT INTO outbox(doc, json) VALUES (?, ?)");
  let pendingBytes = 0;
  const reset = (): void => {
    pendingBytes = 0;
  };
  return {
    get pendingBytes() {
      return pendingBytes;
    },
    encode,
    add: (doc, { content: json }) => {
      add.run(doc, json);
      pendingBytes += json.length;
    },
    flush: () => {
      reset();
      onFlush();
    },
    forget: reset,
  };
}
