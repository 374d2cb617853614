/**
 * Divides a new file into one with the records of hidden pages, and one with all others. Only custodians get a file with a
 * hidden page, so one such page would keep a whole crawl from the other holders. Runs in a thread that parses files.
 */
import { placeKey } from "../captures/record-place.ts";
import { recordsIn, recordsOf, writeWithout } from "../erasure/rewrite-file.ts";
import { openFileSource } from "../warc/index.ts";
import type { HiddenCaptures } from "./hidden-captures.ts";

export interface Separation {
  readonly path: string;
  readonly ranges: readonly HiddenCaptures[];
  /** Where the two parts are written. */
  readonly shown: string;
  readonly hidden: string;
}

/** The same file and ranges always give the same bytes. @returns false if a part would have no page, so that none was written */
export async function separateHidden({ path, ranges, shown, hidden }: Separation): Promise<boolean> {
  await using source = await openFileSource(path);
  const hiddenKeys = await recordsIn(source, ranges);
  if (hiddenKeys.size === 0) return false;
  const shownKeys = new Set<string>();
  let hasShown = false;
  for await (const { place, type } of recordsOf(source)) {
    if (hiddenKeys.has(placeKey(place))) continue;
    shownKeys.add(placeKey(place));
    hasShown ||= type !== "warcinfo";
  }
  if (!hasShown) return false;
  await writeWithout(source, hiddenKeys, shown);
  await writeWithout(source, shownKeys, hidden);
  return true;
}
