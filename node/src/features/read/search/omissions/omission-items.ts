/** What pages say about captures whose text is not or not fully searchable. Pure. */

import type { FederatedResponse } from "../../../../archive/archive.ts";
import type { OmissionList } from "../../../../archive/services/omission-service.ts";
import type { Omission } from "../../../../model/search/text-omissions.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { joined, table } from "../../../../web/ui/elements.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pagePath } from "../../../../web/ui/paths.ts";

const TEXTS = catalog("omissions");

export function omissionNote(omission: Omission | undefined, language: Language): string | undefined {
  return omission && TEXTS[language].ofHit(TEXTS[language].reasons[omission]);
}

export function partlyIndexedNote(
  { partlyIndexed }: FederatedResponse,
  nameOf: (collection: string) => string,
  language: Language,
): Html | undefined {
  if (partlyIndexed === undefined) return undefined;
  const collections = FORMATS[language].list(partlyIndexed.map(nameOf));
  return html`<p class="facts">${TEXTS[language].partlyIndexed(collections)}</p>`;
}

export function omissionSection(collection: string, list: OmissionList, language: Language): Html | undefined {
  if (list.total === 0) return undefined;
  const t = TEXTS[language];
  const { date, number } = FORMATS[language];
  const heading = t.heading(number(list.total));
  const rows = list.texts.map(
    ({ url, timestamp, omission, isRetried }) =>
      html`<tr><td class="url"><a href="${pagePath(collection, timestamp, url)}">${url}</a></td>
<td class="nowrap">${date(timestamp)}</td><td>${joined([t.reasons[omission], isRetried ? t.retried : undefined])}</td></tr>`,
  );
  return html`<section aria-labelledby="omissions"><h2 id="omissions">${heading}</h2>
<p>${t.explanation}</p>
${table(heading, t.columns, rows)}
${list.next === undefined ? undefined : html`<p>${t.more} <code>archive-node collection omissions ${collection}</code></p>`}</section>`;
}
