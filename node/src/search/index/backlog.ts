/**
 * The table of the files that wait to be added to the full-text index, each with how far it has been indexed. The indexer
 * has fetched the catalog's files up to the sequence number `listed`. So a file up to that number without a row here is
 * either indexed, or was set aside because indexing it failed. Rows change in the same transaction as the indexed texts, so
 * both agree after a crash.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { type BacklogState, type CollectionBacklog, completeUpTo, type IsOff } from "./backlog-state.ts";
import type { SourceBlob } from "./source.ts";

export interface WaitingBlob {
  readonly sequence: number;
  readonly collection: string;
  readonly size: number;
  /** How many captures at the start of the file are indexed and committed. */
  readonly ordinal: number;
  /** 1 if the file was indexed before, so that the index may have outdated texts of it that must be replaced; otherwise 0. */
  readonly renews: number;
}

/**
 * Selects files of one collection that wait to be indexed: at most `limit`, with a sequence number above `after` and a size
 * up to `maxSize`. Files that came from a source are included only with `withSources`.
 */
export interface BlobFilter {
  readonly collection: string;
  readonly after: number;
  readonly maxSize: number;
  readonly withSources: boolean;
  readonly limit: number;
}

const ORDERS = {
  oldest: "blob",
  newest: "blob DESC",
  smallest: "size, blob DESC",
  lastCrawled: "created DESC, blob DESC",
} as const;
export type BlobOrder = keyof typeof ORDERS;

const WAITING = "SELECT blob AS sequence, collection, size, ordinal, renews FROM backlog";
const IS_BEGUN = "(ordinal > 0 OR attempts > 0)";
const READ_BYTES = "CAST(size * min(1.0, 1.0 * ordinal / max(1, captures)) AS INTEGER)";

const statements = (database: DatabaseSync) => ({
  listed: database.prepare("SELECT sequence FROM cursor"),
  list: database.prepare("UPDATE cursor SET sequence = ?1 WHERE sequence < ?1"),
  add: database.prepare(
    `INSERT OR IGNORE INTO backlog(blob, collection, size, captures, created, from_source, renews)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, EXISTS (SELECT 1 FROM blob_stats WHERE blob = ?1))`,
  ),
  get: database.prepare(`${WAITING} WHERE blob = ?`),
  unmeasured: database.prepare("SELECT blob FROM backlog WHERE captures < 0"),
  measure: database.prepare("UPDATE backlog SET size = ?2, captures = ?3 WHERE blob = ?1 RETURNING collection"),
  last: database.prepare(`${WAITING} ORDER BY blob DESC LIMIT ?`),
  begun: database.prepare(`${WAITING} INDEXED BY backlog_begun WHERE ${IS_BEGUN} ORDER BY attempts DESC, blob`),
  read: database.prepare(`SELECT collection, ${READ_BYTES} AS bytes FROM backlog WHERE ${IS_BEGUN}`),
  first: database.prepare("SELECT min(blob) AS first FROM backlog WHERE collection = ?"),
  all: database.prepare(
    "SELECT collection, total(size) AS bytes, json_group_array(blob) AS blobs FROM backlog GROUP BY collection",
  ),
  // `attempts` counts how often indexing began at the stored position, to detect a capture that crashes the thread. When the
  // position moves, it restarts at 1 and not at 0, because the running attempt goes on from there, and may still crash.
  advance: database.prepare("UPDATE backlog SET ordinal = ?2, attempts = 1 WHERE blob = ?1 AND ordinal <> ?2"),
  count: database.prepare("UPDATE backlog SET attempts = max(0, attempts + ?2) WHERE blob = ?1 RETURNING attempts"),
  discount: database.prepare(`UPDATE backlog SET attempts = max(0, attempts - 1) WHERE ${IS_BEGUN}`),
  remove: database.prepare("DELETE FROM backlog WHERE blob = ? RETURNING collection, size"),
});

interface Amount {
  files: number;
  bytes: number;
}

export class Backlog {
  readonly #database: DatabaseSync;
  readonly #sql: ReturnType<typeof statements>;
  /**
   * For the sequence number of each file that is being indexed, how many of its captures are done. The next commit stores
   * these.
   */
  readonly #ordinals = new Map<number, number>();
  /**
   * `#totals` has the number and size of the waiting files of each collection, and `#bits` has one bit for each waiting
   * file. Both repeat the table in memory, because summing up a million rows after each commit would take too long.
   */
  readonly #totals = new Map<string, Amount>();
  #bits = new Uint8Array();
  readonly #done: Amount = { files: 0, bytes: 0 };
  /** The collections with waiting files whose full-text search was switched off when `takeReport` last returned a state. */
  #reportedOff: readonly string[] = [];
  #hasChanged = true;

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#sql = statements(database);
    this.reload();
  }

  get listed(): number {
    return Number(this.#sql.listed.get()?.["sequence"]);
  }

  /** The collections that have files which wait to be indexed. */
  get collections(): readonly string[] {
    return [...this.#totals.keys()];
  }

  has(collection: string): boolean {
    return this.#totals.has(collection);
  }

  get(sequence: number): WaitingBlob | undefined {
    return this.#sql.get.get(sequence) as WaitingBlob | undefined;
  }

  /** Of the files that wait to be indexed, those that arrived last, in any collection. The newest comes first. */
  last(limit: number): readonly WaitingBlob[] {
    return this.#sql.last.all(limit) as unknown as WaitingBlob[];
  }

  /** The files whose indexing has begun but not ended. Those during which the indexing thread died most often come first. */
  begun(): readonly WaitingBlob[] {
    return this.#sql.begun.all() as unknown as WaitingBlob[];
  }

  select(order: BlobOrder, { withSources, ...filter }: BlobFilter): readonly WaitingBlob[] {
    const sql = `${WAITING} INDEXED BY backlog_by_collection WHERE collection = :collection AND blob > :after
      AND size <= :maxSize AND from_source <= :sources ORDER BY ${ORDERS[order]} LIMIT :limit + 0`;
    return prepared(this.#database, sql).all({ ...filter, sources: Number(withSources) }) as unknown as WaitingBlob[];
  }

  add({ sequence, collection, size = 0, captureCount = 0, createdSeconds = 0, origin }: SourceBlob): void {
    const isFromSource = Number(origin?.kind === "source");
    if (this.#sql.add.run(sequence, collection, size, captureCount, createdSeconds, isFromSource).changes === 0) return;
    this.#count(collection, 1, size);
    this.#mark(sequence, true);
  }

  /**
   * The sequence numbers of the waiting files whose size is not recorded yet. Such rows come from an earlier version, or
   * from taking over the database of another replica (`sealed-ledger.ts`). `measure` fills in their sizes.
   */
  unmeasured(): readonly number[] {
    return this.#sql.unmeasured.all().map((row) => Number(row["blob"]));
  }

  measure({ sequence, size = 0, captureCount = 0 }: SourceBlob): void {
    const row = this.#sql.measure.get(sequence, size, captureCount);
    if (row !== undefined) this.#count(String(row["collection"]), 0, size);
  }

  /**
   * Records that all files of the catalog up to this sequence number were passed to `add`, so that they are not fetched
   * again.
   */
  noteListed(sequence: number): void {
    this.#sql.list.run(sequence);
    this.#hasChanged = true;
  }

  /**
   * Notes in memory that the first `ordinal` captures of a file are indexed, whether committed or not. `storePositions`
   * saves it.
   */
  advance(sequence: number, ordinal: number): void {
    this.#ordinals.set(sequence, ordinal);
  }

  /** Writes how far each file is indexed, as noted by `advance`, into the open transaction. Call this before each commit. */
  storePositions(): void {
    for (const [sequence, ordinal] of this.#ordinals) {
      if (this.#sql.advance.run(sequence, ordinal).changes > 0) this.#hasChanged = true;
    }
    this.#ordinals.clear();
  }

  /**
   * Counts an attempt to index a file (`step` 1), or takes one back (-1). Attempts that never end reveal a file that crashes
   * the thread. The count survives a crash, unless it was written into a transaction that was still open.
   *
   * @returns how many attempts began at the file's present position and have not ended
   */
  countAttempt(sequence: number, step: 1 | -1): number {
    return Number(this.#sql.count.get(sequence, step)?.["attempts"] ?? 0);
  }

  /**
   * Takes back one counted attempt from each file whose indexing has begun. Call this if the previous thread died of a
   * database error, so that the file that it was reading is not blamed for the crash.
   */
  discountAttempt(): void {
    this.#sql.discount.run();
  }

  remove(sequence: number): void {
    this.#ordinals.delete(sequence);
    const row = this.#sql.remove.get(sequence);
    if (row === undefined) return;
    const size = Number(row["size"]);
    this.#count(String(row["collection"]), -1, -size);
    this.#mark(sequence, false);
    this.#done.files += 1;
    this.#done.bytes += size;
  }

  /** Reads the totals from the table again. Call this after a rollback. */
  reload(): void {
    this.#ordinals.clear();
    this.#totals.clear();
    this.#bits = new Uint8Array();
    this.#hasChanged = true;
    for (const row of this.#sql.all.all()) {
      const sequences = JSON.parse(String(row["blobs"])) as readonly number[];
      this.#count(String(row["collection"]), sequences.length, Number(row["bytes"]));
      for (const sequence of sequences) this.#mark(sequence, true);
    }
  }

  /**
   * Returns the state of the waiting files if it has changed since the last call, with the `sequence` number up to which
   * indexing is complete. Call this only while no indexing transaction is open, or it would report work that is not
   * committed.
   */
  takeReport(isOff: IsOff): (BacklogState & { readonly sequence: number }) | undefined {
    const off = this.collections.filter(isOff);
    if (!this.#hasChanged && off.join() === this.#reportedOff.join()) return undefined;
    this.#hasChanged = false;
    this.#reportedOff = off;
    const { state } = this;
    return { ...state, sequence: completeUpTo(state, isOff) };
  }

  wasReportedOff(collection: string): boolean {
    return this.#reportedOff.includes(collection);
  }

  /** Which files wait to be indexed. Read this only while no indexing transaction is open, or it includes uncommitted work. */
  get state(): BacklogState {
    const { listed } = this;
    const read = Map.groupBy(this.#sql.read.all(), (row) => row["collection"]);
    const done = { ...this.#done };
    const collections = new Map<string, CollectionBacklog>();
    let lowest = listed;
    for (const [name, { files, bytes }] of this.#totals) {
      const readBytes = (read.get(name) ?? []).reduce((sum, row) => sum + Number(row["bytes"]), 0);
      const first = Number(this.#sql.first.get(name)?.["first"]);
      collections.set(name, { files, bytes: bytes - readBytes, first });
      done.bytes += readBytes;
      lowest = Math.min(lowest, first);
    }
    const offset = Math.floor(lowest / 8);
    return { listed, collections, waiting: { offset, bits: this.#bits.slice(offset, listed / 8 + 1) }, done };
  }

  #count(collection: string, files: number, bytes: number): void {
    const total = this.#totals.get(collection) ?? { files: 0, bytes: 0 };
    total.files += files;
    total.bytes += bytes;
    if (total.files === 0) this.#totals.delete(collection);
    else this.#totals.set(collection, total);
    this.#hasChanged = true;
  }

  #mark(sequence: number, isWaiting: boolean): void {
    const at = Math.floor(sequence / 8);
    if (at >= this.#bits.length) {
      const grown = new Uint8Array(2 * at + 1);
      grown.set(this.#bits);
      this.#bits = grown;
    }
    const [byte, bit] = [this.#bits[at] ?? 0, 1 << (sequence % 8)];
    this.#bits[at] = isWaiting ? byte | bit : byte & ~bit;
  }
}
