/** The audit log. Pure. */

import type { Change } from "../../../archive/edits/audit-log.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { shownName } from "../../../web/ui/slots.ts";

export const TEXTS = catalog("auditLog");

export function changesPage(changes: readonly Change[], language: Language): string {
  const t = TEXTS[language];
  const list = html`<p><a href="/changes.csv">${t.download}</a></p>
<ul class="plain changes">${changes.map((change) => item(change, language))}</ul>`;
  const main = html`<h1>${t.title}</h1>${changes.length === 0 ? html`<p class="empty">${t.empty}</p>` : list}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function item({ at, action, author, subject, collection }: Change, language: Language): Html {
  const t = TEXTS[language];
  const unnamed = action === "command" ? t.byCommand : t.byToken;
  const anonymous = action.startsWith("file-") ? t.byArchive : unnamed;
  return html`<li>${t.actions[action]}: <b>${subject}</b>
<span class="facts">${joined([FORMATS[language].dateTime(at), author === "" ? anonymous : author, collection && shownName(collection)])}</span></li>`;
}
