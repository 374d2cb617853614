/**
 * Stores postings on disk. Each batch adds a segment with its terms in order, packed into blocks. Small neighbouring
 * segments are merged, so that a query has to read only a few. Older segments have lower numbers and lower document
 * ids.
 */
import type { DatabaseSync } from "node:sqlite";
import type { BatchPostings } from "./batch-postings.ts";
import { ByteWriter } from "./byte-writer.ts";
import { mergeEntries } from "./merge-entries.ts";
import { chunksOf, MAX_INLINE_POSITION_BYTES, writeChunk } from "./position-chunks.ts";
import { SegmentPurge } from "./segment-purge.ts";
import { type BlockEntry, packBlocks, readEntries, termOfEntry, toBlockEntry } from "./term-blocks.ts";

/** This many neighbouring segments of the same size class are merged into one. */
const FAN_IN = 8;
/**
 * The size classes begin at this many bytes times a power of `FAN_IN`. The lowest class also has all smaller segments.
 */
const SMALLEST_BYTES = 16_384;
/** This many small segments in a row are merged even if their sizes differ. */
const MAX_SMALL_SEGMENTS = 4 * FAN_IN;
/** A segment of this size is never merged again: merging larger ones costs more than reading several. */
const LARGEST_BYTES = 32 * 1024 * 1024;
/** Blocks read at once from each segment. */
const BLOCKS_PER_READ = 16;

interface Segment {
  readonly id: number;
  readonly bytes: number;
  /** Lowest and highest id of its documents. */
  readonly first: number;
  readonly last: number;
}

interface Block {
  readonly id: number;
  readonly first: string;
  readonly block: Uint8Array;
}

const statements = (database: DatabaseSync) => ({
  add: database.prepare("INSERT INTO segments(id, bytes, first, last) VALUES (:id, :bytes, :first, :last)"),
  list: database.prepare("SELECT id, bytes, first, last FROM segments ORDER BY id DESC"),
  drop: database.prepare("DELETE FROM segments WHERE id = ?"),
  addBlock: database.prepare("INSERT INTO postings(block) VALUES (?)"),
  addTerms: database.prepare("INSERT INTO term_blocks(segment, first, id) VALUES (:segment, :first, :id)"),
  blocks: database.prepare(
    "SELECT id, first, block FROM term_blocks JOIN postings USING (id) WHERE segment = ? ORDER BY first LIMIT ?",
  ),
  dropBlock: database.prepare("DELETE FROM postings WHERE id = ?"),
  dropTerms: database.prepare("DELETE FROM term_blocks WHERE segment = :segment AND first <= :upTo"),
  addChunk: database.prepare("INSERT INTO places(chunk) VALUES (?)"),
  unpurged: database.prepare(
    `SELECT id, bytes, first, last FROM segments
     WHERE EXISTS (SELECT 1 FROM removed_docs WHERE in_postings = 1 AND doc BETWEEN first AND last AND +rev <= ?)
     ORDER BY id DESC LIMIT 1`,
  ),
  gone: database.prepare("SELECT doc FROM removed_docs WHERE in_postings = 1 AND doc BETWEEN :first AND :last"),
  purged: database.prepare("UPDATE removed_docs SET in_postings = 0 WHERE in_postings = 1 AND doc BETWEEN ? AND ?"),
});

/** The size class of a segment. */
function sizeClass(bytes: number): number {
  return bytes <= SMALLEST_BYTES ? 0 : Math.floor(Math.log(bytes / SMALLEST_BYTES) / Math.log(FAN_IN));
}

/** How many of the newest segments to merge: enough of one size class, plus all smaller ones among them. Pure. */
export function chooseMerge(newestFirst: readonly Pick<Segment, "bytes">[]): number {
  const largest = newestFirst.findIndex(({ bytes }) => bytes >= LARGEST_BYTES);
  const open = largest === -1 ? newestFirst : newestFirst.slice(0, largest);
  for (let size = sizeClass(LARGEST_BYTES); size >= 0; size -= 1) {
    const larger = open.findIndex(({ bytes }) => sizeClass(bytes) > size);
    const run = larger === -1 ? open : open.slice(0, larger);
    const isDue = run.filter(({ bytes }) => sizeClass(bytes) === size).length >= FAN_IN;
    if (isDue || run.length >= MAX_SMALL_SEGMENTS) return run.length;
  }
  return 0;
}

export class SegmentWriter {
  readonly #sql: ReturnType<typeof statements>;
  readonly #purge: SegmentPurge;

  constructor(database: DatabaseSync) {
    this.#sql = statements(database);
    this.#purge = new SegmentPurge(database);
  }

  /** Adds the postings of a batch, inside the caller's transaction. Documents have higher ids than all before. */
  add(batch: Pick<BatchPostings, "entries">, first: number, last: number): void {
    const id = (this.#newestFirst()[0]?.id ?? 0) + 1;
    this.#sql.add.run({ id, bytes: this.#write(id, batch.entries()), first, last });
  }

  /** Whether `merge` has work to do. */
  get isMergeDue(): boolean {
    return chooseMerge(this.#newestFirst()) > 0;
  }

  /** Merges some segments into one, inside the caller's transaction. */
  merge(): void {
    const newestFirst = this.#newestFirst();
    const chosen = newestFirst.slice(0, chooseMerge(newestFirst)).toReversed();
    const [oldest] = chosen;
    const newest = chosen.at(-1);
    if (oldest === undefined || newest === undefined) return;
    const id = newest.id + 1;
    const sources = chosen.map((segment) => readEntries(this.#taken(segment.id)));
    const bytes = this.#write(
      id,
      mergeEntries(sources, (positions) => this.#storePositions(positions)),
    );
    for (const segment of chosen) this.#sql.drop.run(segment.id);
    this.#sql.add.run({ id, bytes, first: oldest.first, last: newest.last });
  }

  /**
   * Removes the words of removed documents from one segment. It may commit the caller's transaction, and begin another.
   *
   * @param upToRev - a segment is not purged only for documents that were removed later
   * @returns true when no segment had any
   */
  purge(upToRev = Number.MAX_SAFE_INTEGER): boolean {
    const segment = this.#sql.unpurged.get(upToRev) as Segment | undefined;
    if (segment === undefined) return true;
    const { first, last } = segment;
    const removed = { first, flags: new Uint8Array(last - first + 1) };
    for (const row of this.#sql.gone.iterate({ first, last })) removed.flags[Number(row["doc"]) - first] = 1;
    const bytes = this.#purge.purge(segment.id, removed);
    this.#sql.drop.run(segment.id);
    if (bytes > 0) this.#sql.add.run({ id: segment.id, bytes, first, last });
    this.#sql.purged.run(first, last);
    return false;
  }

  /** @returns bytes written */
  #write(segment: number, entries: Iterable<BlockEntry>): number {
    let written = 0;
    for (const { first, bytes } of packBlocks(this.#shortened(entries))) {
      const id = this.#sql.addBlock.run(bytes).lastInsertRowid;
      this.#sql.addTerms.run({ segment, first, id });
      written += bytes.length;
    }
    return written;
  }

  /** Entries with long position lists stored separately. */
  *#shortened(entries: Iterable<BlockEntry>): Generator<BlockEntry> {
    for (const entry of entries) {
      const isLong = !entry.isApart && entry.end - entry.positions > MAX_INLINE_POSITION_BYTES;
      yield isLong ? this.#withChunks(entry) : entry;
    }
  }

  #withChunks(entry: BlockEntry): BlockEntry {
    const { bytes, count } = entry;
    const docs = bytes.subarray(entry.docs, entry.positions);
    const positions = this.#storePositions(bytes.subarray(entry.positions, entry.end));
    return toBlockEntry({ term: termOfEntry(entry), count, docs, positions, isApart: true });
  }

  /** @returns the list of the chunks that hold them now */
  #storePositions(positions: Uint8Array): Uint8Array {
    const list = new ByteWriter();
    for (const { bytes, count } of chunksOf(positions)) {
      writeChunk(list, { id: Number(this.#sql.addChunk.run(bytes).lastInsertRowid), count });
    }
    return list.view();
  }

  /**
   * Blocks of a segment in the order of terms. They are deleted as soon as they are read: the new ones reuse their
   * space, and the file does not grow. No query stays open, because blocks are written in the meantime.
   */
  *#taken(segment: number): Generator<Uint8Array> {
    for (;;) {
      const blocks = this.#sql.blocks.all(segment, BLOCKS_PER_READ) as unknown as Block[];
      const last = blocks.at(-1);
      if (last === undefined) return;
      for (const { id } of blocks) this.#sql.dropBlock.run(id);
      this.#sql.dropTerms.run({ segment, upTo: last.first });
      for (const { block } of blocks) yield block;
    }
  }

  #newestFirst(): Segment[] {
    return this.#sql.list.all().map((row) => ({
      id: Number(row["id"]),
      bytes: Number(row["bytes"]),
      first: Number(row["first"]),
      last: Number(row["last"]),
    }));
  }
}
