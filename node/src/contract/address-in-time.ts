/** The captures that a page withdrawal covers. */
import { exclusionProblem } from "./exclusions.ts";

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

/** 14 digits. */
export function firstMoment(digits: string): string {
  return digits.padEnd(14, "0");
}

/** 14 digits. */
export function lastMoment(digits: string): string {
  return digits.padEnd(14, "9");
}
