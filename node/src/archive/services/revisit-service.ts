/** The interfaces for finding the originals of new revisits, and the stored revisits that have none. */
import type { Component } from "../../platform/lifecycle/component.ts";
import type { RevisitCursor } from "../catalog/revisits.ts";

/** A capture with content of its own, as a revisit record names it. */
export interface OriginalRef {
  readonly url: string;
  /** RFC 3339. */
  readonly date: string;
}

/** A response that a crawl would like to store as a revisit. */
export interface PlannedRevisit {
  readonly collection: string;
  readonly url: string;
  /** RFC 3339. */
  readonly date: string;
  /** As in `WARC-Payload-Digest`: `sha1:` and base 32. */
  readonly digest: string;
  /**
   * The response is a page of results of the site's own search. Such pages are not indexed, so a revisit never links one of
   * them with an ordinary capture.
   */
  readonly isResults: boolean;
  /** Where the crawl last saw this content. `isPending`: in a file that the crawl has not handed over yet. */
  readonly candidate?: (OriginalRef & { readonly isPending: boolean }) | undefined;
  /** The revisit goes into the file of the candidate, so nobody gets one without the other. */
  readonly isInSameFile?: boolean;
  /** The name of a crawl. If the candidate is unusable, that crawl's earlier captures of the URL are tried. */
  readonly crawl?: string | undefined;
}

// A type, not an interface: the crawl thread calls it, so it must fit the index signature of calls.
export type OriginalService = {
  /**
   * Finds an original that is intact, and visible whenever the revisit is.
   *
   * @returns `undefined` if the content has to be stored
   */
  readonly originalFor: (revisit: PlannedRevisit) => Promise<OriginalRef | undefined>;
  /** Returns a value that changes when captures of the collection may have been withdrawn, hidden or damaged. */
  readonly lossVersion: (collection: string) => Promise<string>;
};

/** A revisit that is listed but cannot be replayed, because its collection lacks or hides the original. */
export interface HollowRevisit {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
  /** The hash of the file that has the revisit. */
  readonly file: string;
  /** Whether the URL has no later capture. */
  readonly isLatest: boolean;
}

/**
 * Counts the hollow revisits of a collection. If there are very many, the counts may include some that later files have
 * repaired.
 */
export interface HollowSummary {
  readonly total: number;
  /** How many are the latest capture of their URL. */
  readonly latest: number;
  readonly examples: readonly HollowRevisit[];
}

/** Finds hollow revisits. While it is started, it keeps the summaries current. Only the primary starts it. */
export interface HollowRevisitService extends Component {
  /** Searches the next part of the collection now. A page may be empty although more follow. */
  page(
    collection: string,
    after: RevisitCursor | undefined,
    signal: AbortSignal,
  ): Promise<{ readonly captures: readonly HollowRevisit[]; readonly next: RevisitCursor | undefined }>;
  /** The result of the last search in the background; `undefined` before the first, and for mirrors. */
  summaryOf(collection: string): HollowSummary | undefined;
}
