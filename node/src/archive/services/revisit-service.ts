/**
 * The interfaces for two searches: for the original (the earlier capture with the same content) to which a new revisit can
 * refer, and for stored revisits whose original is missing.
 */
import type { Component } from "../../platform/lifecycle/component.ts";
import type { RevisitCursor } from "../catalog/revisits.ts";

/** The URL and date by which a revisit refers to its original, the earlier capture that has the content. */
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
   * True if the response answers words that the crawl typed into the site's own search form. Such responses are left out of the
   * text index, so a revisit and its original must either both be search results, or both be ordinary captures.
   */
  readonly isResults: boolean;
  /**
   * The capture that the crawl proposes as the original, because it last saw the same content there. `isPending`: that capture
   * is in a file that the crawl has not yet passed to the archive, so the catalog does not list it.
   */
  readonly candidate?: (OriginalRef & { readonly isPending: boolean }) | undefined;
  /** True if the revisit is written to the same WARC file as `candidate`, so that no holder can get it without its original. */
  readonly isInSameFile?: boolean;
  /**
   * The name of the crawl. If `candidate` is absent or unusable, the original is sought among this crawl's earlier captures of
   * the URL. Without a name, only `candidate` is tried.
   */
  readonly crawl?: string | undefined;
}

// This must be a type alias. The crawl thread calls the service through a generic type with an index signature, and TypeScript
// does not let an interface match that.
export type OriginalService = {
  /**
   * Finds the original for a planned revisit: a capture with the same content that is undamaged, and that no rule hides while
   * the revisit is visible.
   *
   * @returns `undefined` if there is none, so that the response has to be stored in full
   */
  readonly originalFor: (revisit: PlannedRevisit) => Promise<OriginalRef | undefined>;
  /**
   * Returns a value that changes when captures of the collection may have been withdrawn, hidden or damaged. A crawl compares
   * it with an earlier value, to learn whether it must check the originals of its revisits again.
   */
  readonly lossVersion: (collection: string) => Promise<string>;
};

/** A revisit that is listed but cannot be replayed, because its collection lacks or hides the original. */
export interface HollowRevisit {
  readonly url: string;
  /** The time of the revisit, as `YYYYMMDDhhmmss`. */
  readonly timestamp: string;
  /** The hash of the file that has the revisit. */
  readonly file: string;
  /** Whether the URL has no later capture. */
  readonly isLatest: boolean;
}

/**
 * Counts the hollow revisits of a collection: those that cannot be replayed because their original is missing or hidden.
 */
export interface HollowSummary {
  readonly total: number;
  /** How many of the counted revisits are the latest capture of their URL. */
  readonly latest: number;
  readonly examples: readonly HollowRevisit[];
}

/**
 * Finds hollow revisits, whose original is missing or hidden. Between `start` and `stop`, a search in the background keeps the
 * result of `summaryOf` current. Only the primary starts the service.
 */
export interface HollowRevisitService extends Component {
  /**
   * Checks the next batch of the collection's revisits now, and returns those without a usable original. Pass `next` as `after`
   * to continue. `captures` may be empty although more batches follow.
   */
  page(
    collection: string,
    after: RevisitCursor | undefined,
    signal: AbortSignal,
  ): Promise<{ readonly captures: readonly HollowRevisit[]; readonly next: RevisitCursor | undefined }>;
  /** What the background search has found so far; `undefined` before it has begun, and for mirrors. */
  summaryOf(collection: string): HollowSummary | undefined;
}
