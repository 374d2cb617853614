/** The chart of matching pages by year. It is a list of links: each bar filters by its year. Pure. */
import type { Facet, FederatedResponse } from "../../../archive/services/search-services.ts";
import type { Narrow } from "../../../search/syntax/narrowed-query.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import type { SearchLink } from "../../../web/ui/paths.ts";
import { firstPagePath, mayShowMore, TEXTS } from "./filter-items.ts";
import { withoutYears, yearsIn } from "./year-filter-items.ts";

/** In a longer span, years without matches get no column. */
const MAX_COLUMNS = 50;
/** With more columns there is no room for numbers above the bars. */
const MAX_LABELLED = 14;
const MIN_PERCENT = 3;

/** Matching pages by year, without the query's filter by year, so that the reader can move to another year. */
export interface CountedYears {
  readonly counts: readonly Facet[];
  readonly level: FederatedResponse["level"];
}

export function yearChart(
  link: SearchLink,
  narrow: Narrow,
  { counts, level }: CountedYears,
  language: Language,
): Html | undefined {
  const t = TEXTS[language];
  const years = counts.filter(({ value, count }) => /^\d{4}$/.test(value) && count > 0);
  if (years.length < 2) return undefined;
  const largest = Math.max(...years.map(({ count }) => count));
  const chosen = yearsIn(link.q);
  const rest = withoutYears(link.q);
  const column = (year: Facet): Html => {
    const { value, count } = year;
    if (count === 0) return html`<li class="none" aria-hidden="true"><span>${value}</span></li>`;
    const isChosen = chosen.some(({ from, to }) => value >= from && value <= to);
    const isOnly = isChosen && chosen.every(({ from, to }) => from === value && to === value) && rest !== "";
    const narrowing = { filter: { field: "year", value }, hasAllWords: level === undefined } as const;
    const path = firstPagePath({ ...link, q: isOnly ? rest : narrow(narrowing) });
    const { pages, number } = labelsOf(year, level, language);
    const percent = Math.max(MIN_PERCENT, Math.round((100 * count) / largest));
    return html`<li><a href="${path}" title="${t.inYear(value, pages)}" rel="nofollow"${isChosen ? html` aria-current="true"` : undefined}>
<svg role="img" aria-label="${pages}"><rect y="${100 - percent}%" width="100%" height="${percent}%" rx="2"/><text x="50%" y="${100 - percent}%" dy="-5">${number}</text></svg><span>${value}</span></a></li>`;
  };
  const columns = columnsOf(years);
  const classes = ["year-chart", columns.length > MAX_LABELLED && "dense", chosen.length > 0 && "filtered"].filter(
    Boolean,
  );
  return html`<nav class="${classes.join(" ")}" aria-labelledby="by-year">
<p><strong id="by-year">${t.byYear}</strong> <span class="facts">${t.chooseYear}</span></p>
<div><ol>${columns.map(column)}</ol></div></nav>`;
}

function labelsOf(year: Facet, level: CountedYears["level"], language: Language): { pages: string; number: string } {
  const t = TEXTS[language];
  const [pages, number] = [t.pages(year.count), FORMATS[language].number(year.count)];
  if (year.isEstimate === true) return { pages: t.estimate(pages), number: `≈${number}` };
  return mayShowMore(year, level) ? { pages: t.atLeast(pages), number: `≥${number}` } : { pages, number };
}

function columnsOf(years: readonly Facet[]): readonly Facet[] {
  const sorted = years.toSorted((a, b) => Number(a.value) - Number(b.value));
  const first = Number(sorted[0]?.value);
  const length = Number(sorted.at(-1)?.value) - first + 1;
  if (length > MAX_COLUMNS) return sorted;
  return Array.from({ length }, (_none, at) => {
    const value = String(first + at);
    return sorted.find((year) => year.value === value) ?? { value, count: 0 };
  });
}
