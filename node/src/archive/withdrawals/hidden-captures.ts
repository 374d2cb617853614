/** Determines which captures of a collection are hidden because their URL was withdrawn. Pure. */
import { type AddressInTime, firstMoment, hiddenPeriod, isPrefix, lastMoment } from "../../contract/address-in-time.ts";
import { surt } from "../captures/surt.ts";
import { excludedPrefixes } from "../catalog/exclusion.ts";

/** Captures in a range of keys and times. */
export interface HiddenCaptures {
  readonly keyFrom: string;
  /** Exclusive. */
  readonly keyTo: string;
  /** 14 digits, both inclusive. */
  readonly timeFrom: string;
  readonly timeTo: string;
}

export const ALL_TIMES = { timeFrom: "0".repeat(14), timeTo: "9".repeat(14) } as const;

/** Appended to a prefix, sorts after all keys with that prefix, because keys contain only printable ASCII. */
const LAST = "\x7f";
/** Keys have no spaces, so the range from a key to the same key plus a space contains only that key. */
const NEXT = " ";

/** @param exclude - without an `exclusionProblem` */
export function excludedCaptures(exclude: readonly string[]): readonly HiddenCaptures[] {
  return beginningWith(exclude.flatMap(excludedPrefixes)).map((keys) => ({ ...keys, ...ALL_TIMES }));
}

/** @param withdrawn - without an `addressProblem` */
export function hiddenCaptures(withdrawn: AddressInTime): readonly HiddenCaptures[] {
  const { address } = withdrawn;
  const { from, to } = hiddenPeriod(withdrawn);
  const times = {
    timeFrom: from === undefined ? ALL_TIMES.timeFrom : firstMoment(from),
    timeTo: to === undefined ? ALL_TIMES.timeTo : lastMoment(to),
  };
  if (isPrefix(address)) return beginningWith(excludedPrefixes(address)).map((keys) => ({ ...keys, ...times }));
  const key = surt(address);
  // Responses to forms posted to the URL belong to its page. If the URL has a query, no range covers them all: see
  // `isVisible`.
  const forms = key.includes("?") ? [] : beginningWith([`${key}?__wb_method=`]);
  return [{ keyFrom: key, keyTo: `${key}${NEXT}` }, ...forms].map((keys) => ({ ...keys, ...times }));
}

function beginningWith(prefixes: readonly string[]): readonly Pick<HiddenCaptures, "keyFrom" | "keyTo">[] {
  return prefixes.map((prefix) => ({ keyFrom: prefix, keyTo: `${prefix}${LAST}` }));
}

/** @param timestamp - absent: whether any capture of the address is hidden */
export function isHidden(hidden: readonly HiddenCaptures[], urlkey: string, timestamp: string | undefined): boolean {
  return hidden.some(
    ({ keyFrom, keyTo, timeFrom, timeTo }) =>
      urlkey >= keyFrom &&
      urlkey < keyTo &&
      (timestamp === undefined || (timestamp >= timeFrom && timestamp <= timeTo)),
  );
}
