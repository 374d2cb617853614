/** A document in the form that its store writes. It is cheap to pass between threads, and leaves the writer little to do. */
import { crc32 } from "node:zlib";
import { ByteWriter } from "./byte-writer.ts";
import type { IndexDocument } from "./document.ts";
import { packPostings } from "./pack-postings.ts";
import { packPassage } from "./passages.ts";

export interface PackedDocument
  extends Pick<
    IndexDocument,
    "url" | "host" | "mime" | "language" | "title" | "shownTitle" | "depth" | "simhash" | "mainWords" | "omission"
  > {
  readonly titleWords: number;
  readonly bodyWords: number;
  /** Words and text, as encoded by the store's {@link ContentEncoder}. */
  readonly content: Uint8Array;
  /** Checksum of all that was extracted. It is only compared with that of the same payload. */
  readonly textHash: number;
}

export type ContentEncoder = (document: IndexDocument) => Uint8Array;

export function packDocument(document: IndexDocument, encode: ContentEncoder): PackedDocument {
  const { url, host, mime, language, title, shownTitle, depth, simhash, words, mainWords, omission } = document;
  const [titleWords, bodyWords] = [words.title.length, words.body.length];
  const content = encode(document);
  return {
    url,
    host,
    mime,
    language,
    title,
    shownTitle,
    depth,
    simhash,
    titleWords,
    bodyWords,
    mainWords,
    omission,
    content,
    textHash: crc32(content, crc32([mime, language, title, shownTitle, simhash, mainWords, omission].join("\n"))),
  };
}

const content = new ByteWriter();

/** For the embedded index: the number of passages; of each, its first word, both its lengths and its bytes; the postings. */
export function embeddedContent(document: IndexDocument): Uint8Array {
  content.clear();
  content.integer(document.passages.length);
  for (const { text, word } of document.passages) {
    const { packed, bytes } = packPassage(text);
    content.integer(word);
    content.integer(bytes);
    content.integer(packed.length);
    content.append(packed);
  }
  packPostings(document, content);
  return content.view().slice();
}
