/** Writes a typed query as it was understood, for notes to the reader and for links that change its filters. Pure. */

import type { Expression } from "../../archive/services/search-services.ts";
import { type Token, tokensOf } from "../../protocol/query-tokens.ts";
import { SearchError } from "../errors.ts";
import { visitWords, withoutInvisible } from "../text/tokens.ts";
import { fold, joined, leavesOf } from "./expression.ts";
import { plainText } from "./plain-form.ts";
import {
  isAboutYears,
  kindOf,
  kindOfAlternatives,
  type Part,
  readQuery,
  type TypedQuery,
  textOf,
} from "./typed-query.ts";

export interface UnderstoodQuery {
  /** It finds the same pages, and a further filter can be appended. A filter by year is outside all operators. */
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
    const query = readQuery(typed);
    const unusedWildcards = query.required.flatMap((one) => leavesOf(one)).flatMap(unusedWildcardsOf);
    const unusedSyntax = [...new Set(tokensOf(typed).flatMap(unusedSyntaxOf))];
    const { isAmbiguous } = query;
    return { text: written(query), isAmbiguous, unusedWildcards, unusedSyntax, filters: filtersOf(query) };
  } catch (error) {
    if (!(error instanceof SearchError)) throw error;
    return { text: typed, isAmbiguous: false, unusedWildcards: [], unusedSyntax: [], filters: [] };
  }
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

const SYMBOL = /[\p{S}#&%[\]{}\\]/u;
/** `NEAR/5`, a field that does not exist, `!word`, and `/expression/`. */
const OTHER_SYNTAX = /^(?:(?:NEAR|ADJ|AROUND|WITHIN)(?![\p{L}])|W\/\d|\p{L}[\p{L}_]+:[^/]|!.|\/.+\/$)/u;
const ADDRESS = /:\/\/|\?.+=/;

function unusedSyntaxOf(token: Token): readonly string[] {
  if (token.kind !== "part" || kindOf(token) !== "words") return [];
  return token.values
    .flatMap((value) => value.split(/\s+/))
    .filter((word) => word !== "&" && !ADDRESS.test(word))
    .filter((word) => SYMBOL.test(word) || (!token.isQuoted && OTHER_SYNTAX.test(word)));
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

function written({ required, isBoolean }: TypedQuery): string {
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
