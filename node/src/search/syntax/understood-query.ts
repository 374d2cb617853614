/** Writes a typed query as it was understood, for notes to the reader and for links that change its filters. Pure. */
import type { Expression } from "../../archive/services/search-services.ts";
import { SearchError } from "../errors.ts";
import { fold, joined, leavesOf } from "./expression.ts";
import { plainText } from "./plain-form.ts";
import { isAboutYears, kindOfAlternatives, type Part, readQuery, type TypedQuery, textOf } from "./typed-query.ts";

export interface UnderstoodQuery {
  /** It finds the same pages, and a further filter can be appended. A filter by year is outside all operators. */
  readonly text: string;
  /** Whether a reader may have meant other brackets than those in `text`. */
  readonly isAmbiguous: boolean;
  /** The filters that a reader can remove, each with the query that remains. */
  readonly filters: readonly { readonly label: string; readonly rest: string }[];
}

const REMOVABLE: ReadonlySet<string | undefined> = new Set(["host", "type", "lang", "year"]);

/** An invalid query stays as it is. */
export function understoodQuery(typed: string): UnderstoodQuery {
  try {
    const query = readQuery(typed);
    return { text: written(query), isAmbiguous: query.isAmbiguous, filters: filtersOf(query) };
  } catch (error) {
    if (!(error instanceof SearchError)) throw error;
    return { text: typed, isAmbiguous: false, filters: [] };
  }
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
