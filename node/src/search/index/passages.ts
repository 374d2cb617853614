/**
 * Keeps the texts of pages in passages, so that a snippet needs only one passage of each page. Passages are compressed
 * one by one, but in a form in which several can be joined and decompressed by one call: initialising the library takes
 * longer than decompressing a passage.
 */
import { constants, deflateRawSync, inflateRawSync } from "node:zlib";
import { zlibResult } from "../../archive/warc/index.ts";

/** Passages end at the last space before this many characters. */
const PASSAGE_CHARS = 8_000;
/** A passage id is the document id times this, plus the passage number. A text has fewer passages than this. */
export const PASSAGE_IDS = 1_024;
/** Selects the passages of a document, given the id of its first one. */
export const PASSAGES_OF_DOCUMENT = `SELECT bytes, text AS packed FROM passages WHERE id >= ?1 AND id < ?1 + ${PASSAGE_IDS} ORDER BY id`;
/** A small window is enough for a passage, and takes less time to prepare. Level 4 takes a third longer to save 3 %. */
const COMPRESSION = { level: 3, windowBits: 13, memLevel: 6, finishFlush: constants.Z_SYNC_FLUSH } as const;
/** The trailer that a flush writes. It is not stored (as in RFC 7692, 7.2.1). */
const FLUSHED = Buffer.of(0, 0, 0xff, 0xff);
/** An empty last block. */
const END = Buffer.of(3, 0);

/** Cuts a text between words. The passages together are the text. */
export function cutIntoPassages(text: string): readonly string[] {
  const passages: string[] = [];
  for (let from = 0; from < text.length;) {
    const to = endOfPassage(text, from);
    passages.push(text.slice(from, to));
    from = to;
  }
  return passages;
}

function endOfPassage(text: string, from: number): number {
  const to = from + PASSAGE_CHARS;
  if (to >= text.length) return text.length;
  const head = text.slice(from, to);
  const gap = Math.max(head.lastIndexOf(" "), head.lastIndexOf("\n"));
  if (gap >= 0) return from + gap + 1;
  const next = text.slice(to).search(/\s/);
  return next < 0 ? text.length : to + next + 1;
}

export interface PackedPassage {
  readonly packed: Uint8Array;
  /** Length of the text in UTF-8. */
  readonly bytes: number;
}

export function packPassage(text: string): PackedPassage {
  const plain = Buffer.from(text, "utf8");
  const packed = zlibResult(deflateRawSync(plain, { chunkSize: plain.length + 64, info: true, ...COMPRESSION })).output;
  return { packed: packed.subarray(0, packed.length - FLUSHED.length), bytes: plain.length };
}

/** The texts of several passages, in their order. */
export function unpackPassages(passages: readonly PackedPassage[]): readonly string[] {
  if (passages.length === 0) return [];
  const size = passages.reduce((sum, { bytes }) => sum + bytes, 0);
  const all = Buffer.concat([...passages.flatMap(({ packed }) => [packed, FLUSHED]), END]);
  const texts = inflateRawSync(all, { chunkSize: size + 64 });
  let from = 0;
  return passages.map(({ bytes }) => {
    from += bytes;
    return texts.toString("utf8", from - bytes, from);
  });
}

/** The whole text; empty if it is damaged, which SQLite does not notice inside a value. */
export function textOrNothing(passages: readonly PackedPassage[]): string {
  try {
    return unpackPassages(passages).join("");
  } catch {
    return "";
  }
}
