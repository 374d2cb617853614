/**
 * Compares a browser's request with those for which captures were recorded. Sites send a whole page, a part of it or
 * data from one URL, depending on request headers. Not all of them say so in `Vary` (RFC 9110, 12.5.5). Pure.
 */

import { fieldOf } from "../../model/captures/header-field.ts";
import type { HeaderField } from "../warc/index.ts";

/** Headers by which libraries ask for a part of a page or for its data. They count even if `Vary` does not name them. */
export const PART_HEADERS: ReadonlySet<string> = new Set([
  "hx-boosted",
  "hx-request",
  "hx-target",
  "next-router-prefetch",
  "next-router-segment-prefetch",
  "rsc",
  "turbo-frame",
  "x-inertia",
  "x-inertia-partial-data",
  "x-pjax",
  "x-pjax-container",
  "x-requested-with",
  "x-up-target",
]);
/** They describe the client or the connection, in which a reader always differs from a crawler. */
const OF_CLIENT =
  /^(?:\*|accept-(?:charset|datetime|encoding)|access-control-.*|authorization|cache-control|cf-.*|cloudfront-.*|connection|content-.*|cookie|dnt|dpr|from|host|if-.*|keep-alive|origin|pragma|priority|proxy-.*|range|referer|save-data|sec-.*|te|upgrade-insecure-requests|user-agent|via|(?:viewport-)?width|x-forwarded-.*|:.*|)$/;
/** Their values differ between visits that get the same content. */
const OF_VISIT = /url|token|[cx]srf|nonce|state|version|(?:request|trace|correlation)-?(?:id|parent)/;
const PART_TYPE = /^(?:text\/(?!css|javascript|vtt)|application\/(?:[\w.+-]*\+)?(?:json|xml)\b)/i;
/** The media range in `Accept` whose parameters are the other headers of a script's request (`in-page-variants.js`). */
const SCRIPT_HEADERS = "archived/request";
/** A site or a page can send any number. */
const MAX_NAMES = 40;
const COSTS = { otherKind: 1_000, otherValue: 100, unknown: 99, hint: 2, otherAccept: 1 } as const;

export interface AskedVariant {
  readonly isPage: boolean;
  readonly accept: string;
  /** Digests of the headers that a script has set, by name. */
  readonly digests: ReadonlyMap<string, string>;
}

export interface RecordedVariant {
  readonly response: readonly HeaderField[];
  /** `undefined`: it was not recorded. */
  readonly request: readonly HeaderField[] | undefined;
}

export interface Mismatch {
  /** 0: nothing suggests that the site would have sent something else. */
  readonly cost: number;
  /** More than a hint suggests it. */
  readonly isLikely: boolean;
  /** The response itself says that it is not for this request. */
  readonly isDeclared: boolean;
}

/** All browsers get the same page, so that its address identifies it. */
export function askedVariant(accept: string, isPage: boolean): AskedVariant {
  if (isPage) return { isPage, accept: "text/html, application/xhtml+xml", digests: new Map() };
  const [types = "", headers = ""] = accept.split(`, ${SCRIPT_HEADERS};`, 2);
  const digests = headers.split(";", MAX_NAMES).map((pair) => pair.split("=", 2) as [string, string]);
  return { isPage, accept: types, digests: new Map(digests.filter(([name]) => !OF_CLIENT.test(name))) };
}

/** The names in `Vary` that a script can decide, in lower case. */
export function variedHeaders(response: readonly HeaderField[]): readonly string[] {
  const names: string[] = [];
  for (const field of response) {
    if (field[0].length === 4 && field[0].toLowerCase() === "vary") names.push(...field[1].split(",", MAX_NAMES));
  }
  return names
    .slice(0, MAX_NAMES)
    .map((name) => name.trim().toLowerCase())
    .filter((name) => !OF_CLIENT.test(name));
}

/** Whether a response is a page, a part of one, or data. */
export function isPageOrData(response: readonly HeaderField[]): boolean {
  const type = fieldOf(response, "content-type");
  return type === undefined || PART_TYPE.test(type);
}

/** @param varied - the names in `Vary` of this capture and of those that it is compared with */
export function mismatchOf(asked: AskedVariant, recorded: RecordedVariant, varied: readonly string[]): Mismatch {
  const { request } = recorded;
  const differences = [typeDifference(asked, recorded, varied)];
  if (request === undefined) differences.push({ cost: COSTS.unknown, isDeclared: false });
  else differences.push(...headerDifferences(asked, request, varied), ...hints(asked, request));
  const cost = differences.reduce((sum, difference) => sum + difference.cost, 0);
  return {
    cost,
    isLikely: differences.some((difference) => difference.cost >= COSTS.otherValue),
    isDeclared: differences.some(({ isDeclared }) => isDeclared),
  };
}

/** Whether a site could tell two requests apart. If not, their responses differ for another reason, such as the time. */
export function areDistinct(a: RecordedVariant, b: RecordedVariant): boolean {
  if (a.request === undefined || b.request === undefined) return true;
  const textOf = (request: readonly HeaderField[]) =>
    request
      .map(([name, value]) => [name.toLowerCase(), value] as const)
      .filter(([name]) => name === "sec-fetch-dest" || !OF_CLIENT.test(name))
      .map((field) => field.join(": "))
      .sort()
      .join("\n");
  return textOf(a.request) !== textOf(b.request);
}

type Difference = Pick<Mismatch, "cost" | "isDeclared">;
const NONE: Difference = { cost: 0, isDeclared: false };

function typeDifference(asked: AskedVariant, { request, response }: RecordedVariant, varied: readonly string[]) {
  const type = fieldOf(response, "content-type")?.split(";", 1)[0]?.trim().toLowerCase();
  const accepted = request && fieldOf(request, "accept");
  const wanted = namedTypes(asked.accept);
  if (type === undefined || accepted === asked.accept || wanted.length === 0 || isAmong(type, wanted)) return NONE;
  const wasChosen = isAmong(type, namedTypes(accepted ?? ""));
  const isVaried = request === undefined ? varied.length > 0 : varied.includes("accept");
  // A site that has only one type sends it whatever is asked for.
  const isDeclared = isVaried && (wasChosen || (type === "text/html" && !asked.isPage && accepted !== undefined));
  return wasChosen || isVaried ? { cost: COSTS.otherKind, isDeclared } : NONE;
}

/** The media ranges that a client prefers to all others. */
function namedTypes(accept: string): readonly string[] {
  return accept
    .toLowerCase()
    .split(",", MAX_NAMES)
    .filter((range) => !/;\s*q=0/.test(range))
    .map((range) => range.split(";", 1)[0]?.trim() ?? "")
    .filter((range) => range !== "*/*" && range !== "");
}

function isAmong(type: string, ranges: readonly string[]): boolean {
  const forms = [type, type.replace(/\/.*/s, "/*"), type.replace(/\/.*\+/s, "/")];
  return ranges.some((range) => forms.includes(range));
}

function headerDifferences({ digests }: AskedVariant, request: readonly HeaderField[], varied: readonly string[]) {
  // Browsers add a language themselves, so only that of a script counts.
  const isCompared = (name: string) => name !== "accept" && (name !== "accept-language" || digests.has(name));
  return [...new Set([...varied, ...PART_HEADERS])].filter(isCompared).map((name): Difference => {
    const cost = costOfValue(digests.get(name), fieldOf(request, name));
    return { cost, isDeclared: cost > 0 && varied.includes(name) && !OF_VISIT.test(name) };
  });
}

function costOfValue(sentDigest: string | undefined, recorded: string | undefined): number {
  if (sentDigest === undefined || recorded === undefined) return sentDigest === recorded ? 0 : COSTS.otherKind;
  // A crawl with a login leaves out values that may be secret.
  return recorded === "" || digestOf(recorded) === sentDigest ? 0 : COSTS.otherValue;
}

/** For sites that read headers of their own, and do not say so. */
function hints({ isPage, accept, digests }: AskedVariant, request: readonly HeaderField[]): readonly Difference[] {
  const destination = fieldOf(request, "sec-fetch-dest");
  const wasPage = destination === "document" || destination === "iframe";
  const unsent = request.some(([name]) => {
    const lower = name.toLowerCase();
    return lower.startsWith("x-") && !OF_CLIENT.test(lower) && !digests.has(lower);
  });
  const hint = (isGiven: boolean, cost: number = COSTS.hint) => (isGiven ? { cost, isDeclared: false } : NONE);
  if (isPage) return [hint(!wasPage && (destination === "empty" || unsent))];
  return [
    hint(wasPage),
    hint(unsent),
    hint([...digests.keys()].some((name) => fieldOf(request, name) === undefined)),
    hint(fieldOf(request, "accept") !== accept, COSTS.otherAccept),
  ];
}

/** As in `in-page-variants.js`. */
function digestOf(value: string): string {
  let digest = 0;
  for (let at = 0; at < value.length; at += 1) digest = (digest * 31 + value.charCodeAt(at)) % 36 ** 5;
  return digest.toString(36);
}
