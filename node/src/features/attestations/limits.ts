/** The limits of requests for attestations. */

/** A holder reads the whole capture, which may be a video in a bucket. */
export const REQUEST_MS = 10_000;
/** The page does not wait for the whole request. A later response is in the cache when the reader reloads the page. */
export const PAGE_WAIT_MS = 2_900;
export const CACHE_MS = 30_000;
/** To each holder. */
export const REQUESTS_AT_ONCE = 4;
