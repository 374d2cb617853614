/**
 * Computes the checksum that version 8 of the embedded full-text index stored for each text in `docs.text_hash`. It covers
 * the text, and each word stem with its positions and its ranking weight (impact). An upgrade compares it with the stored
 * value (`stored-texts.ts`), so this encoding must never change, whatever the index writes today. Pure.
 */
import { crc32 } from "node:zlib";
import { ByteWriter } from "./byte-writer.ts";
import type { IndexDocument } from "./document.ts";
import type { PackedPassage } from "./passages.ts";

/**
 * How version 8 numbered the words of a page. For each field: the position of its first word, and how many of its words at
 * most get a position.
 */
const FIELDS = [
  ["title", 0, 126],
  ["url", 128, 383],
  ["body", 512, 2 ** 28],
] as const;
const NOWHERE = 127;

/**
 * @param stored - the pieces of the document's text exactly as version 8 of the index compressed and stored them. The
 *   checksum covers the compressed bytes, and compressing again with another version of zlib may give different ones
 */
export function releasedChecksum(document: IndexDocument, stored: readonly PackedPassage[]): number {
  const { mime, language, title, shownTitle, simhash, mainWords, omission, passages, terms, impacts } = document;
  const content = new ByteWriter();
  const appendWithLength = (bytes: Uint8Array): void => {
    content.integer(bytes.length);
    content.append(bytes);
  };
  content.integer(passages.length);
  for (const [at, { bytes, packed }] of stored.entries()) {
    content.integer(passages[at]?.word ?? 0);
    content.integer(bytes);
    appendWithLength(packed);
  }
  content.integer(terms.length);
  document.vocabulary.terms.write(terms, content);
  const list = new ByteWriter();
  for (const [term, found] of positionsOf(document).entries()) {
    const positions = found.length === 0 ? [NOWHERE] : found;
    list.clear();
    for (const [at, position] of positions.entries())
      list.integer((position - (positions[at - 1] ?? 0)) * 2 + Number(at + 1 === positions.length));
    appendWithLength(list.view());
    content.byte(impacts[term] ?? 0);
  }
  return crc32(content.view(), crc32([mime, language, title, shownTitle, simhash, mainWords, omission].join("\n")));
}

function positionsOf({ terms, words }: IndexDocument): readonly (readonly number[])[] {
  const positions = terms.map((): number[] => []);
  for (const [field, from, most] of FIELDS) {
    for (const [at, term] of words[field].slice(0, most).entries()) positions[term]?.push(from + at);
  }
  return positions;
}
