/** The printable record of a takedown. Pure. */
import type { TakedownRecord } from "../../../../model/takedowns/takedown-record.ts";
import { html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { exactTime, recordSections } from "./record-items.ts";
import { RECORD_TEXTS, type RecordSection } from "./summary-items.ts";

export const RECORD_PATH = "/_takedown";

export const recordPath = (collection: string, id: string): string =>
  `${RECORD_PATH}?${new URLSearchParams({ collection, id }).toString()}`;

export interface RecordPage {
  readonly record: TakedownRecord;
  readonly nodeId: string;
  readonly back: string;
}

export function recordPage({ record, nodeId, back }: RecordPage, language: Language): string {
  const t = RECORD_TEXTS[language];
  const section = ({ heading, facts, notes }: RecordSection) => html`<section><h2>${heading}</h2>
${facts.length === 0 ? undefined : html`<dl>${facts.map(([label, value]) => html`<dt>${label}</dt><dd>${value}</dd>`)}</dl>`}
${notes.length > 1 ? html`<ul>${notes.map((note) => html`<li>${note}</li>`)}</ul>` : notes.map((note) => html`<p>${note}</p>`)}</section>`;
  const main = html`<div class="takedown-record"><h1>${t.title}</h1>
<p class="facts">${t.checked(exactTime(record.checkedAt))} ${t.archive(nodeId)}</p>
${recordSections(record, language).map(section)}<p><a href="${back}">${t.back}</a></p></div>`;
  return pageOf({ language, title: t.title, main, query: "" });
}
