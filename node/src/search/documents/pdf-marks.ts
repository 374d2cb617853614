/**
 * Returns combining marks to their letters. PDFium sorts the operators of a line by position, and word processors draw
 * a mark with an operator of its own, often a little beyond the start of the next letter. Pure.
 */

export interface Glyph {
  readonly text: string;
  /** The number of the operator that draws it, in drawing order; 0 if none. */
  readonly object: number;
  /** Identifies the `ActualText` that it is a part of; 0 if none. */
  readonly span: number;
  /** Whether it is a space that the library has inserted. */
  readonly isGuessed: boolean;
  readonly x: number;
  readonly right: number;
  readonly size: number;
}

export const RIGHT_TO_LEFT = /[\u0590-\u08ff]/;
export const LETTER = /\p{L}/u;
export const MARK = /\p{M}/u;
const MAX_LINE_GLYPHS = 120;
/** How far a mark may stand beyond its letter, relative to the font size. */
const MAX_OVERHANG = 0.4;
/** In right-to-left text, the library leaves a mark within this many glyphs of its letter. */
const MAX_DRIFT_GLYPHS = 6;

/** @param texts - the text at the place of each glyph, which is changed */
export function returnMarks(glyphs: readonly Glyph[], texts: string[]): void {
  if (!glyphs.some(({ text, span }) => span === 0 && MARK.test(text))) return;
  const inDrawingOrder = [...glyphs.entries()]
    .filter(([, { object, isGuessed, text }]) => object !== 0 && !isGuessed && text !== "" && text !== "\n")
    .toSorted(([, a], [, b]) => a.object - b.object);
  const objectsWithLetters = new Set(glyphs.filter(({ text }) => LETTER.test(text)).map(({ object }) => object));
  /** `letter` is the last glyph drawn that is not a mark, and `end` is the place after which its next mark belongs. */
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

/** Moves a mark to the place `to`. A space that the library has added after either glyph stays behind the mark. */
function move(texts: string[], from: number, mark: Glyph, to: number | undefined): void {
  const source = texts[from] ?? "";
  if (to === undefined || !source.startsWith(mark.text)) return;
  texts[from] = source.slice(mark.text.length);
  texts[to] = (texts[to] ?? "").replace(/ ?$/, (space) => mark.text + space);
}

/** Whether the mark stands on this letter. A mark in the first quarter of a letter belongs to the letter before. */
function standsOn(mark: Glyph, { text, x, right, size }: Glyph): boolean {
  return text !== " " && mark.x > x + (right - x) / 4 && mark.x < right + size * MAX_OVERHANG;
}

function isSameLine(glyphs: readonly Glyph[], one: number, other: number): boolean {
  if (Math.abs(one - other) > MAX_LINE_GLYPHS) return false;
  return !glyphs.slice(Math.min(one, other), Math.max(one, other)).some(({ text }) => text === "\n");
}

/**
 * Finds the letter of a mark that is not drawn directly after its letter.
 *
 * @returns `undefined` if the mark can stay where it is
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
 * Finds the letter of a mark in right-to-left text. Such text is drawn in either direction, so only the position tells.
 * Marks begin near a letter's left edge.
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
