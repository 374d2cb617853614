/** Measures how much a replayed page differs from the recorded one, from 0 (identical) to 1. Pure. */
import pixelmatch from "pixelmatch";
import { PNG } from "pngjs";

/** Limits for recorded screenshots: bytes, and decoded pixels. */
const MAX_BYTES = 32 * 1024 ** 2;
const MAX_PIXELS = 32 * 1024 ** 2;
/** Screenshots are compared in cells of about 8 pixels, to tolerate small differences in font rendering. */
const COLUMNS = 160;
const MAX_ROWS = 2_000;
/**
 * Content may shift vertically when something above it, such as a banner, is missing. It then still counts as the same.
 */
const MAX_SHIFT = 24;
/** Smaller differences are not noticeable, so the search for a better shift stops. */
const ALIKE = 0.01;
/** The colour threshold of pixelmatch. */
const THRESHOLD = 0.15;

interface Cells {
  readonly rows: number;
  /** RGBA of each cell. */
  readonly colours: Uint8Array;
}

/** @param recorded - PNG, as is `replayed`. @returns `undefined` when one of them cannot be read */
export function screenshotDifference(recorded: Uint8Array, replayed: Uint8Array): number | undefined {
  const a = cellsOf(recorded);
  const b = cellsOf(replayed);
  if (a === undefined || b === undefined) return undefined;
  const rows = Math.min(a.rows, b.rows);
  let least = differenceAt(a, b, rows, 0);
  for (let shift = 1; shift <= Math.min(MAX_SHIFT, rows / 2) && least > ALIKE; shift += 1) {
    least = Math.min(least, differenceAt(a, b, rows, shift), differenceAt(a, b, rows, -shift));
  }
  return least;
}

/** @param shift - how many rows the second picture is below the first */
function differenceAt(a: Cells, b: Cells, rows: number, shift: number): number {
  const shared = rows - Math.abs(shift);
  const first = part(a, Math.max(0, -shift), shared);
  const second = part(b, Math.max(0, shift), shared);
  const options = { threshold: THRESHOLD, includeAA: true };
  const differing = pixelmatch(first, second, undefined, COLUMNS, shared, options);
  // What moved out of the picture counts half, so that a page that did not move is the better match.
  const moved = (Math.abs(shift) * COLUMNS) / 2;
  return (differing + moved) / (rows * COLUMNS);
}

/** The share of words that only one of the texts has. Their order does not count. */
export function textDifference(recorded: string, replayed: string): number {
  const counts = new Map<string, number>();
  const a = wordsOf(recorded);
  const b = wordsOf(replayed);
  if (a.length + b.length === 0) return 0;
  for (const word of a) counts.set(word, (counts.get(word) ?? 0) + 1);
  let shared = 0;
  for (const word of b) {
    const left = counts.get(word) ?? 0;
    if (left === 0) continue;
    counts.set(word, left - 1);
    shared += 1;
  }
  return 1 - (2 * shared) / (a.length + b.length);
}

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

function part({ colours }: Cells, firstRow: number, rows: number): Uint8Array {
  return colours.subarray(firstRow * COLUMNS * 4, (firstRow + rows) * COLUMNS * 4);
}

function cellsOf(picture: Uint8Array): Cells | undefined {
  const bytes = Buffer.from(picture.buffer, picture.byteOffset, picture.byteLength);
  // The header gives the dimensions before anything is decoded.
  if (bytes.length > MAX_BYTES || bytes.length < 24) return undefined;
  if (bytes.readUInt32BE(16) * bytes.readUInt32BE(20) > MAX_PIXELS) return undefined;
  try {
    return scaledDown(PNG.sync.read(bytes));
  } catch {
    return undefined;
  }
}

/** Each cell has the mean colour of its pixels. */
function scaledDown(picture: Pixels): Cells {
  const { width, height } = picture;
  const rows = Math.min(MAX_ROWS, Math.max(1, Math.round((height * COLUMNS) / width)));
  const colours = new Uint8Array(rows * COLUMNS * 4);
  for (let row = 0; row < rows; row += 1) {
    const lines = span(row, rows, height);
    for (let column = 0; column < COLUMNS; column += 1) {
      const colour = meanColour(picture, lines, span(column, COLUMNS, width));
      colours.set([...colour, 255], (row * COLUMNS + column) * 4);
    }
  }
  return { rows, colours };
}

type Pixels = Pick<PNG, "width" | "height" | "data">;
type Span = readonly [from: number, to: number];

function meanColour({ width, data }: Pixels, [top, bottom]: Span, [left, right]: Span): readonly number[] {
  let red = 0;
  let green = 0;
  let blue = 0;
  for (let y = top; y < bottom; y += 1) {
    for (let at = (y * width + left) * 4; at < (y * width + right) * 4; at += 4) {
      red += data.readUInt8(at);
      green += data.readUInt8(at + 1);
      blue += data.readUInt8(at + 2);
    }
  }
  const pixels = (bottom - top) * (right - left);
  return [red / pixels, green / pixels, blue / pixels].map(Math.round);
}

/** Which pixels belong to a cell: at least one. */
function span(cell: number, cells: number, pixels: number): Span {
  const from = Math.min(pixels - 1, Math.floor((cell * pixels) / cells));
  return [from, Math.max(from + 1, Math.floor(((cell + 1) * pixels) / cells))];
}
