/** The report about the copies of a collection, as a document that needs no other file. Pure. */
import type { Incident } from "../../../archive/integrity/incident-log.ts";
import type { CopyMap, FileCopiesPage } from "../../../contract/reports/copy-map.ts";
import { STYLE } from "../../../web/ui/assets.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { html, type Part } from "../../../web/ui/html.ts";
import { LANGUAGE_ATTRIBUTES, type Language } from "../../../web/ui/language.ts";
import {
  banner,
  COPY_TEXTS,
  figures,
  fileTable,
  findingOf,
  holderTable,
  levelChart,
  levelOf,
  methodOf,
  stackedTable,
} from "./map-items.ts";

interface ReportPage {
  readonly map: CopyMap;
  readonly atRisk: FileCopiesPage;
  readonly incidents: { readonly listed: readonly Incident[]; readonly hasMore: boolean };
  /** RFC 3339. */
  readonly created: string;
  readonly nodeId: string;
  readonly version: string;
}

/** The optional end tags are left out, because the signature must be the last line. */
export function reportPage(
  { map, atRisk, incidents, created, nodeId, version }: ReportPage,
  language: Language,
): string {
  const { report: t, atRisk: ofFiles, mirrorOf } = COPY_TEXTS[language];
  const { summary, holders } = map;
  const title = t.title(summary.collection);
  const id = (text: string) => html`<span class="hash">${text}</span>`;
  const fact = (label: string, value: Part) => html`<dt>${label}</dt><dd>${value}</dd>`;
  const list = (items: readonly string[]) => html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>`;
  const files = html`<h2>${ofFiles.heading}</h2>${fileTable(map, atRisk.files, language)}
${atRisk.next === undefined ? undefined : html`<p>${t.moreFiles}</p>`}`;
  return html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]} class="copy-report">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<style>${STYLE}</style>
</head>
<body>
<main>
<h1>${title}</h1>
<dl class="issued">${[
    fact(t.date, FORMATS[language].dateTime(created)),
    fact(t.archive, html`<bdi>${[...holders, ...(map.indexes ?? [])].find(({ isSelf }) => isSelf)?.name}</bdi>`),
    fact(t.nodeId, id(nodeId)),
    map.mirrorOf && fact(t.origin, mirrorOf(map.mirrorOf.collection, map.mirrorOf.owner)),
    fact(t.software, `archive-node ${version}`),
  ]}</dl>
${banner(levelOf(summary), findingOf(summary, language), undefined)}${figures(map, language)}
${levelChart(map, language)}${holderTable(map, language, (holder) => id(holder.nodeId))}
${atRisk.files.length === 0 ? undefined : files}
<h2>${t.incidents.heading}</h2>${incidentTable(incidents, language)}
<h2>${t.methodHeading}</h2>${list(methodOf(language))}
<h2>${t.limitsHeading}</h2>${list(t.limits)}
<h2>${t.signatureHeading}</h2><p>${t.signature}</p>
<pre>archive-node copies check-report FILE --node-id ${nodeId}</pre>
`.text;
}

function incidentTable({ listed, hasMore }: ReportPage["incidents"], language: Language): Part {
  const t = COPY_TEXTS[language].report.incidents;
  if (listed.length === 0) return html`<p>${t.none}</p>`;
  const { dateTime, number } = FORMATS[language];
  const rows = listed.map(({ at, event, hash, filename, others }) => [
    html`<bdi>${filename}</bdi><span class="note hash">${hash}</span>${others > 0 ? t.others(number(others)) : undefined}`,
    t.events[event],
    dateTime(at),
  ]);
  return html`${stackedTable(t.heading, t.columns, rows)}${hasMore ? html`<p>${t.more}</p>` : undefined}`;
}
