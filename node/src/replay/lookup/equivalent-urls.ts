/** Compares a requested URL with captured ones by the rules of `url-rules.ts`. Pure. */
import type { CaptureUse } from "../../archive/captures/capture-choice.ts";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import type { Echo } from "../../archive/services/raw-capture-service.ts";
import { earliestTimestamp, epochSecondsOf } from "../../model/captures/timestamp.ts";
import { areClockReadings, type Parameter, URL_RULES, type UrlRule } from "./url-rules.ts";

/** Such a value is random, or a time in milliseconds. */
const UNIQUE_CHARS = 13;
/** Comparing takes quadratic time at worst. A table sends seven for each column. */
const MAX_PARAMETERS = 1_000;
/** The index appends it to the URL of a request with a body. */
const METHOD = "__wb_method";

export interface Recorded {
  readonly url: string;
  readonly timestamp: string;
  readonly isError?: boolean;
}

interface Parsed extends Recorded {
  /** Those that no rule ignores, sorted. */
  readonly parameters: readonly Parameter[];
}

export interface RuledUrl {
  readonly url: string;
  readonly parameters: readonly Parameter[];
  /** Those that apply to it. */
  readonly rules: readonly UrlRule[];
}

export function withRules(url: string, use: CaptureUse): RuledUrl {
  const parameters = parametersOf(url);
  const has = (name: string): boolean => Boolean(valueIn(parameters, name));
  const place = pathOf(url).replace(/^https?:\/\//i, "");
  const applies = (rule: UrlRule): boolean =>
    (rule.use ?? use) === use && (rule.at?.test(place) ?? true) && (rule.identifiedBy?.required.every(has) ?? true);
  // A reader has filled in the fields of a form.
  const isForm = use === "page" && url.includes(`${METHOD}=`);
  return { url, parameters, rules: isForm ? [] : Object.values(URL_RULES).filter(applies) };
}

/** Where the index may have equivalent URLs. */
export interface UrlRange {
  readonly prefix: string;
  /** A text that their keys contain. */
  readonly keyPart?: string;
  readonly hasBody: boolean;
}

/** @returns `undefined` if no rule lets anything in the URL differ */
export function rangeOfEquivalents({ url, parameters, rules }: RuledUrl): UrlRange | undefined {
  const hasBody = url.includes(`${METHOD}=`);
  if (!hasBody && rules.some(({ width }) => width !== undefined)) return { prefix: stemOf(url, rules), hasBody };
  if (!parameters.some((one) => rules.some((rule) => concerns(rule, one, parameters)))) return undefined;
  const [name] = rules.flatMap(({ identifiedBy }) => identifiedBy?.required ?? []);
  const id = name && /^[\w-]{1,200}/.exec(valueIn(parameters, name) ?? "")?.[0];
  return { prefix: `${pathOf(url)}?`, hasBody, ...(id && { keyPart: `${name}=${id}` }) };
}

/**
 * The recorded requests that were for the same content.
 *
 * @param captures - in its range, with the prefix spelled as there
 */
export async function equivalentsAmong(
  { url, rules }: RuledUrl,
  captures: AsyncIterable<Recorded> | Iterable<Recorded>,
): Promise<readonly Recorded[]> {
  const asked = identifying(url, rules);
  const stem = stemOf(url, rules);
  const recorded: Parsed[] = [];
  for await (const capture of captures) {
    if (stemOf(capture.url, rules) === stem) recorded.push({ ...capture, parameters: identifying(capture.url, rules) });
  }
  const suspected = (proof: UrlRule["provenBy"]) =>
    asked.filter((one) => rules.some(({ provenBy, suspects }) => provenBy === proof && suspects?.(one)));
  const clocks = new Set(suspected("capture-time"));
  const isEquivalent = ({ parameters: held, timestamp }: Parsed, counter?: string): boolean =>
    asked.length === held.length &&
    asked.every((parameter, at) => {
      const [name, value] = parameter;
      const [heldName, heldValue = ""] = held[at] ?? [];
      if (name !== heldName) return false;
      return (
        value === heldValue ||
        name === counter ||
        (clocks.has(parameter) && areClockReadings(value, heldValue, timestamp))
      );
    });
  const same = recorded.filter((other) => isEquivalent(other));
  const counter = same.length > 0 ? undefined : suspected("other-captures")[0]?.[0];
  if (counter === undefined || !countsRequests(counter, recorded)) return same;
  return recorded.filter((other) => isEquivalent(other, counter));
}

/**
 * The nearest in time, if possible for the same size and host. Of a scaled image: the smallest that is wide enough, or
 * else the widest.
 */
export function bestEquivalent(
  { url, rules }: RuledUrl,
  equivalents: readonly Recorded[],
  timestamp: string,
): string | undefined {
  const width = rules.find((rule) => rule.width !== undefined)?.width;
  // A URL without a width is the original.
  const pixelsOf = (one: string): number => Number(width?.exec(one)?.[1] ?? Number.MAX_SAFE_INTEGER);
  const wantedPixels = pixelsOf(url);
  const wantedSeconds = epochSecondsOf(earliestTimestamp(timestamp));
  const wantedPart = reportedPart(url, rules);
  return equivalents
    .filter(({ isError }) => width === undefined || !isError)
    .map((one) => ({
      url: one.url,
      excess: pixelsOf(one.url) - wantedPixels,
      isOther: reportedPart(one.url, rules) !== wantedPart,
      seconds: Math.abs(epochSecondsOf(one.timestamp) - wantedSeconds),
    }))
    .sort(
      (a, b) =>
        Number(a.excess < 0) - Number(b.excess < 0) ||
        Math.abs(a.excess) - Math.abs(b.excess) ||
        Number(a.isOther) - Number(b.isOther) ||
        a.seconds - b.seconds,
    )[0]?.url;
}

/** The parameters that may differ although the content can depend on them. */
function reportedPart(url: string, rules: readonly UrlRule[]): string {
  return parametersOf(url)
    .filter((parameter, _at, all) => rules.some((rule) => rule.isReported && ignores(rule, parameter, all)))
    .map(String)
    .sort()
    .join("&");
}

/** A counter starts at 0 or 1, and changes together with the other parameters. An id changes while they stay the same. */
function countsRequests(counter: string, recorded: readonly Parsed[]): boolean {
  const requests = recorded.flatMap(({ parameters }) => {
    const value = valueIn(parameters, counter);
    return value === undefined ? [] : { value, rest: parameters.filter(([name]) => name !== counter).join("&") };
  });
  const values = [...new Set(requests.map(({ value }) => value))];
  const rests = new Set(requests.map(({ rest }) => rest));
  const distinct = new Set(requests.map(({ value, rest }) => `${value} ${rest}`));
  const isGenerated = values.includes("0") || values.includes("1") || values.every((one) => one.length >= UNIQUE_CHARS);
  return isGenerated && values.length > 1 && rests.size > distinct.size / 2;
}

/** The counters and callbacks in which a request differs from an equivalent one, and whether the content may differ. */
export function differencesFrom(
  { url, parameters, rules }: RuledUrl,
  recordedUrl: string,
): { readonly echoes: readonly Echo[]; readonly isReported: boolean } {
  const recordedValues = new Map(parametersOf(recordedUrl));
  const differing = parametersAsWritten(url).flatMap(([, requested], at) => {
    const parameter = parameters[at] as Parameter;
    const [name, value] = parameter;
    const recorded = recordedValues.get(name) ?? "";
    const concerned = recorded === value ? [] : rules.filter((one) => concerns(one, parameter, parameters));
    const rule = concerned.find(({ echo }) => echo !== undefined) ?? concerned[0];
    return rule === undefined ? [] : { rule, name, recorded, requested };
  });
  const used = [...differing.map(({ rule }) => rule), ...rules.filter((rule) => isOtherSize(rule, url, recordedUrl))];
  return {
    echoes: differing.flatMap(({ rule, ...values }) => (rule.echo === undefined ? [] : { kind: rule.echo, ...values })),
    isReported:
      used.some(({ isReported }) => isReported) || reportedPart(url, rules) !== reportedPart(recordedUrl, rules),
  };
}

function isOtherSize({ width }: UrlRule, url: string, other: string): boolean {
  return width !== undefined && (pathOf(url) !== pathOf(other) || width.exec(url)?.[1] !== width.exec(other)?.[1]);
}

/** The URL without what the rules ignore. */
export function plainUrl({ url, parameters, rules }: RuledUrl): string {
  const given = url.split(/\?(.*)/s, 2)[1]?.split("&") ?? [];
  const kept = given.filter((text) => !rules.some((rule) => ignores(rule, parameterOf(text), parameters)));
  return stemOf(url, rules) + (kept.length === 0 ? "" : `?${kept.join("&")}`);
}

/** The URL without any query, if a rule allows that. */
export function bareUrl(ruled: RuledUrl): { readonly url: string; readonly rule: UrlRule } | undefined {
  const plain = plainUrl(ruled);
  const rule = ruled.rules.find(({ dropsQuery }) => dropsQuery?.(plain, parametersOf(plain)));
  return rule && { url: pathOf(plain), rule };
}

function ignores(rule: UrlRule, parameter: Parameter, all: readonly Parameter[]): boolean {
  if (rule.identifiedBy === undefined) return rule.ignores?.(parameter, all) === true;
  const { required, optional = [] } = rule.identifiedBy;
  return ![METHOD, ...required, ...optional].includes(parameter[0]);
}

function concerns(rule: UrlRule, parameter: Parameter, all: readonly Parameter[]): boolean {
  return ignores(rule, parameter, all) || rule.suspects?.(parameter) === true;
}

function identifying(url: string, rules: readonly UrlRule[]): readonly Parameter[] {
  const order = (a: string, b: string): number => Number(a > b) - Number(a < b);
  return parametersOf(withoutSession(url))
    .filter((parameter, _at, all) => !rules.some((rule) => ignores(rule, parameter, all)))
    .sort((a, b) => order(a[0], b[0]) || order(a[1], b[1]));
}

function pathOf(url: string): string {
  return url.split("?", 1)[0] ?? url;
}

/** The part before the query that must be equal. */
function stemOf(url: string, rules: readonly UrlRule[]): string {
  return rules.reduce((path, { pathSuffix }) => (pathSuffix ? path.replace(pathSuffix, "") : path), pathOf(url));
}

function valueIn(parameters: readonly Parameter[], wanted: string): string | undefined {
  return parameters.find(([name]) => name === wanted)?.[1];
}

/** In lower case, like index keys. */
function parametersOf(url: string): Parameter[] {
  return parametersAsWritten(url).map(([name, value]) => [name.toLowerCase(), value.toLowerCase()]);
}

function parametersAsWritten(url: string): Parameter[] {
  const texts = (url.split(/\?(.*)/s, 2)[1] ?? "").split("&", MAX_PARAMETERS + 1);
  // A longer query is compared as one value.
  const query =
    texts.length > MAX_PARAMETERS ? `=${encodeURIComponent(url.slice(url.indexOf("?")).toWellFormed())}` : undefined;
  return [
    ...new URLSearchParams(
      query ?? texts.map((text) => (text === "" || text.includes("=") ? text : `=${text}`)).join("&"),
    ),
  ];
}

function parameterOf(text: string): Parameter {
  return parametersOf(`?${text}`)[0] ?? ["", ""];
}
