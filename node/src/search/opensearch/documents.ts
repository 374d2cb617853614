/**
 * The documents of the index in OpenSearch: one for each text of a page. The node analyses and weighs the words itself, so OpenSearch
 * only splits at spaces and adds up stored impacts. That gives the same matches and scores as the embedded index. Pure.
 */

import { surt } from "../../archive/captures/surt.ts";
import { withPlainKey } from "../../archive/captures/tracking-parameters.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { AnalysedWords, IndexDocument } from "../index/document.ts";
import { CHECKSUM_MODULUS, type Change, type LedgerDocument, type Sighting } from "../index/ledger.ts";
import { POSITIONS } from "../index/postings.ts";
import { spelledPageOf } from "../index/spellings.ts";
import { formOfTerm } from "../index/term-names.ts";
import { yearOf } from "../index/year-unit.ts";
import { typeNames } from "../query/doc-filter.ts";
import { captureFor } from "../query/shown-captures.ts";
import { ANALYZER } from "../text/analyzer.ts";

/** Changes with the fields, unless they can be added to an existing index. The index is then rebuilt. */
export const FORMAT = `2:${ANALYZER}`;

/** Lucene refuses terms of more than 32,766 bytes. Longer keys are compared by their prefix. */
export const KEY_CHARS = 8_000;
const VALUE_CHARS = 1_000;
/** OpenSearch splits words of more than 255 characters. */
const TOKEN_CHARS = 200;
/** In the key of a form response, this follows the address. */
export const FORM_MARK = "?__wb_method=";

/** A document with a borrowed text has two more `keys`: this, and the original's. No key of a URL begins with a space. */
export const BORROWED_MARK = " borrowed";
/** A document with revisits has the times of the captures that hold its text among its `keys`, each after this mark. */
export const PAYLOAD_MARK = " payload ";
export const payloadAt = (time: number): string => `${PAYLOAD_MARK}${timestampText(time)}`;
/**
 * Stands for those times if the captures have different payloads, which `payload_times` then lists. Released programs cannot
 * tell the payloads apart. They find no time after this mark, and so hide the document wherever a rule hides some captures.
 */
const MIXED_PAYLOADS = `${PAYLOAD_MARK}mixed`;

const WORDS = { type: "text", analyzer: "whitespace", norms: false };
const FILTERED = { type: "keyword", doc_values: false };
const LISTED = { type: "long", index: false };

/** The fields with the words of a document. Earlier programs write and read only those of the stems. */
export const WORD_FIELDS = {
  stems: { any: "text", title: "title_text", impacts: "impacts" },
  forms: { any: "written", title: "written_title", impacts: "written_impacts" },
} as const;

/** Other fields, such as `passages` and `sightings`, are only stored. */
export const PROPERTIES = {
  /** Four values: the stems of title, URL and body in their order, and stems that have no position. */
  text: WORDS,
  title_text: WORDS,
  /** Stored separately, so that thousands of titles can be read without their sources. */
  title: { type: "keyword", index: false, doc_values: false, store: true },
  impacts: { type: "rank_features" },
  /** The same for the words as they are written. */
  written: WORDS,
  written_title: WORDS,
  written_impacts: { type: "rank_features" },
  /** Absent in documents of earlier programs, which lack these three fields. */
  has_forms: { type: "boolean" },
  /** The title's stems and written forms, so that a query of one word is ranked without sources: see {@link parseTitleTerms}. */
  title_terms: { type: "keyword", index: false },
  /** Size of the fields that never change. */
  text_bytes: LISTED,
  /** Unlike `_id`, it stays the same when a document is read again. Searches use only this. */
  doc: { type: "long" },
  /** See `first-file.ts`. Absent in documents of earlier programs, where it counts as 0. */
  first_file: LISTED,
  /** Documents with the same number make one hit: see `spelledPageOf`. */
  page: { type: "long" },
  collection: { type: "keyword" },
  urlkey: { type: "keyword" },
  /** The keys to which access rules apply. */
  keys: { type: "keyword" },
  /** Of the newest capture. */
  digest: { type: "keyword", index: false },
  host: { type: "keyword", index: false },
  domains: FILTERED,
  mime: { type: "keyword", index: false },
  types: FILTERED,
  language: { type: "keyword" },
  /** Absent in documents of earlier programs, until they turn out not to be pages. */
  class: { type: "keyword" },
  has_title: { type: "boolean" },
  is_repeat: { type: "boolean" },
  files: { type: "keyword" },
  times: { type: "long" },
  /** The times, excluding those of browser-rendered texts. */
  captured: LISTED,
  /** Each capture with its payload, if they have different ones: see {@link parseCapture}. */
  captures: { type: "keyword", index: false },
  /** The times of the captures that are not revisits, if there are revisits and different payloads. */
  payload_times: { type: "long" },
  last: { type: "long" },
  year: LISTED,
  tie: { type: "long" },
  depth: LISTED,
  simhash_a: LISTED,
  simhash_b: LISTED,
  checksum: LISTED,
} as const;

export type Capture = Pick<Sighting, "timestamp" | "digest" | "isRevisit">;

const TIME_DIGITS = 14;
const REVISIT = "r";

/** Doc values are sorted, so the time comes first. */
const captureText = ({ timestamp, digest, isRevisit }: Capture): string =>
  `${timestampText(timestamp)}${isRevisit ? REVISIT : "p"}${keywordOf(digest)}`;

export const parseCapture = (text: string): Capture => ({
  timestamp: Number(text.slice(0, TIME_DIGITS)),
  isRevisit: text[TIME_DIGITS] === REVISIT,
  digest: text.slice(TIME_DIGITS + 1),
});

type StoredWords = readonly [title: string, url: string, body: string, unplaced: string];

/** No token has this character. */
const TITLE_SEPARATOR = "|";

export function parseTitleTerms(value: string): Record<"text" | "written", StoredWords> {
  const [stems = "", forms = ""] = value.split(TITLE_SEPARATOR);
  return { text: [stems, "", "", ""], written: [forms, "", "", ""] };
}

/** The stored fields that searches read. */
export interface StoredDocument {
  readonly doc: number;
  readonly collection: string;
  readonly urlkey: string;
  readonly digest: string;
  readonly keys: readonly string[];
  readonly times: readonly number[];
  readonly captured: readonly number[];
  readonly text: StoredWords;
  /** Empty, like `written_impacts`, unless `readDocuments` was asked for them. */
  readonly impacts: Readonly<Record<string, number>>;
  readonly written?: StoredWords | undefined;
  readonly written_impacts?: Readonly<Record<string, number>> | undefined;
  readonly url: string;
  readonly title: string;
  /** The title whose words are indexed, if readers see another. */
  readonly indexed_title?: string | undefined;
  readonly mime: string;
  readonly language?: string | undefined;
  readonly passages: IndexDocument["passages"];
  readonly main_words?: number | undefined;
  readonly omission?: string | undefined;
  /** Oldest first. Earlier programs did not store the payloads, which were all the same. */
  readonly sightings: readonly (Pick<Sighting, "timestamp" | "file"> & Partial<Capture>)[];
}

const NO_WORD_CHARACTER = /[^\p{L}\p{N}\p{M}]/gu;

/** A term as OpenSearch has it. Folding can put spaces and dots into a term; the first would split it, the second nest a field. */
export function tokenOf(term: string): string {
  if (/^[a-z0-9]{1,64}$/.test(term)) return term;
  const escaped = term.replace(NO_WORD_CHARACTER, (character) => `_${character.codePointAt(0)}_`);
  return cut(escaped, TOKEN_CHARS);
}

export const keyOf = (urlkey: string): string => cut(urlkey, KEY_CHARS);
export const keywordOf = (value: string): string => cut(value, VALUE_CHARS);
const cut = (text: string, chars: number): string => text.slice(0, chars).toWellFormed();

/** The fields that never change, as JSON. */
export function exportedContent(document: IndexDocument): Uint8Array {
  return Buffer.from(textJson(document));
}

/** The members of a JSON object. Written by hand: an object with hundreds of different keys for each page is slow. */
function wordMembers(
  { terms, words, impacts }: AnalysedWords,
  { vocabulary }: IndexDocument,
  fields: (typeof WORD_FIELDS)[keyof typeof WORD_FIELDS],
): { readonly members: string; readonly title: string } {
  // Tokens need no escaping.
  const tokens = vocabulary.terms.termsOf(terms).map((term) => tokenOf(formOfTerm(term)));
  const isPlaced = new Uint8Array(tokens.length);
  const [title = "", url, body] = (["title", "url", "body"] as const).map((field) => {
    const placed = words[field].slice(0, POSITIONS[field].words);
    for (const term of placed) isPlaced[term] = 1;
    return placed.map((term) => tokens[term]).join(" ");
  });
  // No term is a hyphen, so no phrase matches across it.
  const unplaced = tokens.filter((_token, term) => isPlaced[term] === 0).join(" - ");
  const weighted = new Map<string, number>();
  for (const [term, token] of tokens.entries())
    weighted.set(token, Math.max(impacts[term] ?? 0, weighted.get(token) ?? 0));
  const features = [...weighted].flatMap(([token, impact]) => (impact === 0 ? [] : `"${token}":${impact}`));
  const text = `"${fields.any}":["${title}","${url}","${body}","${unplaced}"]`;
  return { members: `${text},"${fields.title}":"${title}","${fields.impacts}":{${features.join(",")}}`, title };
}

function textJson(document: IndexDocument): string {
  const host = keywordOf(document.host);
  const labels = host.toLowerCase().split(".");
  const mime = keywordOf(document.mime);
  const stems = wordMembers(document, document, WORD_FIELDS.stems);
  const forms = wordMembers(document.written, document, WORD_FIELDS.forms);
  const titleTerms = `${stems.title}${TITLE_SEPARATOR}${forms.title}`;
  const members = JSON.stringify({
    has_forms: true,
    title_terms: titleTerms.length <= VALUE_CHARS ? titleTerms : undefined,
    url: document.url.toWellFormed(),
    title: (document.shownTitle || document.title).toWellFormed(),
    indexed_title: document.shownTitle ? document.title.toWellFormed() : undefined,
    has_title: (document.shownTitle || document.title) !== "",
    passages: document.passages.map(({ text, word }) => ({ text: text.toWellFormed(), word })),
    main_words: document.mainWords,
    omission: document.omission,
    host,
    domains: labels.map((_label, at) => labels.slice(at).join(".")),
    mime,
    types: typeNames(mime.toLowerCase()),
    language: document.language,
    depth: document.depth,
    simhash_a: document.simhash[0],
    simhash_b: document.simhash[1],
  });
  return `${members.slice(0, -1)},${stems.members},${forms.members}}`;
}

function keysOf({ urlkey, url }: LedgerDocument): readonly string[] {
  if (!urlkey.includes("__wb_method=")) return withPlainKey(urlkey).map(keyOf);
  const mark = urlkey.indexOf(FORM_MARK);
  // With the prefix as a separate key, all withdrawn pages can be listed in a single clause.
  return [urlkey, ...withPlainKey(surt(url)), ...(mark < 0 ? [] : [urlkey.slice(0, mark + FORM_MARK.length)])].map(
    keyOf,
  );
}

/** The fields that change when captures are added or withdrawn, or documents are merged. */
function captureMembers(document: LedgerDocument, rev: number): object {
  const { sightings, original } = document;
  const borrowed = original === undefined ? [] : [...withPlainKey(original.urlkey).map(keyOf), BORROWED_MARK];
  const own = sightings.filter(({ isRevisit }) => !isRevisit);
  const payloads = own.length === sightings.length ? [] : [...own, ...(original === undefined ? [] : [original])];
  const last = sightings.at(-1)?.timestamp ?? 0;
  const opened = captureFor(sightings)?.digest ?? "";
  const isMixed = sightings.some(({ digest }) => digest !== opened);
  const payloadKeys = new Set(payloads.map(({ timestamp }) => (isMixed ? MIXED_PAYLOADS : payloadAt(timestamp))));
  return {
    doc: document.arrival,
    first_file: document.firstFile,
    page: spelledPageOf(document.page, document.spelling),
    digest: keywordOf(opened),
    is_repeat: document.isRepeat,
    sightings: sightings.map(({ timestamp, file, digest, isRevisit }) => ({ timestamp, file, digest, isRevisit })),
    captures: isMixed ? sightings.map(captureText) : [],
    payload_times: isMixed ? payloads.map(({ timestamp }) => timestamp) : [],
    keys: [...keysOf(document), ...borrowed, ...payloadKeys],
    files: [...new Set([...sightings, ...(original === undefined ? [] : [original])].map(({ file }) => file))],
    times: [...new Set(sightings.map(({ timestamp }) => timestamp))],
    captured: [...new Set(sightings.filter(({ isCapture }) => isCapture).map(({ timestamp }) => timestamp))],
    class: document.class,
    last,
    year: yearOf(last),
    checksum: rev % CHECKSUM_MODULUS,
  };
}

/** A change as lines of a bulk request. Versions keep a request that arrives late from undoing a newer change. */
export function bulkLines({ rev, doc, document }: Change): Buffer {
  const line = (value: object): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);
  const versioned = { _id: String(doc), version: rev, version_type: "external_gte" };
  if (document === undefined) return line({ delete: versioned });
  const captures = captureMembers(document, rev);
  const { json, collection, tie } = document;
  if (json === undefined) return Buffer.concat([line({ update: { _id: String(doc) } }), line({ doc: captures })]);
  const place = { collection, tie, text_bytes: json.length, urlkey: keyOf(document.urlkey) };
  // Two JSON objects are joined into one.
  const more = line({ ...place, ...captures }).subarray(1);
  return Buffer.concat([line({ index: versioned }), json.subarray(0, -1), Buffer.from(","), more]);
}
