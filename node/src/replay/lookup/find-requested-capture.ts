/** Finds the capture for a request of a browser, in every replay mode. */

import { surt } from "../../archive/captures/surt.ts";
import type { ViewReader } from "../../archive/reader.ts";
import type { PageRequest, PageService } from "../../archive/services/page-service.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { differencesFrom, withRules } from "./equivalent-urls.ts";
import { urlsToTry, type WantedUrl } from "./url-lookup.ts";

interface WantedCapture extends WantedUrl {
  /** The header of the browser's request. A page does not depend on it. */
  readonly accept?: string | undefined;
}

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
  const others = trusted.inPlaceOf(wanted.url);
  for await (const url of urlsToTry(others, wanted, signal)) {
    const found = await (url === wanted.url
      ? open(trusted, wanted, signal)
      : openSubstitute(others, url, wanted, signal));
    if (found !== undefined) return found;
  }
  return hasOthers ? view.nearest(timestamp, wanted.url, signal, use) : undefined;
}

async function open(
  view: ViewReader,
  { url, timestamp, use }: WantedUrl,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const find = () => view.nearest(timestamp, url, signal, use);
  const capture = await find();
  if (capture === undefined || use === "page") return capture;
  const missing = await view.missingStreams(capture, timestamp, signal);
  if (missing === undefined) return capture;
  const again = await find();
  return again === undefined || missing.length === 0 ? again : { ...again, missingStreams: missing, variant: "other" };
}

/** Opens a URL in place of the requested one, and notes what must change for the capture to answer that request. */
async function openSubstitute(
  view: ViewReader,
  url: string,
  wanted: WantedUrl,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const capture = await open(view, { ...wanted, url }, signal);
  if (capture === undefined || redirectsTo(capture, wanted.url)) {
    await capture?.[Symbol.asyncDispose]();
    return undefined;
  }
  // The toolbar and the notice of a page compare the two URLs.
  if (wanted.use === "page") return capture;
  const { echoes, isReported } = differencesFrom(withRules(wanted.url, wanted.use), url);
  return { ...capture, ...(echoes.length > 0 && { echoes }), ...(isReported && { variant: "other" }) };
}

function redirectsTo({ url, status, headers }: RawCapture, requested: string): boolean {
  const location = status >= 300 && status < 400 ? fieldOf(headers, "location") : undefined;
  const target = location === undefined ? undefined : URL.parse(location, url)?.href;
  return target !== undefined && surt(target) === surt(requested);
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

interface ReceivedRequest {
  readonly method: string;
  readonly headers: { readonly "content-type"?: string | undefined };
  readonly body: unknown;
}

/** The parts of a request that {@link findResponse} needs. Its route must take bodies as buffers. */
export function sentIn({ method, headers, body }: ReceivedRequest): PageRequest {
  return { method, contentType: headers["content-type"], body: body instanceof Uint8Array ? body : undefined };
}
