/**
 * Upgrades a document (an indexed text of a page) from its stored text, without reading the archive file. Earlier versions
 * indexed only word stems, and the new document also has the words as they are written. Those versions stored the title and
 * the body, but not the headings, the text that the page hides from view, or the variants: other readings of words with a
 * superscript or subscript. Pure.
 */
import { isDocument } from "../../archive/captures/document-formats.ts";
import type { Omission } from "../../model/search/text-omissions.ts";
import { unnumberedWords } from "../text/raised-text.ts";
import { visitSpans } from "../text/tokens.ts";
import { type AnalysedWords, type IndexDocument, makeDocument } from "./document.ts";
import { type PackedPassage, textOrNothing } from "./passages.ts";
import { releasedChecksum } from "./released-checksum.ts";

/** What the table `docs` says about a text of which an earlier version indexed only the word stems. */
export interface StoredRow {
  readonly doc: number;
  readonly url: string;
  readonly mime: string;
  readonly language: string | null;
  readonly title: string;
  readonly shownTitle: string | null;
  readonly mainWords: number | null;
  readonly omission: Omission | null;
  /**
   * The checksum of the text and its indexed words (`released-checksum.ts`). `null` if a version before 0.2.3784 indexed it.
   */
  readonly checksum: number | null;
}

/** The stored text of an indexed page, and the word stems under which the page is found. */
export interface StoredWords {
  readonly body: string;
  /**
   * The page's indexed word stems. Those that occur in the title, the URL or the body may be missing, as these give them
   * again.
   */
  readonly stems: readonly string[];
}

/**
 * Media types, such as HTML and XML, that an upgrade always parses again from the archive file, which is cheap. Such pages
 * often have text that is hidden from view, which was indexed but not stored. The stored checksum covers only word stems, so
 * it does not reveal that such text is missing if the visible text has the same stems.
 */
const MARKUP = /html|[/+]xml$|wml$|^multipart\/|^message\/|mimearchive/;

/**
 * Whether the stored text may be enough to index this page again ({@link provenDocument}). If not, the caller need not load
 * it.
 */
export const mayBeProven = ({ mime, checksum, omission }: StoredRow): boolean =>
  checksum !== null && !MARKUP.test(mime) && omission !== "too-slow" && omission !== "no-space";

/**
 * Builds the document from the stored text, if the checksum proves that reading the payload again would give the same.
 * Otherwise returns `undefined`.
 */
export function provenDocument(row: StoredRow, passages: readonly PackedPassage[]): IndexDocument | undefined {
  if (!mayBeProven(row)) return undefined;
  const body = textOrNothing(passages);
  // Earlier versions misplaced combining marks in PDFs, which other documents may embed.
  if (isDocument(row.mime) && /\p{M}/u.test(row.title + body)) return undefined;
  // Variants, which are other readings of a word, such as "fern" for "fern2" with a footnote number, were indexed but not
  // stored. Formats that cannot mark superscripts derive them from the text alone. So try both none and the derived ones.
  for (const variants of new Set(["", unnumberedWords(body)])) {
    const document = documentOf(row, body, variants);
    if (releasedChecksum(document, passages) === row.checksum) return document;
  }
  return undefined;
}

/**
 * Builds the index entry of a page from what an earlier version stored, if its archive file cannot be read again. Every word
 * is still found, but words in headings no longer rank higher. Of words that were indexed but are not in the stored text,
 * such as text hidden from view, only the stem is known, so it also serves as their spelling.
 */
export function salvagedDocument(row: StoredRow, { body, stems }: StoredWords): IndexDocument {
  const document = documentOf(row, body, "");
  const numbers = new Set(stems.map((stem) => document.vocabulary.numberOf(stem)));
  for (const term of document.terms) numbers.delete(term);
  const hidden = [...numbers];
  const withHidden = ({ terms, words, impacts }: AnalysedWords): AnalysedWords => {
    const extended = new Uint8Array(impacts.length + hidden.length);
    extended.set(impacts);
    return { terms: [...terms, ...hidden], words, impacts: extended };
  };
  const isInflected = [...document.isInflected, ...hidden.map(() => false)];
  return { ...document, ...withHidden(document), written: withHidden(document.written), isInflected };
}

function documentOf(row: StoredRow, body: string, variants: string): IndexDocument {
  return makeDocument(row, {
    title: row.title,
    shownTitle: row.shownTitle ?? undefined,
    headings: "",
    body,
    mainChars: row.mainWords === null ? undefined : startOfWord(body, row.mainWords),
    variants,
    omission: row.omission ?? undefined,
    declaredLanguage: row.language ?? undefined,
  });
}

/**
 * The offset in the text at which the word with this number begins, counting words from 0. `undefined` if there are too few.
 */
function startOfWord(text: string, number: number): number | undefined {
  let found: number | undefined;
  let seen = 0;
  visitSpans(text, (start) => {
    if (seen === number) found = start;
    seen += 1;
  });
  return found;
}
