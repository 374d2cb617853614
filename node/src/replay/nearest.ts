/** Chooses the capture of a URL that is nearest to a time. It skips redirect loops, partial captures and errors. */

import {
  type CaptureUse,
  completeWithinSeconds,
  isAvoidableError,
  isError,
  NEIGHBOURHOOD_SECONDS,
  replacesError,
  spelledLike,
} from "../archive/captures/capture-choice.ts";
import { withoutSession } from "../archive/captures/session-ids.ts";
import { surt } from "../archive/captures/surt.ts";
import { type AccessScope, isVisible } from "../archive/catalog/access.ts";
import type { CaptureRange, CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import { earliestTimestamp } from "../model/captures/timestamp.ts";

/** Maximum captures of one URL that are examined; more than any archive has of one page in a year. */
const MAX_CANDIDATES = 10_000;
/** Maximum redirects followed to detect a loop. Browsers give up at 20. */
const MAX_HOPS = 8;
/** Each costs a read. A file that exceeds the limit of a crawl is truncated in all its captures. */
const MAX_ALTERNATIVES = 5;
/** Status codes of responses without a full page: 304 refers to the client's copy, and 206 is only a part. */
const PARTIAL: ReadonlySet<number> = new Set([206, 304]);

export interface Wanted {
  readonly urlkey: string;
  /** 14 digits. */
  readonly at: string;
  /** Whether a visible capture may be chosen. */
  readonly fits: (capture: StoredCapture) => boolean;
  /** True when captures after that time do not count. */
  readonly onlyBefore?: boolean;
  /** Gets all rows that are read on the way, also hidden ones. */
  readonly seen?: Set<readonly StoredCapture[]> | undefined;
}

export async function nearest(
  captures: CaptureReader,
  scope: AccessScope,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<StoredCapture | undefined> {
  const fits = (capture: StoredCapture): boolean => wanted.fits(capture) && isVisible(scope, capture);
  const scan = (range: Pick<CaptureRange, "timeFrom" | "timeTo" | "descending">) =>
    captures.scan(scope.name, { keyFrom: wanted.urlkey, keyTo: undefined, ...range }, signal);
  const before = await firstOf(scan({ timeFrom: undefined, timeTo: wanted.at, descending: true }), fits, wanted.seen);
  if (wanted.onlyBefore === true || before?.timestamp === wanted.at) return before;
  const after = await firstOf(scan({ timeFrom: wanted.at, timeTo: undefined, descending: false }), fits, wanted.seen);
  if (before === undefined || after === undefined) return before ?? after;
  const sinceSeconds = secondsOf(wanted.at) - secondsOf(before.timestamp);
  return sinceSeconds <= secondsOf(after.timestamp) - secondsOf(wanted.at) ? before : after;
}

async function firstOf(
  batches: AsyncIterable<readonly StoredCapture[]>,
  fits: (capture: StoredCapture) => boolean,
  seen: Wanted["seen"],
): Promise<StoredCapture | undefined> {
  let count = 0;
  for await (const batch of batches) {
    const found = batch.find(fits);
    seen?.add(batch);
    count += batch.length;
    if (found !== undefined || count >= MAX_CANDIDATES) return found;
  }
  return undefined;
}

/** Converts 14 digits to epoch seconds. The invalid dates of some captures still get a place in the order. */
function secondsOf(timestamp: string): number {
  const part = (start: number, end: number): number => Number(timestamp.slice(start, end));
  return Date.UTC(part(0, 4), part(4, 6) - 1, part(6, 8), part(8, 10), part(10, 12), part(12, 14)) / 1000;
}

export interface WantedUrl extends Pick<Wanted, "seen"> {
  readonly url: string;
  /** 1 to 14 digits. */
  readonly timestamp: string;
  /** Default: `page`. */
  readonly use?: CaptureUse | undefined;
}

/** @returns `undefined` when the URL is not held, or hidden */
export async function bestCapture(
  captures: CaptureReader,
  scope: AccessScope,
  wanted: WantedUrl,
  signal: AbortSignal,
): Promise<StoredCapture | undefined> {
  const found = await bestOfUrl(captures, scope, wanted, signal);
  // Crawls request pages without the session ids that links contain.
  const url = withoutSession(wanted.url);
  return found !== undefined || url === wanted.url ? found : bestOfUrl(captures, scope, { ...wanted, url }, signal);
}

async function bestOfUrl(
  captures: CaptureReader,
  scope: AccessScope,
  wanted: WantedUrl,
  signal: AbortSignal,
): Promise<StoredCapture | undefined> {
  const urlkey = surt(wanted.url);
  const at = earliestTimestamp(wanted.timestamp);
  const find = (fits: Wanted["fits"]) => nearest(captures, scope, { urlkey, at, fits, seen: wanted.seen }, signal);
  // Texts that were extracted from a page (conversions) are shown only if the page itself is not held.
  const found = (await find(({ type }) => type !== "conversion")) ?? (await find(() => true));
  if (found === undefined) return undefined;
  const { timestamp, use = "page" } = wanted;
  const isLoop = (capture: StoredCapture) => isRedirectLoop(captures, scope, capture, signal);
  const isAsSpelled = spelledLike(wanted.url);
  const isExact = use === "page" && found.timestamp === timestamp;
  const isRival = (other: StoredCapture): boolean =>
    other.type !== "conversion" && isAsSpelled(other) && (!isExact || other.timestamp === timestamp);
  const spelled = isAsSpelled(found) ? found : ((await find(isRival)) ?? found);
  const chosen = await showable(spelled, { find, isLoop });
  if (!isError(chosen)) return chosen;
  const isSameUrl = spelledLike(chosen.url);
  const mayDifferInTime = isAvoidableError(chosen, timestamp, use);
  const working = await find(
    (other) =>
      isWorking(other) &&
      (mayDifferInTime ? replacesError(other, chosen, use) : other.timestamp === timestamp) &&
      isSameUrl(other),
  );
  return working === undefined || (await isLoop(working)) ? chosen : working;
}

/**
 * The captures that may take the place of a truncated one, nearest first. The index does not tell which are complete.
 */
export async function* alternativesTo(
  captures: CaptureReader,
  scope: AccessScope,
  { truncated, timestamp, use = "page" }: WantedUrl & { readonly truncated: StoredCapture },
  signal: AbortSignal,
): AsyncGenerator<StoredCapture, void> {
  const withinSeconds = completeWithinSeconds(truncated, timestamp, use);
  const isSameUrl = spelledLike(truncated.url);
  const tried = [truncated];
  const fits = (other: StoredCapture): boolean =>
    isWorking(other) &&
    other.redirect === undefined &&
    secondsBetween(other, truncated) <= withinSeconds &&
    isSameUrl(other) &&
    !tried.some((one) => one.timestamp === other.timestamp && one.digest === other.digest);
  const wanted = { urlkey: truncated.urlkey, at: earliestTimestamp(timestamp), fits };
  while (tried.length <= MAX_ALTERNATIVES) {
    const next = await nearest(captures, scope, wanted, signal);
    if (next === undefined) return;
    tried.push(next);
    yield next;
  }
}

export function isWorking(capture: StoredCapture): boolean {
  const { type, urlkey } = capture;
  return !isError(capture) && !isPartial(capture) && type !== "conversion" && targetKey(capture) !== urlkey;
}

interface Lookups {
  /** The nearest capture of the same key that fits. */
  readonly find: (fits: Wanted["fits"]) => Promise<StoredCapture | undefined>;
  readonly isLoop: (capture: StoredCapture) => Promise<boolean>;
}

/** Replaces a capture that a browser cannot show: a partial one, or a redirect that leads back to itself. */
async function showable(found: StoredCapture, { find, isLoop }: Lookups): Promise<StoredCapture> {
  if (isPartial(found)) {
    const full = await find(({ status }) => status === 200);
    return full !== undefined && secondsBetween(full, found) <= NEIGHBOURHOOD_SECONDS ? full : found;
  }
  if (!(await isLoop(found))) return found;
  const other = await find((capture) => targetKey(capture) !== found.urlkey);
  if (other === undefined || !(await isLoop(other))) return other ?? found;
  return (await find((capture) => targetKey(capture) === undefined)) ?? found;
}

function isPartial({ status, type }: StoredCapture): boolean {
  return status !== undefined && PARTIAL.has(status) && type !== "revisit";
}

/** Whether following the redirects from this capture leads back to it. */
async function isRedirectLoop(
  captures: CaptureReader,
  scope: AccessScope,
  start: StoredCapture,
  signal: AbortSignal,
): Promise<boolean> {
  let capture = start;
  for (let hop = 0; hop < MAX_HOPS; hop++) {
    const urlkey = targetKey(capture);
    if (urlkey === undefined || urlkey === start.urlkey) return urlkey !== undefined;
    const next = await nearest(captures, scope, { urlkey, at: capture.timestamp, fits: () => true }, signal);
    if (next === undefined) return false;
    capture = next;
  }
  return false;
}

/** The key of the URL that a redirect leads to; `undefined` for every other capture. */
function targetKey({ url, redirect }: StoredCapture): string | undefined {
  const target = redirect === undefined ? undefined : URL.parse(redirect, url)?.href;
  return target === undefined ? undefined : surt(target);
}

export function secondsBetween(a: StoredCapture, b: StoredCapture): number {
  return Math.abs(secondsOf(a.timestamp) - secondsOf(b.timestamp));
}
