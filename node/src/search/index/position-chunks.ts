/**
 * Stores the positions of common words separately from their document lists, in chunks of about one database page. A
 * query reads all documents of a word, but its positions in only a few of them. The positions of rare words are small
 * enough to be stored inline. Pure.
 */
import { ByteReader } from "./byte-reader.ts";
import type { ByteWriter } from "./byte-writer.ts";
import { skipPositions } from "./postings.ts";

/** Longer position lists are stored separately. Reading this many bytes takes as long as looking up ten chunks. */
export const MAX_INLINE_POSITION_BYTES = 32_768;
/** Bytes that fit in a page of the database. The positions of one document are never split, and may take more. */
const CHUNK_BYTES = 4_000;

/** A stored chunk, with the positions of the next `count` documents of its list. */
export interface Chunk {
  readonly id: number;
  readonly count: number;
}

/** Splits a position list into chunks. */
export function* chunksOf(positions: Uint8Array): Generator<{ readonly bytes: Uint8Array; readonly count: number }> {
  let start = 0;
  let at = 0;
  let count = 0;
  while (at < positions.length) {
    const next = skipPositions(positions, at);
    if (count > 0 && next - start > CHUNK_BYTES) {
      yield { bytes: positions.subarray(start, at), count };
      start = at;
      count = 0;
    }
    at = next;
    count += 1;
  }
  if (count > 0) yield { bytes: positions.subarray(start), count };
}

/** Appends a chunk to a chunk list. Such lists can be joined by concatenation. */
export function writeChunk(list: ByteWriter, { id, count }: Chunk): void {
  list.integer(id);
  list.integer(count);
}

export function readChunks(list: Uint8Array): readonly Chunk[] {
  const chunks: Chunk[] = [];
  for (const reader = new ByteReader(list); !reader.isAtEnd;)
    chunks.push({ id: reader.integer(), count: reader.integer() });
  return chunks;
}
