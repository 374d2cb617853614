/**
 * Finds a capture of a site's start page from before the site's first crawl, for example in an uploaded file. By comparing with
 * it, even the first crawl can notice that other content has replaced the site, as after the sale of its domain.
 */
import type { RawCaptureService } from "../../archive/services/raw-capture-service.ts";
import { localView } from "../../archive/services/view.ts";
import { isInSite } from "../../contract/collections/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../contract/collections/site-record.ts";
import { epochSecondsOf, timestampOf } from "../../model/captures/timestamp.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { PageBody } from "../crawl/run/crawl-calls.ts";

const READ_MS = 5_000;

/**
 * Reads the newest visible capture of the site's start URL.
 *
 * @returns `undefined` if there is none, if it is not an HTML page of the site with status 200, or if it cannot be read
 */
export async function earlierPage(
  captures: RawCaptureService,
  record: SiteRecord,
  nowMs: number,
  signal: AbortSignal,
): Promise<(PageBody & { readonly capturedMs: number }) | undefined> {
  const limit = anySignal([signal, AbortSignal.timeout(READ_MS)]);
  const view = localView(record.collection);
  try {
    await using found = await captures.nearest(view, timestampOf(new Date(nowMs)), startUrlOf(record), limit);
    if (found?.status !== 200 || !isInSite(record, found.url)) return undefined;
    // This module is imported only here, so that its parsers are not loaded when the node starts.
    const { textBodyOf } = await import("../../replay/texts/text-body.ts");
    const page = (await textBodyOf(found, found.url))?.input;
    if (page === undefined || !page.mime.includes("html")) return undefined;
    const { url, contentType = "", body } = page;
    return { url, contentType, body, capturedMs: epochSecondsOf(found.timestamp) * 1_000 };
  } catch {
    // A capture that cannot be read must not keep the site from being crawled. `captures` has already reported any damage.
    signal.throwIfAborted();
    return undefined;
  }
}
