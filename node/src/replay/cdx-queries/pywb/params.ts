/**
 * Reads the parameters of pywb's CDX server. Pure.
 *
 * As in pywb, unknown and empty parameters are ignored, and the last one applies when a parameter is repeated, except
 * `filter`.
 */

import { earliestTimestamp, latestTimestamp, timestampOf } from "../../../model/captures/timestamp.ts";
import { badQuery } from "../errors.ts";
import { type KeyRange, keyRange } from "./range.ts";

export const OUTPUTS = ["cdxj", "json", "text", "link"] as const;
export type Output = (typeof OUTPUTS)[number];

/** Rows in a block: what a block of a compressed index holds at Common Crawl. */
export const BLOCK_ROWS = 3_000;
/** Blocks in a page, pywb's default. */
const PAGE_BLOCKS = 10;
/** A client may name at most this many fields, because every row is written with each. There are about 20. */
const MAX_FIELDS = 64;

export interface PageChoice {
  /** Counted from 0. */
  readonly page: number;
  /** Blocks in a page. */
  readonly pageSize: number;
}

export interface PywbQuery {
  readonly range: KeyRange;
  /** Inclusive, 14 digits. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly filters: readonly string[];
  /** Adjacent captures with the same status are collapsed if this many digits of their timestamps are equal. */
  readonly collapseTime: number | undefined;
  readonly resolveRevisits: boolean;
  /** `closest` as 14 digits. It takes precedence over `reverse`. */
  readonly closest: string | undefined;
  readonly reverse: boolean;
  readonly limit: number;
  /** Names as the client gave them; absent for all fields of the output. */
  readonly fields: readonly string[] | undefined;
  readonly output: Output;
  /** Absent if the response is not paginated. */
  readonly paging: PageChoice | undefined;
  readonly countPages: boolean;
}

export interface PywbLimits {
  /** Maximum rows per response. */
  readonly maxRows: number;
  /** For `closest=now`. */
  readonly now: Date;
}

/** @throws {CdxError} `BAD_QUERY` */
export function parseQuery(params: URLSearchParams, limits: PywbLimits): PywbQuery {
  const one = (name: string) => params.getAll(name).findLast((value) => value !== "");
  const yes = (name: string) => isTrue(one(name));
  const url = one("url");
  if (url === undefined) throw badQuery("url", "is required");
  if (yes("showPagedIndex")) throw badQuery("showPagedIndex", "this server has no index blocks; use page");
  const countPages = yes("showNumPages");
  const closest = one("closest");
  const collapse = one("collapseTime");
  return {
    range: keyRange(url, one("matchType")),
    from: bound("from", one("from") ?? one("from_ts"), earliestTimestamp),
    to: bound("to", one("to"), latestTimestamp),
    filters: params.getAll("filter").filter((text) => text !== ""),
    collapseTime: collapse === undefined ? undefined : wholeNumber("collapseTime", collapse),
    resolveRevisits: yes("resolveRevisits"),
    closest: closest === undefined ? undefined : closestTime(closest, limits.now),
    reverse: yes("reverse") || one("sort") === "reverse",
    limit: limitOf(one("limit"), limits.maxRows),
    fields: fieldsOf(one("fields") ?? one("fl")),
    output: outputOf(one("output")),
    paging: pagingOf({ page: one("page"), pageSize: one("pageSize"), countPages }, limits.maxRows),
    countPages,
  };
}

/** pywb treats every value as true except these. */
function isTrue(value: string | undefined): boolean {
  return value !== undefined && !["0", "false", "f", "off"].includes(value.toLowerCase());
}

function outputOf(value: string | undefined): Output {
  const output = OUTPUTS.find((each) => each === (value ?? "cdxj"));
  if (output === undefined) throw badQuery("output", `one of ${OUTPUTS.join(", ")}`);
  return output;
}

function wholeNumber(parameter: string, value: string): number {
  if (!/^\d{1,15}$/.test(value)) throw badQuery(parameter, wholeNumberHint(parameter));
  return Number(value);
}

function wholeNumberHint(parameter: string): string {
  const hint = "a whole number, 0 or more";
  return parameter === "limit" ? `${hint}; sort=reverse and a limit give the newest captures` : hint;
}

function fieldsOf(value: string | undefined): readonly string[] | undefined {
  const fields = value?.split(",").map((name) => name.trim());
  if (fields !== undefined && fields.length > MAX_FIELDS) throw badQuery("fields", `at most ${MAX_FIELDS} of them`);
  return fields;
}

/** In pywb, `0` asks for all rows; here it asks for as many as one response may have. */
function limitOf(value: string | undefined, maxRows: number): number {
  const requested = value === undefined ? maxRows : wholeNumber("limit", value);
  return requested === 0 ? maxRows : Math.min(requested, maxRows);
}

function pagingOf(
  requested: { readonly page: string | undefined; readonly pageSize: string | undefined; readonly countPages: boolean },
  maxRows: number,
): PageChoice | undefined {
  const { page, pageSize, countPages } = requested;
  if (page === undefined && pageSize === undefined && !countPages) return undefined;
  const maxBlocks = Math.max(1, Math.floor(maxRows / BLOCK_ROWS));
  const blocks = pageSize === undefined ? Math.min(PAGE_BLOCKS, maxBlocks) : wholeNumber("pageSize", pageSize);
  if (blocks === 0) throw badQuery("pageSize", "1 or more");
  return { page: page === undefined ? 0 : wholeNumber("page", page), pageSize: Math.min(blocks, maxBlocks) };
}

/**
 * Missing digits are wildcards, so `from=2014&to=2014` is the whole year. pywb pads an odd number of digits to a time
 * in the middle (`to=20141` is not October); complete date parts mean the same in both.
 */
function bound(parameter: string, value: string | undefined, moment: (digits: string) => string): string | undefined {
  if (value === undefined) return undefined;
  if (!/^\d{1,14}$/.test(value)) throw badQuery(parameter, "1 to 14 digits, such as 20140126 for a day");
  return moment(value);
}

/** The digits with which pywb completes a time without a month. */
const MONTH_FILL = "299912";

/** The end of the period that the digits name, as pywb reads them: a lone digit after the month is ignored. */
function closestTime(value: string, now: Date): string {
  if (value === "now") return timestampOf(now);
  if (!/^\d{1,14}$/.test(value)) throw badQuery("closest", "1 to 14 digits, such as 20140126 for a day, or now");
  const month = value.length >= 6 ? value : value + MONTH_FILL.slice(value.length);
  const year = Math.max(1900, Math.min(Number(month.slice(0, 4)), 2999));
  return latestTimestamp(year + month.slice(4, month.length - (month.length % 2)));
}
