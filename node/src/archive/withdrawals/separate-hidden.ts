/**
 * Divides a new file into one with the records of hidden pages, and one with all others. Only custodians get a file with a
 * hidden page, so one such page would keep a whole crawl from the other holders. Runs in a thread that parses files.
 */
import { placeKey } from "../captures/record-place.ts";
import { writeWithout } from "../erasure/rewrite-file.ts";
import { survey } from "../erasure/survey.ts";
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
  const { records, ofPages } = await survey(source, ranges);
  const others = records.filter((record) => !ofPages.has(placeKey(record)));
  if (ofPages.size === 0 || others.every(({ isInfo }) => isInfo)) return false;
  await writeWithout(source, records, new Set(ofPages.keys()), shown);
  await writeWithout(source, records, new Set(others.map(placeKey)), hidden);
  return true;
}
