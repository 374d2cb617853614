/** Finds and reads the screenshot that a crawler took of a capture: this archive's own crawler, or Browsertrix. */

import type { ArchiveServices, ListedCapture } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { ruleSetOf } from "../../../archive/catalog/rule-set.ts";
import { localView } from "../../../archive/services/view.ts";
import { epochSecondsOf } from "../../../model/captures/timestamp.ts";
import { MAX_SCREENSHOT_DELAY_SECONDS } from "../../collect/checks/page-ref.ts";
import type { Restrictions } from "./restriction-stamp.ts";

export type ScreenshotServices = Pick<ArchiveServices, "captures" | "captureLists" | "withdrawals" | "withdrawnPages">;

/** Both show the top of the page. The first is smaller. */
const KINDS = ["thumbnail", "view"] as const;
const LISTED = 50;
const MAX_RECORD_BYTES = 16 * 1024 ** 2;
const MAX_RESOURCES = 2_000;

/** @returns the first screenshot after the capture, unless it may be that of a later one with other content */
export async function screenshotOf(
  services: ScreenshotServices,
  page: ListedCapture,
  signal: AbortSignal,
): Promise<ListedCapture | undefined> {
  for (const kind of KINDS) {
    const screenshot = await noteOn(services, page, kind, signal);
    if (screenshot === undefined) continue;
    const listing = { from: page.timestamp, limit: LISTED };
    const since = await services.captureLists.list(localView(page.collection), page.url, listing, signal);
    const before = since.filter(({ timestamp }) => timestamp <= screenshot.timestamp);
    const hasOther = before.some(({ url, digest }) => url === page.url && digest !== page.digest);
    return hasOther || before.length === LISTED ? undefined : screenshot;
  }
  return undefined;
}

/** @returns `undefined` if it is too large, or may show something that the collection hides */
export async function readScreenshot(
  services: ScreenshotServices,
  shown: { readonly page: ListedCapture; readonly screenshot: ListedCapture; readonly restrictions: Restrictions },
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  const { page, screenshot, restrictions } = shown;
  if (restrictions.hidesOlder) {
    const urls = await resourcesOf(services, page, signal);
    if (urls === undefined) return undefined;
    const rules = ruleSetOf(restrictions.collection, new Date());
    const withdrawn = services.withdrawnPages.hiddenIn(restrictions.collection.name);
    // A crawl fetches a resource once for all its pages, so the time of its capture is not known.
    const isHidden = (key: string) => rules.excludes(key, undefined) || withdrawn?.hides(key, undefined) === true;
    for (const url of urls) {
      const isWithdrawn = (await services.withdrawals.ofUrl([page.collection], url, signal)) !== undefined;
      if (isWithdrawn || (url !== page.url && isHidden(surt(url)))) return undefined;
    }
  }
  return bodyOf(services, screenshot, signal);
}

/** The URLs that the crawler's browser loaded for the page; `undefined` if they are not known. */
async function resourcesOf(
  services: ScreenshotServices,
  page: ListedCapture,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  const record = await noteOn(services, page, "pageinfo", signal);
  const body = record && (await bodyOf(services, record, signal));
  try {
    const urls = Object.keys((JSON.parse(String(body)) as { readonly urls: object }).urls);
    return urls.length > MAX_RESOURCES ? undefined : urls;
  } catch {
    return undefined;
  }
}

/** The first record of a kind that a crawler wrote about the page, soon after its capture. */
async function noteOn(
  { captureLists }: ScreenshotServices,
  { collection, url, timestamp }: ListedCapture,
  kind: string,
  signal: AbortSignal,
): Promise<ListedCapture | undefined> {
  const name = `urn:${kind}:${url}`;
  const listed = await captureLists.list(localView(collection), name, { from: timestamp, limit: LISTED }, signal);
  // Other routes of an application, and other spellings, have the same key.
  const found = listed.find((one) => one.url === name);
  const delaySeconds = found ? epochSecondsOf(found.timestamp) - epochSecondsOf(timestamp) : Number.POSITIVE_INFINITY;
  return found && delaySeconds <= MAX_SCREENSHOT_DELAY_SECONDS ? { ...found, collection } : undefined;
}

async function bodyOf(
  { captures }: ScreenshotServices,
  { collection, url, timestamp }: ListedCapture,
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  await using record = await captures.nearest(localView(collection), timestamp, url, signal, "record");
  if (record?.url !== url || record.timestamp !== timestamp) return undefined;
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of record.body) {
    sizeBytes += chunk.length;
    if (sizeBytes > MAX_RECORD_BYTES) return undefined;
    chunks.push(Buffer.from(chunk));
  }
  return Buffer.concat(chunks);
}
