/** Finds the filter by year in the text of a query in its plain spelling. Pure. */

/** Phrases are matched too, so that their words are skipped. */
const YEAR_FILTER = /"[^"]*"?|(?:^|\s)year:(\d{4})(?:(?:-|\.\.)(\d{4}))?(?=\s|$)/gi;

/** Both inclusive. Only the last filter counts, as in the parser. */
export function yearsIn(q: string): { readonly from: string; readonly to: string } | undefined {
  const [, from, to] = [...q.matchAll(YEAR_FILTER)].findLast(([, year]) => year !== undefined) ?? [];
  return from === undefined ? undefined : { from, to: to ?? from };
}

export function withoutYears(q: string): string {
  return q.replace(YEAR_FILTER, (whole, year: string | undefined) => (year === undefined ? whole : "")).trim();
}
