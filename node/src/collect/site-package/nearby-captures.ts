/** Lists the captures that a crawler wrote around some pages of a file, without reading the rest of a large file. */
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";

/** Rows are read in blocks of this many. */
const BLOCK = 100;
/** Blocks around that of a page. Several tabs write into one file, and few pages make more than 200 requests. */
const BEFORE = 3;
const AFTER = 10;
/** Browsers have long left a page by then. Files that were merged have captures of different years side by side. */
const NEAR_SECONDS = 3_600;
/** Fewer bytes between two captures are only the end of a record. */
const MIN_RECORD_BYTES = 16;

export interface NearbyCapture {
  readonly capture: StoredCapture;
  /** False if it lies directly between two other captures. */
  readonly mayHaveRequest: boolean;
}

/** In the order of the file. @param pages - of this file */
export async function nearbyCaptures(
  index: Pick<CaptureIndex, "read">,
  file: { readonly collection: string; readonly hash: string },
  pages: readonly StoredCapture[],
  signal: AbortSignal,
): Promise<readonly NearbyCapture[]> {
  const blob = await index.read("blob", file, signal);
  if (blob === undefined) return [];
  const read = (block: number, limit: number) =>
    index.read("blobCaptures", { sequence: blob.sequence, skip: block * BLOCK, limit }, signal);
  const count = Math.ceil(blob.captures / BLOCK);
  const starts = new Map<number, number>();
  const blocks = new Set<number>();
  for (const { place } of pages) {
    let low = 0;
    for (let high = count - 1; low < high;) {
      const middle = Math.ceil((low + high) / 2);
      const start = starts.get(middle) ?? (await read(middle, 1))[0]?.place.offset ?? 0;
      starts.set(middle, start);
      if (start <= place.offset) low = middle;
      else high = middle - 1;
    }
    for (let block = Math.max(0, low - BEFORE); block <= low + AFTER && block < count; block++) blocks.add(block);
  }
  const rows: StoredCapture[] = [];
  for (const block of [...blocks].sort((a, b) => a - b)) rows.push(...(await read(block, BLOCK)));
  const hourOf = ({ timestamp }: StoredCapture) => Math.floor(epochSecondsOf(timestamp) / NEAR_SECONDS);
  const hours = new Set(pages.flatMap((page) => [-1, 0, 1].map((step) => hourOf(page) + step)));
  const hasRoom = (first?: StoredCapture, next?: StoredCapture): boolean =>
    !first || !next || next.place.offset - first.place.offset - first.place.length >= MIN_RECORD_BYTES;
  return rows
    .map((capture, at) => ({
      capture,
      mayHaveRequest: hasRoom(rows[at - 1], capture) || hasRoom(capture, rows[at + 1]),
    }))
    .filter(({ capture }) => hours.has(hourOf(capture)));
}
