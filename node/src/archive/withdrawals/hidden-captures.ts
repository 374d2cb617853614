/** Determines which captures of a collection are hidden because their URL was withdrawn. Pure. */

import { readingsOf } from "../../contract/input/typed-address.ts";
import {
  type AddressInTime,
  firstMoment,
  hiddenPeriod,
  isPrefix,
  lastMoment,
  withdrawnSite,
} from "../../model/takedowns/address-in-time.ts";
import type { PageCapture } from "../captures/attached-records.ts";
import { surt } from "../captures/surt.ts";
import { withPlainKey } from "../captures/tracking-parameters.ts";
import { excludedPrefixes } from "../catalog/exclusion.ts";
import { commonLength, type KeyRange, KeyRanges, keysBeginning, keysOfPage, onlyKey } from "../catalog/key-ranges.ts";

/** Captures in a range of keys and times. */
export interface HiddenCaptures {
  readonly keyFrom: string;
  /** Exclusive. */
  readonly keyTo: string;
  /** 14 digits, both inclusive. */
  readonly timeFrom: string;
  readonly timeTo: string;
}

/** Something that hides captures: the rules of a collection, or its withdrawn pages. */
export interface Hiding {
  /** @param timestamp - absent: whether any capture of the address is hidden */
  readonly hides: (urlkey: string, timestamp: string | undefined) => boolean;
  /**
   * The same as data, for the indexes, which must add the keys with tracking parameters (`tracked-keys.ts`). It is the same
   * array until something changes.
   */
  readonly ranges: () => readonly HiddenCaptures[];
  /** Of withdrawn pages: without those that the sources of copies withhold. */
  readonly own?: Hiding;
}

export const ALL_TIMES = { timeFrom: "0".repeat(14), timeTo: "9".repeat(14) } as const;

/**
 * @param withdrawn - without an `addressProblem`
 * @param keysOfPrefix - default: all keys that begin with it
 */
export function hiddenCaptures(
  withdrawn: AddressInTime,
  keysOfPrefix: (prefix: string) => KeyRange | readonly KeyRange[] = keysBeginning,
): readonly HiddenCaptures[] {
  const { address } = withdrawn;
  const { from = "", to = "" } = hiddenPeriod(withdrawn);
  const readings = readingsOf(address);
  const prefixes = new Set(readings.filter(isPrefix).flatMap(excludedPrefixes));
  const pages = new Set(readings.filter((one) => !isPrefix(one)).map((one) => surt(one)));
  const keysBelow = (prefix: string) =>
    withdrawnSite(address) === undefined ? keysOfPrefix(prefix) : keysOfSite(prefix);
  const ranges = [...[...prefixes].flatMap(keysBelow), ...[...pages].flatMap((key) => keysOfPage(key))];
  return ranges.map((keys) => ({ ...keys, timeFrom: firstMoment(from), timeTo: lastMoment(to) }));
}

function keysOfSite(key: string): readonly KeyRange[] {
  const hasQuery = key.includes("?");
  if (!hasQuery && key.endsWith("/")) return [keysBeginning(key)];
  const separators = hasQuery ? ["&"] : ["/", "?"];
  // The further keys of a page have a query, and would be counted twice.
  return [...keysOfPage(key).slice(0, 1), ...separators.map((separator) => keysBeginning(key + separator))];
}

export const rangeOf = ({ urlkey, timestamp }: PageCapture): HiddenCaptures => ({
  ...onlyKey(urlkey),
  timeFrom: timestamp,
  timeTo: timestamp,
});

export function hidingOf(ranges: readonly HiddenCaptures[]): Hiding {
  const containing = rangeFinder(ranges);
  return {
    hides: (urlkey, timestamp) => coversTime(withPlainKey(urlkey).flatMap(containing), timestamp),
    ranges: () => ranges,
  };
}

/** Finds the ranges that contain a key. Unlike `KeyRanges`, it also takes the gaps between the addresses of an allow list. */
export function rangeFinder(ranges: readonly HiddenCaptures[]): (key: string) => readonly HiddenCaptures[] {
  const { prefixes = [], gaps = [] } = Object.groupBy(ranges, ({ keyFrom, keyTo }) =>
    keyTo.startsWith(keyFrom) ? "prefixes" : "gaps",
  );
  const index = new KeyRanges(prefixes);
  // All keys of a gap begin with what its two bounds have in common.
  const around = new KeyRanges(
    gaps.map((gap) => ({ gap, keyFrom: gap.keyFrom.slice(0, commonLength(gap.keyFrom, gap.keyTo)), keyTo: gap.keyTo })),
  );
  return (key) => [
    ...index.containing(key),
    ...around.containing(key).flatMap(({ gap }) => (key >= gap.keyFrom ? gap : [])),
  ];
}

/** @param timestamp - absent: any time */
export function coversTime(ranges: readonly HiddenCaptures[], timestamp: string | undefined): boolean {
  return ranges.some(
    ({ timeFrom, timeTo }) => timestamp === undefined || (timestamp >= timeFrom && timestamp <= timeTo),
  );
}
