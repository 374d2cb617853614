/** Draws the parts of queries from real texts. Pure. */
import type { QueryParts } from "../search-queries.ts";
import type { PlainText } from "./texts.ts";

const SAMPLED_PAGES = 1_000;
/** A typical word occurs in this share of the pages. */
const USUAL_SHARE = { from: 0.005, to: 0.2 };

function draw<T>(random: () => number, items: readonly T[]): T {
  const item = items[Math.floor(random() * items.length)];
  if (item === undefined) throw new Error("too few pages to draw queries from");
  return item;
}

/** The words of a query are from one page, so that it has a result. */
export function queryPartsOf(texts: readonly PlainText[]): QueryParts {
  const sample = texts
    .filter(({ body }) => body !== "")
    .slice(0, SAMPLED_PAGES)
    .map(({ url, body }) => ({
      host: new URL(url).host,
      words: [...new Set(body.match(/(?<= )[a-z]{3,}(?=[ ,])/g))],
      pairs: body.match(/(?<= )[a-z]{3,} [a-z]{3,}(?= )/g) ?? [],
    }));
  const counts = new Map<string, number>();
  for (const word of sample.flatMap(({ words }) => words)) counts.set(word, (counts.get(word) ?? 0) + 1);
  const share = (word: string): number => (counts.get(word) ?? 0) / sample.length;
  const isUsual = (word: string) => word.length > 3 && share(word) >= USUAL_SHARE.from && share(word) <= USUAL_SHARE.to;
  const ranked = [...counts.keys()].toSorted((a, b) => share(b) - share(a));
  const pages = sample
    .map((page) => ({ ...page, words: page.words.filter(isUsual) }))
    .filter(({ words, pairs }) => words.length >= 20 && pairs.length > 0);
  return {
    usualWords: (random, count) => {
      const { words } = draw(random, pages);
      return Array.from({ length: count }, () => draw(random, words)).join(" ");
    },
    wordOf: (rank) => ranked[rank - 1] ?? "",
    neighbours: (random) => draw(random, draw(random, pages).pairs),
    longWord: (random) => draw(random, draw(random, pages).words),
    wordAndHost: (random) => {
      const { words, host } = draw(random, pages);
      return [draw(random, words), host];
    },
  };
}
