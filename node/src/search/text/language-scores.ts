/**
 * Scores a text by languages as the package eld does, with its data and the same outcome, in a fraction of the time.
 * Eld makes strings of the parts of each word, which took a sixth of all indexing time. Here parts are numbers, and all
 * scores lie in one flat array.
 */
import { loadLanguageModel } from "./language-model.ts";
import { appendByte, PartTable } from "./part-table.ts";

const MODEL = await loadLanguageModel();

const SPACE = 0x20;
/** The sample ends at the first space after this many bytes, or at the first character after the larger limit. */
const ENOUGH_BYTES = 350;
const MAX_BYTES = 380;
const MAX_WORD_BYTES = 70;
/** Parts begin at every third byte of a word and have four. */
const PART_BYTES = 4;
const PART_STEP = 3;
/** Scales the scores of a text to the range 0 to 1. */
const SCALE = 25;
/** A text with fewer parts, or with less than this share of the usual score, is inconclusive. */
const RELIABLE_PARTS = 3;
const RELIABLE_SHARE = 0.75;
/** So is one whose two best scores are closer than this. */
const RELIABLE_LEAD = 0.01;

/** The distinct parts of the current text. There are fewer than its maximum number of bytes. */
const seen = new PartTable(1_024);
const totals = new Float64Array(MODEL.codes.length);
/** The same parts in order, and their numbers in the model. */
const parts = new Float64Array(1_024);
const numbers = new Uint32Array(1_024);

function note(part: number): void {
  if (seen.add(part)) parts[seen.size - 1] = part;
}

/** Each step has a loop of its own, so that its cache misses overlap. */
function findNumbers(count: number): void {
  const { table, ends, languages, scores } = MODEL;
  let bits = table.prefetch(parts, count);
  for (let index = 0; index < count; index += 1) numbers[index] = table.find(parts[index] ?? 0);
  for (let index = 0; index < count; index += 1) {
    const at = ends[numbers[index] ?? 0] ?? 0;
    bits |= (languages[at] ?? 0) | (scores[at] ?? 0);
  }
  // Keeps the compiler from removing the loads.
  numbers[count] = bits;
}

function addScores(count: number): void {
  const { ends, languages, scores } = MODEL;
  for (let index = 0; index < count; index += 1) {
    const number = numbers[index] ?? 0;
    if (number === 0) continue;
    const end = ends[number] ?? 0;
    for (let at = ends[number - 1] ?? 0; at < end; at += 1) {
      const language = languages[at] ?? 0;
      totals[language] = (totals[language] ?? 0) + (scores[at] ?? 0);
    }
  }
}

function noteWord(bytes: Uint8Array, start: number, end: number): void {
  const last = Math.min(end, start + MAX_WORD_BYTES);
  let from = start;
  for (; from + PART_BYTES < last; from += PART_STEP) {
    note(partOf(bytes, from, from + PART_BYTES, from === start ? SPACE : 0));
  }
  note(appendByte(partOf(bytes, Math.max(start, last - PART_BYTES), last, from === start ? SPACE : 0), SPACE));
}

function partOf(bytes: Uint8Array, from: number, to: number, before: number): number {
  let part = before;
  for (let at = from; at < to; at += 1) part = appendByte(part, bytes[at] ?? 0);
  return part;
}

/** End offset of the sample. */
function endOf(bytes: Uint8Array): number {
  let at = 0;
  const isOver = (): boolean => {
    const isInside = ((bytes[at] ?? 0) & 0xc0) === 0x80;
    return (at > ENOUGH_BYTES && bytes[at] === SPACE) || (at > MAX_BYTES && !isInside);
  };
  while (at < bytes.length && !isOver()) at += 1;
  return at;
}

/** The language with the highest score; the first of equal ones. */
function highest(except = -1): number {
  let best = except === 0 ? 1 : 0;
  for (let language = best + 1; language < totals.length; language += 1) {
    if (language !== except && (totals[language] ?? 0) > (totals[best] ?? 0)) best = language;
  }
  return best;
}

function scoreOf(language: number): number {
  const ofPart = (totals[language] ?? 0) / seen.size;
  return ofPart / (ofPart + SCALE);
}

export interface LikelyLanguage {
  /** ISO 639-1 */
  readonly code: string;
  readonly isReliable: boolean;
}

/** The language that a text is most likely in; `undefined` when it has no word of any. */
export function likelyLanguage(text: string): LikelyLanguage | undefined {
  const bytes = Buffer.from(text.replace(MODEL.wordSeparators, " ").trim().toLowerCase(), "utf8");
  const length = endOf(bytes);
  seen.clear();
  totals.fill(0);
  for (let start = 0; start < length;) {
    let end = start;
    while (end < length && bytes[end] !== SPACE) end += 1;
    if (end > start) noteWord(bytes, start, end);
    start = end + 1;
  }
  findNumbers(seen.size);
  addScores(seen.size);
  const best = highest();
  const code = MODEL.codes[best];
  if (code === undefined || totals[best] === 0) return undefined;
  const score = scoreOf(best);
  const isUsual = score >= (MODEL.averageScores[code] ?? 0) * RELIABLE_SHARE;
  const isAhead = score - scoreOf(highest(best)) >= RELIABLE_LEAD;
  return { code, isReliable: seen.size >= RELIABLE_PARTS && isUsual && isAhead };
}
