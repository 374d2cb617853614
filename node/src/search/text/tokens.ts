/**
 * Splits text into words, in the same way on every node. Words are made of letters and digits and are lower case.
 * Scripts that are written without spaces become overlapping pairs of characters. A dictionary would find real words
 * there, but dictionaries differ between runtimes, and two archives must count the same terms.
 */

/** Called for each word in order; offsets count UTF-16 units of the text. */
export type WordVisitor = (word: string, start: number, end: number, pair: boolean) => void;

/**
 * Soft hyphen, zero-width space and joiner, word joiner, byte order mark: they are invisible, so they do not end a
 * word.
 */
const INVISIBLE = /\u00ad|\u200b|\u200d|\u2060|\ufeff/g;

/**
 * Removes invisible characters. This is done to texts before they are stored and to queries before they are read, so
 * that offsets fit the stored text.
 */
export function withoutInvisible(text: string): string {
  return text.replace(INVISIBLE, "");
}

/** Longer runs are encoded data or keys, not words. */
export const MAX_WORD_CHARS = 64;

/** Scripts without spaces, whose runs become pairs. */
const PAIRED_SCRIPTS =
  /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}ー]/u;
const WORD_CHARACTERS = /[\p{L}\p{N}\p{M}]/u;
const ASCII = /^\p{ASCII}*$/u;

/** Character classes. "Small" letters are those unchanged by lower-casing, including digits. */
const OTHER = 1;
export const SMALL = 2;
export const CAPITAL = 4;
export const PAIRED = 8;
/** Cached character classes by code; 0 if not seen yet. */
export const KINDS = new Uint8Array(0x1_0000);

function kindOf(character: string): number {
  if (PAIRED_SCRIPTS.test(character)) return PAIRED;
  if (!WORD_CHARACTERS.test(character)) return OTHER;
  return character === character.toLowerCase() ? SMALL : CAPITAL;
}

/** Both surrogates of a supplementary character have its class. */
export function kindAt(text: string, at: number): number {
  const code = text.charCodeAt(at);
  const known = KINDS[code] ?? 0;
  if (known !== 0) return known;
  const isSecondHalf = code >= 0xdc00 && code <= 0xdfff;
  const kind = kindOf(String.fromCodePoint(text.codePointAt(isSecondHalf ? at - 1 : at) ?? code));
  if (code < 0xd800 || code > 0xdfff) KINDS[code] = kind;
  return kind;
}

/** @param isLower - whether the word is lower case */
type SpanVisitor = (start: number, end: number, pair: boolean, isLower: boolean) => void;

function visitPairs(run: string, start: number, visit: SpanVisitor): void {
  const characters = Array.from(run);
  const [only] = characters;
  if (characters.length === 1 && only !== undefined) visit(start, start + only.length, true, true);
  let at = start;
  for (let index = 0; index + 1 < characters.length; index += 1) {
    const length = characters[index]?.length ?? 0;
    visit(at, at + length + (characters[index + 1]?.length ?? 0), true, true);
    at += length;
  }
}

/**
 * Visits the words of a run of characters that belong together.
 *
 * @param first - kind of its first character
 * @returns the end of the run
 */
export function visitRun(text: string, start: number, first: number, visit: SpanVisitor): number {
  const wanted = first === PAIRED ? PAIRED : SMALL | CAPITAL;
  let seen = first;
  let end = start + 1;
  for (; end < text.length; end += 1) {
    const kind = kindAt(text, end);
    if ((kind & wanted) === 0) break;
    seen |= kind;
  }
  if (wanted === PAIRED) visitPairs(text.slice(start, end), start, visit);
  else if (end - start <= MAX_WORD_CHARS) visit(start, end, false, seen === SMALL);
  return end;
}

/** Visits the offsets of the words of a text in order, without copying the words. */
export function visitSpans(text: string, visit: SpanVisitor): void {
  for (let at = 0; at < text.length;) {
    const kind = kindAt(text, at);
    at = kind === OTHER ? at + 1 : visitRun(text, at, kind, visit);
  }
}

/** Visits the words of a text in order. */
export function visitWords(text: string, visit: WordVisitor): void {
  visitSpans(text, (start, end, pair, isLower) => {
    const word = text.slice(start, end);
    visit(isLower ? word : word.toLowerCase(), start, end, pair);
  });
}

/** Letters that keep no base letter under canonical decomposition but that people type without their stroke. */
const STROKES: Readonly<Record<string, string>> = {
  ß: "ss",
  æ: "ae",
  œ: "oe",
  ø: "o",
  ł: "l",
  đ: "d",
  ð: "d",
  þ: "th",
  ı: "i",
};
const STROKED = /[ßæœøłđðþı]/g;
/** Latin, Greek and Cyrillic accents, Hebrew points, Arabic vowel marks. Marks of Indic scripts are vowels: they stay. */
const ACCENTS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c4\u05c5\u05c7\u064b-\u0652\u0670\u0640]/g;

/**
 * Some letters decompose into text with spaces: the spacing forms of marks, such as U+FE70, and the ligatures below. A
 * term must have none, because OpenSearch splits terms at them.
 */
const SPACES = / /g;

/** A word without accents, in compatibility form. */
export function foldWord(word: string): string {
  if (ASCII.test(word)) return word;
  return word
    .normalize("NFKD")
    .replace(SPACES, "")
    .replace(ACCENTS, "")
    .toLowerCase()
    .replace(STROKED, (letter) => STROKES[letter] ?? letter)
    .normalize("NFC");
}

/** The Arabic ligatures that stand for several words. */
const PHRASE_LIGATURES = ["\ufdfa", "\ufdfb"];

export function hasPhraseLigature(text: string): boolean {
  return PHRASE_LIGATURES.some((ligature) => text.includes(ligature));
}

/**
 * A term as earlier versions index it, with spaces between the words of a ligature. Their indexes have the same
 * `ANALYZER` and are not rebuilt, so queries search for both terms.
 */
export function withLigatureSpaces(term: string): string {
  let spaced = term;
  for (const ligature of PHRASE_LIGATURES) spaced = spaced.replaceAll(foldWord(ligature), ligature.normalize("NFKC"));
  return spaced;
}
