/** What the two protocols have in common: reading the index of an archive. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Asking } from "./archive-requests.ts";
import type { ListQuery, OtherCapture } from "./other-archive.ts";

export interface ArchiveIndex {
  /** In parts, which may have captures outside the query. @throws {OtherArchiveError} */
  list(query: ListQuery, asking: Asking): AsyncIterable<readonly OtherCapture[]>;
  /** A few captures around a time, in any order. Absent if the protocol cannot ask for that. */
  readonly near?: (url: string, timestamp: string, asking: Asking) => Promise<readonly OtherCapture[]>;
}

const PART_ITEMS = 1_000;

/** Converts the items of a long response in parts, between which other requests are served. */
export async function* inParts<T>(
  items: Iterable<T>,
  convert: (item: T) => OtherCapture | undefined,
): AsyncGenerator<readonly OtherCapture[], void> {
  let part: OtherCapture[] = [];
  let count = 0;
  for (const item of items) {
    const capture = convert(item);
    if (capture !== undefined) part.push(capture);
    count += 1;
    if (count % PART_ITEMS !== 0) continue;
    yield part;
    part = [];
    await nextTurn();
  }
  yield part;
}
