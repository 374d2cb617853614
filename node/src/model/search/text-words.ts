/** Divides a text into the units that a comparison marks, and folds it for finding phrases. Pure. */

export const MAX_PHRASE_CHARS = 1_000;

const UNSPACED = "\\p{sc=Han}\\p{sc=Hiragana}\\p{sc=Katakana}\\p{sc=Thai}\\p{sc=Lao}\\p{sc=Khmer}\\p{sc=Myanmar}ー";
const LETTER = `[[\\p{L}\\p{N}\\p{M}]--[${UNSPACED}]]`;
/**
 * A run of a script without spaces, a word or number such as `don't` and `4.50`, or any other character. Runs are limited,
 * because the time of the segmenter grows faster than their length.
 */
const UNIT = new RegExp(`([${UNSPACED}]{1,200})|${LETTER}{1,200}(?:['’.,:]${LETTER}{1,200}){0,8}|.`, "gsv");
const NO_LETTERS = /[^\p{L}\p{N}\p{M}]+/gu;
const EACH_UNSPACED = new RegExp(`[${UNSPACED}]`, "gu");

let segmenter: Intl.Segmenter | undefined;

/** Words, spaces and punctuation. Together they are the text. */
export function unitsOf(text: string): string[] {
  const units: string[] = [];
  for (const [unit, unspaced] of text.matchAll(UNIT)) {
    if (unspaced === undefined) {
      units.push(unit);
      continue;
    }
    segmenter ??= new Intl.Segmenter("und", { granularity: "word" });
    for (const { segment } of segmenter.segment(unspaced)) units.push(segment);
  }
  return units;
}

export const isWord = (unit: string): boolean => /[\p{L}\p{N}]/u.test(unit);

/** Lower case words, each between spaces, so that a phrase matches whole words. Empty if there are none. */
export function foldedWords(text: string): string {
  const words = text.normalize("NFKC").toLowerCase().replace(EACH_UNSPACED, " $& ").replace(NO_LETTERS, " ").trim();
  return words === "" ? "" : ` ${words} `;
}

const UNSPACED_END = new RegExp(`[${UNSPACED}]$`, "u");
const UNSPACED_START = new RegExp(`^[${UNSPACED}]`, "u");

/** What a line break between two texts stands for. In scripts without spaces, it may be within a word. */
export function jointOf(before: string, after: string): "" | " " {
  return UNSPACED_END.test(before.slice(-2)) && UNSPACED_START.test(after) ? "" : " ";
}

const NOT_IN_FLOW = /[\s\p{M}\u200c\u2010-]+/gu;

/** A length that line breaks, hyphenation and the composition of accents do not change. */
export const lengthInFlow = (text: string): number => text.replace(NOT_IN_FLOW, "").length;
