/** Recognises the search of a website by the name of its field. Pure. */
import { fieldOf } from "../captures/header-field.ts";

/** A field of a record: the crawler has made a site's search produce it. It quotes other pages, so it is not indexed. */
export const RESULTS_FIELD = "WARC-Search-Results";

export function holdsResults({ headers }: { readonly headers: readonly (readonly [string, string])[] }): boolean {
  return fieldOf(headers, RESULTS_FIELD.toLowerCase()) !== undefined;
}

/** Also as the last part of a name such as `tx_solr[q]`. */
const FIELD =
  /(?:^|\[)(?:q|s|query|keys|keywords?|sword|suche|suchbegriff|recherche|_?search[-_]?(?:q|query|terms?|text|words?|string|for|abletext|api_fulltext)?)\]?$/i;
/** Forums keep a session in `s`, and Drupal keeps a path in `q`. */
const NOT_TYPED = /^(?:[\da-f]{32}|[^\s/]*\/\S*)$/i;

export const isSearchField = (name: string): boolean => FIELD.test(name);

/** @returns what was typed into the search whose results have this URL */
export function searchedText(url: string): string | undefined {
  const parameters = [...(URL.parse(url)?.searchParams ?? [])];
  return parameters.find(([name, value]) => isSearchField(name) && value !== "" && !NOT_TYPED.test(value))?.[1];
}
