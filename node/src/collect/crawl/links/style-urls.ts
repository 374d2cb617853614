/** Finds the URLs in CSS, whether or not a rule applies to the page. Pure. */
import { MAX_LINKS } from "./link-set.ts";

// NOTE: this runs on megabytes of untrusted input. Each token ends at the end of the text at the latest, so that no
// match fails after a long scan.
const STRING = String.raw`"([^"\\\n]*(?:\\[\s\S][^"\\\n]*){0,2048})"?|'([^'\\\n]*(?:\\[\s\S][^'\\\n]*){0,2048})'?`;
const BARE_URL = String.raw`url\(\s*([^\s"'()\\]*(?:\\(?:[\da-f]{1,6}\s?|[\s\S])[^\s"'()\\]*){0,2048})`;
const TOKEN = new RegExp(
  String.raw`/\*[\s\S]*?(?:\*/|$)|@namespace[^;]*|@import|${STRING}|${BARE_URL}|image-set\(|\\[\s\S]|[()]`,
  "gi",
);
const ESCAPE = /\\(?:([\da-f]{1,6})\s?|\n|([\s\S]))/gi;
const MAX_CODE_POINT = 0x10ffff;

/** @returns them as written, at most `MAX_LINKS` */
export function styleUrls(css: string): readonly string[] {
  // Most elements have no style, and most styles no URL.
  if (!/url\(|@import|image-set\(/i.test(css)) return [];
  const urls: string[] = [];
  /** For each open parenthesis, whether its strings are URLs. */
  const open: boolean[] = [];
  let isImport = false;
  for (const match of css.matchAll(TOKEN)) {
    const [token] = match;
    if (urls.length >= MAX_LINKS) break;
    if (token.startsWith("/*")) continue;
    const url = addressIn(match, isImport || open.at(-1) === true);
    if (url !== undefined) urls.push(url);
    track(open, token);
    isImport = /^@import/i.test(token);
  }
  return urls;
}

function addressIn([, double, single, bare]: RegExpExecArray, isStringUrl: boolean): string | undefined {
  const url = bare ?? (isStringUrl ? (double ?? single) : undefined);
  return url === undefined || /^(?:$|data:|#)/i.test(url) ? undefined : unescaped(url);
}

function track(open: boolean[], token: string): void {
  if (token === ")") open.pop();
  else if (/^(?:url|image-set)?\(/i.test(token)) open.push(token !== "(");
}

const unescaped = (text: string): string =>
  text.replace(ESCAPE, (_escape, hex: string | undefined, plain: string | undefined) =>
    hex === undefined ? (plain ?? "") : String.fromCodePoint(Math.min(Number.parseInt(hex, 16), MAX_CODE_POINT)),
  );
