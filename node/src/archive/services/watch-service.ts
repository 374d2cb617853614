/** What feeds and watches read: changes of a page, and pages that newly match a search. Types only. */
import type { StatusChange } from "./capture-text-service.ts";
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

export interface WatchedCapture extends WatchedItem {
  /** False for a redirect, a refusal or a server error, of which only the status and the target count. */
  readonly isPage: boolean;
}

export interface MatchedPage extends WatchedItem {
  readonly urlkey: string;
  readonly digest: string;
}

export interface Finding extends WatchedItem {
  /** `first`: the page has no earlier capture. `uncompared`: it may have changed, beyond what can be read of it. */
  readonly kind: "first" | "change" | "uncompared" | "match";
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
  /** The number of changed passages that these leave out. */
  readonly morePassages?: number;
  /** What was compared, if not the whole text. */
  readonly compared?: "beginning" | "bytes" | "status" | undefined;
  /** With the collection of the capture that had the earlier status. */
  readonly status?: (StatusChange & { readonly collection: string }) | undefined;
  /** The target of a redirect. Untrusted. */
  readonly redirect?: string | undefined;
}

export interface ChangeSelection {
  /** Time for reading texts that are not cached. */
  readonly budgetMs: number;
  /** Absent: all captures. */
  readonly keys?: ReadonlySet<string>;
}

export interface Findings {
  readonly findings: readonly Finding[];
  /** False if time ran out, or a capture cannot be read at the moment. */
  readonly isComplete: boolean;
  /** A limit was reached, so there may be older ones. */
  readonly hasOlder: boolean;
  /** Time ran out. Another attempt continues from there. */
  readonly isPending: boolean;
}

export interface MatchedPages {
  readonly pages: readonly MatchedPage[];
  /** Matches may be missing. */
  readonly isCut: boolean;
  /** A prefix stands for more words than were searched for. Another attempt would find the same pages. */
  readonly isPrefixCut: boolean;
  /** Some visible pages still lack written forms. */
  readonly isUpgrading: boolean;
}

/** Reads only this archive, and only visible captures. Searches throw `SearchError`. */
export interface WatchService {
  /** The same for all spellings of the address of a page. */
  urlkeyOf(url: string): string;
  /** The newest captures of a page, newest first. No text is read. */
  captures(page: WatchedPage, signal: AbortSignal): Promise<readonly WatchedCapture[]>;
  /** Those of them whose status, text or links differ from those of the capture before, newest first. */
  changes(page: WatchedPage, selection: ChangeSelection, signal: AbortSignal): Promise<Findings>;
  /** The pages that have all words of the query, in parts. Those that arrived last come first. A page may be repeated. */
  matches(search: WatchedSearch, signal: AbortSignal): AsyncIterable<MatchedPages>;
  /** Tests whether a page is among the first `limit` matches only because of the upgrade to written forms. */
  oldPageTest(
    search: WatchedSearch,
    limit: number,
    signal: AbortSignal,
  ): Promise<(page: MatchedPage) => Promise<boolean>>;
  /** Records when that upgrade began, if this start is the first to know. Only for the primary. */
  storeUpgradeTime(signal: AbortSignal): Promise<void>;
  /** For a few dozen pages. Those that no longer match or are hidden by now are left out. */
  describe(search: WatchedSearch, pages: readonly MatchedPage[], signal: AbortSignal): Promise<readonly Finding[]>;
  /** The pages that began to match most recently, in the order of their arrival, last first. */
  newMatches(search: WatchedSearch, signal: AbortSignal): Promise<Findings>;
}
