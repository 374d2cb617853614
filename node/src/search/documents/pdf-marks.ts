/**
 * Puts combining marks, such as accents, back after their letters in the text of a PDF. Word processors draw a mark with a
 * separate drawing operator, often a little beyond the start of the next letter. The PDF library, PDFium, sorts the
 * operators of a line by their position, so such a mark ends up after the wrong letter. Pure.
 */

export interface Glyph {
  readonly text: string;
  /** Numbers the PDF drawing operator that draws this glyph, in the order in which the page is drawn; 0 if none draws it. */
  readonly object: number;
  /**
   * A PDF can state the text for a run of glyphs (`ActualText`). All glyphs of such a run have the same number here; others
   * have 0.
   */
  readonly span: number;
  /** Whether the glyph is a space that is not in the PDF, but was inserted by the library that extracts the text. */
  readonly isGuessed: boolean;
  readonly x: number;
  readonly right: number;
  readonly size: number;
}

export const RIGHT_TO_LEFT = /[\u0590-\u08ff]/;
export const LETTER = /\p{L}/u;
export const MARK = /\p{M}/u;
const MAX_LINE_GLYPHS = 120;
/**
 * How far a combining mark, such as an accent, may lie beyond its letter and still belong to it, as a share of the font
 * size.
 */
const MAX_OVERHANG = 0.4;
/**
 * In right-to-left text, PDFium lists a combining mark at most this many glyphs before or after the letter to which it
 * belongs.
 */
const MAX_DRIFT_GLYPHS = 6;

/**
 * Moves each misplaced combining mark, such as an accent, to the letter to which it belongs.
 *
 * @param texts - the text to output for each glyph, at the same index as in `glyphs`. This array is changed in place
 */
export function returnMarks(glyphs: readonly Glyph[], texts: string[]): void {
  if (!glyphs.some(({ text, span }) => span === 0 && MARK.test(text))) return;
  const inDrawingOrder = [...glyphs.entries()]
    .filter(([, { object, isGuessed, text }]) => object !== 0 && !isGuessed && text !== "" && text !== "\n")
    .toSorted(([, a], [, b]) => a.object - b.object);
  const objectsWithLetters = new Set(glyphs.filter(({ text }) => LETTER.test(text)).map(({ object }) => object));
  /**
   * `letter` is the last glyph drawn that is not a combining mark. `end` is the index of the glyph to whose text the next
   * mark of that letter is appended.
   */
  let letter: Glyph | undefined;
  let end = -1;
  const placeOf = (mark: Glyph, at: number): number | undefined => {
    if (RIGHT_TO_LEFT.test(mark.text))
      return objectsWithLetters.has(mark.object) ? undefined : nearestLetter(glyphs, at, mark);
    const followsItsLetter = letter !== undefined && standsOn(mark, letter) && isSameLine(glyphs, end, at);
    return followsItsLetter ? end : letterToTheLeft(glyphs, texts, at, mark);
  };
  for (const [at, glyph] of inDrawingOrder) {
    if (!MARK.test(glyph.text)) letter = glyph;
    const isInPlace = letter?.object === glyph.object || glyph.span !== 0;
    if (isInPlace) end = at;
    else move(texts, at, glyph, placeOf(glyph, at));
  }
}

/**
 * Moves a combining mark from `texts[from]` to the end of `texts[to]`. If `texts[to]` ends in a space, the mark goes before
 * it. A space after the mark stays in `texts[from]`.
 */
function move(texts: string[], from: number, mark: Glyph, to: number | undefined): void {
  const source = texts[from] ?? "";
  if (to === undefined || !source.startsWith(mark.text)) return;
  texts[from] = source.slice(mark.text.length);
  texts[to] = (texts[to] ?? "").replace(/ ?$/, (space) => mark.text + space);
}

/**
 * Whether a combining mark is drawn over or under this letter, judging by its horizontal position. A mark in the first
 * quarter of the letter's width belongs to the letter before.
 */
function standsOn(mark: Glyph, { text, x, right, size }: Glyph): boolean {
  return text !== " " && mark.x > x + (right - x) / 4 && mark.x < right + size * MAX_OVERHANG;
}

function isSameLine(glyphs: readonly Glyph[], one: number, other: number): boolean {
  if (Math.abs(one - other) > MAX_LINE_GLYPHS) return false;
  return !glyphs.slice(Math.min(one, other), Math.max(one, other)).some(({ text }) => text === "\n");
}

/**
 * Finds the letter for a combining mark that the PDF does not draw directly after its letter. That is the nearest earlier
 * glyph of the line whose centre is to the left of the mark.
 *
 * @returns the index of that glyph; `undefined` if the mark can stay where it is
 */
function letterToTheLeft(
  glyphs: readonly Glyph[],
  texts: readonly string[],
  at: number,
  mark: Glyph,
): number | undefined {
  if (mark.object === glyphs[at - 1]?.object) return undefined;
  const start = Math.max(0, at - MAX_LINE_GLYPHS);
  const isBase = ({ text, x, right }: Glyph, offset: number) =>
    text !== " " && texts[start + offset] !== "" && (x + right) / 2 < mark.x;
  const base =
    start + glyphs.slice(start, at).findLastIndex((glyph, offset) => glyph.text === "\n" || isBase(glyph, offset));
  return base < start || base >= at - 2 || glyphs[base]?.text === "\n" ? undefined : base;
}

/**
 * Finds the index of the letter to which a combining mark in right-to-left text belongs. PDFs draw such text in either
 * direction, so the drawing order says nothing. A mark begins near the left edge of its letter, so the letter with the
 * nearest one is chosen.
 */
function nearestLetter(glyphs: readonly Glyph[], at: number, mark: Glyph): number | undefined {
  let nearest: number | undefined;
  let least = mark.size * MAX_OVERHANG;
  for (let other = Math.max(0, at - MAX_DRIFT_GLYPHS); other <= at + MAX_DRIFT_GLYPHS; other += 1) {
    const glyph = glyphs[other];
    if (glyph === undefined || !LETTER.test(glyph.text) || !isSameLine(glyphs, other, at)) continue;
    const distance = Math.abs(glyph.x + (glyph.right - glyph.x) / 8 - mark.x);
    if (distance <= least) [nearest, least] = [other, distance];
  }
  return nearest;
}
