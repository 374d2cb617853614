/** Lists the captures that a crawler wrote shortly after some pages of a file, without reading the rest of a large file. */
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";

/** Captures after each page. Several tabs write into one file, and few pages make more than 200 requests. */
const FOLLOWING = 1_000;

/** Browsers have long left a page by then. Files that were merged have captures of different years side by side. */
const FOLLOWING_SECONDS = 3_600;

/** @param pages - of this file */
export async function* followingCaptures(
  index: Pick<CaptureIndex, "read">,
  file: { readonly collection: string; readonly hash: string },
  pages: readonly StoredCapture[],
  signal: AbortSignal,
): AsyncGenerator<StoredCapture, void> {
  const blob = await index.read("blob", file, signal);
  if (blob === undefined) return;
  const read = (skip: number, limit: number) =>
    index.read("blobCaptures", { sequence: blob.sequence, skip, limit }, signal);
  /** The rows before this one have been listed. */
  let done = 0;
  let low = 0;
  const hourOf = ({ timestamp }: StoredCapture) => Math.floor(epochSecondsOf(timestamp) / FOLLOWING_SECONDS);
  const hours = new Set(pages.flatMap((page) => [hourOf(page), hourOf(page) + 1]));
  for (const offset of pages.map(({ place }) => place.offset).sort((a, b) => a - b)) {
    for (let high = blob.captures; low < high && done < blob.captures;) {
      const middle = Math.floor((low + high) / 2);
      const [row] = await read(middle, 1);
      if (row !== undefined && row.place.offset < offset) low = middle + 1;
      else high = middle;
    }
    const start = Math.max(done, low);
    done = low + FOLLOWING;
    if (start < Math.min(done, blob.captures))
      yield* (await read(start, done - start)).filter((one) => hours.has(hourOf(one)));
  }
}
