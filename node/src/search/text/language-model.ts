/**
 * The language model of the package eld, as flat arrays. The package does not export it, so its files are loaded by path.
 * The large one is an object literal with 80,000 entries. Evaluating it is slow, so it is scanned as text.
 */
import { readFileSync } from "node:fs";
import { appendByte, PartTable } from "./part-table.ts";

export interface LanguageModel {
  /** ISO 639-1 codes, by language number. */
  readonly codes: readonly string[];
  /** Typical score of a text in its own language, by code. */
  readonly averageScores: Readonly<Record<string, number>>;
  readonly wordSeparators: RegExp;
  /** The n-grams. The entries of number n are at the indexes from `ends[n - 1]` to `ends[n]` of `languages` and `scores`. */
  readonly table: PartTable;
  readonly ends: Uint32Array;
  readonly languages: Uint8Array;
  readonly scores: Uint16Array;
}

interface EldModules {
  readonly avgScore: Readonly<Record<string, number>>;
  /** The characters that stand for the bytes of UTF-8 in the n-grams. */
  readonly dictionary: readonly string[];
  readonly separators: RegExp;
}

/** The file has each score less this number. */
const MIN_SCORE = 53;
const MAX_NGRAMS = 2 ** 17;
const MAX_ENTRIES = 2 ** 18;
const NGRAMS_START = "ngrams:{";
const SPACE = 0x20;
const QUOTE = 0x27;
const COMMA = 0x2c;
const ZERO = 0x30;
const COLON = 0x3a;
const BACKSLASH = 0x5c;
const CLOSING_BRACE = 0x7d;

export async function loadLanguageModel(): Promise<LanguageModel> {
  const entry = import.meta.resolve("eld/small");
  const modules = ["../avgScore.js", "../dictionary.js", "../regexPatterns.js"].map(
    (file) => import(new URL(file, entry).href) as Promise<object>,
  );
  const { avgScore, dictionary, separators } = Object.assign({}, ...(await Promise.all(modules))) as EldModules;
  const source = readFileSync(new URL("../ngrams/small.js", entry), "utf8");
  const start = source.indexOf(NGRAMS_START);
  return {
    codes: source.slice(source.indexOf("languages:"), start).match(/(?<=')[a-z]{2}(?=')/g) ?? [],
    averageScores: avgScore,
    wordSeparators: separators,
    ...scanNgrams(Buffer.from(source.slice(start + NGRAMS_START.length), "latin1"), dictionary),
  };
}

/** Reads `'n gr':{LANGUAGE:SCORE,...},...}`. Keys that are valid identifiers or numbers have no quotes. */
function scanNgrams(text: Uint8Array, dictionary: readonly string[]) {
  const byteOf = new Uint8Array(256);
  for (const [byte, character] of dictionary.entries()) byteOf[character.charCodeAt(0)] = byte;
  byteOf[SPACE] = SPACE;
  const table = new PartTable(2 * MAX_NGRAMS);
  const ends = new Uint32Array(MAX_NGRAMS);
  const languages = new Uint8Array(MAX_ENTRIES);
  const scores = new Uint16Array(MAX_ENTRIES);
  let at = 0;
  let entries = 0;
  /** Each of these also skips the character that ends its token. */
  const readKey = (): number => {
    const isQuoted = text[at] === QUOTE;
    const end = isQuoted ? QUOTE : COLON;
    let ngram = 0;
    for (at += Number(isQuoted); at < text.length && text[at] !== end; at += 1) {
      if (text[at] === BACKSLASH) at += 1;
      ngram = appendByte(ngram, byteOf[text[at] ?? 0] ?? 0);
    }
    at += isQuoted ? 2 : 1;
    return ngram;
  };
  const readNumber = (): number => {
    let number = 0;
    for (let digit = (text[at++] ?? 0) - ZERO; digit >= 0 && digit <= 9; digit = (text[at++] ?? 0) - ZERO) {
      number = 10 * number + digit;
    }
    return number;
  };
  do {
    table.add(readKey());
    at += 1;
    do {
      languages[entries] = readNumber();
      scores[entries] = readNumber() + MIN_SCORE;
      entries += 1;
    } while (text[at - 1] === COMMA);
    ends[table.size] = entries;
  } while (at < text.length && text[at++] !== CLOSING_BRACE);
  return { table, ends, languages, scores };
}
