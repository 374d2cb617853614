/**
 * Serves capture lookups like the Wayback Machine's CDX server, so that scripts written for it only need a different
 * host name (https://github.com/internetarchive/wayback/tree/master/wayback-cdx-server).
 *
 * It differs where that server behaves surprisingly: filters are applied before pagination, so that only the last page
 * can be short, and `fastLatest` returns exactly the requested number of rows. Expressions are those of RE2.
 */
import type { AccessScope } from "../../../archive/catalog/access.ts";
import type { CaptureCounter, CaptureReader } from "../../../archive/catalog/stored-capture.ts";
import { compareLines } from "../cdxj.ts";
import type { CdxResponse } from "../pywb/dialect.ts";
import { chosenRows, countRows, numberedRows, rowsBetween } from "../pywb/order.ts";
import { BLOCK_ROWS, type PageChoice } from "../pywb/params.ts";
import { fieldValue, type PywbRow, statusOf } from "../pywb/row.ts";
import { createSelection, type RowBatches, type Selection, type SelectionContext } from "../pywb/selection.ts";
import { lineOf, responseText } from "./output.ts";
import { type Collapse, parseWaybackQuery, type WaybackQuery } from "./params.ts";
import { positionOf, type ResumePosition } from "./resume-key.ts";

/** The Wayback Machine's own limit. */
const MAX_ROWS = 150_000;

export interface WaybackDeps {
  readonly captures: CaptureReader;
  /** Of the visible captures. Without it, a page costs as much as all pages before it. */
  readonly counter?: CaptureCounter | undefined;
  readonly scope: AccessScope;
  readonly now: Date;
  /** Maximum rows per response. */
  readonly maxRows?: number;
}

/** @throws {CdxError} `BAD_QUERY` names the parameter */
export async function waybackResponse(
  { captures, counter, scope, now, maxRows = MAX_ROWS }: WaybackDeps,
  params: URLSearchParams,
  signal: AbortSignal,
): Promise<CdxResponse> {
  const query = parseWaybackQuery(params, { maxRows, now });
  const selection = collapsed(createSelection({ captures, counter, scope, ...narrowed(query), lineOf, signal }), query);
  const { countPages, paging } = query.select;
  if (countPages && paging !== undefined) return countedPages(selection, paging);
  const rows = paging === undefined ? shownRows(selection, query) : pageOf(selection, query, paging);
  return {
    contentType: query.isJson ? "application/json" : "text/plain; charset=utf-8",
    lines: responseText(rows, query),
    ...(paging === undefined && query.select.limit === maxRows && { maxRows }),
  };
}

/** Reads one extra row to find out whether more follow. */
function shownRows(selection: Selection, query: WaybackQuery): RowBatches {
  const { select, isLast, offset, showResumeKey } = query;
  if (isLast) return lastInOrder(selection, query);
  const end = offset + select.limit + (showResumeKey ? 1 : 0);
  if (offset > 0 && select.closest === undefined && !select.reverse) return numberedRows(selection, offset, end);
  return rowsBetween(chosenRows(selection, { ...select, limit: end }), offset, end);
}

async function* lastInOrder(selection: Selection, { select, offset }: WaybackQuery): RowBatches {
  const last: PywbRow[] = [];
  const newestFirst = { ...select, closest: undefined, reverse: true, limit: offset + select.limit };
  for await (const rows of chosenRows(selection, newestFirst)) last.push(...rows);
  yield last.slice(offset).reverse();
}

function pageOf(selection: Selection, { select }: WaybackQuery, { page, pageSize }: PageChoice): RowBatches {
  const start = page * pageSize * BLOCK_ROWS;
  return numberedRows(selection, start, start + Math.min(pageSize * BLOCK_ROWS, select.limit));
}

async function countedPages(selection: Selection, { pageSize }: PageChoice): Promise<CdxResponse> {
  const rows = await countRows(selection);
  const lines = (async function* () {
    yield `${Math.ceil(rows / (BLOCK_ROWS * pageSize))}\n`;
  })();
  return { contentType: "text/plain; charset=utf-8", lines };
}

/** Starts reading where the previous response ended. */
function narrowed({ select, after }: WaybackQuery): Pick<SelectionContext, "query" | "start"> {
  if (after === undefined) return { query: select };
  const { range, from } = select;
  if (range.keyTo === undefined)
    return { query: { ...select, from: from === undefined || from < after.timestamp ? after.timestamp : from } };
  if (compareLines(after.urlkey, range.keyFrom) < 0) return { query: select };
  const query = { ...select, range: { ...range, keyFrom: after.urlkey } };
  // The original of a revisit may be an earlier capture of the key.
  if (select.resolveRevisits) return { query };
  return { query, start: { urlkey: after.urlkey, timestamp: Number(after.timestamp) } };
}

/** Applies the steps that depend on preceding rows. */
function collapsed(selection: Selection, { after, collapses, collapseTime }: WaybackQuery): Selection {
  if (after === undefined && collapses.length === 0 && collapseTime === undefined) return selection;
  const repeats = () => [
    ...collapses.map(repetition),
    ...(collapseTime === undefined ? [] : [worseStatus(collapseTime)]),
  ];
  return { rows: (times) => collapsing(selection.rows(times), repeats(), after), anyOrder: false };
}

/**
 * The last row of the previous response is read again, because the next row may collapse into it, but it is not
 * returned again.
 */
async function* collapsing(
  batches: RowBatches,
  repeats: readonly ((row: PywbRow) => boolean)[],
  after: ResumePosition | undefined,
): RowBatches {
  const isBehind = behind(after);
  for await (const rows of batches) {
    const kept: PywbRow[] = [];
    for (const row of rows) {
      const place = isBehind(row);
      if (place === "before" || repeats.some((isRepeated) => isRepeated(row)) || place === "at") continue;
      kept.push(row);
    }
    if (kept.length > 0) yield kept;
  }
}

/**
 * Classifies rows relative to the resume position. Rows with the same key and time count as before it until its record
 * is found; if that record is gone, they all do.
 */
function behind(after: ResumePosition | undefined): (row: PywbRow) => "before" | "at" | "behind" {
  let isReached = after === undefined;
  return ({ capture }) => {
    if (isReached || after === undefined) return "behind";
    const { urlkey, timestamp, record } = positionOf(capture);
    const isSameMoment = urlkey === after.urlkey && timestamp === after.timestamp;
    if (isSameMoment && record === after.record) {
      isReached = true;
      return "at";
    }
    if (isSameMoment || (urlkey === after.urlkey && timestamp < after.timestamp)) return "before";
    isReached = true;
    return "behind";
  };
}

function repetition({ field, length }: Collapse): (row: PywbRow) => boolean {
  let last: string | undefined;
  return (row) => {
    const value = (fieldValue(row, field) ?? "-").slice(0, length);
    const isSame = value === last;
    last = value;
    return isSame;
  };
}

/** Whether an earlier row of the same time had an equal or lower status. A missing status ranks last. */
function worseStatus(digits: number): (row: PywbRow) => boolean {
  let time = "";
  let lowest = Number.POSITIVE_INFINITY;
  return (row) => {
    const current = row.capture.timestamp.slice(0, digits);
    const status = Number(statusOf(row) || Number.POSITIVE_INFINITY);
    const isWorse = current === time && status >= lowest;
    if (!isWorse) lowest = status;
    time = current;
    return isWorse;
  };
}
