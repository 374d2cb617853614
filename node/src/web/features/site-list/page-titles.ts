/** Reads the titles of a site's main pages from their captures. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { SitePage } from "../../../archive/services/site-list.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";

type Services = Pick<ArchiveServices, "captures" | "pages">;

/** They are parsed on the main thread. */
const START_BYTES = 16 * 1024;
/** A slow bucket must not hold up the page. */
const WAIT_MS = 1_000;

/** @returns an empty string for each page whose title cannot be read in time */
export function pageTitles(services: Services, collection: string, pages: readonly SitePage[]): Promise<string[]> {
  const signal = AbortSignal.timeout(WAIT_MS);
  const read = (page: SitePage) => titleOf(services, collection, page, signal).catch(() => "");
  return Promise.all(pages.map(async (page) => (await untilAborted(read(page), signal)) ?? ""));
}

async function titleOf(services: Services, collection: string, page: SitePage, signal: AbortSignal): Promise<string> {
  await using capture = await services.captures.nearest(collection, page.timestamp, page.url, signal);
  if (capture === undefined) return "";
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of capture.body) {
    parts.push(Buffer.from(part.subarray(0, START_BYTES - length)));
    length += part.length;
    if (length >= START_BYTES) break;
  }
  return await services.pages.title(capture.headers, Buffer.concat(parts));
}
