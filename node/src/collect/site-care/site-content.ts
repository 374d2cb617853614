/** Measures the real content of a run: what is left of its pages without errors, notices, copies and the template. Pure. */
import type { Refusals, SiteContent } from "../../model/sites/site-losses.ts";
import { HASH_CHARS } from "./page-likeness.ts";
import type { Notice } from "./page-notices.ts";
import type { PageDetails, PageParts } from "./page-parts.ts";
import { isLeftOut } from "./site-menu.ts";

/** So many pages are compared sentence by sentence. Of the others, only those that are no copies are counted. */
export const MAX_COMPARED_PAGES = 1_000;
const SAMPLE_SIZE = 32;
/** A club's casino night has one or two terms of spam, and an article about a casino a few more. */
const MIN_SPAM_TERMS = 3;
const MIN_SPAM_TERMS_OF_ONE_PAGE = 5;

export interface FetchedPages {
  /** The first pages with status 200, in the order in which they were found. */
  readonly compared: readonly PageParts[];
  /** The number of further distinct pages that are no notices. */
  readonly further: number;
  readonly documents: number;
  /** Linked pages that gave an error or a login, or that `robots.txt` excludes. */
  readonly refused: number;
  readonly refusals: Refusals;
  /** The digest of a picture, if it was captured. */
  readonly digestOf: (url: string) => string | undefined;
}

export interface MeasuredContent {
  readonly content: Omit<SiteContent, "settings" | "isNarrowed">;
  /** What the start page shows in place of the site. */
  readonly notice: Notice | undefined;
  readonly widerAddress: string | undefined;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);

export function measureContent({
  compared,
  further,
  documents,
  refused,
  refusals,
  digestOf,
}: FetchedPages): MeasuredContent {
  const first = compared.find(({ start }) => start !== undefined);
  const readable = compared.filter(({ notice }) => notice === undefined);
  const distinct = [...Map.groupBy(readable, ({ digest }) => digest).values()].flatMap(([page]) => page ?? []);
  const { isOwn, textOf } = templateOf(distinct.flatMap(({ details }) => details ?? []));
  const real = distinct.flatMap((page) => {
    const { details } = page;
    if (details === undefined) return [];
    const [sentences, pictures] = [details.sentences.filter(([part]) => isOwn(part)), details.pictures.filter(isOwn)];
    const hasOwn = sentences.length + pictures.length > 0 || isOwn(details.links);
    const isReal = page === first || hasOwn || (isOwn(details.headings) && details.sentences.length > 0);
    return isReal ? { sentences: textOf(details), pictures, spamTerms: page.spamTerms ?? 0 } : [];
  });
  const isAlone = real.length + documents <= (first?.notice === undefined ? 1 : 0);
  const notice = startNotice(first, isAlone);
  const pages = notice !== undefined && isAlone ? 0 : real.length + further;
  const sentences = new Map(real.flatMap((page) => page.sentences.map(([part, length]) => [part, length] as const)));
  const lengths = real
    .map((page) => sum(page.sentences.map(([, length, times]) => length * times)))
    .sort((a, b) => a - b);
  const menu = first?.start?.menu;
  return {
    notice,
    widerAddress: menu !== undefined && isLeftOut(menu, pages) ? menu.folder : undefined,
    content: {
      pages,
      documents,
      pictures: new Set(real.flatMap((page) => page.pictures.flatMap((url) => digestOf(url) ?? []))).size,
      text: sum([...sentences.values()]),
      typicalText: lengths[Math.floor((lengths.length - 1) / 2)] ?? 0,
      deadPages: refused + compared.length - real.length,
      refusals,
      isSpam: isSpam(
        first?.spamTerms ?? 0,
        real.map(({ spamTerms }) => spamTerms),
      ),
      // The sample is chosen by the beginning of the hashes and keeps their ends, so that it reveals no more than those.
      sample: [...sentences.keys()]
        .sort()
        .slice(0, SAMPLE_SIZE)
        .map((part) => part.slice(-HASH_CHARS))
        .sort(),
    },
  };
}

/** Takes the numbers of terms of spam in the start page, and in each page with content. */
function isSpam(inStart: number, inPages: readonly number[]): boolean {
  if (inStart >= (inPages.length < 3 ? MIN_SPAM_TERMS : MIN_SPAM_TERMS_OF_ONE_PAGE)) return true;
  return inPages.filter((terms) => terms >= MIN_SPAM_TERMS).length >= Math.max(2, inPages.length / 3);
}

interface Template {
  /** Whether a part tells its page from others: at most half of the pages have it. */
  readonly isOwn: (part: string) => boolean;
  /** A page's sentences without the template: those that nearly all pages have, or that most have as one block. */
  readonly textOf: (page: PageDetails) => PageDetails["sentences"];
}

function templateOf(pages: readonly PageDetails[]): Template {
  const counts = new Map<string, number>();
  for (const { sentences, headings, links, pictures } of pages) {
    for (const part of new Set([...sentences.map(([one]) => one), headings, links, ...pictures]))
      counts.set(part, (counts.get(part) ?? 0) + 1);
  }
  const half = Math.max(1, pages.length / 2);
  const isOwn = (part: string) => (counts.get(part) ?? 0) <= half;
  const sharedIn = ({ sentences }: PageDetails) => sentences.flatMap(([part]) => (isOwn(part) ? [] : part));
  const blocks = Map.groupBy(pages.map(sharedIn), (parts) => parts.join());
  const block = new Set([...blocks.values()].find(({ length }) => length > half)?.[0]);
  const isText = (part: string) => isOwn(part) || (!block.has(part) && (counts.get(part) ?? 0) < pages.length * 0.9);
  return { isOwn, textOf: ({ sentences }) => sentences.filter(([part]) => isText(part)) };
}

/** @param isAlone - the run found no other content. Otherwise a title or a request to log in proves nothing. */
function startNotice(page: PageParts | undefined, isAlone: boolean): Notice | undefined {
  if (isAlone) return page?.notice ?? page?.start?.titleNotice;
  return page?.notice === "gate" ? undefined : page?.notice;
}
