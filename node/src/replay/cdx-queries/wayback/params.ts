/**
 * Parses the parameters of the Wayback Machine's CDX server. Pure.
 *
 * Most have equivalents in pywb's server, so they are translated and passed to its parser; the rest are parsed here. As
 * in the Wayback Machine, unknown parameters are ignored. Known but unsupported ones that would change the result are
 * rejected.
 */
import { badQuery } from "../errors.ts";
import { type PywbQuery, parseQuery } from "../pywb/params.ts";
import { fieldName, isField } from "../pywb/row.ts";
import { type ResumePosition, readResumeKey } from "./resume-key.ts";

/** The public fields, as the Wayback Machine names them. */
export const PUBLIC_FIELDS = ["urlkey", "timestamp", "original", "mimetype", "statuscode", "digest", "length"] as const;
const ORIGINAL_FIELDS = ["orig.length", "orig.offset", "orig.filename"] as const;
const MAX_FIELDS = 64;
const MAX_COLLAPSES = 16;

/** Adjacent rows are collapsed if this many characters of the field are equal. */
export interface Collapse {
  /** As `fieldName` gives it. */
  readonly field: string;
  readonly length: number | undefined;
}

export interface WaybackQuery {
  /** The selection and its order; its `limit` counts from the first row that is shown. */
  readonly select: PywbQuery;
  /** True when the last rows are wanted. They are still returned in the usual order. */
  readonly isLast: boolean;
  readonly offset: number;
  readonly collapses: readonly Collapse[];
  /**
   * Among adjacent rows with this many equal timestamp digits, only those with a lower status than all previous ones
   * are kept.
   */
  readonly collapseTime: number | undefined;
  readonly fields: readonly string[];
  readonly isJson: boolean;
  readonly showResumeKey: boolean;
  /** Where the previous response ended. */
  readonly after: ResumePosition | undefined;
}

export interface WaybackLimits {
  readonly maxRows: number;
  readonly now: Date;
}

const REFUSED: ReadonlyMap<string, string> = new Map([
  ["showDupeCount", "is not supported; use collapse=digest to omit repeated content"],
  ["showSkipCount", "is not supported; omit it"],
  ["showGroupCount", "is not supported; omit it"],
  ["lastSkipTimestamp", "is not supported; omit it"],
  ["showPagedIndex", "this server has no index blocks; use page"],
]);
/** Have the same meaning in both servers. */
const SHARED = [
  "url",
  "matchType",
  "from",
  "to",
  "resolveRevisits",
  "closest",
  "sort",
  "page",
  "pageSize",
  "showNumPages",
] as const;

/** @throws {CdxError} `BAD_QUERY` */
export function parseWaybackQuery(params: URLSearchParams, limits: WaybackLimits): WaybackQuery {
  for (const [name, hint] of REFUSED) if (isTrue(params.get(name))) throw badQuery(name, hint);
  const select = parseQuery(toPywbParams(params), limits);
  const limit = limitOf(params, limits.maxRows);
  const isOrdered = select.closest === undefined && !select.reverse && limit > 0;
  // Rows in a different order than the index are held in memory, from the first to the last one that is shown.
  const offset = offsetOf(params, isOrdered ? Number.MAX_SAFE_INTEGER : limits.maxRows - 1);
  const max = isOrdered ? limits.maxRows : limits.maxRows - offset;
  return {
    select: { ...select, limit: Math.min(Math.abs(limit), max) },
    isLast: limit < 0,
    offset,
    collapses: collapsesOf(params.getAll("collapse")),
    collapseTime: wholeNumber("collapseTime", params.get("collapseTime") ?? "", 0) || undefined,
    fields: fieldsOf(params.get("fl") ?? "", select.resolveRevisits),
    isJson: params.get("output")?.toLowerCase() === "json",
    showResumeKey: isTrue(params.get("showResumeKey")) && isOrdered,
    after: placeOf(params.get("resumeKey") ?? "", isOrdered),
  };
}

function toPywbParams(params: URLSearchParams): URLSearchParams {
  const translated = new URLSearchParams();
  for (const name of SHARED) {
    const value = params.get(name);
    if (value !== null) translated.append(name, value);
  }
  for (const filter of params.getAll("filter")) if (filter !== "") translated.append("filter", toPywbFilter(filter));
  return translated;
}

function offsetOf(params: URLSearchParams, max: number): number {
  const offset = wholeNumber("offset", params.get("offset") ?? "", 0);
  if (offset > max) throw badQuery("offset", `at most ${max} in this order`);
  return offset;
}

function placeOf(resumeKey: string, isOrdered: boolean): ResumePosition | undefined {
  if (resumeKey === "") return undefined;
  if (!isOrdered) throw badQuery("resumeKey", "requires the default order: omit sort");
  return readResumeKey(resumeKey);
}

function isTrue(value: string | null): boolean {
  return value?.toLowerCase() === "true";
}

function wholeNumber(parameter: string, value: string, absent: number): number {
  if (value === "") return absent;
  if (!/^\d{1,15}$/.test(value)) throw badQuery(parameter, "a whole number, 0 or more");
  return Number(value);
}

/** Negative for the last rows. */
function limitOf(params: URLSearchParams, maxRows: number): number {
  const requested = params.get("limit") ?? "";
  if (isTrue(params.get("last"))) return -1;
  // With this parameter the Wayback Machine returns a few of the newest captures, at least one.
  if (requested === "" && isTrue(params.get("fastLatest"))) return -1;
  const isLast = requested.startsWith("-");
  const rows = wholeNumber("limit", isLast ? requested.slice(1) : requested, maxRows);
  return Math.min(rows === 0 ? maxRows : rows, maxRows) * (isLast ? -1 : 1);
}

function fieldsOf(value: string, resolved: boolean): readonly string[] {
  const named = value.split(",").flatMap((name) => name.trim() || []);
  if (named.length > MAX_FIELDS) throw badQuery("fl", `at most ${MAX_FIELDS} of them`);
  if (named.length > 0) return named;
  return resolved ? [...PUBLIC_FIELDS, ...ORIGINAL_FIELDS] : PUBLIC_FIELDS;
}

/** A field is identified by its name, or by its index among the public fields. */
function named(parameter: string, given: string): string {
  if (!/^\d+$/.test(given)) return fieldName(given);
  const name = PUBLIC_FIELDS[Number(given)];
  if (name === undefined) throw badQuery(parameter, `fields are ${PUBLIC_FIELDS.join(", ")}`);
  return fieldName(name);
}

/**
 * `[~][!]field:expression`. The expression has to match the whole field, as pywb's filter that begins with a match; after `~` it is a text
 * that the field contains. Without a field, or with one that does not exist, the whole line is compared.
 */
function toPywbFilter(filter: string): string {
  const [, contains, not = "", field, expression = ""] = /^(~?)(!?)(?:([^:]*):)?(.*)$/s.exec(filter) ?? [];
  const name = field === undefined ? LINE : filteredField(field);
  if (contains === "~") return `${not}${name}:${expression}`;
  // The Wayback Machine has only SHA-1 digests, and writes them without a prefix.
  return `${not}~${name}:${name === "digest" ? "(?:sha1:)?" : ""}(?:${expression})$`;
}

/** pywb's field name for the whole line. */
const LINE = "";

function filteredField(given: string): string {
  const name = named("filter", given);
  return isField(name) ? name : LINE;
}

function collapsesOf(values: readonly string[]): readonly Collapse[] {
  const requested = values.filter((value) => value !== "");
  if (requested.length > MAX_COLLAPSES) throw badQuery("collapse", `at most ${MAX_COLLAPSES} of them`);
  return requested.map((value) => {
    const [, field, length] = /^([\w.]+)(?::(\d{1,5}))?$/.exec(value) ?? [];
    if (field === undefined) throw badQuery("collapse", "write it as digest or timestamp:8");
    return { field: named("collapse", field), length: length === undefined ? undefined : Number(length) };
  });
}
