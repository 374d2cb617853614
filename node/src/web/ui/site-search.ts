/** The search of the archive that stands in for a site's own one, whose results were not captured. Pure. */
import { isViewOfArchives } from "../../contract/collections/replay-path.ts";
import { searchedText } from "../../model/crawls/site-search.ts";
import { searchPath } from "./paths.ts";

/** Without the marks that are operators in a query. Longer words are not indexed. */
const WORD = /[\p{L}\p{N}][\p{L}\p{M}\p{N}]{0,63}/gu;
const MAX = { words: 16, chars: 200 };

export interface SiteSearch {
  readonly words: string;
  readonly host: string;
  readonly path: string;
}

/** @returns `undefined` unless the URL is that of a search */
export function searchInPlaceOf(collection: string, url: string): SiteSearch | undefined {
  const words = searchedText(url)?.slice(0, MAX.chars).match(WORD)?.slice(0, MAX.words).join(" ");
  const host = URL.parse(url)?.hostname;
  if (words === undefined || !host) return undefined;
  const q = `${words.replace(/\b(?:AND|OR|NOT)\b/g, (word) => word.toLowerCase())} site:${host}`;
  return { words, host, path: searchPath({ q, collection: isViewOfArchives(collection) ? [] : [collection] }) };
}
