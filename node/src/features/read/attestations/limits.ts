/** The limits of requests for attestations. */

/**
 * The time limit of one request to a holder. It is long because the holder reads the whole capture to hash it, and that may
 * be a video in a bucket.
 */
export const REQUEST_MS = 10_000;
/**
 * How long the page "About this capture" waits for holders. A slower request goes on, and its response is cached, so the
 * reader sees it after reloading the page.
 */
export const PAGE_WAIT_MS = 2_900;
export const CACHE_MS = 30_000;
/** How many requests for attestations this archive sends to one holder at the same time. */
export const REQUESTS_AT_ONCE = 4;
