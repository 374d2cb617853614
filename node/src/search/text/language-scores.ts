/**
 * Scores a text by languages as the package eld does, with its data and the same outcome, in a fraction of the time.
 * Eld makes strings of the parts of each word, which took a sixth of all indexing time. Here parts are numbers, and all
 * scores lie in one flat array.
 *
 * The package does not export its data. The data files are loaded by path; a test compares both implementations.
 */

/** Appends a byte to a part. */
const appendByte = (part: number, byte: number): number => part * 256 + byte;

/** Assigns numbers to parts of words (n-grams). A part has up to six bytes, packed into one integer. */
class PartTable {
  readonly #parts: Float64Array;
  readonly #numbers: Uint32Array;
  #size = 0;

  /** @param slots - a power of two, larger than there will be parts */
  constructor(slots: number) {
    this.#parts = new Float64Array(slots);
    this.#numbers = new Uint32Array(slots);
  }

  get size(): number {
    return this.#size;
  }

  clear(): void {
    this.#numbers.fill(0);
    this.#size = 0;
  }

  /** The number of a part, starting at 1; 0 when it is not there. */
  find(part: number): number {
    return this.#numbers[this.#slotOf(part)] ?? 0;
  }

  /** @returns whether the part is new */
  add(part: number): boolean {
    const slot = this.#slotOf(part);
    if (this.#numbers[slot] !== 0) return false;
    this.#size += 1;
    this.#parts[slot] = part;
    this.#numbers[slot] = this.#size;
    return true;
  }

  /** Where the part is, or where it would be put. */
  #slotOf(part: number): number {
    const mask = this.#parts.length - 1;
    const hash = Math.imul(part, 0x9e3779b1) ^ Math.imul(part / 2 ** 24, 0x85ebca6b);
    let slot = (hash ^ (hash >>> 15)) & mask;
    while (this.#numbers[slot] !== 0 && this.#parts[slot] !== part) slot = (slot + 1) & mask;
    return slot;
  }
}

interface EldData {
  readonly ngramsData: {
    readonly languages: Readonly<Record<string, string>>;
    /** By part of a word, the score of each language less {@link MIN_SCORE}. */
    readonly ngrams: Readonly<Record<string, Readonly<Record<string, number>>>>;
  };
  /** Usual score of a text in its own language, by code. */
  readonly avgScore: Readonly<Record<string, number>>;
  /** The characters that stand for the bytes of UTF-8 in the data. */
  readonly dictionary: readonly string[];
  /** Word separators. */
  readonly separators: RegExp;
}

const FILES = ["../ngrams/small.js", "../avgScore.js", "../dictionary.js", "../regexPatterns.js"];
const files = FILES.map((file) => import(new URL(file, import.meta.resolve("eld/small")).href) as Promise<object>);
const { ngramsData, avgScore, dictionary, separators } = Object.assign({}, ...(await Promise.all(files))) as EldData;
const CODES = Object.values(ngramsData.languages);

const SPACE = 0x20;
/** The sample ends at the first space after this many bytes, or at the first character after the larger limit. */
const ENOUGH_BYTES = 350;
const MAX_BYTES = 380;
const MAX_WORD_BYTES = 70;
/** Parts begin at every third byte of a word and have four. */
const PART_BYTES = 4;
const PART_STEP = 3;
const MIN_SCORE = 53;
/** Scales the scores of a text to the range 0 to 1. */
const SCALE = 25;
/** A text with fewer parts, or with less than this share of the usual score, is inconclusive. */
const RELIABLE_PARTS = 3;
const RELIABLE_SHARE = 0.75;

/**
 * Scores and languages of part n are at the indexes from `ends[n - 1]` to `ends[n]`. Plain loops: there are 80,000
 * parts.
 */
function readScores() {
  const parts = Object.keys(ngramsData.ngrams);
  const table = new PartTable(2 ** Math.ceil(Math.log2(2 * parts.length)));
  const byteOf = new Uint8Array(256);
  dictionary.forEach((character, byte) => {
    byteOf[character.charCodeAt(0)] = byte;
  });
  byteOf[SPACE] = SPACE;
  const ends = new Uint32Array(parts.length + 1);
  const scores: number[] = [];
  const languages: number[] = [];
  for (const name of parts) {
    let part = 0;
    for (let at = 0; at < name.length; at += 1) part = appendByte(part, byteOf[name.charCodeAt(at)] ?? 0);
    table.add(part);
    const byLanguage = ngramsData.ngrams[name];
    for (const language in byLanguage) {
      languages.push(Number(language));
      scores.push((byLanguage[language] ?? 0) + MIN_SCORE);
    }
    ends[table.size] = scores.length;
  }
  return { table, ends, scores: Uint16Array.from(scores), languages: Uint8Array.from(languages) };
}

const KNOWN = readScores();
/** The distinct parts of the current text. There are fewer than its maximum number of bytes. */
const seen = new PartTable(1_024);
const totals = new Float64Array(CODES.length);

function note(part: number): void {
  if (!seen.add(part)) return;
  const number = KNOWN.table.find(part);
  if (number === 0) return;
  const end = KNOWN.ends[number] ?? 0;
  for (let at = KNOWN.ends[number - 1] ?? 0; at < end; at += 1) {
    const language = KNOWN.languages[at] ?? 0;
    totals[language] = (totals[language] ?? 0) + (KNOWN.scores[at] ?? 0);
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
function highest(): number {
  let best = 0;
  for (let language = 1; language < totals.length; language += 1) {
    if ((totals[language] ?? 0) > (totals[best] ?? 0)) best = language;
  }
  return best;
}

export interface LikelyLanguage {
  /** ISO 639-1 */
  readonly code: string;
  readonly isReliable: boolean;
}

/** The language that a text is most likely in; `undefined` when it has no word of any. */
export function likelyLanguage(text: string): LikelyLanguage | undefined {
  const bytes = Buffer.from(text.replace(separators, " ").trim().toLowerCase(), "utf8");
  const length = endOf(bytes);
  seen.clear();
  totals.fill(0);
  for (let start = 0; start < length; ) {
    const space = bytes.indexOf(SPACE, start);
    const end = space < 0 || space > length ? length : space;
    if (end > start) noteWord(bytes, start, end);
    start = end + 1;
  }
  const best = highest();
  const code = CODES[best];
  const ofPart = (totals[best] ?? 0) / seen.size;
  if (code === undefined || seen.size === 0 || ofPart === 0) return undefined;
  const score = ofPart / (ofPart + SCALE);
  return { code, isReliable: seen.size >= RELIABLE_PARTS && score >= (avgScore[code] ?? 0) * RELIABLE_SHARE };
}
