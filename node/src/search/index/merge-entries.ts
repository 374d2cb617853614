/** Merges the entries of several segments, without decoding their terms. */
import { ByteWriter } from "./byte-writer.ts";
import { appendDocs } from "./postings.ts";
import { BlockEntry, compareBytes } from "./term-blocks.ts";

/** Stores positions separately, and returns the list of their chunks. */
export type StorePositions = (positions: Uint8Array) => Uint8Array;

interface Head {
  readonly source: Iterator<BlockEntry, void>;
  entry: BlockEntry;
}

/**
 * An entry is valid until the next iteration. Separately stored positions stay where they are.
 *
 * @param sources - oldest first
 * @param storePositions - called for the other positions of such a term
 */
export function* mergeEntries(
  sources: readonly Iterator<BlockEntry, void>[],
  storePositions: StorePositions,
): Generator<BlockEntry, void> {
  let heads = sources.flatMap((source): Head[] => {
    const first = source.next();
    return first.done === true ? [] : [{ source, entry: first.value }];
  });
  const joiner = new Joiner(storePositions);
  while (heads.length > 0) {
    const lowest = lowestOf(heads);
    yield joiner.join(lowest);
    for (const head of lowest) {
      const next = head.source.next();
      if (next.done === true) heads = heads.filter((other) => other !== head);
      else head.entry = next.value;
    }
  }
}

/** The heads that have the lowest term, in their order. */
function lowestOf(heads: readonly Head[]): readonly Head[] {
  let lowest: Head[] = [];
  for (const head of heads) {
    const first = lowest[0];
    const order = first === undefined ? -1 : compareBytes(head.entry, first.entry);
    if (order < 0) lowest = [head];
    else if (order === 0) lowest.push(head);
  }
  return lowest;
}

class Joiner {
  readonly #storePositions: StorePositions;
  readonly #writer = new ByteWriter(4_096);
  readonly #joined = new BlockEntry(this.#writer.buffer);

  constructor(storePositions: StorePositions) {
    this.#storePositions = storePositions;
  }

  /** Joins entries of the same term. */
  join(heads: readonly Head[]): BlockEntry {
    const writer = this.#writer;
    const joined = this.#joined;
    const first = heads[0]?.entry ?? joined;
    if (heads.length === 1) return first;
    writer.clear();
    writer.copy(first.bytes, first.term, first.termEnd);
    joined.termEnd = writer.length;
    joined.docs = writer.length;
    joined.count = 0;
    joined.isApart = false;
    let lastDoc = 0;
    for (const { entry } of heads) {
      lastDoc = appendDocs(entry.bytes, entry.docs, entry.positions, lastDoc, writer);
      joined.count += entry.count;
      joined.isApart ||= entry.isApart;
    }
    joined.positions = writer.length;
    for (const { entry } of heads) {
      if (entry.isApart === joined.isApart) writer.copy(entry.bytes, entry.positions, entry.end);
      else writer.append(this.#storePositions(entry.bytes.subarray(entry.positions, entry.end)));
    }
    joined.end = writer.length;
    joined.bytes = writer.buffer;
    return joined;
  }
}
