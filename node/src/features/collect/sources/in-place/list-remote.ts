/** Lists the objects of a bucket, or asks for the versions of files at URLs. */

import type { Downloads } from "../../../../archive/locations/download.ts";
import { SourceError } from "../../../../archive/locations/errors.ts";
import { IN_RECYCLE_BIN, isIgnored, isUrlInRecycleBin } from "../../../../archive/locations/ignored-paths.ts";
import type { Site } from "../../../../archive/locations/in-place/place.ts";
import {
  openDownloads,
  openSourceBucket,
  readUrlRange,
} from "../../../../archive/locations/in-place/remote-readers.ts";
import { messageOf } from "../../../../contract/coded-error.ts";
import { readUrlFields, SKIP_REASONS } from "../../../../platform/url-lists/url-list.ts";
import { isArchiveFile, SETTLED_MS } from "../source-file.ts";
import type { Listed } from "./listing.ts";

/** S3 derives such an ETag from the content. Other ETags may be equal for different objects. */
const OF_CONTENT = /^"(?!0{32})[0-9a-f]{32}(?:-\d+)?"$/;
const URL_MS = 30_000;
const GONE: readonly number[] = [404, 410];

/** @throws {BucketError} {PeerError} */
export async function* listRemote(
  from: Exclude<Site["from"], { readonly folder: string }>,
  allowance: Site["allowance"],
): AsyncGenerator<Listed, void> {
  if ("urls" in from) return yield* listUrls(from.urls, allowance);
  await using bucket = await openSourceBucket(from, allowance);
  // The caller ends the thread to cancel a listing.
  for await (const { key, sizeBytes, etag } of bucket.list("", new AbortController().signal)) {
    if (sizeBytes === 0 || !isArchiveFile(key) || isIgnored(key)) continue;
    const identity = OF_CONTENT.test(etag) ? etag : null;
    yield { folder: "", name: key, size: sizeBytes, version: etag, identity, isGrowing: false };
  }
}

async function* listUrls(written: readonly string[], allowance: Site["allowance"]): AsyncGenerator<Listed, void> {
  const { urls, skipped } = readUrlFields(written);
  for (const { text, reason } of skipped) yield { skipped: text, reason: SKIP_REASONS[reason] };
  const all = urls.map(({ url }) => url);
  await using downloads = openDownloads(all, allowance);
  for (let at = 0; at < all.length; at += 4)
    yield* await Promise.all(all.slice(at, at + 4).map((url) => look(downloads, url)));
}

async function look(downloads: Downloads, url: string): Promise<Listed> {
  if (isUrlInRecycleBin(url)) return { skipped: url, reason: IN_RECYCLE_BIN, isGone: true };
  try {
    const { size, version, ageMs } = await readUrlRange(
      downloads,
      url,
      { start: 0, end: 0 },
      AbortSignal.timeout(URL_MS),
    );
    return { folder: "", name: url, size, version, identity: null, isGrowing: Math.abs(ageMs) < SETTLED_MS };
  } catch (error) {
    const isGone = error instanceof SourceError && error.code === "REFUSED" && GONE.includes(error.details.status);
    return { skipped: url, reason: messageOf(error).replace(`${url} `, ""), isGone };
  }
}
