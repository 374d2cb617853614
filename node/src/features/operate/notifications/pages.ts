/** The list of destinations of notifications, and the form for one. No page contains a secret. Pure. */

import type { Entry } from "../../../archive/settings/settings.ts";
import { type NotificationEntry, WEBHOOK_FORMATS } from "../../../contract/settings/notifications.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice } from "../../../web/ui/elements.ts";
import {
  ENTRY_TEXTS,
  entryActions,
  entryButton,
  entryList,
  type ListedEntry,
  NAME_ATTRIBUTES,
  notSavedNotice,
  ownerNote,
} from "../../../web/ui/entries.ts";
import { inputField, linesField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import type { TypedValues } from "../../../web/ui/typed-values.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { DESTINATION_TYPES, type DestinationType } from "./forms.ts";
import type { DestinationStatus } from "./service.ts";

export const TEXTS = catalog("notifications");

type ListedDestination = Entry<NotificationEntry> & DestinationStatus;

export interface NotificationsPage {
  readonly destinations: readonly ListedDestination[];
  readonly formToken: string;
  readonly test?: { readonly name: string; readonly isSent: boolean } | undefined;
}

interface DestinationForm {
  readonly type: DestinationType;
  readonly isNew: boolean;
  readonly values: TypedValues;
  readonly formToken: string;
  readonly refusal?: string;
}

export function notificationsPage({ destinations, formToken, test }: NotificationsPage, language: Language): string {
  const t = TEXTS[language];
  const result = test && (test.isSent ? successNotice(t.testSent(test.name)) : errorNotice(t.testFailed(test.name)));
  const entries = destinations.map((destination) => listed(destination, formToken, language));
  const main = html`<h1>${t.card.title}</h1>
<p>${t.introduction}</p>${result}
${entryList(entries, t.empty)}
<h2>${t.add}</h2>
<p class="entry-actions">${DESTINATION_TYPES.map((type) => html`<a class="button minor" href="/notification?type=${type}">${t.types[type]}</a> `)}</p>`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function listed(destination: ListedDestination, formToken: string, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { edit, remove } = ENTRY_TEXTS[language];
  const { key, value, owner, isSecretMissing, failures, sentMs } = destination;
  const hasWebhook = (value.webhookFile ?? value.webhookSecret) !== undefined;
  const change =
    ownerNote(owner, { file: "notifications", operator: "spec.notifications" }, language) ??
    html`${entryButton("remove", remove, key, `/notifications${REVIEW}`)} <a href="/notification?name=${key}" aria-label="${edit}: ${key}">${edit}</a>`;
  return {
    title: key,
    state: stateOf(destination, language),
    facts: [
      [
        hasWebhook ? t.types.webhook : undefined,
        value.email && t.mailTo(value.email.to.join(", ")),
        sentMs === undefined ? undefined : t.sent(FORMATS[language].dateTime(new Date(sentMs).toISOString())),
      ],
    ],
    problems: isSecretMissing ? [t.secretMissing] : failures.map(inEnglish),
    actions: entryActions("/notifications", key, formToken, [entryButton("test", t.test, key), change]),
  };
}

function stateOf({ isSecretMissing, failures, sentMs }: DestinationStatus, language: Language): ListedEntry["state"] {
  const { states } = TEXTS[language];
  if (isSecretMissing) return { text: states.secretMissing, level: "attention" };
  if (failures.length > 0) return { text: states.failed, level: "attention" };
  return sentMs === undefined ? { text: states.unused, level: "waiting" } : { text: states.working, level: "good" };
}

export function destinationPage(form: DestinationForm, language: Language): string {
  const t = TEXTS[language];
  const common = ENTRY_TEXTS[language];
  const { type, isNew, values } = form;
  const title = isNew ? t.newDestination(t.types[type]) : t.editDestination(values["name"] ?? "");
  const name = isNew
    ? html`<input type="hidden" name="new" value="true">${inputField({ name: "name", label: common.name, hint: common.nameHint, attributes: NAME_ATTRIBUTES }, values)}`
    : html`<input type="hidden" name="name" value="${values["name"]}">${openedField(values)}`;
  const main = html`<h1>${title}</h1>${notSavedNotice(form.refusal, language)}
<form class="fields" method="post" action="/notification?type=${type}">${formTokenField(form.formToken)}${name}
${type === "webhook" ? webhookFields(form, language) : emailFields(form, language)}
<button>${common.save}</button></form>
<p class="facts">${t.secrets}</p>
<p><a href="/notifications">${common.cancel}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

function webhookFields({ isNew, values }: DestinationForm, language: Language): Html {
  const t = TEXTS[language];
  const attributes = html`type="url" autocomplete="off"${isNew ? html` required` : undefined}`;
  const formats = WEBHOOK_FORMATS.map((format) => [format, t.formats[format]] as const);
  return html`${inputField({ name: "webhook", label: t.webhook, hint: isNew ? undefined : t.keepWebhook, attributes }, {})}
${selectField({ name: "format", label: t.format }, [["", t.automatic], ...formats], values)}`;
}

function emailFields({ isNew, values }: DestinationForm, language: Language): Html {
  const t = TEXTS[language];
  const password = { name: "password", label: t.password, hint: isNew ? undefined : t.keepPassword };
  return html`${linesField({ name: "to", label: t.to, attributes: html`required` }, values)}
${inputField({ name: "from", label: t.from, attributes: html`type="email" required` }, values)}
${inputField({ name: "host", label: t.host, hint: t.hostHint, attributes: html`required` }, values)}
${selectField({ name: "encryption", label: t.encryption }, Object.entries(t.encryptions), values)}
${inputField({ name: "user", label: t.user, attributes: html`autocomplete="off"` }, values)}
${inputField({ ...password, attributes: html`type="password" autocomplete="new-password"` }, {})}
${inputField({ name: "heloName", label: t.heloName }, values)}`;
}
