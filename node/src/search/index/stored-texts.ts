/**
 * Builds a document with written forms from what an earlier version stored, without reading its payload. That version
 * stored the title and the body, but not the headings, the hidden words or the variants. Pure.
 */
import { isDocument } from "../../archive/captures/document-formats.ts";
import type { Omission } from "../../contract/text-omissions.ts";
import { unnumberedWords } from "../text/raised-text.ts";
import { visitSpans } from "../text/tokens.ts";
import { type AnalysedWords, type IndexDocument, makeDocument } from "./document.ts";
import { type PackedPassage, textOrNothing } from "./passages.ts";
import { releasedChecksum } from "./released-checksum.ts";

/** The row of a document that has only stems. */
export interface StoredRow {
  readonly doc: number;
  readonly url: string;
  readonly mime: string;
  readonly language: string | null;
  readonly title: string;
  readonly shownTitle: string | null;
  readonly mainWords: number | null;
  readonly omission: Omission | null;
  /** `null` if a version before 0.2.3784 indexed it. */
  readonly checksum: number | null;
}

/** What an index holds of a document, apart from its row. */
export interface StoredWords {
  readonly body: string;
  /** May leave out the stems that occur in the title, the URL or the body. */
  readonly stems: readonly string[];
}

/**
 * Markup is always read again from its payload. It often has hidden words, which the checksum cannot reveal if the visible
 * text has the same stems, and it is cheap to parse.
 */
const MARKUP = /html|[/+]xml$|wml$|^multipart\/|^message\/|mimearchive/;

/** Whether {@link provenDocument} can succeed, which spares loading the text. */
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
  // The variants were not stored. In formats without superscripts they follow from the text, so both possibilities are
  // tried.
  for (const variants of new Set(["", unnumberedWords(body)])) {
    const document = documentOf(row, body, variants);
    if (releasedChecksum(document, passages) === row.checksum) return document;
  }
  return undefined;
}

/**
 * A document for a payload that cannot be read again. Every word is still found, but headings lose their weight, and
 * words that are not in the stored text keep their stem as their only form.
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

/** @param number - from 0 */
function startOfWord(text: string, number: number): number | undefined {
  let found: number | undefined;
  let seen = 0;
  visitSpans(text, (start) => {
    if (seen === number) found = start;
    seen += 1;
  });
  return found;
}
