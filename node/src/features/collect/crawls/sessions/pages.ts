/** Saved logins for crawls: the list, and the form to add one. Pure. */

import type { SavedSession } from "../../../../collect/sessions/saved-sessions.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField } from "../../../../web/ui/elements.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { refusalNotice } from "../forms.ts";

const TEXTS = catalog("crawlSessions");

export interface SessionsPage {
  readonly sessions: readonly SavedSession[];
  readonly formToken: string;
  /** Shown again when the session could not be saved; its cookies are not. */
  readonly name?: string;
  readonly site?: string;
  readonly refusal?: string;
}

export function sessionsPage({ sessions, formToken, name, site, refusal }: SessionsPage, language: Language): string {
  const t = TEXTS[language];
  const items = sessions.map((session) => item(session, formToken, language));
  const main = html`<h1>${t.title}</h1>
<p class="facts">${t.intro}</p>${refusalNotice(refusal, language)}
${items.length === 0 ? undefined : html`<ul class="transfers">${items}</ul>`}
<h2>${t.add}</h2>
<p class="facts">${t.how}</p>
<form class="fields" method="post" action="/crawls/sessions">${formTokenField(formToken)}
<label for="name">${t.name}</label>
<input id="name" name="name" type="text" value="${name ?? ""}" required maxlength="63" placeholder="fern-club" autocapitalize="none" spellcheck="false">
<label for="login">${t.cookies}</label>
<textarea id="login" name="login" required rows="8" autocomplete="off" spellcheck="false"></textarea>
<label for="site">${t.site}</label>
<input id="site" name="site" type="text" inputmode="url" value="${site ?? ""}" maxlength="2048" placeholder="https://www.example.org/" autocapitalize="none" spellcheck="false">
<button>${t.submit}</button></form>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function item({ name, savedAt, hosts, condition }: SavedSession, formToken: string, language: Language): Html {
  const t = TEXTS[language];
  return html`<li><b>${name}</b><form method="post" action="/crawls/sessions${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="remove" value="${name}"><button class="minor danger">${t.delete}</button></form>
<p class="facts">${t.conditions[condition]} · ${t.saved(FORMATS[language].date(savedAt))}${hosts.length === 0 ? "" : ` · ${hosts.join(", ")}`}</p></li>`;
}
