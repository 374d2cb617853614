/**
 * Finds the capture for a request from an archived page. Pages submit forms, and put numbers into URLs that differ each
 * time. The recorded response to an equivalent request is then used.
 */
import type { CdxService } from "../../archive/services/cdx-service.ts";
import type { PageService } from "../../archive/services/page-service.ts";
import type { RawCapture, RawCaptureService } from "../../archive/services/raw-capture-service.ts";
import type { View } from "../../archive/services/view.ts";
import type { ListedCapture } from "../pages/calendar-page.ts";
import { findWithFile } from "./file-address.ts";
import { capturesOf } from "./listed-captures.ts";

export interface PageResourceRequest {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
  readonly method: string;
  readonly contentType: string | undefined;
  readonly body: Uint8Array | undefined;
}

export interface CaptureLookupServices {
  readonly captures: RawCaptureService;
  readonly cdx: CdxService;
  readonly pages: PageService;
}

/** Maximum number of captures of one path that are compared. */
const MAX_CANDIDATES = "1000";
/**
 * Maximum total length of their URLs. They are compared on the main thread, and an archived URL may have a million
 * characters.
 */
const MAX_TOTAL_CHARS = 1_000_000;
/** How much longer the URL of an equivalent request may be. */
const MAX_EXTRA_CHARS = 1_000;
/** Cache-busting parameters and JSONP callback names. */
const VOLATILE_NAME =
  /^(?:_+|_?(?:t|ts|dc)|cache(?:bust(?:er)?)?|cb|(?:json_?)?callback|jsonp|no_?cache|ord|r|rand(?:om)?|rnd|time(?:stamp)?|uniq(?:ue)?)$/i;
/** Unix timestamps, random numbers, and function names that libraries generate from them. */
const VOLATILE_VALUE = /^(?:\d{10,17}|0?\.\d{6,}|[a-z_$]*\d{6,}(?:_\d+)?)$/i;

export async function findRequestedCapture(
  { captures, cdx, pages }: CaptureLookupServices,
  view: View,
  request: PageResourceRequest,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { url, timestamp } = request;
  const lookupUrl = pages.requestUrl(url, request);
  const find = (address: string) => captures.nearest(view, timestamp, address, signal);
  const found = await (lookupUrl === url ? findWithFile(url, find) : find(lookupUrl));
  if (found !== undefined) return found;
  const similar = await findSimilarUrl(cdx, view, { lookupUrl, timestamp }, signal);
  if (similar !== undefined) return find(similar);
  // Some tools store responses without their requests.
  return lookupUrl === url ? undefined : find(url);
}

async function findSimilarUrl(
  cdx: CdxService,
  view: View,
  { lookupUrl, timestamp }: { readonly lookupUrl: string; readonly timestamp: string },
  signal: AbortSignal,
): Promise<string | undefined> {
  const [path = "", query] = lookupUrl.split(/\?(.*)/s, 2);
  if (query === undefined) return undefined;
  const wanted = stableParams(query);
  if (wanted === stableParams(query, false)) return undefined;
  const listed = { url: `${path}?*`, fields: "urlkey,timestamp", limit: MAX_CANDIDATES };
  const candidates = comparable(capturesOf(cdx, view, listed, signal), lookupUrl.length + MAX_EXTRA_CHARS);
  const distance = (time: string): number => Math.abs(Number(time) - Number(timestamp));
  let best: Candidate | undefined;
  for await (const candidate of candidates) {
    if (stableParams(candidate.query) !== wanted) continue;
    if (best === undefined || distance(candidate.timestamp) < distance(best.timestamp)) best = candidate;
  }
  return best && `${path}?${best.query}`;
}

interface Candidate {
  readonly query: string;
  readonly timestamp: string;
}

/** Stops at `MAX_TOTAL_CHARS`. @param longest - maximum length of a URL that is compared */
async function* comparable(
  parts: AsyncIterable<readonly ListedCapture[]>,
  longest: number,
): AsyncGenerator<Candidate, void> {
  let characters = 0;
  for await (const part of parts) {
    for (const row of part) {
      const { urlkey } = row as unknown as { readonly urlkey: string };
      characters += urlkey.length;
      if (characters > MAX_TOTAL_CHARS) return;
      const query = urlkey.length > longest ? undefined : urlkey.split(/\?(.*)/s, 2)[1];
      if (query !== undefined) yield { query, timestamp: row.timestamp };
    }
  }
}

/** The parameters that identify the request, sorted. Index keys are lower case. */
function stableParams(query: string, dropVolatile = true): string {
  return [...new URLSearchParams(query.toLowerCase())]
    .filter(([name, value]) => !(dropVolatile && (VOLATILE_NAME.test(name) || VOLATILE_VALUE.test(value))))
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .join("&");
}
