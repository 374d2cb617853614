/** What a collection holds, and how it grew. Each chart is a table with a bar beside each number, so that it can be read as text. Pure. */

import type { Facet, FacetName, FederatedResponse } from "../../../archive/archive.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { table } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { naming } from "../../../web/ui/slots.ts";
import { type CollectionHead, collectionHead } from "../collection-pages/pages.ts";

const TEXTS = catalog("charts");

export interface ChartsPage {
  readonly head: CollectionHead;
  /** Counts only searchable addresses. */
  readonly found: Pick<FederatedResponse, "facets" | "cutFacets" | "totalIsLowerBound">;
  /** Absent if the reader may not download whole files. */
  readonly growth: Growth | undefined;
}

interface Growth {
  /** Bytes received by month, as `2024-05`. */
  readonly values: readonly Facet[];
  /** How many files were added up, if there are more. */
  readonly newestFiles: number | undefined;
}

export function chartsPage({ head, found, growth }: ChartsPage, language: Language): string {
  const t = TEXTS[language];
  const { number, size } = FORMATS[language];
  const { facets, cutFacets = [] } = found;
  const byYear = facets.year.toSorted((one, other) => (one.value < other.value ? -1 : 1));
  const addresses = (name: FacetName, values: readonly Facet[]) => ({
    unit: t.addresses,
    format: number,
    values,
    limit: cutFacets.includes(name) ? t.largest(values.length) : undefined,
  });
  const limit = growth?.newestFiles === undefined ? undefined : t.newestFiles(number(growth.newestFiles));
  const charts = [
    { ...t.years, ...addresses("year", byYear) },
    { ...t.types, ...addresses("type", facets.type) },
    { ...t.hosts, ...addresses("host", facets.host) },
    ...(growth === undefined ? [] : [{ ...t.growth, unit: t.size, format: size, values: growth.values, limit }]),
  ];
  const main = html`${collectionHead(head, "statistics", language)}
<p class="hint">${t.counted}</p>
${found.totalIsLowerBound ? html`<p class="notice">${t.incomplete}</p>` : undefined}
<div class="charts">${charts.map((each) => html`<section><h2>${each.title}</h2>${chart(each, language)}${each.limit && html`<p class="hint">${each.limit}</p>`}</section>`)}</div>`;
  const title = naming(t.title, head.name);
  return pageOf({ language, title, main, query: "", collections: [head.name] });
}

interface Chart {
  readonly title: string;
  readonly label: string;
  readonly unit: string;
  readonly values: readonly Facet[];
  readonly format: (count: number) => string;
}

function chart({ title, label, unit, values, format }: Chart, language: Language): Html {
  const t = TEXTS[language];
  if (values.length === 0) return html`<p class="empty">${t.empty}</p>`;
  const largest = Math.max(...values.map(({ count }) => count), 1);
  const row = ({ value, count }: Facet) => {
    const percent = Math.max(1, Math.round((count / largest) * 100));
    return html`<tr><th scope="row">${value}</th><td>${format(count)}</td>
<td><svg class="bar" width="100%" height="12" aria-hidden="true"><rect width="${percent}%" height="12" rx="2"/></svg></td></tr>`;
  };
  return table(title, [label, unit, html`<span class="unseen">${t.bar}</span>`], values.map(row));
}
