/** Relates the extra records that the crawler Brozzler writes, such as `screenshot:https://example.org/`, to hidden pages. Pure. */
import { withoutTracking } from "../captures/tracking-parameters.ts";
import { type HiddenCaptures, rangeFinder } from "../withdrawals/hidden-captures.ts";
import { keysOf } from "./access.ts";
import { onlyKey } from "./key-ranges.ts";

const NAMES = ["screenshot", "thumbnail", "youtube-dl"];

export const isDerivedKey = (key: string): boolean => NAMES.some((name) => key.startsWith(`${name}:http`));

/**
 * Selects the Brozzler records that belong to hidden pages. For each one, returns a range that covers only that record's URL
 * key (its normalised address), in the period in which its page is hidden.
 *
 * @param ranges - the hidden captures, as ranges of URL keys and times
 * @param keys - the URL keys of Brozzler's records, such as `screenshot:https://example.org/`
 */
export function derivedRanges(ranges: readonly HiddenCaptures[], keys: Iterable<string>): readonly HiddenCaptures[] {
  const containing = rangeFinder(ranges);
  const found: HiddenCaptures[] = [];
  for (const urlkey of keys) {
    const [page = ""] = keysOf({ urlkey });
    const hiding = new Set([...containing(page), ...containing(withoutTracking(page))]);
    for (const range of hiding) found.push({ ...range, ...onlyKey(urlkey) });
  }
  return found;
}
