/** Finds the web addresses in one line or cell, among quotes, bullets and remarks. Pure. */

import { routeOf } from "../../model/captures/page-route.ts";
import { publicSuffixes } from "../../protocol/public-suffixes.ts";

export interface ListedUrl {
  /** Normalised, without fragment unless that is a route. */
  readonly url: string;
  /** If false, `url` has `https`, and the site may support only `http`. */
  readonly hasScheme: boolean;
}

export type SkipReason =
  "header" | "no-url" | "not-web" | "password" | "too-long" | "ambiguous" | "column" | "binary" | "hidden" | "private";

export interface Refused {
  readonly text: string;
  readonly reason: SkipReason;
}

export type Found = ListedUrl | Refused;

export const isUrl = (found: Found): found is ListedUrl => "url" in found;

const MAX_URL_CHARS = 2_048;
/** Longer words are not examined, which bounds the time that the patterns below take. */
const MAX_WORD_CHARS = 2 * MAX_URL_CHARS;
/** The most words, list items and lines of one cell, as many as a campaign has seeds. Each takes many times its length in memory. */
const MAX_PARTS = 1_000_000;

/** Also with a slash or the colon missing, and after a scheme that a form had filled in. */
const SCHEME = /(?<![a-z\d])(?:https?:\/\/(?=https?:\/))?(https?)(?::[/\\]{1,3}|\/\/)/i;
const OTHER_SCHEME = /^(?:[a-z][a-z\d+-]*:\/\/|(?:mailto|tel|javascript|data|about|place|urn|file):\S)/i;
const HOST =
  /^(?:\/\/)?((?:[\p{L}\p{M}\p{N}_-]+\.)+\p{L}[\p{L}\p{M}\p{N}-]+|\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+\]|localhost|\p{L}[\w-]*(?=:\d))\.?(?::\d{1,5})?(?:[/?#]|$)/iu;
const FILE_NAME =
  /\.(?:pdf|docx?|xlsx?|pptx?|od[tsp]|rtf|txt|csv|xml|json|s?html?|php|aspx?|jpe?g|png|gif|mp[34]|zip)$/i;
const BULLET = /^(?:[-*+•·–—>,;|]+|\(?\d{1,6}[.):]?|\[[ x]?\]?|\])$/i;
const COMMENT = /^(?:#|\/\/$)/;
const CLOSERS: Readonly<Record<string, string>> = {
  '"': '"',
  "'": "'",
  "`": "`",
  "<": ">",
  ">": "<",
  "“": "”",
  "”": "”",
  "„": "“”",
  "‘": "’",
  "‚": "‘’",
  "«": "»",
  "»": "«",
};
/** Such as `https://example.org/a,Town hall` in a list that is not a table. */
const CELL_OR_PATH = /^https?:\/\/[^\s/]+\/[^\s?]*[,;]\p{L}[\p{L}-]* \p{L}/iu;
/** A password may contain delimiters. A port before one is not a password. */
const WITH_PASSWORD = /^https?:\/\/[^/?#:@,;|]+:(?!\d+[,;|])[^/?#@]*@/i;
/** Between addresses that no space separates. */
const BEFORE_NEXT_URL = /[,;|](?=["']?(?:https?:\/\/|www\.))|\](?=\(https?:)/i;

/** An address that is normalised, except perhaps for its scheme and the path `/`, and has no punctuation around it. */
const PLAIN = /^(?:https?:\/\/)?(?:[a-z\d][a-z\d-]{0,62}\.){1,8}[a-z]{2,24}(?:\/[\w\-./~%=&?+]{0,1500})?$/;
const NEEDS_PARSER = /xn--|\/\.|%2e|\.$/i;

/** Most lines of long lists are like this, and take a tenth of the time of others. */
function plainUrl(text: string): ListedUrl | undefined {
  if (!PLAIN.test(text) || NEEDS_PARSER.test(text)) return undefined;
  const hasScheme = text.includes(":");
  const hasPath = text.includes("/", hasScheme ? text.indexOf(":") + 3 : 0);
  return { url: `${hasScheme ? "" : "https://"}${text}${hasPath ? "" : "/"}`, hasScheme };
}

/** One address, taken literally. */
export const urlOf = (text: string): Found => plainUrl(text) ?? parsedUrl(text);

function parsedUrl(text: string): Found {
  if (text.length > MAX_WORD_CHARS) return { text, reason: "too-long" };
  const scheme = SCHEME.exec(text);
  const hasScheme = scheme?.index === 0;
  if (!hasScheme && !HOST.test(text)) return { text, reason: OTHER_SCHEME.test(text) ? "not-web" : "no-url" };
  const url = URL.parse(hasScheme ? `${scheme[1]}://${text.slice(scheme[0].length)}` : `https://${text}`);
  if (url === null || /[^\w.:[\]-]/.test(url.hostname)) return { text, reason: "no-url" };
  if (url.username !== "" || url.password !== "") return { text, reason: "password" };
  url.hash = routeOf(url.hash);
  return url.href.length > MAX_URL_CHARS ? { text, reason: "too-long" } : listed(url, hasScheme);
}

/** Nothing answers HTTPS on the port of HTTP. */
function listed({ href, port }: URL, hasScheme: boolean): ListedUrl {
  const isPlain = !hasScheme && port === "80";
  return isPlain ? { url: new URL(href.replace("https", "http")).href, hasScheme: true } : { url: href, hasScheme };
}

/** Whether a line or cell has too many parts to be split. */
export function isOverfull(text: string): boolean {
  if (text.length <= MAX_PARTS) return false;
  const separator = /[\s,;|\]][ \t]*/g;
  for (let parts = 0; separator.test(text); parts += 1) if (parts === MAX_PARTS) return true;
  return false;
}

/** Whether a cell begins with, or soon has, an address. It is for samples, and reads only the start. */
export const hasUrl = (cell: string, expectsUrl = false): boolean =>
  urlsIn(cell.slice(0, MAX_WORD_CHARS), expectsUrl).some(isUrl);

/**
 * @param expectsUrl - the text is meant to be an address, so its first word may be a host of a private network.
 * Elsewhere a name without a scheme needs a public suffix.
 */
export function urlsIn(text: string, expectsUrl: boolean): readonly Found[] {
  if (isOverfull(text)) return [{ text, reason: "too-long" }];
  const line = text.trim();
  const plain = plainUrl(line);
  if (plain !== undefined && (plain.hasScheme || (expectsUrl && !FILE_NAME.test(line)))) return [plain];
  const spaced = withSpaces(line);
  if (spaced !== undefined) return [spaced];
  if (line.length <= MAX_WORD_CHARS && CELL_OR_PATH.test(line)) return [{ text: line, reason: "ambiguous" }];
  return urlsInWords(line, expectsUrl);
}

function urlsInWords(line: string, expectsUrl: boolean): readonly Found[] {
  const found: Found[] = [];
  const mentioned: Found[] = [];
  let isProse = false;
  for (const word of wordsOf(line)) {
    const one = urlInWord(word, isProse, expectsUrl && !isProse && found.length === 0);
    if (one === undefined) isProse = true;
    else (isProse && lacksScheme(one) ? mentioned : found).push(one);
  }
  // A host in a remark is not a further address.
  return found.some(isUrl) ? found : [...found, ...mentioned];
}

const lacksScheme = (found: Found): boolean => isUrl(found) && !found.hasScheme;

/** Without bullets, and up to a comment. */
function* wordsOf(line: string): Generator<string, void> {
  for (const [word] of line.matchAll(/\S+/g)) {
    if (COMMENT.test(word)) return;
    // Commas cannot be part of a host.
    const parts = word.split(BEFORE_NEXT_URL).flatMap((part) => (part.includes("/") ? part : part.split(/[,;|]/)));
    yield* parts.filter((part) => part !== "" && !BULLET.test(part));
  }
}

/** An address whose path has spaces: it is quoted, or what follows the space completes a file name. */
export function withSpaces(line: string): Found | undefined {
  if (line.length > MAX_WORD_CHARS || !line.includes(" ")) return undefined;
  const isQuoted = CLOSERS[line.charAt(0)]?.includes(line.slice(-1)) === true;
  const text = isQuoted ? line.slice(1, -1).trim() : line;
  const [first = "", ...rest] = text.split(" ");
  const isOpenPath = /[^/:]\/[^/]/.test(first) && !/[/,;]$/.test(first) && !FILE_NAME.test(first);
  if (!isOpenPath || rest.some((word) => word === "" || COMMENT.test(word) || /:\/|^www\.|["<>\t]/.test(word))) {
    return undefined;
  }
  const isComplete = isQuoted ? !/^[-–(]/.test(rest[0] ?? "") : FILE_NAME.test(text.split(/[?#]/, 1)[0] ?? "");
  const found = isComplete ? urlOf(text) : undefined;
  return found !== undefined && isUrl(found) ? found : undefined;
}

function urlInWord(word: string, isProse: boolean, expectsUrl: boolean): Found | undefined {
  if (word.length > MAX_WORD_CHARS) return { text: word, reason: "too-long" };
  const first = Math.max(0, word.search(/[^"'`<(*“”„‘‚«»[]|\[[\da-f]*:/));
  const isBare = HOST.test(trimmed(word.slice(first), word.charAt(first - 1), true));
  const scheme = isBare ? -1 : word.search(SCHEME);
  const start = scheme === -1 ? first : scheme;
  const text = trimmed(word.slice(start), word.charAt(start - 1), isProse);
  if (scheme !== -1 || OTHER_SCHEME.test(text)) return urlOf(text);
  const host = HOST.exec(text)?.[1];
  if (host === undefined || (host === text && FILE_NAME.test(host))) return undefined;
  const { isIcann, isIp } = publicSuffixes().parse(host);
  return expectsUrl || isIcann === true || isIp === true ? urlOf(text) : undefined;
}

/** Without the closing quote or bracket, and without punctuation that belongs to the text around it. */
function trimmed(word: string, opener: string, isProse: boolean): string {
  const closers = CLOSERS[opener] ?? "";
  // An apostrophe may also be part of the address.
  const ends = Array.from(closers, (one) => ("'’".includes(one) ? word.lastIndexOf(one) : word.indexOf(one)));
  const closed = ends.filter((at) => at !== -1);
  if (closed.length > 0) return word.slice(0, Math.min(...closed));
  const host = WITH_PASSWORD.test(word) ? undefined : /^(?:[a-z]+:\/\/)?[^/?#,;|@]+(?=[,;|])/i.exec(word)?.[0];
  const text = host ?? word;
  const hasPath = /[^/:]\/(?!\.$)/.test(text);
  const punctuation = `,;|”“»${isProse || !hasPath ? ".:!" : ""}${opener === "*" ? "*" : ""}`;
  return withoutTrailing(text, punctuation);
}

/** Also removes brackets and quotes that the text does not open. */
function withoutTrailing(text: string, punctuation: string): string {
  const surplus = (open: string, close: string) => text.split(close).length - text.split(open).length;
  const quotes = (text.split('"').length - 1) % 2;
  const unopened: Record<string, number> = { ")": surplus("(", ")"), "]": surplus("[", "]"), '"': quotes };
  let end = text.length;
  for (; end > 0; end -= 1) {
    const last = text.charAt(end - 1);
    const isAfterBracket = last === "." && (unopened[text.charAt(end - 2)] ?? 0) > 0;
    if ((unopened[last] ?? 0) > 0) unopened[last] = (unopened[last] ?? 0) - 1;
    else if (!punctuation.includes(last) && !isAfterBracket) break;
  }
  return text.slice(0, end);
}
