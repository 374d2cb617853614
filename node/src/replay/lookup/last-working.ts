/** Finds the last capture that shows a page which a later capture records as an error, such as 404. */
import { isError, spelledLike } from "../../archive/captures/capture-choice.ts";
import type { ViewReader } from "../../archive/reader.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { CodedError } from "../../contract/coded-error.ts";
import { allCaptures } from "../../model/captures/listed-captures.ts";

export type FoundCapture = Pick<RawCapture, "url" | "timestamp" | "status">;

interface Candidate {
  readonly url: string;
  readonly timestamp: string;
  /** Some revisits have none in the index. */
  readonly status: number | undefined;
  readonly digest: string | undefined;
}

/** A page that is crawled daily may be gone for thirteen years. */
const MAX_LISTED = 5_000;
/** Each costs a read. */
const MAX_OPENED = 5;

const showsPage = (status: number): boolean => status >= 200 && status < 300 && status !== 204 && status !== 206;

/**
 * Memento and CDX archives are not asked.
 *
 * @param until - 14 digits; default: the time of the error
 * @returns `undefined` if `shown` is no error, or the view shows no working capture
 */
export async function lastWorking(
  requested: ViewReader,
  shown: FoundCapture,
  signal: AbortSignal,
  until = shown.timestamp,
): Promise<FoundCapture | undefined> {
  if (!isError(shown)) return undefined;
  const view = requested.mayAskOtherArchives ? requested.narrowed({ otherArchives: undefined }) : requested;
  const isSameUrl = spelledLike(shown.url);
  const listed = (await latestFirst(view, shown.url, until, signal)).filter(isSameUrl);
  const failed = new Set(listed.filter(isError).map(({ digest }) => digest));
  let opened = 0;
  for (const { url, timestamp, status, digest } of listed) {
    if (!mayWork(status, failed.has(digest))) continue;
    // Only replay knows what a revisit shows, and whether its original is hidden.
    await using found = await view.nearest(timestamp, url, signal).catch(nothingIfUnavailable);
    if (found?.timestamp === timestamp && showsPage(found.status)) {
      return { url: found.url, timestamp, status: found.status };
    }
    failed.add(digest);
    opened += 1;
    if (opened === MAX_OPENED) break;
  }
  return undefined;
}

/** A revisit may have no status in the index, or 304. Its digest then tells whether it repeats an error. */
function mayWork(status: number | undefined, hasFailedDigest: boolean): boolean {
  return status === undefined || status === 304 ? !hasFailedDigest : showsPage(status);
}

async function latestFirst(view: ViewReader, url: string, to: string, signal: AbortSignal): Promise<Candidate[]> {
  const query = { url, matchType: "exact", fields: "url,timestamp,status,digest", to, sort: "reverse" } as const;
  const [indexed, ofAll] = await Promise.all([
    allCaptures(view, { ...query, limit: String(MAX_LISTED) }, signal),
    view.audience === undefined ? undefined : view.listAll(url, { from: undefined, limit: MAX_LISTED }, signal),
  ]);
  const own = indexed.map((one) => ({ ...one, status: Number(one.status) || undefined, digest: one.digest }));
  const ofPeers = ofAll?.captures.filter(({ heldBy, timestamp }) => heldBy !== undefined && timestamp <= to) ?? [];
  return [...own, ...ofPeers].sort((a, b) => Number(b.timestamp) - Number(a.timestamp));
}

/** A damaged file or an absent holder of an earlier capture must not fail the request for a later one. */
function nothingIfUnavailable(error: unknown): undefined {
  if (!(error instanceof CodedError)) throw error;
  return undefined;
}
