/** Chooses the phrases of a page by which a search finds the pages that quote it. Pure. */
import type { PageText } from "../search/text/text-extractor.ts";
import { MAX_WORD_CHARS } from "../search/text/tokens.ts";

/** Shorter phrases occur by chance, and longer ones miss an excerpt that ends within them. */
const WORDS = { leastOfTitle: 3, least: 5, most: 8 } as const;
/** Feeds and lists quote the beginning of a page, and other pages any part of it. */
const SENTENCES = { first: 4, later: 8 } as const;
const READ_CHARS = 50_000;
/** What separates a page's own title from the name of its site. */
const TITLE_PARTS = /\s[-–—|·»:]+\s/;

const sentences = new Intl.Segmenter("und", { granularity: "sentence" });
const words = new Intl.Segmenter("und", { granularity: "word" });

/** The page's title, and the first words of some sentences of its main text. None has a quotation mark. */
export function phrasesOf({
  title,
  body,
  mainChars = body.length,
}: Pick<PageText, "title" | "body" | "mainChars">): readonly string[] {
  const lines = body.slice(0, Math.min(mainChars, READ_CHARS)).split("\n");
  const all = lines
    .flatMap((line) => [...sentences.segment(line)])
    .flatMap(({ segment }) => beginningOf(segment, WORDS.least) ?? []);
  const later = all.slice(SENTENCES.first);
  const step = Math.ceil(later.length / SENTENCES.later);
  const ofTitle = beginningOf(title.split(TITLE_PARTS)[0] ?? "", WORDS.leastOfTitle) ?? [];
  return [ofTitle, all.slice(0, SENTENCES.first), later.filter((_phrase, at) => at % step === 0)].flat();
}

function beginningOf(text: string, leastWords: number): string | undefined {
  const found: Intl.SegmentData[] = [];
  for (const one of words.segment(text)) if (one.isWordLike && found.push(one) === WORDS.most) break;
  const [first, last] = [found[0], found.at(-1)];
  const isSearchable = found.every(({ segment }) => segment.length <= MAX_WORD_CHARS);
  if (!first || !last || found.length < leastWords || !isSearchable) return undefined;
  return text.slice(first.index, last.index + last.segment.length).replace(/[\p{Quotation_Mark}*\\]/gu, (mark) =>
    // An apostrophe belongs to its word.
    mark === "'" || mark === "’" ? mark : " ",
  );
}
