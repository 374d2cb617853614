/** Converts a host name to punycode. The result is part of stored keys and of takedowns, so it must not change with Node. */
import { domainToASCII, domainToUnicode } from "node:url";

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;
const DOTS = /[.\u3002\uff0e\uff61]/;

const isRightToLeft = (label: string): boolean => RIGHT_TO_LEFT.test(domainToUnicode(label) || label);

/**
 * Like `domainToASCII`, which refuses a right-to-left label next to one such as `24` or `_a`. Archived names have those.
 *
 * @returns an empty string for an invalid name
 */
export function asciiHost(host: string): string {
  const whole = domainToASCII(host);
  if (whole !== "") return whole;
  const labels = host.split(DOTS);
  if (!labels.some(isRightToLeft)) return "";
  // The other labels are checked as one name, with a placeholder for each right-to-left label.
  const others = domainToASCII(labels.map((label) => (isRightToLeft(label) ? "a" : label)).join(".")).split(".");
  const ascii = labels.map((label, at) => (isRightToLeft(label) ? domainToASCII(label) : (others[at] ?? "")));
  return ascii.some((label, at) => label === "" && labels[at] !== "") ? "" : ascii.join(".");
}
