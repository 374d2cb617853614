/**
 * Finds the capture for a request of a browser, in every replay mode. A page is shown only for its own URL and request
 * body, and a static file also for other queries (`static-pages.ts`). A resource may also get the response to an
 * equivalent request (`equivalent-urls.ts`).
 */

import type { FastifyRequest } from "fastify";
import type { CaptureUse } from "../../archive/captures/capture-choice.ts";
import type { ViewReader } from "../../archive/reader.ts";
import type { PageRequest, PageService } from "../../archive/services/page-service.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { earliestTimestamp, epochSecondsOf } from "../../contract/timestamp.ts";
import { echoesOf, equivalentsAmong, mayBeVolatile, plainUrl } from "./equivalent-urls.ts";
import { allCaptures, type CaptureQuery, type CdxView, capturesOf } from "./listed-captures.ts";
import { isStaticPage, type ListedResponse, staticPageUrl, timesOfSameFile, variesWithQuery } from "./static-pages.ts";

interface Wanted {
  /** With the request body, as the index appends it. */
  readonly url: string;
  /** 1 to 14 digits. */
  readonly timestamp: string;
}

interface WantedCapture extends Wanted {
  readonly use: CaptureUse;
  /** The header of the browser's request. A page does not depend on it. */
  readonly accept?: string | undefined;
}

/** Looks up one URL. */
type Find<T> = (url: string) => Promise<T | undefined>;

/** A server that reads the query shows that in a few captures. */
const MAX_SAMPLES = "20";
/** Maximum number of captures of one path that are compared. */
const MAX_CANDIDATES = "1000";
/**
 * Maximum total length of the URLs that are compared, on the main thread. An archived URL may have a million characters.
 */
const MAX_TOTAL_CHARS = 2_000_000;

export function findRequestedCapture(
  view: ViewReader,
  wanted: WantedCapture,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  return findInView(view.withAllHolders(), wanted, signal);
}

/** The same without asking further holders. Memento and CDX archives come last, after all similar URLs. */
export async function findInView(
  view: ViewReader,
  wanted: WantedCapture,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { timestamp, use, accept = "*/*" } = wanted;
  const hasOthers = view.otherArchives().length > 0;
  const trusted = (hasOthers ? view.narrowed({ otherArchives: undefined }) : view).accepting(accept);
  const find = (url: string) => trusted.nearest(timestamp, url, signal, use);
  const found = await (use === "page"
    ? findPage(find, trusted, wanted.url, signal)
    : findResource((url) => findAnswer(trusted, url, wanted, signal), trusted, wanted, signal));
  return found ?? (hasOthers ? view.nearest(timestamp, wanted.url, signal, use) : undefined);
}

/** Looks up a URL in place of the requested one, and notes what must change for the capture to answer that request. */
async function findAnswer(
  view: ViewReader,
  url: string,
  { url: requestedUrl, timestamp, use }: WantedCapture,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const find = () => view.nearest(timestamp, url, signal, use);
  const capture = await find();
  if (capture === undefined) return undefined;
  const missing = await view.missingStreams(capture, timestamp, signal);
  if (missing !== undefined) {
    const again = await find();
    return again === undefined || missing.length === 0
      ? again
      : { ...again, missingStreams: missing, variant: "other" };
  }
  const echoes = url === requestedUrl ? [] : echoesOf(requestedUrl, url);
  if (echoes.length === 0) return capture;
  return { ...capture, echoes, variant: echoes.some(({ isInferred }) => isInferred) ? "other" : capture.variant };
}

/** The same for a request with any method, whose body is part of what identifies the response. */
export async function findResponse(
  pages: Pick<PageService, "requestUrl">,
  view: ViewReader,
  wanted: WantedCapture & { readonly sent: PageRequest },
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { sent, use } = wanted;
  const url = pages.requestUrl(wanted.url, sent);
  const found = await findRequestedCapture(view, { ...wanted, url }, signal);
  // Some tools store responses without their requests. Only a request without a body cannot have meant another one.
  const mayLackRequest = use === "resource" && url !== wanted.url && (sent.body?.length ?? 0) === 0;
  return found ?? (mayLackRequest ? findRequestedCapture(view, wanted, signal) : undefined);
}

/** What the archive's own browsers learn of a look-up. */
export function outcomeOf(found: RawCapture | undefined) {
  return { status: found?.status, insteadOf: found?.insteadOf };
}

/** The parts of a request that {@link findResponse} needs. Its route must take bodies as buffers. */
export function sentIn({ method, headers, body }: FastifyRequest): PageRequest {
  return { method, contentType: headers["content-type"], body: body instanceof Uint8Array ? body : undefined };
}

/** Looks up the URL of a page, and then the static file at its path. */
async function findPage<T extends RawCapture>(
  find: Find<T>,
  view: CdxView,
  url: string,
  signal: AbortSignal,
): Promise<T | undefined> {
  const exact = await find(url);
  const path = exact === undefined ? staticPageUrl(url) : undefined;
  if (path === undefined) return exact;
  const file = await find(path);
  if (file === undefined) return undefined;
  let isShown = false;
  try {
    isShown = isStaticPage(file, url) && !(await readsQuery(view, file, signal));
    return isShown ? file : undefined;
  } finally {
    if (!isShown) await file[Symbol.asyncDispose]();
  }
}

/** Compares a page with the captures of its path that have a query. */
async function readsQuery(view: CdxView, page: Wanted, signal: AbortSignal): Promise<boolean> {
  const { url, timestamp } = page;
  const list = async (query: Omit<CaptureQuery, "fields">) => {
    const fields = { fields: "urlkey,digest", limit: MAX_SAMPLES };
    return (await allCaptures(view, { ...query, ...fields }, signal)) as unknown as readonly ListedResponse[];
  };
  const [plain, others] = await Promise.all([
    list({ url, matchType: "exact", from: timestamp, to: timestamp }),
    list({ url: `${url}?*`, ...timesOfSameFile(timestamp) }),
  ]);
  return variesWithQuery(plain, others);
}

/** Looks up the URL of a resource, and then its equivalents. */
export async function findResource<T>(
  find: Find<T>,
  view: CdxView,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<T | undefined> {
  const findOther = (url: string | undefined) => (url === undefined ? undefined : find(url));
  return (
    (await find(wanted.url)) ??
    (await findOther(await recordedEquivalent(view, wanted, signal))) ??
    findOther(plainUrl(wanted.url))
  );
}

/** The equivalent URL whose capture is nearest in time. */
async function recordedEquivalent(
  view: CdxView,
  { url, timestamp }: Wanted,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (!mayBeVolatile(url)) return undefined;
  const wantedSeconds = epochSecondsOf(earliestTimestamp(timestamp));
  let best: { readonly url: string; readonly distance: number } | undefined;
  for (const recorded of await equivalentsAmong(url, capturesOfPath(view, url, signal))) {
    const distance = Math.abs(epochSecondsOf(recorded.timestamp) - wantedSeconds);
    if (best === undefined || distance < best.distance) best = { url: recorded.url, distance };
  }
  return best?.url;
}

/** The captures of the same path with any query, as far as they may be compared with the URL. */
async function* capturesOfPath(view: CdxView, url: string, signal: AbortSignal): AsyncGenerator<Wanted, void> {
  const path = url.slice(0, url.indexOf("?"));
  const listed = { url: `${path}?*`, fields: "urlkey,timestamp", limit: MAX_CANDIDATES };
  let characters = 0;
  for await (const part of capturesOf(view, listed, signal)) {
    for (const row of part) {
      const { urlkey } = row as unknown as { readonly urlkey: string };
      characters += urlkey.length + path.length;
      if (characters > MAX_TOTAL_CHARS) return;
      const mark = urlkey.indexOf("?");
      if (mark !== -1) yield { url: path + urlkey.slice(mark), timestamp: row.timestamp };
    }
  }
}
