/** The captures that a page withdrawal covers. */

import { exclusionProblem } from "../../contract/collections/exclusions.ts";
import { type Bounds, parseDate } from "../../contract/input/date-input.ts";

const LEADING_YEAR = /^(?!\d{3,4}(?:199|20\d)\d$)(?:199|20\d)\d/;

/** A URL or URL prefix, and the time range of its captures. */
export interface AddressInTime {
  /** As the user entered it. A trailing `*` makes it a prefix; `*.example.org` is a host and its subdomains. */
  readonly address: string;
  /** 4 to 14 digits, both inclusive; absent: unbounded. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** Returns why the address cannot be withdrawn, or `undefined` if it can. */
export function addressProblem({ address, from, to }: AddressInTime): string | undefined {
  if (from !== undefined && to !== undefined && firstMoment(from) > lastMoment(to))
    return "the time range ends before it begins";
  if (isPrefix(address)) return exclusionProblem(address);
  const isAddress = /^[^\s]+$/.test(address) && URL.canParse(address.includes(":") ? address : `http://${address}`);
  return isAddress ? undefined : `${JSON.stringify(address.slice(0, 80))} is not a valid page address`;
}

/** Whether the address is a prefix. */
export function isPrefix(address: string): boolean {
  return address.endsWith("*") || /^(?:https?:\/\/)?\*\./i.test(address);
}

/**
 * The address that withdraws one site: `/club/`, but not `/club2`, which the usual prefix `/club/*` covers too. Released
 * replicas and mirrors ignore the scheme and read it as that usual prefix, so they never hide less.
 *
 * @param site - see `addressOfSite`
 */
export const siteWithdrawalAddress = (site: string): string =>
  `site://${site.replaceAll("*", "%2a")}${site.includes("/") ? "" : "/"}*`;

/** The site of a `siteWithdrawalAddress`; `undefined` for any other address. */
export const withdrawnSite = (address: string): string | undefined => /^site:\/\/(.+)\*$/.exec(address)?.[1];

/** 14 digits. */
export function firstMoment(digits: string): string {
  return digits.padEnd(14, "0");
}

/** 14 digits. */
export function lastMoment(digits: string): string {
  return digits.padEnd(14, "9");
}

/** Whether a date is impossible or ambiguous. Earlier releases stored such dates, and may send them in requests. */
export function hasInvalidDate({ from, to }: AddressInTime): boolean {
  return [from, to].some((digits) => digits !== undefined && "cause" in parseDate(digits));
}

/**
 * The period that a withdrawal hides. An invalid date covers everything that it can have meant: `201435` was typed as
 * 2014-3-5 and stands for its whole year. Without a plausible year, that end is open.
 */
export function hiddenPeriod(withdrawn: AddressInTime): Bounds {
  const period: { from?: string; to?: string } = {};
  for (const bound of ["from", "to"] as const) {
    const digits = withdrawn[bound] ?? "";
    // Digits that also end with a year, such as 20052014, may have the day first.
    const covering = "cause" in parseDate(digits) ? LEADING_YEAR.exec(digits)?.[0] : digits;
    if (covering !== undefined) period[bound] = covering;
  }
  return period;
}
