/** Finds the start page that a collection had before a site's first run, so that this run can already notice a takeover. */
import type { RawCaptureService } from "../../archive/services/raw-capture-service.ts";
import { localView } from "../../archive/services/view.ts";
import { isInSite } from "../../contract/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../contract/site-record.ts";
import { epochSecondsOf, timestampOf } from "../../contract/timestamp.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { PageBody } from "../crawl/run/crawl-calls.ts";

const READ_MS = 5_000;

/** @returns `undefined` if the last capture of the start URL is no page, is hidden, or cannot be read */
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
    // Loaded on demand, with the parsers that it needs.
    const { textBodyOf } = await import("../../replay/texts/text-body.ts");
    const page = (await textBodyOf(found, found.url))?.input;
    if (page === undefined || !page.mime.includes("html")) return undefined;
    const { url, contentType = "", body } = page;
    return { url, contentType, body, capturedMs: epochSecondsOf(found.timestamp) * 1_000 };
  } catch {
    // A capture that cannot be read must not keep the site from being crawled. The reader has already reported any damage.
    signal.throwIfAborted();
    return undefined;
  }
}
