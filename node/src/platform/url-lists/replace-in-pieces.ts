/** Replaces in texts of any length. Pure. */

const MATCHES_AT_ONCE = 10_000;

/**
 * Like `String.replace`, which keeps about 50 bytes for each match: too much for a text that has millions.
 *
 * @param pattern - with the flag `g`
 */
export function replacedInPieces(text: string, pattern: RegExp, replace: (match: RegExpExecArray) => string): string {
  if (text.search(pattern) === -1) return text;
  const joined: string[] = [];
  const parts: string[] = [];
  let from = 0;
  for (const match of text.matchAll(pattern)) {
    parts.push(text.slice(from, match.index), replace(match));
    from = match.index + match[0].length;
    if (parts.length >= 2 * MATCHES_AT_ONCE) joined.push(parts.splice(0).join(""));
  }
  return [...joined, parts.join(""), text.slice(from)].join("");
}
