/** Finds out what a static page of search results, such as `search.html?q=ferns`, loads only for its word. */
import { isListedIndexPart } from "../crawl/links/search-indexes.ts";
import { ABSENT_WORD, isQuery, staticMark } from "./control-trials.ts";
import { withoutQuery } from "./page-gaps.ts";
import type { PageReading } from "./page-reading.ts";
import type { LoadedResource } from "./page-recorder.ts";
import type { TriedControls } from "./tried-controls.ts";

interface VisitedPage extends Pick<PageReading, "links" | "used"> {
  readonly url: string;
  readonly loaded: readonly LoadedResource[];
}

const addressOf = (url: string): string => withoutQuery(url.split("#", 1)[0] ?? url);

/**
 * @param usedAt - shows the same document at another URL, and returns the URLs that it has loaded
 * @returns a query to a server, or the file of a result. `undefined` for all other pages
 */
export async function requestForWord(
  page: VisitedPage,
  tried: Pick<TriedControls, "hasSeen">,
  usedAt: (url: string) => Promise<readonly string[]>,
): Promise<LoadedResource | undefined> {
  const address = new URL(page.url);
  const field = [...address.searchParams].find(([, value]) => tried.hasSeen(`${address.origin} ${staticMark(value)}`));
  if (field === undefined) return undefined;
  const [name, word] = field;
  const loaded = page.loaded.filter(({ url }) => url !== page.url);
  const query = loaded.find(
    ({ url, method, mime }) => /json|html|xml|script/.test(mime) && (method === "POST" || isQuery(url, word)),
  );
  if (query !== undefined) return query;
  // Sphinx loads the pages of its results, which the crawl gets anyway.
  const [used, linked] = [new Set(page.used), new Set(page.links.map(addressOf))];
  const files = loaded
    .filter(({ url, status, mime }) => used.has(url) && status === 200 && !/image|font|css/.test(mime))
    .filter(({ url }) => !(isListedIndexPart(url) || linked.has(addressOf(url))));
  if (files.length === 0) return undefined;
  address.searchParams.set(name, ABSENT_WORD);
  const common = new Set((await usedAt(address.href)).map(addressOf));
  return files.find(({ url }) => !common.has(addressOf(url)));
}
