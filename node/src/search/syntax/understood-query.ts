/** Writes a typed query as it was understood, for notes to the reader and for links that change its filters. Pure. */

import type { Expression } from "../../archive/services/search-services.ts";
import { type PartToken, tokensOf } from "../../protocol/query-tokens.ts";
import { SearchError } from "../errors.ts";
import { visitWords, withoutInvisible } from "../text/tokens.ts";
import { fold, joined, leavesOf, negationOf } from "./expression.ts";
import { plainText } from "./plain-form.ts";
import {
  isAboutYears,
  kindOf,
  kindOfAlternatives,
  type Part,
  readQuery,
  type TypedQuery,
  textOf,
  WORD_CHARACTER,
} from "./typed-query.ts";

export interface UnderstoodQuery {
  /** Absent if the query is invalid. */
  readonly query?: TypedQuery;
  /** It finds the same pages. A filter by year is outside all operators. */
  readonly text: string;
  /** Whether a reader may have meant other brackets than those in `text`. */
  readonly isAmbiguous: boolean;
  /** Words with a `*` or `?` that looks like a wildcard, but is read as punctuation. */
  readonly unusedWildcards: readonly string[];
  /** Symbols, and the syntax of other search engines, which are read as punctuation and as ordinary words. */
  readonly unusedSyntax: readonly string[];
  /** The filters that a reader can remove, each with the query that remains. */
  readonly filters: readonly { readonly label: string; readonly rest: string }[];
}

const REMOVABLE: ReadonlySet<string | undefined> = new Set(["host", "type", "lang", "year"]);

/** An invalid query stays as it is. */
export function understoodQuery(typed: string): UnderstoodQuery {
  try {
    const read = readQuery(typed);
    const searched = searchedExclusions(read.required.filter(hasText));
    const required = read.required.filter(hasText).map((one) => (searched.includes(one) ? negationOf(one) : one));
    const query = { ...read, required };
    const unusedWildcards = query.required.flatMap((one) => leavesOf(one)).flatMap(unusedWildcardsOf);
    const foreign = tokensOf(typed).flatMap((token) => (token.kind === "part" ? unusedSyntaxOf(token, typed) : []));
    const unusedSyntax = [...new Set([...foreign, ...searched.map((one) => plainText([one]))])];
    const { isAmbiguous } = query;
    return { query, text: written(query), isAmbiguous, unusedWildcards, unusedSyntax, filters: filtersOf(query) };
  } catch (error) {
    if (!(error instanceof SearchError)) throw error;
    return { text: typed, isAmbiguous: false, unusedWildcards: [], unusedSyntax: [], filters: [] };
  }
}

/** Punctuation alone, as in `Smith & Sons`, is not searched for. */
const hasText = (expression: Expression<Part>): boolean =>
  leavesOf(expression).some((part) => kindOf(part) !== "words" || WORD_CHARACTER.test(part.value));

/** In a query that only excludes, the words are searched for: `-v` is probably the name of an option. */
function searchedExclusions(required: readonly Expression<Part>[]): readonly Expression<Part>[] {
  const parts = required.flatMap((one) => leavesOf(one));
  return parts.every(({ negated }) => negated) ? parts.filter((part) => kindOf(part) === "words") : [];
}

/** A final `?` ends a question, and one before `name=` belongs to an address. */
const WILDCARD = /[\p{L}\p{N}\p{M}]\*|\*[\p{L}\p{N}]|\?[\p{L}\p{N}](?!.*=)/u;

function unusedWildcardsOf(part: Part): readonly string[] {
  if (kindOf(part) !== "words") return [];
  const { value, isQuoted } = part;
  if (isQuoted || !value.endsWith("*")) return value.split(/\s+/).filter((word) => WILDCARD.test(word));
  // No word has a prefix with punctuation in it, or one that is longer than a pair of Chinese characters.
  const prefix = withoutInvisible(value.replace(/\*+$/, "")).toLowerCase();
  let isWord = false;
  visitWords(prefix, (word) => {
    isWord ||= word === prefix;
  });
  return isWord ? [] : [value];
}

/** Also the signs that begin `.NET` and `@name`. */
const SYMBOL = /[\p{S}#&%§[\]{}\\]|^[.@]\p{L}/u;
/** `NEAR`, `W/5`, a field that does not exist or has no value, `!word`, `/expression/`, and a `*` alone. */
const OTHER_SYNTAX = [
  /^(?:O?NEAR|ADJ|AROUND|WITHIN|XOR)(?!\p{L})/u,
  /^(?:w|pre|near)\/\d/i,
  /^[\p{L}_][\p{L}\p{N}_]*(?::.|(?:\.[\p{L}_]+)+:\D)/u,
  /^(?:host|site|url|title|type|lang|year|tag):$/i,
  /^!|^\/.+\/$|^\*+$/,
];
const ADDRESS = /:\/\/|\?.+=/;
/** A wildcard, a boost, a distance or an expression. */
const FILTER_SYNTAX = /\*|^[^./]*\?|[~^][\d.]*$|^\/.+\/$/;

function unusedSyntaxOf({ field, values, isQuoted, shortened }: PartToken, typed: string): readonly string[] {
  if (shortened !== undefined) return [`${field}:${shortened}`];
  if (kindOf({ field }) !== "words")
    return values.filter((value) => !isQuoted && FILTER_SYNTAX.test(value)).map((value) => `${field}:${value}`);
  // Before a space, a colon is punctuation.
  const isField = (word: string) =>
    /\p{L}:$/u.test(word) && ['"', "“", "("].some((mark) => typed.includes(word + mark));
  const isOther = (word: string) => isField(word) || OTHER_SYNTAX.some((pattern) => pattern.test(word));
  return values
    .flatMap((value) => value.split(/\s+/))
    .filter((word) => word !== "&" && !ADDRESS.test(word))
    .filter((word) => SYMBOL.test(word) || (!isQuoted && isOther(word)));
}

function filtersOf(query: TypedQuery): UnderstoodQuery["filters"] {
  const filters = query.required.filter((one) => REMOVABLE.has(kindOfAlternatives(one)));
  return filters.flatMap((filter) =>
    leavesOf(filter).flatMap((part) => {
      const others = leavesOf(filter).filter((other) => other !== part);
      const kept = others.length === 0 ? [] : [joined("OR", others)];
      const required = query.required.flatMap((one) => (one === filter ? kept : [one]));
      const isSearchable = required.flatMap((one) => leavesOf(one)).some(({ negated }) => !negated);
      return isSearchable ? { label: textOf(part), rest: written({ ...query, required }) } : [];
    }),
  );
}

export function written({ required, isBoolean }: TypedQuery): string {
  if (!isBoolean) return plainText(required);
  const years = required.filter(isAboutYears);
  const others = required.filter((one) => !years.includes(one));
  return `${others.map(bracketed).join(" AND ")} ${plainText(years)}`.trim();
}

function bracketed(expression: Expression<Part>): string {
  return fold(
    expression,
    (part) => `${part.negated ? "NOT " : ""}${textOf({ ...part, negated: false })}`,
    (operator, texts) => `(${texts.join(` ${operator} `)})`,
  );
}
