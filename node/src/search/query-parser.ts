/**
 * Parses the plain syntax of the protocol. Pure. It has words, `"phrases"`, `"=exact forms"`, `prefix*`, `-not`, `a OR b`, and the fields
 * `host:` (or `site:`), `url:`, `title:`, `type:`, `lang:`, `tag:` and `year:` (`2014` or `2010-2014`). Anything else
 * is a word, so there are no syntax errors. Only queries that are too expensive or empty are refused. What a user types
 * is rewritten to it first, with its operators and brackets (`syntax/plain-form.ts`).
 */

import { surt } from "../archive/captures/surt.ts";
import type { TimeSpan } from "../archive/services/search-services.ts";
import { earliestTimestamp, latestTimestamp } from "../model/captures/timestamp.ts";
import { dateOrderOf, SEARCH_LIMITS, type SearchFilters, type SortOrder } from "../protocol/search-messages.ts";
import { badQuery } from "./errors.ts";
import { YEAR_UNIT } from "./index/year-unit.ts";
import type { Clause, CollectionScope, FacetFilter, IndexQuery } from "./query/index-query.ts";
import { joined } from "./syntax/expression.ts";
import { AS_WRITTEN, plainFormOf } from "./syntax/plain-form.ts";
import { badYears, QUERY_LIMITS, tooManyParts, WORD_CHARACTER, withinLimit, yearsOf } from "./syntax/typed-query.ts";
import { MAX_WORD_CHARS, visitSpans, withoutInvisible } from "./text/tokens.ts";

interface PlainText {
  readonly query: string;
  readonly condition?: readonly string[] | undefined;
}

export interface QueryBounds {
  /** Inclusive, 4 to 14 digits. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly sort?: SortOrder | undefined;
  /** Filters in addition to those of the query. */
  readonly filters?: readonly FacetFilter[];
}

const MAX_CLAUSE_CHARS = 200;
/** A shorter prefix matches too many terms to be useful. */
const MIN_PREFIX_CHARS = 2;

/**
 * An optional minus (two of them begin the name of an option), an optional field, then a phrase, closed or not, or
 * characters without a space.
 */
const PART = /(-(?!-)|)(?:(host|site|url|title|type|lang|year|tag):)?(?:"([^"]*)"?|([^\s"]+))/giu;

interface Part {
  readonly negated: boolean;
  readonly field: string | undefined;
  readonly phrase: string | undefined;
  readonly word: string;
}

function split(text: string): Part[] {
  return [...text.toWellFormed().normalize("NFC").matchAll(PART)].map(([, minus, field, phrase, word]) => ({
    negated: minus === "-",
    field: field?.toLowerCase(),
    phrase,
    word: word ?? "",
  }));
}

const tooLong = (): Error => badQuery(`shorten the words: at most ${MAX_CLAUSE_CHARS} characters each`);

function toClause({ field, phrase, word }: Part): Clause | undefined {
  const text = phrase ?? word;
  if (!WORD_CHARACTER.test(text)) return undefined;
  const inField = field === "title" ? "title" : "any";
  if (phrase !== undefined || !word.endsWith("*")) {
    const asWritten = phrase?.startsWith(AS_WRITTEN) === true;
    const words = asWritten ? text.slice(AS_WRITTEN.length) : text;
    if (words.length > MAX_CLAUSE_CHARS) throw tooLong();
    return { kind: "words", field: inField, text: words, exact: phrase !== undefined, asWritten };
  }
  if (word.length > MAX_CLAUSE_CHARS) throw tooLong();
  const prefix = word.replace(/\*+$/, "");
  if (Array.from(prefix).length < MIN_PREFIX_CHARS) throw badQuery(`put at least ${MIN_PREFIX_CHARS} letters before *`);
  return { kind: "prefix", field: inField, text: prefix, exact: true, asWritten: true };
}

const FILTER_FIELDS: Readonly<Record<string, FacetFilter["field"]>> = {
  host: "host",
  site: "host",
  url: "urlkey",
  type: "type",
  lang: "language",
  tag: "tag",
};

function toFilter(part: Part): FacetFilter | undefined {
  const field = FILTER_FIELDS[part.field ?? ""];
  const written = part.phrase ?? part.word;
  if (field === "urlkey") return written === "" ? undefined : { field, value: surt(written) };
  if (field === "host" && hasPath(written)) return belowPath(written);
  const value = written.toLowerCase();
  return field === undefined || value === "" ? undefined : { field, value };
}

const hasPath = (site: string): boolean => /^[^/]+\/./.test(site);

/** Keys have no closing slash. With one, the path is a folder, and `/choir/` does not find `/choirs`. */
function belowPath(site: string): FacetFilter {
  const key = surt(`http://${site}`);
  const prefixes = site.endsWith("/") ? [`${key}/`, `${key}?`] : [key];
  return { field: "host", value: site.replace(/[:/].*/s, "").toLowerCase(), below: { key, prefixes } };
}

/** Whether a query in the plain syntax needs the protocol's feature `site-paths`. */
export function filtersByPath({ query, condition = [] }: PlainText): boolean {
  return [query, ...condition].flatMap(split).some((part) => toFilter(part)?.below !== undefined);
}

function toYears(part: Part): { from: number; to: number } {
  if (part.negated) throw badYears();
  return yearsOf(part.phrase ?? part.word);
}

/** Collects parts in order; `OR` joins the clause before it with the one after. */
class QueryBuilder {
  readonly groups: Clause[][] = [];
  readonly excluded: Clause[] = [];
  readonly filters: FacetFilter[] = [];
  readonly excludedFilters: FacetFilter[] = [];
  /** Inclusive. */
  years: { from: number; to: number } | undefined;
  #joinNext = false;

  add(part: Part): void {
    const join = this.#joinNext;
    this.#joinNext = false;
    const filter = toFilter(part);
    if (part.field === "year") this.years = toYears(part);
    else if (filter !== undefined) (part.negated ? this.excludedFilters : this.filters).push(filter);
    else if (isOr(part)) this.#joinNext = this.groups.length > 0;
    else this.#addClause(part, join);
  }

  get clauses(): number {
    const included = this.groups.reduce((sum, group) => sum + group.length, 0);
    return included + this.excluded.length + this.filters.length + this.excludedFilters.length;
  }

  /**
   * A query with only excluded words has no meaning as such. `-v` alone is probably the name of an option, and is
   * searched for as a word.
   */
  requirePositiveClause(): void {
    if (this.groups.length + this.filters.length > 0 || this.years !== undefined) return;
    this.groups.push(...this.excluded.splice(0).map((clause) => [clause]));
  }

  #addClause(part: Part, join: boolean): void {
    const clause = toClause(part);
    if (clause === undefined) return;
    if (part.negated) this.excluded.push(clause);
    else if (join) this.groups.at(-1)?.push(clause);
    else this.groups.push([clause]);
  }
}

function isOr({ negated, field, phrase, word }: Part): boolean {
  return !negated && field === undefined && phrase === undefined && word === "OR";
}

/**
 * Makes a query for a full-text index out of a user's query, its bounds, and the access rules of the collections.
 *
 * @param scopes - only a query with scopes finds anything
 * @throws {SearchError} `BAD_QUERY` with what to change
 */
export function parseQuery(
  text: string,
  bounds: QueryBounds = {},
  scopes: readonly CollectionScope[] = [],
): IndexQuery {
  const plain = plainFormOf(text);
  if ([plain.query, ...(plain.condition ?? [])].flatMap(split).some(isTooLongForIndex))
    throw badQuery(`shorten the words: those of more than ${MAX_WORD_CHARS} characters are not indexed`);
  return parsePlain(plain, bounds, scopes);
}

/** A phrase that has other words can still be found. */
function isTooLongForIndex(part: Part): boolean {
  const text = part.phrase ?? part.word;
  if (text.length <= MAX_WORD_CHARS || toFilter(part) !== undefined || !WORD_CHARACTER.test(text)) return false;
  let words = 0;
  visitSpans(withoutInvisible(text), () => {
    words += 1;
  });
  return words === 0;
}

function parsePlain(
  { query, condition }: PlainText,
  bounds: QueryBounds,
  scopes: readonly CollectionScope[],
): IndexQuery {
  const { groups, excluded, filters, excludedFilters, years } = parseText(query, condition !== undefined);
  return {
    groups,
    excluded,
    filters: [...filters, ...(bounds.filters ?? [])],
    excludedFilters,
    ...(condition && parseCondition(condition)),
    from: latest(
      bound(bounds.from, earliestTimestamp, "from"),
      bound(years?.from.toString().padStart(4, "0"), earliestTimestamp, "year"),
    ),
    to: earliest(
      bound(bounds.to, latestTimestamp, "to"),
      bound(years?.to.toString().padStart(4, "0"), latestTimestamp, "year"),
    ),
    order: dateOrderOf(bounds.sort),
    scopes,
  };
}

/**
 * Parses the query of a peer, with the filters of its request. It is not rewritten: both nodes must count the same
 * words, also if the peer is of an earlier version.
 *
 * @throws as {@link parseQuery}
 */
export function parsePeerQuery(
  text: string,
  { from, to, host, mime = [], lang = [] }: SearchFilters,
  condition?: readonly string[],
): IndexQuery {
  const filters: FacetFilter[] = [
    ...(host === undefined ? [] : [{ field: "host", value: host.toLowerCase() } as const]),
    ...mime.map((value) => ({ field: "type", value: value.toLowerCase() }) as const),
    ...lang.map((value) => ({ field: "language", value: value.toLowerCase() }) as const),
  ];
  return parsePlain({ query: withinLimit(text), condition }, { from, to, filters }, []);
}

function parseText(text: string, hasCondition: boolean): QueryBuilder {
  const query = new QueryBuilder();
  for (const part of split(text)) query.add(part);
  if (query.clauses > QUERY_LIMITS.parts) throw tooManyParts();
  if (hasCondition) return query;
  query.requirePositiveClause();
  if (query.groups.length + query.filters.length === 0 && query.years === undefined) {
    throw badQuery("enter at least one word to search for");
  }
  return query;
}

/** What a condition says about texts, and about the times of captures. */
type ParsedCondition = Pick<IndexQuery, "condition" | "gaps">;

/** @param items - in postfix notation */
function parseCondition(items: readonly string[]): ParsedCondition {
  const invalid = () =>
    badQuery("condition: send words, phrases, prefixes and filters, with AND and OR in postfix notation");
  if (items.length > SEARCH_LIMITS.conditionItems) throw tooManyParts();
  const stack: ParsedCondition[] = [];
  for (const item of items) {
    const isOperator = (item === "AND" || item === "OR") && stack.length >= 2;
    const next = isOperator ? combined(item, stack.splice(-2)) : toLeaf(item);
    if (next === undefined) throw invalid();
    stack.push(next);
  }
  const [condition] = stack;
  if (condition === undefined || stack.length > 1) throw invalid();
  return condition;
}

/** Years select captures, so they cannot be alternatives to texts. */
function combined(operator: "AND" | "OR", operands: readonly ParsedCondition[]): ParsedCondition | undefined {
  const conditions = operands.flatMap(({ condition }) => condition ?? []);
  const gaps = operands.flatMap((operand) => operand.gaps ?? []);
  if (operator === "OR" && gaps.length > 0) return undefined;
  return {
    ...(conditions.length > 0 && { condition: joined(operator, conditions) }),
    ...(gaps.length > 0 && { gaps }),
  };
}

function toLeaf(item: string): ParsedCondition | undefined {
  const [part, ...more] = split(item);
  if (part === undefined || more.length > 0 || item === "AND" || item === "OR") return undefined;
  const { negated } = part;
  if (part.field === "year") return negated ? { gaps: [toGap(part)] } : undefined;
  const filter = toFilter(part);
  if (filter !== undefined) return { condition: { negated, filters: [filter] } };
  const clause = toClause(part);
  return clause && { condition: { negated, clause } };
}

function toGap({ phrase, word }: Part): TimeSpan {
  const { from, to } = yearsOf(phrase ?? word);
  return [from * YEAR_UNIT, (to + 1) * YEAR_UNIT - 1];
}

/** Interprets the digits of a bound as the first or last second of the period. */
function bound(text: string | undefined, moment: (digits: string) => string, name: string): number | undefined {
  if (text === undefined || text === "") return undefined;
  if (!/^\d{4,14}$/.test(text)) throw badQuery(`${name}: write a year or 4 to 14 digits, such as 2014 or 20140131`);
  return Number(moment(text));
}

function latest(...times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((time) => time !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}

function earliest(...times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((time) => time !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}
