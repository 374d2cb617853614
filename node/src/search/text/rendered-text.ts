/** Compares the text that a browser showed of a page with the text in the page's own bytes. Pure. */
import { unnumberedWords } from "./raised-text.ts";
import type { PageText } from "./text-extractor.ts";
import { visitWords } from "./tokens.ts";

/** What an index keeps of a text. */
export interface OwnText {
  readonly title: string;
  /** See `PageText`. */
  readonly shownTitle?: string | undefined;
  readonly body: string;
  /** Words of the main text, with which the body begins. */
  readonly mainWords: number;
}

function wordsOf(text: string): string[] {
  const words: string[] = [];
  visitWords(text, (word) => void words.push(word));
  return words;
}

/** Pairs count too, because a script can make a new phrase of words that the page has. */
function wordsAndPairs(words: readonly string[]): string[] {
  return [...words, ...words.slice(1).map((word, at) => `${words[at]} ${word}`)];
}

/**
 * The rendered text as it is indexed. It has no markup, so its menus are the lines that the page has in its menus.
 *
 * @returns `undefined` if the page's own text has all that it says
 */
export function addedByScripts(rendered: PageText, own: OwnText | undefined): PageText | undefined {
  const ownLines = (own?.body ?? "").split("\n").map(wordsOf);
  const ownWords = ownLines.flat();
  const known = new Set(wordsAndPairs([...wordsOf(own?.title ?? ""), ...ownWords]));
  const lines = rendered.body.split("\n").map((text) => ({ text, words: wordsOf(text) }));
  const isIn = (set: ReadonlySet<string>, words: readonly string[]) =>
    wordsAndPairs(words).every((one) => set.has(one));
  const isRetitled = own !== undefined && rendered.title !== own.title && !isIn(known, wordsOf(rendered.title));
  if (!isRetitled && lines.every(({ words }) => isIn(known, words))) return undefined;

  const mainWords = own?.mainWords ?? 0;
  const inMenus = new Set(wordsAndPairs(ownWords.slice(mainWords)));
  const mainLines = new Set<string>();
  let seen = 0;
  for (const words of ownLines) {
    if (seen < mainWords) mainLines.add(words.join(" "));
    seen += words.length;
  }
  const { main = [], menus = [] } = Object.groupBy(lines, ({ words }) =>
    words.length > 0 && isIn(inMenus, words) && !mainLines.has(words.join(" ")) ? "menus" : "main",
  );
  const joined = (part: typeof lines): string => part.map(({ text }) => text).join("\n");
  return {
    ...rendered,
    body: joined([...main, ...menus]),
    mainChars: joined(main).length,
    variants: `${rendered.variants ?? ""}\n${unnumberedWords(rendered.body)}`,
  };
}
