/**
 * Splits a list into rows and cells, and finds the columns with addresses. Commas and semicolons also occur in URLs, so
 * they separate cells only if the list shows that it is a table. Pure.
 */
import { isUrl, urlsIn } from "./urls-in-text.ts";

export interface Row {
  /** Where it begins, from 1. */
  readonly line: number;
  readonly text: string;
  readonly cells: readonly string[];
}

export interface Layout {
  /** `undefined`: each line is one cell. */
  readonly delimiter: string | undefined;
  readonly header: Row | undefined;
  /** Columns that the header names as addresses; empty: any column may have them. */
  readonly columns: readonly number[];
}

const DELIMITERS = ["\t", ";", ",", "|"];
const SAMPLE = { chars: 256 * 1024, rows: 200 };
/** As in spreadsheets. The rest of a row stays in its last cell. */
const MAX_CELLS = 16_384;
/** Surrounds a list that was copied from Markdown or a chat. */
const CODE_FENCE = /^```\w*$/;
const URL_COLUMN =
  /(?<!\p{L})(?:ur[li]|link|seed|(?:web ?)?site|webseite|homepage|(?:web|internet)?add?resse?|domain|host)(?:s|n|es)?(?!\p{L})/iu;

/** Rows without empty ones and comments. @param text - with `\n` as line end */
export function* rowsOf(text: string, delimiter: string | undefined): Generator<Row, void> {
  for (let at = 0, line = 1; at < text.length; ) {
    const first = text.slice(at, lineEnd(text, at)).trim();
    // A column may be named `#`.
    const isComment =
      CODE_FENCE.test(first) || (first.startsWith("#") && (delimiter === undefined || first[1] !== delimiter));
    const { cells, end } = cellsAt(text, at, isComment ? undefined : delimiter);
    const row = text.slice(at, end);
    if (!isComment && cells.some((cell) => cell !== "")) yield { line, text: row.trim(), cells };
    line += row.split("\n").length;
    at = end + 1;
  }
}

function cellsAt(text: string, from: number, delimiter: string | undefined): { cells: string[]; end: number } {
  const cells: string[] = [];
  for (let at = from; ; ) {
    const { cell, end } =
      delimiter === undefined || cells.length === MAX_CELLS
        ? plainCell(text, at, "\n")
        : (quotedCell(text, at, delimiter) ?? plainCell(text, at, delimiter));
    cells.push(cell.trim());
    if (end === text.length || text[end] === "\n") return { cells, end };
    at = end + 1;
  }
}

function plainCell(text: string, from: number, delimiter: string): { cell: string; end: number } {
  let end = from;
  while (end < text.length && text[end] !== delimiter && text[end] !== "\n") end += 1;
  return { cell: text.slice(from, end), end };
}

function lineEnd(text: string, from: number): number {
  const end = text.indexOf("\n", from);
  return end === -1 ? text.length : end;
}

/** RFC 4180. Quotes that do not enclose a whole cell are text. */
function quotedCell(text: string, from: number, delimiter: string): { cell: string; end: number } | undefined {
  let open = from;
  while (text[open] === " ") open += 1;
  if (text[open] !== '"') return undefined;
  let close = text.indexOf('"', open + 1);
  while (close !== -1 && text[close + 1] === '"') close = text.indexOf('"', close + 2);
  let end = close + 1;
  while (text[end] === " ") end += 1;
  const isWhole = close !== -1 && (end === text.length || text[end] === "\n" || text[end] === delimiter);
  return isWhole ? { cell: text.slice(open + 1, close).replaceAll('""', '"'), end } : undefined;
}

export function layoutOf(text: string): Layout {
  const sample = text.slice(0, SAMPLE.chars);
  const candidates = DELIMITERS.filter((delimiter) => sample.includes(delimiter)).map((one) => examine(sample, one));
  const tables = candidates.filter(({ isTable }) => isTable);
  return tables.find(({ columns }) => columns.length > 0) ?? tables[0] ?? examine(sample, undefined);
}

const hasUrl = (cell: string, expectsUrl = false): boolean => urlsIn(cell, expectsUrl).some(isUrl);

function firstRows(text: string, delimiter: string | undefined): readonly Row[] {
  const rows: Row[] = [];
  for (const row of rowsOf(text, delimiter)) if (rows.push(row) === SAMPLE.rows) break;
  return rows;
}

function examine(sample: string, delimiter: string | undefined): Layout & { readonly isTable: boolean } {
  const rows = firstRows(sample, delimiter);
  const isData = ({ cells }: Row) => cells.some((cell, at) => hasUrl(cell, at === 0));
  const data = rows.filter(isData);
  const above = data[0] === undefined ? rows : rows.slice(0, rows.indexOf(data[0]));
  const wide = delimiter === undefined ? above : above.filter(({ cells }) => cells.length > 1);
  const columnsOf = ({ cells }: Row) =>
    cells.flatMap((name, at) =>
      name.length < 40 && URL_COLUMN.test(name) && rows.some((row) => hasUrl(row.cells[at] ?? "", true)) ? at : [],
    );
  const named = wide.findLast((row) => columnsOf(row).length > 0);
  const fitting = wide.findLast(
    ({ cells }) => cells.length > 1 && data.every((row) => row.cells.length === cells.length),
  );
  const header = named ?? fitting;
  const isSplit = data.some(({ cells }) => cells.length > 1);
  const isHeaded = header !== undefined && (data.length === 0 || isSplit);
  return {
    delimiter,
    header,
    columns: named === undefined ? [] : columnsOf(named),
    isTable:
      isHeaded || (delimiter === "\t" ? isSplit && !/[,;]/.test(above.at(-1)?.text ?? "") : looksLikeTable(data)),
  };
}

/** Without a header: all rows have the same cells, and these cannot be parts of one URL. */
function looksLikeTable(rows: readonly Row[]): boolean {
  const width = rows[0]?.cells.length ?? 0;
  if (width < 2 || rows.some(({ cells }) => cells.length !== width)) return false;
  const isQuoted = ({ text }: Row) => /^"[^"]*"[,;|]|[,;|]"/.test(text);
  const isLabelled = ({ cells: [first = ""] }: Row) => !hasUrl(first, true);
  const hasValue = ({ cells: [first = "", second = ""] }: Row) =>
    !/\s/.test(first) && (second === "" || (/^\p{L}/u.test(second) && /\s/.test(second)));
  const hasWord = ({ cells: [first = "", second = ""] }: Row) =>
    !/[?\s]/.test(first) && /^(?:\p{L}[\p{L}-]*|\d{4}-\d\d-\d\d)$/u.test(second);
  return (
    rows.some((row) => isQuoted(row) || isLabelled(row) || hasValue(row)) || (rows.length > 1 && rows.every(hasWord))
  );
}
