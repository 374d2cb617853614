/** Years within the period of a query whose captures do not count, as 2015 in `year:2014 OR year:2016`. Pure. */
import type { Expression, TimeSpan } from "../../archive/services/search-services.ts";
import { leavesOf } from "./expression.ts";
import { isAboutYears, type Part, yearsOf } from "./typed-query.ts";

export function gapAt(gaps: readonly TimeSpan[] | undefined, time: number): TimeSpan | undefined {
  return gaps?.find(([from, to]) => time >= from && time <= to);
}

interface OnePeriod {
  readonly required: readonly Expression<Part>[];
  /** Exclusions of years. */
  readonly gaps: readonly Part[];
}

/** The plain syntax has one period. Alternative years become the period that spans them. */
export function withOnePeriod(all: readonly Expression<Part>[]): OnePeriod {
  const excluded = all.filter(isAboutYears).flatMap((one) => leavesOf(one).filter(({ negated }) => negated));
  const parts = all.filter((one) => !excluded.some((part) => part === one));
  const spans = parts.map((one) => (isAboutYears(one) ? spanOf(one) : undefined));
  const between = spans.findLast((span) => span !== undefined)?.gaps ?? [];
  return { required: parts.map((one, at) => spans[at]?.whole ?? one), gaps: [...between, ...excluded] };
}

function spanOf(years: Expression<Part>): { readonly whole: Part; readonly gaps: readonly Part[] } {
  if (!("operator" in years)) return { whole: years, gaps: [] };
  const periods = leavesOf(years)
    .map(({ value }) => yearsOf(value))
    .sort((a, b) => a.from - b.from);
  const first = periods[0]?.from ?? 0;
  const gaps: Part[] = [];
  let last = first;
  for (const { from, to } of periods) {
    if (from > last + 1) gaps.push({ ...partOf(last + 1, from - 1), negated: true });
    last = Math.max(last, to);
  }
  return { whole: partOf(first, last), gaps };
}

function partOf(...years: readonly [from: number, to: number]): Part {
  const value = years.map((year) => String(year).padStart(4, "0")).join("-");
  return { negated: false, field: "year", value, isQuoted: false };
}
