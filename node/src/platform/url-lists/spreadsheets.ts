/** Reads a list of URLs together with its other columns, from CSV, pasted cells or a workbook. Pure. */
import { decodeSavedText, NAME_THE_ENCODING } from "../../contract/input/saved-text.ts";
import { isBinary } from "./list-encoding.ts";
import { type Layout, layoutOf, layoutOfRows, lineBreaksIn, type Row, rowsOf, URL_COLUMN } from "./tables.ts";
import { tidied, withLinks, withoutDelimiterHint } from "./url-list.ts";
import { hasUrl } from "./urls-in-text.ts";
import { type Sheet, sheetsOf } from "./workbooks.ts";
import { isZip } from "./zip-in-memory.ts";

export interface UrlTable {
  /** The name of the sheet in an XLSX workbook. Empty for CSV and pasted cells. */
  readonly sheet: string;
  /** The cells of the header row. Empty if the table has no header row. */
  readonly headings: readonly string[];
  /** The index of the column with the URLs, from 0. `undefined` for a sheet that is hidden, or has no URLs. */
  readonly urlColumn: number | undefined;
  /**
   * True if the cells are separated by a character that also occurs in texts, such as a comma. A text with that character must
   * then be in quotes, or it is split and moves the rest of its row into the wrong columns.
   */
  readonly needsQuotes: boolean;
  /** The rows below the header, without comments and repeated headers. */
  readonly rows: readonly Row[];
}

export interface TableLimits {
  readonly unpackedBytes: number;
  readonly rows: number;
}

const SAMPLE = { rows: 200, columns: 256 };
/** A row that begins with `#` is a comment, unless it begins with the error of a formula, such as `#REF!`. */
const COMMENT = /^#(?!N\/?[AV]\b|[A-Z]+[!?])/;
/** How many rows a file may have beyond `TableLimits.rows`, to leave room for rows without data: titles, headers and comments. */
const SPARE_ROWS = 1_000;
/** A cell takes many times its length in memory. This allows 400 columns for 10,000 rows. Each line of a cell counts. */
const MAX_CELLS = 4_000_000;

/**
 * Reads a file as tables: one for each sheet of an XLSX workbook, or a single one for CSV or pasted cells.
 *
 * @throws an error with a message for the user, if the file is of another kind, damaged or too large
 */
export function urlTablesOf(bytes: Uint8Array, limits: TableLimits): readonly UrlTable[] {
  const most = limits.rows + SPARE_ROWS;
  const size = { rows: 0, cells: 0 };
  const count = ({ cells }: Pick<Row, "cells">): void => {
    size.rows += 1;
    for (const cell of cells) size.cells += 1 + lineBreaksIn(cell);
    if (size.rows > most) throw new Error(`the list has more than ${limits.rows.toLocaleString("en")} rows`);
    if (size.cells > MAX_CELLS)
      throw new Error("the list has too many cells or lines: remove unneeded columns, or import it in parts");
  };
  const sheets = isZip(bytes) ? sheetsOf(bytes, limits.unpackedBytes) : undefined;
  if (sheets !== undefined) {
    for (const { rows = [] } of sheets) for (const row of rows) count(row);
    return sheets.filter(({ rows }) => rows?.length !== 0).map(tableOfSheet);
  }
  if (isBinary(bytes)) throw new Error("this is neither CSV nor XLSX: save it in one of these formats");
  const text = withoutDelimiterHint(tidied(decodeSavedText(bytes, NAME_THE_ENCODING)));
  const layout = layoutOf(text);
  const rows: Row[] = [];
  for (const row of rowsOf([text], layout.delimiter, false)) {
    count(row);
    rows.push(row);
  }
  const table = tableOf("", rows, layout);
  const numbers = rowNumbersByLine(rows);
  return [{ ...table, rows: table.rows.map((row) => ({ ...row, line: numbers.get(row.line) ?? row.line })) }];
}

/**
 * Maps the line of a CSV file on which each row begins to the row number that a spreadsheet program shows for it. The two
 * differ after a cell that contains line breaks.
 */
function rowNumbersByLine(rows: readonly Row[]): ReadonlyMap<number, number> {
  const numbers = new Map<number, number>();
  let breaks = 0;
  for (const { line, text } of rows) {
    numbers.set(line, line - breaks);
    breaks += lineBreaksIn(text);
  }
  return numbers;
}

function tableOfSheet({ name, rows = [] }: Sheet): UrlTable {
  const linked = rows.map((row) => withLinks(row, []));
  const table = tableOf(name, linked, layoutOfRows(linked));
  // A cell with a hyperlink has both a text and a target. Only the column of URLs takes the target. The other cells get their
  // visible text back here, so that a title with a link is not replaced by its URL.
  const shown = new Map(rows.map(({ line, cells }) => [line, cells]));
  const withLabels = (row: Row): Row => ({
    ...row,
    cells: row.cells.map((cell, at) =>
      at === table.urlColumn ? cell : tidied(shown.get(row.line)?.[at] ?? "").trim(),
    ),
  });
  return { ...table, rows: table.rows.map(withLabels) };
}

/**
 * Finds the header row of a table. `Layout.header` is a guess: the last row above the first URL that looks like a header. That
 * can be a data row, such as that of a club with "no website" in the column of URLs. So if the guessed row's cell in that
 * column is not just a heading such as "Website" or "URL", an earlier row that has such a heading there is preferred.
 */
function headerOf(all: readonly Row[], { header, columns: [urlColumn] }: Layout): Row | undefined {
  if (header === undefined) return undefined;
  if (urlColumn === undefined) return header.cells.some((cell) => hasUrl(cell, true)) ? undefined : header;
  const filled = ({ cells }: Row) => cells.filter(Boolean).length;
  const isHeading = (cell = "") => cell.length < 40 && URL_COLUMN.exec(cell)?.[0] === cell;
  if (isHeading(header.cells[urlColumn])) return header;
  return (
    all.find((row) => row.line < header.line && isHeading(row.cells[urlColumn]) && filled(row) >= filled(header)) ??
    header
  );
}

function tableOf(sheet: string, all: readonly Row[], layout: Layout): UrlTable {
  const [header, { columns, delimiter = "\t" }] = [headerOf(all, layout), layout];
  const below = all.filter(({ line, text }) => line > (header?.line ?? 0) && text !== "" && text !== header?.text);
  const urlColumn = columns[0] ?? columnWithMostUrls(below.slice(0, SAMPLE.rows));
  const isComment = ({ text, cells }: Row) => COMMENT.test(text) && (urlColumn === 0 || !cells[urlColumn ?? 0]);
  const rows = below.filter((row) => !isComment(row));
  return { sheet, headings: header?.cells ?? [], urlColumn, needsQuotes: delimiter !== "\t", rows };
}

function columnWithMostUrls(rows: readonly Row[]): number | undefined {
  const width = Math.min(SAMPLE.columns, Math.max(0, ...rows.map(({ cells }) => cells.length)));
  const [strict = [], lenient = []] = [false, true].map((expectsUrl) =>
    Array.from(
      { length: width },
      (_none, at) => rows.filter(({ cells }) => hasUrl(cells[at] ?? "", expectsUrl)).length,
    ),
  );
  const counts = strict.map((count, at) => count + (lenient[at] ?? 0));
  return counts.some(Boolean) ? counts.indexOf(Math.max(...counts)) : undefined;
}
