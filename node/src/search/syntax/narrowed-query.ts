/** Writes the query behind a count of a facet: it finds the matches that were counted, and no others. Pure. */
import type { Expression } from "../../archive/services/search-services.ts";
import { isHost } from "../query/doc-filter.ts";
import { siteOfHost } from "../query/site-overlap.ts";
import { joined, leavesOf } from "./expression.ts";
import { kindOf, kindOfAlternatives, type Part, type TypedQuery } from "./typed-query.ts";
import { written } from "./understood-query.ts";

interface Narrowing {
  /** Absent if the search is narrowed outside its text, as to a collection. */
  readonly filter?: { readonly field: "host" | "type" | "lang" | "year"; readonly value: string };
  /** Whether all counted pages have all words. With fewer matches, a search would otherwise add pages that lack some. */
  readonly hasAllWords: boolean;
}

export type Narrow = (narrowing: Narrowing) => string;

export const narrowerOf = (query: TypedQuery | undefined): Narrow | undefined =>
  query && ((narrowing) => narrowedQuery(query, narrowing));

function narrowedQuery(query: TypedQuery, { filter, hasAllWords }: Narrowing): string {
  const words = query.required.filter((one) => kindOfAlternatives(one) === "words");
  const isBoolean = query.isBoolean || (hasAllWords && words.filter(mayBeLeftOut).length > 1);
  const required = filter ? withFilter(query.required, { ...filter, negated: false, isQuoted: false }) : query.required;
  return written({ ...query, required, isBoolean });
}

const mayBeLeftOut = (words: Expression<Part>): boolean =>
  leavesOf(words).every(({ field, isQuoted, value }) => field === undefined && !isQuoted && !value.endsWith("*"));

/** Filters of one field are alternatives, so the new one replaces the others. Only paths on its host are narrower. */
function withFilter(all: readonly Expression<Part>[], filter: Part): readonly Expression<Part>[] {
  const { same = [], others = [] } = Object.groupBy(all, (one) =>
    kindOfAlternatives(one) === kindOf(filter) ? "same" : "others",
  );
  const narrower = filter.field === "host" ? same.flatMap((one) => pathsOn(filter.value, leavesOf(one))) : [];
  return [...others, ...(narrower.length > 0 ? narrower : [filter])];
}

function pathsOn(host: string, alternatives: readonly Part[]): readonly Expression<Part>[] {
  if (alternatives.some(({ value }) => isHost(host, value))) return [];
  const paths = alternatives.filter(({ value }) => siteOfHost(value.replace(/[:/].*/s, "")) === siteOfHost(host));
  return paths.length === 0 ? [] : [joined("OR", paths)];
}
