/** The orders of search results, and how far they can be paged. */

export const SORT_ORDERS = ["relevance", "newest", "oldest"] as const;

export const MAX_PAGED_HITS = 1_000;

/** The most sites that a search lists for their descriptions. */
export const MAX_MATCHING_SITES = 30;

/** With fewer matching pages, a search adds those that lack some of its words. */
export const MIN_MATCHES = 10;
