/**
 * Splits a query as people type and paste it into words, phrases, filters, operators and brackets. Typographic marks and
 * the spellings of other search engines are rewritten to those that peers of all versions understand. Pure.
 */
import { domainToUnicode } from "node:url";
import { asciiHost } from "../contract/ascii-host.ts";
import { mediaTypesOfSuffix } from "./file-suffixes.ts";

export interface PartToken {
  readonly kind: "part";
  readonly negated: boolean;
  /** Lower case. */
  readonly field: string | undefined;
  /** Several are alternatives. */
  readonly values: readonly string[];
  readonly isQuoted: boolean;
  /** What was typed after the field, if the values say less: a site cannot be limited to parameters, or to a port alone. */
  readonly shortened?: string;
}

export type Token =
  PartToken | { readonly kind: "("; readonly negated: boolean } | { readonly kind: ")" | "AND" | "OR" | "NOT" };

/** Languages differ in which mark opens a quotation and which closes it, so each can do both. */
const QUOTE_FAMILIES = ["“”„‟", "«»", "「」", "『』", "＂″〝〞〟❝❞"];
const QUOTES = `"${QUOTE_FAMILIES.join("")}`;
const PHRASES = [
  // A pair of one family may enclose marks of another.
  '"[^"]*"',
  ...QUOTE_FAMILIES.map((marks) => `[${marks}][^"${marks}]*[${marks}]`),
  `[${QUOTES}][^${QUOTES}]*[${QUOTES}]?`,
  // Single marks are also apostrophes, so they count only as a pair around whole words.
  '[‘‚‹›][^"]*?[’‘›‹](?![\\p{L}\\p{N}])',
].join("|");

/** The spellings of other search engines. */
const FIELD_ALIASES: Readonly<Record<string, string>> = { filetype: "type", ext: "type", intitle: "title" };
const FIELDS = ["host", "site", "url", "title", "type", "lang", "year", "tag", ...Object.keys(FIELD_ALIASES)].join("|");
/** Word processors and East Asian keyboards put these for a hyphen. */
const DASHES = "‐‑‒–−－";
const COLON = "[:：]";
/** Zero-width characters and marks of writing direction, which are copied with the text around them. */
const INVISIBLE = String.raw`\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff`;
const AROUND_WORDS = new RegExp(
  String.raw`(?<![\p{L}\p{N}\p{M}${INVISIBLE}])[${INVISIBLE}]+|[${INVISIBLE}]+(?![\p{L}\p{N}\p{M}${INVISIBLE}])`,
  "gu",
);
const SPACE_BEFORE_HOST = /(?<=(?:^|[\s(])-?(?:site|host):)\s+(?=[^\s".]+\.[^\s".])/giu;

/** A minus, a field, then a phrase or a word. Typographic marks within a URL belong to it. */
const PART = new RegExp(
  String.raw`([-${DASHES}](?!-)|)(?:(${FIELDS})${COLON})?(?:(${PHRASES})|((?<=url${COLON})[^\s"]+|[^\s${QUOTES}]+))`,
  "giu",
);
const ENCLOSING_QUOTES = new RegExp(`^.|[${QUOTES}’‘›‹]$`, "gu");

export function tokensOf(typed: string): readonly Token[] {
  const text = typed.replace(AROUND_WORDS, "").replace(SPACE_BEFORE_HOST, "");
  const tokens: Token[] = [];
  /** For each open bracket, the field of the parts in it, as in `title:(a OR b)`. */
  const open: (string | undefined)[] = [];
  PART.lastIndex = 0;
  for (let match = PART.exec(text); match !== null; match = PART.exec(text)) {
    const [, minus, name, phrase, run = ""] = match;
    const field = fieldOf(name) ?? open.at(-1);
    const word = firstOf(run, { isUrl: field === "url" || run.includes("://"), isInBrackets: open.length > 0 });
    PART.lastIndex -= run.length - word.length;
    const token = tokenOf({ negated: minus !== "", field, phrase, word, isBare: minus === "" && name === undefined });
    if (token.kind === "(") open.push(field);
    if (token.kind === ")") open.pop();
    tokens.push(token);
  }
  return tokens;
}

function fieldOf(name: string | undefined): string | undefined {
  return name && (FIELD_ALIASES[name.toLowerCase()] ?? name.toLowerCase());
}

interface Written extends Pick<PartToken, "negated" | "field"> {
  readonly phrase: string | undefined;
  readonly word: string;
  /** Without a minus or a field directly before it. */
  readonly isBare: boolean;
}

function tokenOf({ negated, field, phrase, word, isBare }: Written): Token {
  if (isOpening(word)) return { kind: "(", negated };
  if (isClosing(word)) return { kind: ")" };
  if (isBare && (word === "AND" || word === "OR" || word === "NOT")) return { kind: word };
  const written = phrase?.replace(ENCLOSING_QUOTES, "") ?? word;
  const values = field === "site" || field === "host" ? sitesOf(written) : { values: valuesOf(field, written) };
  return { kind: "part", negated, field, ...values, isQuoted: phrase !== undefined };
}

const isOpening = (text: string | undefined): boolean => text === "(" || text === "（";
const isClosing = (text: string | undefined): boolean => text === ")" || text === "）";

const BRACKET = /[()（）]/g;
const OPERATOR_BEFORE_BRACKET = /^(?:AND|OR|NOT)(?=[(（])/;
const EMOTICON = /^[:;=]-?[()]$/;
/** What follows a closing bracket in `(re)build` and `(New York)-based`. */
const MORE_TEXT = /^(?!(?:AND|OR|NOT)(?:[(（]|$))[^()（）]*[\p{L}\p{N}]/u;

interface Surroundings {
  readonly isUrl: boolean;
  readonly isInBrackets: boolean;
}

/**
 * The first token of characters without a space: a bracket that groups, or all before one. Other brackets are text, as in
 * `f(x)` and `example.org/Mercury_(planet)`.
 */
function firstOf(run: string, surroundings: Surroundings): string {
  if (run.search(BRACKET) < 0 || EMOTICON.test(run)) return run;
  return OPERATOR_BEFORE_BRACKET.exec(run)?.[0] ?? run.slice(0, Math.max(1, groupingBracketIn(run, surroundings)));
}

/** The rest of a word is read again after each bracket. Without this limit, a thousand of them would take 50 ms. */
const EXAMINED_BRACKETS = 20;

function* firstBracketsOf(run: string): Generator<RegExpExecArray, void> {
  BRACKET.lastIndex = 0;
  for (let count = 0; count < EXAMINED_BRACKETS; count += 1) {
    const match = BRACKET.exec(run);
    if (match === null) return;
    yield match;
  }
}

/** @returns the length of the text if it has none */
function groupingBracketIn(run: string, { isUrl, isInBrackets }: Surroundings): number {
  const opened: number[] = [];
  const mayClose = isInBrackets || !isUrl;
  for (const { 0: bracket, index } of firstBracketsOf(run)) {
    if (isOpening(bracket)) {
      opened.push(index);
      continue;
    }
    const start = opened.pop();
    if (MORE_TEXT.test(run.slice(index + 1))) continue;
    if (start === 0) return start;
    if (start === undefined && mayClose) return index;
  }
  return opened.find((index) => !isUrl || index === 0) ?? run.length;
}

/** Several values of one field are alternatives. */
function valuesOf(field: string | undefined, written: string): readonly string[] {
  if (field === "type") return mediaTypesOfSuffix(written.replace(/^\*?\./, "")) ?? [written];
  if (field === "lang") return [written.replace(/(?<=^[a-z]{2,3})[-_].*$/i, "")];
  if (field === "year") return [written.normalize("NFKC").replace(new RegExp(`[${DASHES}—]|\\.{3}`, "u"), "-")];
  return [field === "url" || field === "tag" ? written : written.replace(/＊$/, "*")];
}

const SITE = /^<?(?:[a-z][a-z0-9+.-]*:\/\/|\/\/)?(?:[^/?#>]*@)?([^/?#>]*)([^?#>]*)(\?[^#>])?/i;

/** The host of a URL, with its port and path if it has a path. */
function sitesOf(written: string): Pick<PartToken, "values" | "shortened"> {
  const [, authority = "", typedPath = "", query] = SITE.exec(written.trim()) ?? [];
  const path = typedPath
    .replace(/[*.,;]+$/, "")
    .replace(/\/+/g, "/")
    .replaceAll(/\s/g, "%20");
  const hosts = hostsOf(authority);
  if (hosts.length === 0) return { values: [written] };
  // Keys have no default ports.
  const [port = ""] = /:(?!80$|443$)\d+$/.exec(authority) ?? [];
  const hasPath = path.length > 1;
  const isShortened = query !== undefined || (hasPath ? /^\*?\./.test(authority) : port !== "");
  return { values: hasPath ? [`${hosts[0]}${port}${path}`] : hosts, ...(isShortened && { shortened: written }) };
}

/** An international name has two spellings, and crawlers record either. */
function hostsOf(authority: string): readonly string[] {
  const host = authority
    .replace(/:\d*$/, "")
    .replace(/^\*?\.|[.,;]$/g, "")
    .toLowerCase();
  if (host === "") return [];
  const ascii = /[^\0-\x7f]|%|xn--/.test(host) ? asciiHost(host) : "";
  return ascii === "" || ascii.includes('"') ? [host] : [...new Set([ascii, domainToUnicode(ascii)])];
}
