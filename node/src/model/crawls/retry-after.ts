/** Reads the header `Retry-After` of a peer or a website. Pure. */

/** The sender is not trusted to pause work for longer. */
const LONGEST_WAIT_MS = 3_600_000;

/**
 * @param value - seconds, or an HTTP date
 * @param nowMs - when the response arrived
 * @returns the wait, at most an hour; `undefined` if the header is missing or invalid, or asks for no wait
 */
export function requestedWaitMs(value: string | undefined, nowMs: number): number | undefined {
  const text = value?.trim() ?? "";
  // HTTP dates start with the day's name; `Date.parse` would also read "-5" as a date.
  const waitMs = /^[a-z]/i.test(text) ? Date.parse(text) - nowMs : Number(text) * 1_000;
  return waitMs > 0 ? Math.min(LONGEST_WAIT_MS, waitMs) : undefined;
}
