/** Queries by kind: drawn at random, and the same in every run. Pure. */
import { makePage, usualWords, wordOf } from "./synthetic-pages.ts";

/** The commonest words of the vocabulary. */
const COMMON_RANKS = [1, 20] as const;

export interface QueryKind {
  readonly name: string;
  readonly make: (random: () => number) => string;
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

/** What queries take from their corpus. */
export interface QueryParts {
  readonly usualWords: (random: () => number, count: number) => string;
  /** @param rank - 1 for the commonest word */
  readonly wordOf: (rank: number) => string;
  /** Two neighbouring words of some page, so that the phrase exists. */
  readonly neighbours: (random: () => number) => string;
  /** Has at least four letters. */
  readonly longWord: (random: () => number) => string;
  readonly wordAndHost: (random: () => number) => readonly [string, string];
}

export const generatedQueryParts = (pages: number): QueryParts => ({
  usualWords,
  wordOf,
  neighbours: (random) => {
    const words = makePage(Math.floor(random() * pages)).body.split(" ");
    const at = Math.floor(random() * (words.length - 1));
    return `${words[at]} ${words[at + 1]}`;
  },
  longWord: (random) => wordOf(between(random, [2_000, 20_000])),
  wordAndHost: (random) => [usualWords(random, 1), `site${between(random, [0, 500])}.example.org`],
});

export const queryKinds = (parts: QueryParts): readonly QueryKind[] => [
  { name: "two words", make: (random) => parts.usualWords(random, 2), toFts5: quoteAll },
  { name: "three words", make: (random) => parts.usualWords(random, 3), toFts5: quoteAll },
  { name: "one common word", make: (random) => parts.wordOf(between(random, COMMON_RANKS)), toFts5: quoteAll },
  {
    name: "two common words",
    make: (random) => `${parts.wordOf(between(random, [1, 10]))} ${parts.wordOf(between(random, [10, 20]))}`,
    toFts5: quoteAll,
  },
  { name: "phrase", make: (random) => `"${parts.neighbours(random)}"`, toFts5: (query) => query },
  {
    name: "prefix",
    make: (random) => `${parts.longWord(random).slice(0, 4)}*`,
    toFts5: (query) => `"${query.slice(0, -1)}"*`,
  },
  {
    name: "word and host",
    make: (random) => parts.wordAndHost(random).join(" host:"),
    toFts5: (query) => quoteAll(query.split(" ")[0] ?? ""),
  },
];
