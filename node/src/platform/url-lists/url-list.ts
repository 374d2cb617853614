/**
 * Reads lists of URLs as people give them: typed, pasted, or saved by spreadsheets and browsers. Pages, commands, seed
 * files and sources all use it. Pure.
 */

import { type SeedCredentials, splitCredentials } from "../../model/crawls/seed-credentials.ts";
import { type Bookmark, bookmarksIn, mayHaveBookmarks } from "./bookmarks.ts";
import { isBinary, MAX_FILE_BYTES, textPieces, unpacked } from "./list-encoding.ts";
import { privateRows } from "./marks.ts";
import { replacedInPieces } from "./replace-in-pieces.ts";
import { isWrittenAsUrl, type Layout, layoutOf, layoutOfRows, type Row, rowsOf } from "./tables.ts";
import {
  type Found,
  isOverfull,
  isUrl,
  type ListedUrl,
  type Refused,
  type SkipReason,
  urlOf,
  urlsIn,
} from "./urls-in-text.ts";
import { type Sheet, type SheetRow, sheetsOf } from "./workbooks.ts";
import { isZip } from "./zip-in-memory.ts";

export type { ListedUrl, SkipReason };
export { isUrl };

export interface Skipped extends Refused {
  /** From 1; absent if the input has no lines. */
  readonly line?: number;
}

export type ListEntry = ListedUrl | Skipped;

export interface UrlList {
  /** Each once, in the order of the input. */
  readonly urls: readonly ListedUrl[];
  /** The first thousand. Empty lines and comments are not included. */
  readonly skipped: readonly Skipped[];
  /** How many were skipped, not counting a header. */
  readonly problems: number;
  /** Those that `AS_SEEDS` has taken out of URLs; the first for each origin. */
  readonly credentials?: SeedCredentials;
}

export interface ListOptions {
  /** Otherwise a URL with a user name or password is skipped. */
  readonly takesCredentials?: boolean;
}

/** For the seeds of a crawl that only this archive runs. */
export const AS_SEEDS: ListOptions = { takesCredentials: true };

/** The text of a file is decoded in pieces, because one wide character doubles the size of a string. */
const PIECE_BYTES = 512 * 1024;
const MAX_SKIPPED = 1_000;
const MAX_SKIPPED_CHARS = 200;
/** Byte order marks of joined files, and what word processors and chats insert. */
const INVISIBLE = /[\ufeff\u200b\u200e\u200f\u202a-\u202e\u2060\u00ad]/g;

export const SKIP_REASONS: Readonly<Record<SkipReason, string>> = {
  header: "header",
  "no-url": "not a URL",
  "not-web": "not an http or https URL",
  password: "contains a user name or password",
  "too-long": "longer than 2,048 characters",
  ambiguous: "unclear where the URL ends: put it in quotes",
  column: "not in a column of URLs",
  binary: "not a text file: save it as CSV",
  hidden: "a hidden sheet",
  private: "marked as private: clear the mark, or import the list as sites",
};

/** @param bytes - text or a workbook, plain or compressed with gzip. @throws {EncodingError}; as `unpacked` */
export function readUrlFile(bytes: Uint8Array, maxBytes = MAX_FILE_BYTES, options: ListOptions = {}): UrlList {
  return listOf(entriesOfFile(bytes, maxBytes), options);
}

/** For lists that are too long to keep: what `readUrlFile` finds, one by one and with repetitions. */
export function entriesOfFile(bytes: Uint8Array, maxBytes = MAX_FILE_BYTES): Iterable<ListEntry> {
  const content = unpacked(bytes, maxBytes);
  const sheets = isZip(content) ? sheetsOf(content, maxBytes) : undefined;
  if (sheets !== undefined) return inSheets(sheets);
  if (isBinary(content)) return [{ text: "", reason: "binary" }];
  const pieces = () => textPieces(content, PIECE_BYTES);
  const [start = ""] = pieces();
  return entriesOf(tidied(start), () => mapped(pieces(), tidied));
}

/** Excel's hint at the delimiter is not a row. */
export const withoutDelimiterHint = (text: string): string => text.replace(/^"?sep=."?(?=\n)/i, "");

export function readUrlList(input: string, options: ListOptions = {}): UrlList {
  const text = tidied(input);
  return listOf(
    entriesOf(text, () => [text]),
    options,
  );
}

function* mapped<From, To>(items: Iterable<From>, convert: (item: From, at: number) => To): Generator<To, void> {
  let at = 0;
  for (const item of items) yield convert(item, at++);
}

export const tidied = (text: string): string =>
  replacedInPieces(
    replacedInPieces(text, INVISIBLE, () => ""),
    /\r\n?|[\u0085\u2028\u2029\f]/g,
    () => "\n",
  );

/**
 * Reads fields that are meant to hold one URL each, such as the items of `seeds`. Spaces and punctuation then belong to
 * the URL, unless the field clearly holds something else.
 */
export function readUrlFields(fields: readonly string[], options: ListOptions = {}): UrlList {
  return listOf(fields.flatMap(entriesOfField), options);
}

export function entriesOfField(field: string): readonly ListEntry[] {
  const text = field.replace(INVISIBLE, "").trim();
  const whole = urlOf(text);
  const isAddress = isUrl(whole) || whole.reason === "password";
  if (isAddress && !/[\r\n\t]|(?:\s["'<“„]?|^[^?]*[,;])https?:\/\//i.test(text)) return [whole];
  const found = urlsIn(text, true);
  return found.length > 0 ? found : [whole];
}

/** The text that is read as this URL again. */
export const asWritten = ({ url, hasScheme }: ListedUrl): string => (hasScheme ? url : url.slice("https://".length));

/** The URLs to try, in order. */
export const candidatesOf = (listed: ListedUrl): readonly string[] =>
  listed.hasScheme ? [listed.url] : [listed.url, `http://${asWritten(listed)}`];

/** Such as `line 3: "Town hall" (not a URL)`. */
export function skippedText({ line, text, reason }: Skipped): string {
  const what = text === "" ? SKIP_REASONS[reason] : `"${text}" (${SKIP_REASONS[reason]})`;
  return line === undefined ? what : `line ${line}: ${what}`;
}

function listOf(entries: Iterable<ListEntry>, { takesCredentials = false }: ListOptions = {}): UrlList {
  const credentials: Record<string, string> = {};
  const list = collected(takesCredentials ? withoutCredentials(entries, credentials) : entries);
  return Object.keys(credentials).length === 0 ? list : { ...list, credentials };
}

/** @param taken - receives the credentials */
function* withoutCredentials(entries: Iterable<ListEntry>, taken: Record<string, string>): Generator<ListEntry, void> {
  for (const entry of entries) {
    const split = isUrl(entry) || entry.reason !== "password" ? undefined : splitCredentials(entry.text);
    if (split !== undefined) taken[split.origin] ??= split.userInfo;
    yield split === undefined ? entry : urlOf(split.url);
  }
}

function collected(entries: Iterable<ListEntry>): UrlList {
  const urls = new Map<string, ListedUrl>();
  const skipped: Skipped[] = [];
  let problems = 0;
  for (const entry of entries) {
    if (isUrl(entry)) {
      if (entry.hasScheme || !urls.has(entry.url)) urls.set(entry.url, entry);
      continue;
    }
    if (entry.reason !== "header") problems += 1;
    if (skipped.length < MAX_SKIPPED) skipped.push(printable(entry));
  }
  return { urls: [...urls.values()], skipped, problems };
}

/** Skipped text goes to logs, terminals and reports. */
export function printable(entry: Skipped): Skipped {
  const short = entry.text.slice(0, MAX_SKIPPED_CHARS).replace(/\p{Cc}+/gu, " ");
  const text = short.replace(/\/\/[^/\s]*@/g, "//…@").replace(/(?<!\S)[^\s:/]+(?<!mailto):[^\s/]+@/g, "…@");
  return { ...entry, text };
}

/** @param start - the first of the pieces of the text */
function entriesOf(start: string, pieces: () => Iterable<string>): Iterable<ListEntry> {
  const bookmarks = mayHaveBookmarks(start) ? bookmarksIn([...pieces()].join("")) : undefined;
  return bookmarks === undefined ? inRows(start, pieces()) : inBookmarks(bookmarks, start);
}

function* inBookmarks(bookmarks: Iterable<Bookmark>, start: string): Generator<ListEntry, void> {
  let isEmpty = true;
  for (const bookmark of bookmarks) {
    isEmpty = false;
    yield inBookmark(bookmark);
  }
  if (isEmpty) yield { text: start.trimStart(), reason: "no-url" };
}

function inBookmark({ address, ...place }: Bookmark): ListEntry {
  // In a page, a link without a scheme is relative.
  const isRelative = place.line !== undefined && !/^(?:[a-z]+:|\/\/|www\.)/i.test(address);
  const found: Found = isRelative ? { text: address, reason: "no-url" } : urlOf(address);
  return isUrl(found) ? found : { ...found, ...place };
}

function inRows(start: string, pieces: Iterable<string>): Iterable<ListEntry> {
  const first = withoutDelimiterHint(start);
  const layout = layoutOf(first);
  const table = mapped(pieces, (piece, at) => (at === 0 ? first : piece));
  return inTable(rowsOf(table, layout.delimiter), layout);
}

function* inSheets(sheets: readonly Sheet[]): Generator<ListEntry, void> {
  for (const { name, rows } of sheets) {
    if (rows === undefined) yield { text: name, reason: "hidden" };
    else {
      const data = rows.filter(({ cells }) => cells.length > 1 || cells[0]?.startsWith("#") !== true);
      const layout = layoutOfRows(mapped(data, (row) => withLinks(row, [])));
      yield* inTable(
        mapped(data, (row) => withLinks(row, layout.columns)),
        layout,
      );
    }
  }
}

/**
 * A hyperlink stands for its label. An address that a cell shows in full wins, because a cell that is copied and
 * overwritten keeps the old link.
 *
 * @param columns - if one of these has an address, the links in others are left out
 */
export function withLinks({ line, cells: shown, links }: SheetRow, columns: readonly number[]): Row {
  const texts = shown.map((cell) => tidied(cell).trim());
  const linked = texts.map((text, at) => {
    const link = links[at] ?? "";
    const isShown = /^https?:\/\//i.test(text) && !/…|\.\.\.$/.test(text);
    return isShown || !/^(?:https?:|www\.)/i.test(link) ? text : link.replaceAll(" ", "%20");
  });
  const hasAddress = columns.some((at) => inCell(linked[at] ?? "", true).length > 0);
  const cells = hasAddress ? texts.map((text, at) => (columns.includes(at) ? (linked[at] ?? "") : text)) : linked;
  return { line, cells, text: cells.join("\t").trim() };
}

function* inTable(rows: Iterable<Row>, layout: Layout): Generator<ListEntry, void> {
  const isPrivate = privateRows(layout.header?.cells ?? []);
  for (const row of rows) {
    if (row.text === "") continue;
    const found = marked(inRow(row, layout), isPrivate(row.cells));
    for (const one of found) yield isUrl(one) ? one : { ...one, line: row.line };
    if (found.length === 0) yield { line: row.line, text: row.text, reason: reasonOf(row, layout) };
  }
}

const marked = (found: readonly Found[], isPrivate: boolean): readonly Found[] =>
  isPrivate ? found.map((one) => ({ text: isUrl(one) ? one.url : one.text, reason: "private" })) : found;

const reasonOf = ({ text }: Row, { header }: Layout): SkipReason => (text === header?.text ? "header" : "no-url");

function inRow(row: Row, layout: Layout): readonly Found[] {
  const [{ text, cells }, { header, columns }] = [row, layout];
  if (text === header?.text && columns.length > 0) return [];
  // Such as the lines of `pages.jsonl`.
  const members = text.startsWith("{") ? bookmarksIn(text) : undefined;
  if (members !== undefined) return Array.from(members, ({ address }) => urlOf(address));
  return cells.length === 1 && columns.length === 0 ? inCell(cells[0] ?? "", true) : inCells(row, layout);
}

function inCells({ line, text, cells }: Row, layout: Layout): readonly Found[] {
  const { delimiter, header, columns } = layout;
  const hasSurplus =
    delimiter !== "\t" && cells.slice(header?.cells.length ?? cells.length).some((cell) => cell !== "");
  const found = columns.length === 0 ? inAnyCell(cells) : inColumns(cells, layout, line > (header?.line ?? 0));
  // A row with more cells than the header may have a delimiter in its URL.
  const mayContinue = (cell: string, next = "") =>
    /[^/:]\//.test(cell) && /^(?!https?:)\S+$/i.test(next) && !text.includes(`${cell}"`) && !text.includes(` ${next}`);
  const at = found.findIndex((ofCell) => ofCell.some(isUrl));
  if (hasSurplus && mayContinue(cells[at] ?? "", cells[at + 1])) return [{ text, reason: "ambiguous" }];
  return flattened(found);
}

/** `flat` would take longer than all other work on a row. */
function flattened(found: readonly (readonly Found[])[]): readonly Found[] {
  const all: Found[] = [];
  for (const ofCell of found) for (const one of ofCell) all.push(one);
  return all;
}

const inCell = (cell: string, expectsUrl: boolean): readonly Found[] =>
  cell.includes("\n") && !isOverfull(cell)
    ? cell.split("\n").flatMap((line) => urlsIn(line, expectsUrl))
    : urlsIn(cell, expectsUrl);

function inAnyCell(cells: readonly string[]): readonly (readonly Found[])[] {
  const hasScheme = cells.length > 1 && cells.some((cell) => /^https?:/i.test(cell));
  // A title such as "Example.org" next to its URL is not a further address.
  // Nor is "St.Pauli" next to a host.
  const isName = /^\p{Lu}/u.test(cells[0] ?? "") && cells.slice(1).some((cell) => inCell(cell, false).some(isUrl));
  return cells.map((cell, at) =>
    hasScheme && !isWrittenAsUrl(cell) ? [] : inCell(cell, at === 0 && !hasScheme && !isName),
  );
}

/** @param isData - false for a title above the header */
function inColumns(
  cells: readonly string[],
  { columns, doubtful }: Layout,
  isData: boolean,
): readonly (readonly Found[])[] {
  return cells.map((cell, at) => {
    if (columns.includes(at)) return inCell(cell, isData);
    if (doubtful.includes(at) && isWrittenAsUrl(cell)) return inCell(cell, false);
    return /https?:\/\//i.test(cell) ? [{ text: cell, reason: "column" }] : [];
  });
}
