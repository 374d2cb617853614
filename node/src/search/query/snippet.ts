/**
 * The part of a page's text that shows best why it matched, as HTML: escaped text with `<mark>` around matches.
 * Archived markup never gets through: every character of the text is escaped here and nowhere else.
 */
import { visitSpans } from "../text/tokens.ts";
import type { Occurrence } from "./features.ts";
import { titleLines } from "./repeated-title.ts";

const SNIPPET_CHARS = 240;
/** Characters of a snippet before its first match. */
const CHARS_BEFORE = 36;
/** Number of words that usually fit in the rest. */
const SHOWN_WORDS = 32;
/** Characters scanned at a time. More than a snippet, so that all matches in it are found. */
const PIECE_CHARS = 512;
/** Maximum matches considered; more would not improve the snippet. */
const MAX_MATCHES = 400;
/** Lines with the title that are left out: a description, a breadcrumb and a heading. */
const MAX_REPEATS = 3;

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Text as HTML text or attribute value. */
export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => ESCAPES[character] ?? "");
}

/**
 * The first word of a snippet: the start of the window with the most distinct query words, then the most matches; the
 * earliest on a tie. Menus count only if nothing else matches. It is found without the text.
 *
 * @param marks - words of the text that match, in its order
 * @param mainWords - the words before the menus
 */
export function firstShownWord(marks: readonly Occurrence[], mainWords = Number.POSITIVE_INFINITY): number {
  const all = marks.slice(0, MAX_MATCHES);
  const weighed = (all[0]?.position ?? 0) < mainWords ? all.filter(({ position }) => position < mainWords) : all;
  let best = 0;
  let bestValue = -1;
  for (const [at, { position: start }] of weighed.entries()) {
    const units: number[] = [];
    let next = at;
    for (let mark = weighed[next]; mark !== undefined && mark.position < start + SHOWN_WORDS; mark = weighed[next]) {
      if (!units.includes(mark.unit)) units.push(mark.unit);
      next += 1;
    }
    const value = units.length * 10 + Math.min(next - at, 9);
    if (value > bestValue) {
      bestValue = value;
      best = start;
    }
  }
  return best;
}

/** A part of a text. */
export interface ShownPassage {
  readonly text: string;
  /** Number of its first word in the whole text. */
  readonly word: number;
  readonly isLast: boolean;
  /** Words of the whole text before its menus. Absent: it has none. */
  readonly mainWords?: number | undefined;
  /** It is shown above the snippet. */
  readonly title?: string;
}

/** Start and end of a match. */
interface Match {
  readonly start: number;
  readonly end: number;
}

/**
 * Finds the offsets of a passage's matching words and of the snippet's first word. The text is scanned in pieces that
 * end between words, up to the end of the snippet.
 */
function findMatches({ text, word: first, mainWords }: ShownPassage, marks: readonly Occurrence[]) {
  const wanted = firstShownWord(marks, mainWords);
  /** Where the menus begin, if the scan gets there. */
  let menus: number | undefined;
  const matches: Match[] = [];
  let start = 0;
  let word = first;
  let next = marks.findIndex(({ position }) => position >= first);
  for (let from = 0; from < text.length && (word <= wanted || from < start + PIECE_CHARS);) {
    const space = text.indexOf(" ", from + PIECE_CHARS);
    const to = space < 0 ? text.length : space;
    visitSpans(text.slice(from, to), (begin, end) => {
      if (word === wanted) start = from + begin;
      if (word === mainWords) menus = text.lastIndexOf("\n", from + begin) + 1;
      if (marks[next]?.position === word) matches.push({ start: from + begin, end: from + end });
      while (marks[next]?.position === word) next += 1;
      word += 1;
    });
    from = to;
  }
  return { start, matches, menus };
}

function countWords(text: string): number {
  let words = 0;
  visitSpans(text, () => {
    words += 1;
  });
  return words;
}

type Marked = readonly [ShownPassage, readonly Occurrence[]];

/** Cuts a line out of the first passage, unless it is in the menus or is the whole main text. */
function withoutLine([passage, marks]: Marked, { start, end }: Match): Marked {
  const { text, mainWords = Number.POSITIVE_INFINITY } = passage;
  const [first, words] = [countWords(text.slice(0, start)), countWords(text.slice(start, end))];
  if (first >= mainWords || words >= mainWords) return [passage, marks];
  // A match in that line is one in the main text, so those in the menus still do not count.
  const limit = (marks[0]?.position ?? 0) < mainWords ? mainWords : Number.POSITIVE_INFINITY;
  const kept = marks.filter(({ position }) => position < first || (position >= first + words && position < limit));
  return [
    { ...passage, text: text.slice(0, start) + text.slice(end), mainWords: mainWords - words },
    kept.map(({ position, unit }) => ({ position: position < first ? position : position - words, unit })),
  ];
}

/** Moves a cut to the next space nearby, so that words stay whole; scripts without spaces are cut where they are. */
function wordBoundary(text: string, at: number): number {
  const space = text.slice(at, at + 24).search(/\s/);
  return at === 0 || space < 0 ? at : at + space + 1;
}

function render(text: string, from: number, to: number, matches: readonly Match[]): string {
  let html = "";
  let at = from;
  for (const { start, end } of matches) {
    if (end > to) break;
    if (end <= at) continue;
    const begin = Math.max(start, at);
    html += `${escapeHtml(text.slice(at, begin))}<mark>${escapeHtml(text.slice(begin, end))}</mark>`;
    at = end;
  }
  html += escapeHtml(text.slice(at, to));
  return html.replaceAll("</mark><mark>", "").replace(/\s+/g, " ").trim();
}

/**
 * Snippet of a text.
 *
 * @param passage - the part of the text that has the word to be shown
 * @param marks - words of the whole text that match, in its order, and which word of the query each stands for
 * @returns HTML in which the only markup is `<mark>`
 */
export function makeSnippet(passage: ShownPassage, marks: readonly Occurrence[]): string {
  const { text, word, title } = passage;
  const repeats = word === 0 && title ? titleLines(text, title).slice(0, MAX_REPEATS) : [];
  return snippetOf(...repeats.reduceRight<Marked>(withoutLine, [passage, marks]));
}

/** If the best match is in a later passage, the snippet is the beginning of this one. */
function snippetOf(passage: ShownPassage, marks: readonly Occurrence[]): string {
  const { start, matches, menus = 0 } = findMatches(passage, marks);
  // A snippet does not run from the main text into the menus, or back.
  const text = start < menus ? passage.text.slice(0, menus) : passage.text;
  const from = Math.max(start < menus ? 0 : menus, wordBoundary(text, Math.max(0, start - CHARS_BEFORE)));
  const to = Math.min(text.length, wordBoundary(text, from + SNIPPET_CHARS));
  const shown = matches.filter((match) => match.start >= from);
  const isStart = from === 0 && passage.word === 0;
  const isEnd = to === text.length && (passage.isLast || start < menus);
  return `${isStart ? "" : "… "}${render(text, from, to, shown)}${isEnd ? "" : " …"}`.toWellFormed();
}
