/** Finds the filter by year in the text of a query in its plain spelling. Pure. */

const PERIOD = /year:(\d{4})(?:(?:-|\.\.)(\d{4}))?/gi;
/** Phrases are matched too, so that their words are skipped. Excluded years are not part of the filter. */
const YEAR_FILTER = new RegExp(String.raw`"[^"]*"?|(?:^|\s)${PERIOD.source}(?: OR ${PERIOD.source})*(?=\s|$)`, "gi");

/** The alternative periods, each inclusive. */
export function yearsIn(q: string): readonly { readonly from: string; readonly to: string }[] {
  const filters = Array.from(q.matchAll(YEAR_FILTER), ([whole, year]) => (year === undefined ? "" : whole));
  return Array.from(filters.join(" ").matchAll(PERIOD), ([, from = "", to = from]) => ({ from, to }));
}

export function withoutYears(q: string): string {
  return q.replace(YEAR_FILTER, (whole, year: string | undefined) => (year === undefined ? whole : "")).trim();
}
