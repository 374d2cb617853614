/**
 * The judge of search: finds pages by scanning their texts. Its rules come from the manual, mainly "Index terms" in
 * `docs/reference/protocol/ranking.md`. It must import nothing from the product, whose mistakes it would then repeat.
 */

export interface Capture {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
  readonly mime: string;
  readonly language: string | null;
  readonly title: string;
  readonly text: string;
  readonly hiddenText: string;
}

export type Query =
  | { readonly is: "word" | "quoted" | "prefix"; readonly text: string; readonly inTitle?: boolean }
  | { readonly is: "host" | "site" | "url" | "lang" | "type"; readonly text: string }
  | { readonly is: "years"; readonly from: number; readonly to: number }
  | { readonly is: "all" | "any"; readonly of: readonly Query[] }
  | { readonly is: "not"; readonly of: Query };

const SNOWBALL = `ar:arabic da:danish de:german el:greek en:english es:spanish fi:finnish fr:french hu:hungarian it:italian
  nl:dutch no:norwegian pt:portuguese ro:romanian ru:russian sv:swedish tr:turkish`;
const STEMMERS = new Map<string | null, (word: string) => string>();
for (const [code = "", name] of SNOWBALL.split(/\s+/).map((entry) => entry.split(":"))) {
  STEMMERS.set(code, ((await import(`@orama/stemmers/${name}`)) as { stemmer: (word: string) => string }).stemmer);
}

const PAIRED =
  /([\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}ー]+)/u;
const ACCENTS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c4\u05c5\u05c7\u064b-\u0652\u0670]|[\u0640 ]/g;
const LETTERS: Readonly<Record<string, string>> = {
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

export function wordsOf(text: string): string[] {
  const runs = text.replace(/\u00ad|\u200b|\u200d|\u2060|\ufeff/g, "").match(/[\p{L}\p{N}\p{M}]+/gu) ?? [];
  const pairsOf = ([first = "", ...rest]: string) =>
    rest.length === 0 ? [first] : rest.map((next, at) => (rest[at - 1] ?? first) + next);
  const words = runs.flatMap((run) => run.split(PAIRED).flatMap((part, at) => (at % 2 === 1 ? pairsOf(part) : part)));
  return words.filter((word) => word !== "" && word.length <= 64).map((word) => word.toLowerCase());
}

export function formOf(word: string): string {
  const bare = word.normalize("NFKD").replace(ACCENTS, "").toLowerCase();
  return bare.replace(/[ßæœøłđðþı]/g, (letter) => LETTERS[letter] ?? letter).normalize("NFC") || word;
}

const stems = new Map<string, string>();

function stemOf(word: string, language: string | null): string {
  const stemmer = word.length >= 3 && !/\p{N}/u.test(word) ? STEMMERS.get(language) : undefined;
  const key = `${language} ${word}`;
  if (!stems.has(key)) stems.set(key, formOf(stemmer?.(word) || word));
  return stems.get(key) ?? word;
}

/** A capture as lines of words, each between spaces. The title is the first line. A phrase cannot span lines. */
function linesOf({ url, title, text, hiddenText }: Capture, spell: (word: string) => string): string[] {
  const address = url.replace(/^\w+:\/\/(www\d*\.)?/, "").replace(/\.(html?|php|aspx?|jsp)$/, "");
  const hidden = wordsOf(hiddenText).map((word) => [word]);
  return [wordsOf(title), wordsOf(text), wordsOf(address), ...hidden].map((words) => ` ${words.map(spell).join(" ")} `);
}

/** Arabic, Persian and Egyptian keyboards differ in yeh and kaf. */
function spellingsOf(text: string): Set<string> {
  const arabic = text.replace(/[یى]/g, "ي").replaceAll("ک", "ك");
  return new Set([text, arabic, arabic.replaceAll("ي", "ی").replaceAll("ك", "ک"), arabic.replace(/ي(?!\p{L})/gu, "ى")]);
}

type Scanned = Capture & Readonly<Record<"forms" | "stems", readonly string[]>> & { readonly host: string };
type Test = (capture: Scanned) => boolean;

function wordsTest({ is, text, inTitle }: Extract<Query, { is: "word" | "quoted" | "prefix" }>): Test {
  const has = (lines: readonly string[], wanted: string) =>
    inTitle ? lines[0]?.includes(wanted) === true : lines.some((line) => line.includes(wanted));
  const start = ` ${formOf(text.toLowerCase())}`;
  if (is === "prefix") return ({ forms }) => has(forms, start);
  const spellings = [...spellingsOf(text)].map(wordsOf);
  const spelt = (spell: (word: string) => string) => spellings.map((words) => ` ${words.map(spell).join(" ")} `);
  const typed = spelt(formOf);
  return ({ forms, stems, language }) =>
    typed.some((wanted) => has(forms, wanted)) ||
    (is === "word" && spelt((word) => stemOf(word, language)).some((wanted) => has(stems, wanted)));
}

/** The words of the query are prepared once, not for each capture. */
function testOf(query: Query, isExcluded = false): Test {
  switch (query.is) {
    case "all":
    case "any": {
      const parts = query.of.map((part) => testOf(part, isExcluded));
      return (capture) => parts[query.is === "all" ? "every" : "some"]((part) => part(capture));
    }
    case "not": {
      const part = testOf(query.of, !isExcluded);
      return (capture) => !part(capture);
    }
    case "years":
      return ({ timestamp }) =>
        Number(timestamp.slice(0, 4)) >= query.from && Number(timestamp.slice(0, 4)) <= query.to;
    case "host":
      return ({ host }) => `.${host}`.endsWith(`.${query.text}`);
    case "site": {
      const plain = (address: string) => address.replace(/^(\w+:\/\/)?(www\d*\.)?/, "").toLowerCase();
      return ({ url }) => `${plain(url)}/`.startsWith(plain(query.text));
    }
    case "url":
      return ({ url }) => url === query.text;
    case "lang":
      return ({ language }) => language === query.text;
    case "type":
      return ({ mime }) => [mime, ...mime.split("/")].includes(query.text);
    case "word":
      return wordsTest(isExcluded ? { ...query, is: "quoted" } : query);
    case "quoted":
    case "prefix":
      return wordsTest(query);
  }
}

/** The matching captures of each page, by its URL. A page matches if one capture meets the whole query. */
export type ReferenceSearch = (query: Query) => ReadonlyMap<string, readonly Capture[]>;

/** @param captures - those that the reader may see */
export function referenceSearch(captures: readonly Capture[]): ReferenceSearch {
  const scanned = captures.map((capture) => ({
    ...capture,
    host: new URL(capture.url).hostname,
    forms: linesOf(capture, formOf),
    stems: linesOf(capture, (word) => stemOf(word, capture.language)),
  }));
  return (query) => Map.groupBy(scanned.filter(testOf(query)), ({ url }) => url);
}
