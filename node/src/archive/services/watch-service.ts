/** What feeds and watches read: changes of a page's text, and pages that newly match a search. Types only. */
import type { NamedCapture } from "./raw-capture-service.ts";
import type { SearchRequest } from "./search-services.ts";

export interface WatchedPage {
  readonly url: string;
  /** Their captures are read as one history. */
  readonly collections: readonly string[];
}

export type WatchedSearch = Pick<SearchRequest, "q" | "collections" | "from" | "to">;

/** A capture of a watched page, or a page that matches a watched search. */
export interface WatchedItem extends NamedCapture {
  /** The same on every member of the archive, also after its indexes were rebuilt. */
  readonly key: string;
}

export interface MatchedPage extends WatchedItem {
  readonly urlkey: string;
  readonly digest: string;
}

export interface Finding extends WatchedItem {
  /** `first`: the page has no earlier capture. */
  readonly kind: "first" | "change" | "match";
  /** Untrusted; may be empty. */
  readonly title: string;
  /** When readers could first see it here, RFC 3339. An old capture may have arrived today. */
  readonly availableAt: string;
  /** The capture to compare it with. */
  readonly before?: NamedCapture | undefined;
  /** Of a match: escaped text with `<mark>` around the words of the query. */
  readonly snippet?: string;
  /** Of a change: the beginnings of its first passages, as plain text. */
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
}

export interface ChangeSelection {
  /** Time for reading texts that are not cached. */
  readonly budgetMs: number;
  /** Absent: all captures. */
  readonly keys?: ReadonlySet<string>;
}

export interface PageChanges {
  readonly changes: readonly Finding[];
  /** False if time ran out, or a capture cannot be read at the moment. */
  readonly isComplete: boolean;
  /** Time ran out. Another attempt continues from there. */
  readonly isPending: boolean;
}

export interface MatchedPages {
  readonly pages: readonly MatchedPage[];
  /** Matches may be missing. */
  readonly isCut: boolean;
}

/** Reads only this archive, and only visible captures. Searches throw `SearchError`. */
export interface WatchService {
  /** The same for all spellings of the address of a page. */
  urlkeyOf(url: string): string;
  /** The newest captures of a page, newest first. No text is read. */
  captures(page: WatchedPage, signal: AbortSignal): Promise<readonly WatchedItem[]>;
  /** Those of them whose text differs from that of the capture before, newest first. */
  changes(page: WatchedPage, selection: ChangeSelection, signal: AbortSignal): Promise<PageChanges>;
  /** The pages that have all words of the query, in parts. Those that arrived last come first. A page may be repeated. */
  matches(search: WatchedSearch, signal: AbortSignal): AsyncIterable<MatchedPages>;
  /** For a few dozen pages. Those that no longer match or are hidden by now are left out. */
  describe(search: WatchedSearch, pages: readonly MatchedPage[], signal: AbortSignal): Promise<readonly Finding[]>;
  /** The pages that began to match most recently, in the order of their arrival, last first. */
  newMatches(search: WatchedSearch, signal: AbortSignal): Promise<readonly Finding[]>;
}
