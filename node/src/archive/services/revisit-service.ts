/** The interfaces for finding the originals of new revisits, and the stored revisits that have none. */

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
  /** The results of a site's search are not indexed, so they and other captures never refer to each other. */
  readonly isResults: boolean;
  /** Where the crawl last saw this content. `isPending`: in a file that the crawl has not handed over yet. */
  readonly candidate?: (OriginalRef & { readonly isPending: boolean }) | undefined;
  /** If the candidate is unusable, the captures of the URL in the files of this crawl are tried. */
  readonly crawl?: string | undefined;
}

// A type, not an interface: the crawl thread calls it, so it must fit the index signature of calls.
export type OriginalService = {
  /** An original that is intact, and shown whenever the revisit is. `undefined`: the content has to be stored. */
  readonly originalFor: (revisit: PlannedRevisit) => Promise<OriginalRef | undefined>;
  /** Changes when captures of the collection may have been withdrawn, hidden or damaged. */
  readonly lossVersion: (collection: string) => Promise<string>;
};
