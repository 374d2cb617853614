/**
 * Remembers what a source has imported under each name. So it knows a file again that was renamed or linked, and one that
 * has grown because its writer had only paused.
 */
import { createReadStream } from "node:fs";
import type { FinishedFile } from "../../../archive/ingest/ingest-service.ts";
import { type Content, longestStart } from "../../../archive/ingest/outgrown.ts";
import { StartHashes } from "../../../archive/ingest/start-hashes.ts";
import { inTransaction, openForWriting, prepared } from "../../../archive/storage/database.ts";
import { keyDigest } from "./imported-files.ts";

const MIGRATIONS = [
  `CREATE TABLE contents (
     hash BLOB NOT NULL, name TEXT NOT NULL, size INTEGER NOT NULL, PRIMARY KEY (hash, name)) WITHOUT ROWID;
   CREATE INDEX contents_by_name ON contents (name, size)`,
];
/** A name may have had many unrelated contents. */
const SHORTER = `SELECT lower(hex(hash)) AS hash, size FROM contents
  WHERE name = :name AND size < :size ORDER BY size DESC LIMIT 100`;

export class ImportedContents implements Disposable {
  readonly #path: string;
  #opened: ReturnType<typeof openForWriting> | undefined;

  /** The file is opened on first use, because most checks find nothing new. */
  constructor(path: string) {
    this.#path = path;
  }

  has(hash: string): boolean {
    return prepared(this.#database, "SELECT 1 FROM contents WHERE hash = unhex(?)").get(hash) !== undefined;
  }

  /** The longest earlier content of these names, or the longest of the others, with which the file begins. */
  async startOf(
    { path, size }: FinishedFile,
    names: readonly string[],
    others: readonly Content[],
    signal: AbortSignal,
  ): Promise<Content | undefined> {
    const candidates = names
      .flatMap((name) => prepared(this.#database, SHORTER).all({ name: keyDigest(name), size }))
      .map((row) => ({ hash: String(row["hash"]), size: Number(row["size"]) }))
      .concat(others.filter((other) => other.size < size));
    if (candidates.length === 0) return undefined;
    const sizes = candidates.map((candidate) => candidate.size);
    const hashes = new StartHashes(sizes);
    const end = sizes.reduce((longest, one) => Math.max(longest, one), 1) - 1;
    for await (const chunk of createReadStream(path, { end, signal })) hashes.update(chunk as Buffer);
    return longestStart(candidates, hashes.starts);
  }

  add({ hash, size }: Content, names: readonly string[]): void {
    const insert = prepared(this.#database, "INSERT OR IGNORE INTO contents VALUES (unhex(:hash), :name, :size)");
    inTransaction(this.#database, () => {
      for (const name of names) insert.run({ hash, name: keyDigest(name), size });
    });
  }

  [Symbol.dispose](): void {
    this.#opened?.close();
  }

  get #database(): ReturnType<typeof openForWriting> {
    if (this.#opened === undefined) {
      this.#opened = openForWriting(this.#path, MIGRATIONS);
      this.#opened.exec("PRAGMA synchronous = NORMAL");
    }
    return this.#opened;
  }
}
