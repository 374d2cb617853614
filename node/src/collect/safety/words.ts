/** Splits labels and parts of URLs into words. Pure. */

/** Lower case, with single spaces, also within `camelCase`. */
export const wordsOf = (text: string): string =>
  text
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .replace(/[^\p{L}]+/gu, " ")
    .toLowerCase()
    .trim();

/** A group of a regular expression that matches any item of a list with commas. */
export const oneOf = (list: string): string => `(?:${list.trim().replace(/\s*,\s*/g, "|")})`;

/** Matches whole words of such a list, or with `\S*` their beginnings. */
export const anyOf = (words: string): RegExp => new RegExp(`(?:^| )${oneOf(words)}(?= |$)`, "u");

/** Unlike `decodeURIComponent`, it accepts malformed escapes. */
export const decodedPath = (path: string): string =>
  new URLSearchParams(`path=${path.replaceAll("&", " ")}`).get("path") ?? "";
