/** Writes the rows of an export as JSON Lines. The last line says whether they are complete. */
import type { ExportBatch } from "../../../archive/services/export-service.ts";
import type { OmittedArchive } from "../../../model/search/omitted-archives.ts";

/** Why an export lacks rows. The codes are part of the API. */
export interface Shortfall {
  readonly code:
    | "limit"
    | "failed"
    | "gaps"
    | "search-cut"
    | "indexing"
    | "without-full-text"
    | "divided"
    | "withdrawn";
  readonly detail: string;
}

export interface EndRow {
  readonly kind: "end";
  /** Whether the export has all rows of this archive. */
  readonly complete: boolean;
  readonly rows: number;
  readonly problems: readonly Shortfall[];
  /** Only of a search. Absent if there are none; `null` if that is unknown. */
  readonly omittedArchives?: readonly OmittedArchive[] | null;
}

export interface LinesOptions {
  /** The number of rows that the caller asked for. */
  readonly requestedRows: number;
  /** The number of rows that the caller may have. */
  readonly allowedRows: number;
  /** What is known to be missing before the export begins. */
  readonly shortfalls: readonly Shortfall[];
  /** Asked after the last row. */
  readonly omitted?: (() => Promise<Pick<EndRow, "omittedArchives">>) | undefined;
  /** Reports an error, and returns what the client may learn of it. */
  readonly describe: (error: unknown) => string;
  /** Called after the last line was taken, if the export was cut off in a way that the caller did not ask for. */
  readonly breakOff: () => void;
}

export const GAPS: Shortfall = {
  code: "gaps",
  detail: "some captures were not read in full: see the rows of kind gap",
};
const SEARCH_CUT: Shortfall = { code: "search-cut", detail: "not all matches were found: repeat or narrow the search" };
const INEXACT: Shortfall = {
  code: "indexing",
  detail: "the index is still being upgraded, so quoted words and prefixes were matched by their stems in some pages",
};

/** Rows are joined up to this length. A page with many links has megabytes of them. */
const CHUNK_CHARS = 64 * 1024;

interface Progress {
  rows: number;
  isBroken: boolean;
  readonly shortfalls: Set<Shortfall>;
}

/** @throws what fails before the first row, so that it can be sent as a problem response */
export async function* jsonLines(
  batches: AsyncIterable<ExportBatch>,
  options: LinesOptions,
): AsyncGenerator<Uint8Array, void> {
  const progress: Progress = { rows: 0, isBroken: false, shortfalls: new Set(options.shortfalls) };
  try {
    yield* rowLines(batches, progress, options);
  } catch (error) {
    if (progress.rows === 0) throw error;
    progress.shortfalls.add({ code: "failed", detail: options.describe(error) });
    progress.isBroken = true;
  }
  const { rows, shortfalls, isBroken } = progress;
  const end: EndRow = { kind: "end", complete: shortfalls.size === 0, rows, problems: [...shortfalls] };
  yield Buffer.from(lineOf({ ...end, ...(await options.omitted?.()) }));
  if (isBroken) options.breakOff();
}

async function* rowLines(
  batches: AsyncIterable<ExportBatch>,
  progress: Progress,
  { requestedRows, allowedRows }: LinesOptions,
): AsyncGenerator<Uint8Array, void> {
  const maxRows = Math.min(requestedRows, allowedRows);
  for await (const batch of batches) {
    const { rows } = batch;
    const taken = rows.slice(0, maxRows - progress.rows);
    progress.rows += taken.length;
    if (taken.some(({ kind }) => kind === "gap")) progress.shortfalls.add(GAPS);
    noteSearchLimits(batch, progress);
    yield* chunksOf(taken);
    if (taken.length === rows.length) continue;
    const isRequested = requestedRows <= allowedRows;
    const advice = isRequested ? "" : ": log in or send a token to get all";
    progress.shortfalls.add({ code: "limit", detail: `there are more than ${maxRows} rows${advice}` });
    progress.isBroken ||= !isRequested;
    return;
  }
}

function noteSearchLimits({ lacksMatches, isInexact }: ExportBatch, progress: Progress): void {
  if (isInexact === true) progress.shortfalls.add(INEXACT);
  if (lacksMatches !== true) return;
  progress.shortfalls.add(SEARCH_CUT);
  progress.isBroken = true;
}

function* chunksOf(rows: readonly object[]): Generator<Uint8Array, void> {
  let text = "";
  for (const row of rows) {
    text += lineOf(row);
    if (text.length < CHUNK_CHARS) continue;
    yield Buffer.from(text);
    text = "";
  }
  if (text !== "") yield Buffer.from(text);
}

/** JSON allows these in strings, but some programs split lines at them, such as Python's `splitlines`. */
const LINE_BREAKS = /[\u0085\u2028\u2029]/g;

export function lineOf(row: object): string {
  const escaped = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${JSON.stringify(row).replace(LINE_BREAKS, escaped)}\n`;
}
