/** Queries for the generated pages, by kind: drawn at random, and the same in every run. Pure. */
import { makePage, usualWords, wordOf } from "./synthetic-pages.ts";

/** The commonest words of the vocabulary; each occurs in nearly every page. */
const COMMON_RANKS = [1, 20] as const;

export interface QueryKind {
  readonly name: string;
  /** @param pages - how many the index has */
  readonly make: (random: () => number, pages: number) => string;
  /** The same query in the syntax of FTS5. */
  readonly toFts5: (query: string) => string;
}

const between = (random: () => number, [from, to]: readonly [number, number]): number =>
  from + Math.floor(random() * (to - from));
const quoteAll = (query: string): string =>
  query
    .split(" ")
    .map((word) => `"${word}"`)
    .join(" AND ");

/** Two neighbouring words of some page, so that the phrase exists. */
function phrase(random: () => number, pages: number): string {
  const words = makePage(Math.floor(random() * pages)).body.split(" ");
  const at = Math.floor(random() * (words.length - 1));
  return `"${words[at]} ${words[at + 1]}"`;
}

export const QUERY_KINDS: readonly QueryKind[] = [
  { name: "two words", make: (random) => usualWords(random, 2), toFts5: quoteAll },
  { name: "three words", make: (random) => usualWords(random, 3), toFts5: quoteAll },
  { name: "one common word", make: (random) => wordOf(between(random, COMMON_RANKS)), toFts5: quoteAll },
  {
    name: "two common words",
    make: (random) => `${wordOf(between(random, [1, 10]))} ${wordOf(between(random, [10, 20]))}`,
    toFts5: quoteAll,
  },
  { name: "phrase", make: phrase, toFts5: (query) => query },
  {
    name: "prefix",
    make: (random) => `${wordOf(between(random, [2_000, 20_000])).slice(0, 4)}*`,
    toFts5: (query) => `"${query.slice(0, -1)}"*`,
  },
  {
    name: "word and host",
    make: (random) => `${usualWords(random, 1)} host:site${between(random, [0, 500])}.example.org`,
    toFts5: (query) => quoteAll(query.split(" ")[0] ?? ""),
  },
];
