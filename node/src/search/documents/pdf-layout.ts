/** Finds superscripts, hyphenated words and the title in the text of a PDF page. Pure. */
import { LEVEL, RAISED } from "../text/raised-text.ts";

/** Text of one size on one line, with the white space after it. Lengths are in page units. */
export interface TextRun {
  readonly text: string;
  readonly size: number;
  readonly y: number;
}

/** Minimum ratio of a title's font size to the page's usual font size. */
const LARGER = 1.15;
/** Tolerance for rounding when font sizes are compared. */
const SAME_SIZE = 0.95;
/** A superscript is at most this large, and at least this far above the line, relative to the text beside it. */
const SUPERSCRIPT = { size: 0.85, rise: 0.15 } as const;
const TITLE_CHARS = { min: 4, max: 300 } as const;
/** A word hyphenated at a line break. */
const HYPHENATED_WORD = /[-\u00ad\u2010](?<=\p{L}.) ?\n(?=\p{Ll})/gu;

const joined = (texts: readonly string[]): string => texts.join("").replace(HYPHENATED_WORD, "");

/** With the marks of `raised-text.ts`. */
export function pageText(runs: readonly TextRun[]): string {
  return joined(
    runs.map((run, at) => {
      if (!isAbove(run, runs[at - 1]) && !isAbove(run, runs[at + 1])) return run.text;
      const raised = run.text.trimEnd();
      return raised === "" ? run.text : RAISED + raised + LEVEL + run.text.slice(raised.length);
    }),
  );
}

function isAbove(run: TextRun, other: TextRun | undefined): boolean {
  if (other === undefined || run.size > other.size * SUPERSCRIPT.size) return false;
  const rise = run.y - other.y;
  return rise > other.size * SUPERSCRIPT.rise && rise < other.size;
}

/** The first text in the page's largest font, unless most of the page uses that size. */
export function largestLetters(runs: readonly TextRun[]): string {
  const written = runs.filter(({ text }) => /\p{L}/u.test(text));
  const sizes = written.map(({ size }) => size).toSorted((a, b) => a - b);
  const maxSize = sizes.at(-1) ?? 0;
  if (maxSize < (sizes[sizes.length >> 1] ?? 0) * LARGER) return "";
  const isLarge = ({ size, text }: TextRun) => size >= maxSize * SAME_SIZE || text.trim() === "";
  const start = runs.findIndex((run) => isLarge(run) && /\p{L}/u.test(run.text));
  const end = runs.findIndex((run, at) => at > start && !isLarge(run));
  const title = joined(runs.slice(start, end < 0 ? undefined : end).map(({ text }) => text)).trim();
  return title.length >= TITLE_CHARS.min && title.length <= TITLE_CHARS.max ? title : "";
}
