/**
 * Takes removed documents out of a segment. The index leads only from a term to its documents, so all blocks of terms are
 * read. But only the blocks and chunks of positions that have such a document are written. Neighbours among them are packed
 * anew, so a segment that loses most of its documents frees its pages.
 */
import type { DatabaseSync } from "node:sqlite";
import { ByteWriter } from "./byte-writer.ts";
import { type Chunk, chunksOf, readChunks, writeChunk } from "./position-chunks.ts";
import { hasAnyDoc, PostingsWriter, positionsWithout, type RemovedDocs } from "./postings.ts";
import { type BlockEntry, packBlocks, readBlock, readEntries, toBlockEntry } from "./term-blocks.ts";

/** Blocks in one transaction. If it outgrew the page cache, SQLite would read its whole log again to commit it. */
const BLOCKS_PER_STEP = 512;

interface BlockKey {
  readonly id: number;
  readonly first: string;
}

type KeptBlock = BlockKey & { readonly length: number };

/** A table of numbered byte strings. Replacing a row writes one page, whereas deleting it also moves its neighbours. */
function rowsOf(database: DatabaseSync, table: string, column: string) {
  const get = database.prepare(`SELECT ${column} FROM ${table} WHERE id = ?`);
  const add = database.prepare(`INSERT INTO ${table}(${column}) VALUES (?)`);
  const replace = database.prepare(`UPDATE ${table} SET ${column} = ? WHERE id = ?`);
  const drop = database.prepare(`DELETE FROM ${table} WHERE id = ?`);
  return {
    get: (id: number) => get.get(id)?.[column] as Uint8Array,
    /** Stores `parts` in place of the rows `old`. Each part is stored before the next is requested. */
    *replace<T extends { readonly bytes: Uint8Array }>(old: readonly { readonly id: number }[], parts: Iterable<T>) {
      const ids = old.map(({ id }) => id).values();
      for (const part of parts) {
        const id = ids.next().value;
        if (id !== undefined) replace.run(part.bytes, id);
        yield { ...part, id: id ?? Number(add.run(part.bytes).lastInsertRowid) };
      }
      for (const id of ids) drop.run(id);
    },
  };
}

const statements = (database: DatabaseSync) => ({
  keys: database.prepare("SELECT id, first FROM term_blocks WHERE segment = ? ORDER BY first"),
  dropKeys: database.prepare("DELETE FROM term_blocks WHERE segment = ? AND first BETWEEN ? AND ?"),
  addKey: database.prepare("INSERT INTO term_blocks(segment, first, id) VALUES (?, ?, ?)"),
  blocks: rowsOf(database, "postings", "block"),
  chunks: rowsOf(database, "places", "chunk"),
});

/** Groups neighbours that are all changed, or all unchanged. */
function* runsOf<T>(items: readonly T[], isChanged: (item: T) => boolean) {
  const changes = items.map(isChanged);
  for (let from = 0, to = 1; from < items.length; to += 1) {
    if (changes[to] === changes[from]) continue;
    yield { run: items.slice(from, to), isChanged: changes[from] === true };
    from = to;
  }
}

function hasRemoved(block: Uint8Array, { flags, first }: RemovedDocs): boolean {
  for (const { docs, positions } of readEntries([block]))
    if (hasAnyDoc(block.subarray(docs, positions), flags, first)) return true;
  return false;
}

export class SegmentPurge {
  readonly #database: DatabaseSync;
  readonly #sql: ReturnType<typeof statements>;
  readonly #writer = new PostingsWriter();

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#sql = statements(database);
  }

  /**
   * Commits the caller's transaction after each step, and begins another. A segment that is partly purged can be searched,
   * merged and purged again.
   *
   * @returns the bytes of the blocks that are left
   */
  purge(segment: number, removed: RemovedDocs): number {
    const keys = this.#sql.keys.all(segment) as unknown as BlockKey[];
    const left: KeptBlock[] = [];
    for (let at = 0; at < keys.length; at += BLOCKS_PER_STEP) {
      if (at > 0 && this.#database.isTransaction) this.#database.exec("COMMIT; BEGIN IMMEDIATE");
      const old = keys.slice(at, at + BLOCKS_PER_STEP);
      const kept = [...this.#blocksWithout(old, removed)];
      this.#replaceKeys(segment, old, kept);
      left.push(...kept);
    }
    // The keys are words too, and SQLite can leave copies of them in pages that stay in use. This frees those pages.
    this.#replaceKeys(segment, left, left);
    return left.reduce((sum, { length }) => sum + length, 0);
  }

  /** @param old - neighbours, ascending */
  #replaceKeys(segment: number, old: readonly BlockKey[], kept: readonly BlockKey[]): void {
    this.#sql.dropKeys.run(segment, old[0]?.first ?? null, old.at(-1)?.first ?? null);
    for (const { first, id } of kept) this.#sql.addKey.run(segment, first, id);
  }

  *#blocksWithout(keys: readonly BlockKey[], removed: RemovedDocs): Generator<KeptBlock> {
    const { blocks } = this.#sql;
    const read = keys.map((key) => ({ ...key, bytes: blocks.get(key.id) }));
    for (const { run, isChanged } of runsOf(read, ({ bytes }) => hasRemoved(bytes, removed))) {
      const kept = isChanged ? blocks.replace(run, packBlocks(this.#entriesWithout(run, removed))) : run;
      for (const { id, first, bytes } of kept) yield { id, first, length: bytes.length };
    }
  }

  /** Terms that only the removed documents had are left out. */
  *#entriesWithout(blocks: readonly { readonly bytes: Uint8Array }[], removed: RemovedDocs): Generator<BlockEntry> {
    const writer = this.#writer;
    for (const entry of blocks.flatMap(({ bytes }) => [...readBlock(bytes)])) {
      writer.clear();
      const isGone = writer.addWithout(entry.docs, entry.count, removed);
      const count = isGone.reduce((left, gone) => left - gone, entry.count);
      const positions = entry.isApart
        ? this.#chunksWithout(readChunks(entry.positions), isGone)
        : positionsWithout(entry.positions, isGone);
      if (count > 0) yield toBlockEntry({ ...entry, count, docs: writer.lists.docs, positions });
    }
  }

  /** @returns the new list of chunks */
  #chunksWithout(list: readonly Chunk[], isGone: Uint8Array): Uint8Array {
    const { chunks } = this.#sql;
    let end = 0;
    const marked = list.map((chunk) => {
      end += chunk.count;
      return { ...chunk, isGone: isGone.subarray(end - chunk.count, end) };
    });
    const kept = new ByteWriter();
    for (const { run, isChanged } of runsOf(marked, (chunk) => chunk.isGone.includes(1))) {
      const left = () => Buffer.concat(run.map((chunk) => positionsWithout(chunks.get(chunk.id), chunk.isGone)));
      for (const chunk of isChanged ? chunks.replace(run, chunksOf(left())) : run) writeChunk(kept, chunk);
    }
    return kept.view();
  }
}
