/**
 * Splits a list into rows and cells, and finds the columns with addresses. Commas and semicolons also occur in URLs, so
 * they separate cells only if the list shows that it is a table. Pure.
 */
import { replacedInPieces } from "./replace-in-pieces.ts";
import { hasUrl } from "./urls-in-text.ts";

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
  /** Further columns with such a name, such as `Site` beside `URL`. They may have names, such as `St.Pauli`. */
  readonly doubtful: readonly number[];
}

const DELIMITERS = ["\t", ";", ",", "|"];
const SAMPLE = { chars: 256 * 1024, rows: 200, columns: 256 };
/** As in spreadsheets. The rest of a row stays in its last cell. */
const MAX_CELLS = 16_384;
/** Surrounds a list that was copied from Markdown or a chat. */
const CODE_FENCE = /^```\w*$/;
export const URL_COLUMN =
  /(?<!\p{L})(?:ur[li]|link|seed|(?:web ?)?site|webseite|homepage|(?:web|internet)?add?resse?|domain|host)(?:s|n|es)?(?!\p{L})/iu;

/** Unlike `Site` or `Address`, these are never used for something else. */
const ONLY_URLS =
  /^(?:(?:seed|start|site|web(?:site)?|page|original)[ _-]?)?ur[li]s?(?: ?\(.*\)|[ _-]?add?resse?)?\W*$/i;

/** With a scheme or `www.`, which no name has. */
export const isWrittenAsUrl = (cell: string): boolean => /https?:|www\./i.test(cell);

/**
 * Rows without empty ones and comments. A quoted cell may reach into the next piece, but not beyond it.
 *
 * @param pieces - of the text, with `\n` as line end
 * @param hasComments - false if a row may begin with a name such as `#MeToo`
 */
export function* rowsOf(
  pieces: Iterable<string>,
  delimiter: string | undefined,
  hasComments = true,
): Generator<Row, void> {
  const following = pieces[Symbol.iterator]();
  let [text, at, line] = ["", 0, 1];
  for (let isLast = false; !isLast;) {
    const next = following.next();
    const rest = text.slice(at);
    isLast = next.done === true;
    [text, at] = [isLast ? rest : [rest, next.value].join(""), 0];
    while (at < rest.length) {
      const { cells, end } = cellsOfRow(text, at, delimiter, hasComments);
      const row = text.slice(at, end);
      if (cells.some((cell) => cell !== "")) yield { line, text: row.trim(), cells };
      line += 1 + lineBreaksIn(row);
      at = end + 1;
    }
  }
}

export function lineBreaksIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) count += 1;
  return count;
}

/** A comment has no cells. */
function cellsOfRow(
  text: string,
  from: number,
  delimiter: string | undefined,
  hasComments: boolean,
): { cells: string[]; end: number } {
  const end = lineEnd(text, from);
  const whole = text.slice(from, end);
  const first = whole.trim();
  // A column may be named `#`.
  const isComment = hasComments && first[0] === "#" && (delimiter === undefined || first[1] !== delimiter);
  if (isComment || (first[0] === "`" && CODE_FENCE.test(first))) return { cells: [], end };
  if (delimiter === undefined) return { cells: [first], end };
  const isSimple = whole.length < MAX_CELLS && !whole.includes('"');
  return isSimple ? { cells: whole.split(delimiter).map((cell) => cell.trim()), end } : cellsAt(text, from, delimiter);
}

function cellsAt(text: string, from: number, delimiter: string): { cells: string[]; end: number } {
  const cells: string[] = [];
  for (let at = from; ;) {
    const { cell, end } =
      cells.length === MAX_CELLS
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
  return isWhole ? { cell: replacedInPieces(text.slice(open + 1, close), /""/g, () => '"'), end } : undefined;
}

export function layoutOf(text: string): Layout {
  const sample = text.slice(0, SAMPLE.chars);
  const candidates = DELIMITERS.filter((delimiter) => sample.includes(delimiter)).map((one) =>
    examine(firstRows(rowsOf([sample], one)), one),
  );
  const tables = candidates.filter(({ isTable }) => isTable);
  return (
    tables.find(({ columns }) => columns.length > 0) ??
    tables[0] ??
    examine(firstRows(rowsOf([sample], undefined)), undefined)
  );
}

/** For the rows of a workbook, which are like cells that were pasted from it. */
export function layoutOfRows(rows: Iterable<Row>): Layout {
  const sample = firstRows(rows);
  const width = Math.min(SAMPLE.columns, Math.max(2, ...sample.map(({ cells }) => cells.length)));
  const padded = ({ cells }: Row) => Array.from({ length: width }, (_none, at) => cells[at] ?? "");
  return examine(
    sample.map((row) => ({ ...row, cells: padded(row) })),
    "\t",
  );
}

function firstRows(all: Iterable<Row>): readonly Row[] {
  const rows: Row[] = [];
  for (const row of all) if (rows.push(row) === SAMPLE.rows) break;
  return rows;
}

/** @returns the last line in which a column has an address, or 0. Each column is examined once */
function lastUrlLines(rows: readonly Row[]): (column: number) => number {
  const lines: number[] = [];
  return (at) => {
    lines[at] ??= rows.findLast(({ cells }) => hasUrl(cells[at] ?? "", true))?.line ?? 0;
    return lines[at];
  };
}

/** A title or another cell of the header may look like a host. */
function urlHeaderIn(rows: readonly Row[], lastUrlLine: (column: number) => number): Row | undefined {
  const firstUrl = rows.findIndex(({ cells }) => cells.some(isWrittenAsUrl));
  return rows
    .slice(0, firstUrl === -1 ? rows.length : firstUrl)
    .find(({ line, cells }) =>
      cells.some((name, at) => name.length < 40 && ONLY_URLS.test(name) && lastUrlLine(at) > line),
    );
}

/** Of the columns whose names suggest addresses, those headed `URL` win, and then those that mostly have addresses. */
function ranked(
  named: readonly number[],
  header: Row | undefined,
  data: readonly Row[],
): Pick<Layout, "columns" | "doubtful"> {
  const hasMostlyUrls = (at: number) => {
    const filled = data.map(({ cells }) => cells[at] ?? "").filter((cell) => cell !== "");
    return 2 * filled.filter((cell) => hasUrl(cell)).length > filled.length;
  };
  const ranks = [named.filter((at) => ONLY_URLS.test(header?.cells[at] ?? "")), named.filter(hasMostlyUrls)];
  const columns = ranks.find(({ length }) => length > 0) ?? named;
  return { columns, doubtful: named.filter((at) => !columns.includes(at)) };
}

function examine(rows: readonly Row[], delimiter: string | undefined): Layout & { readonly isTable: boolean } {
  const lastUrlLine = lastUrlLines(rows);
  const headerLine = urlHeaderIn(rows, lastUrlLine)?.line ?? 0;
  const isData = ({ line, cells }: Row) => line > headerLine && cells.some((cell, at) => hasUrl(cell, at === 0));
  const data = rows.filter(isData);
  const above = data[0] === undefined ? rows : rows.slice(0, rows.indexOf(data[0]));
  const wide = delimiter === undefined ? above : above.filter(({ cells }) => cells.length > 1);
  const columnsOf = ({ cells }: Row) =>
    cells.flatMap((name, at) => (name.length < 40 && URL_COLUMN.test(name) && lastUrlLine(at) > 0 ? at : []));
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
    ...ranked(named === undefined ? [] : columnsOf(named), named, data),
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
