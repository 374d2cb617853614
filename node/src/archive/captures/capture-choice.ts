/** When a capture is a better answer than the nearest one with the same key, in this archive or at a peer. Pure. */
import { epochSecondsOf } from "../../model/captures/timestamp.ts";

/**
 * What a capture is looked up for. The time of a `page` is the reader's choice. A `resource` is requested with the time
 * of its page, which does not select one of its captures. A `record` is what happened at the time, even if it is an error.
 */
export type CaptureUse = "page" | "resource" | "record";

interface Recorded {
  /** 14 digits. */
  readonly timestamp: string;
  readonly status: number | undefined;
}

/** Covers the retries of a crawl, and repairs right after it. */
const RETRY_SECONDS = 24 * 3_600;

/** A whole page within this time of a partial or truncated one is shown instead of it. */
export const NEIGHBOURHOOD_SECONDS = 30 * 24 * 3_600;

/**
 * How far from a truncated capture a complete one may be to take its place. Part of a script or image is of no use, so
 * any time will do. A reader who asks for the exact time of a page gets what was captured in that second.
 *
 * @param asked - 1 to 14 digits
 */
export function completeWithinSeconds(truncated: Pick<Recorded, "timestamp">, asked: string, use: CaptureUse): number {
  if (use === "resource") return Number.POSITIVE_INFINITY;
  return use === "record" || truncated.timestamp === asked ? 0 : NEIGHBOURHOOD_SECONDS;
}

export function isError({ status = 200 }: Pick<Recorded, "status">): boolean {
  return status >= 400;
}

/** Whether a capture is an error, and was not requested by its exact time. @param asked - 1 to 14 digits */
export function isAvoidableError(found: Recorded, asked: string, use: CaptureUse): boolean {
  return isError(found) && (use === "resource" || (use === "page" && found.timestamp !== asked));
}

/**
 * Whether a working capture is used instead of an error. A failure of the server says nothing about a resource, so it
 * counts as no capture. Other errors, such as 404, are what the site showed, unless it soon sent something else.
 */
export function replacesError(working: Recorded, error: Recorded, use: CaptureUse): boolean {
  const { status = 200 } = error;
  const isFailure = status >= 500 || status === 408 || status === 429;
  if (isFailure && use === "resource") return true;
  const laterSeconds = epochSecondsOf(working.timestamp) - epochSecondsOf(error.timestamp);
  // An earlier capture would hide that the page was removed.
  if (laterSeconds < 0 && !isFailure && use === "page") return false;
  return Math.abs(laterSeconds) <= RETRY_SECONDS;
}

/**
 * Tests whether a URL is spelled like `url`. Keys ignore case and the number in `www2`, but for many servers `?v=aB` and
 * `?v=Ab` are different pages.
 */
export function spelledLike(url: string): (other: { readonly url: string }) => boolean {
  let spelling: string | undefined;
  return (other) => {
    if (other.url === url) return true;
    spelling ??= spellingOf(url);
    return spellingOf(other.url) === spelling;
  };
}

/** The part of a URL's spelling in which case can matter: its path and query. */
export function pathSpellingOf(url: string): string {
  return spellingOf(url).replace(/^[^/?]*/, "");
}

function spellingOf(url: string): string {
  const parsed = URL.parse(url);
  if (parsed === null) return url;
  const { hostname, pathname, search } = parsed;
  const query = search.slice(1).split("&").sort().join("&");
  return `${hostname.replace(/^www\./, "")}${pathname.replace(/\/$/, "")}?${query}`.replace(/%[\da-f]{2}/gi, (code) =>
    String.fromCharCode(Number.parseInt(code.slice(1), 16)),
  );
}
