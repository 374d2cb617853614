/** The list of watches, and the form for one. Pure. */

import type { Entry } from "../../../archive/settings/settings.ts";
import { DEFAULT_PAUSE_MINUTES, type WatchEntry } from "../../../contract/settings/watches.ts";
import { formTokenField, joined, urlText } from "../../../web/ui/elements.ts";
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
import { checkboxField, inputField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { shownName } from "../../../web/ui/slots.ts";
import type { TypedValues } from "../../../web/ui/typed-values.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { TICKED, type WatchKind } from "./forms.ts";
import { WATCH_FORM_PATH, WATCHES_PATH, watchPath } from "./paths.ts";
import type { WatchStatus } from "./service.ts";
import { TEXTS } from "./watch-items.ts";

type ListedWatch = Entry<WatchEntry> & WatchStatus;

interface WatchesPage {
  readonly watches: readonly ListedWatch[];
  readonly hasDestinations: boolean;
  readonly formToken: string;
}

export interface WatchForm {
  readonly kind: WatchKind;
  readonly isNew: boolean;
  readonly values: TypedValues;
  readonly choices: Readonly<Record<keyof typeof TICKED, readonly string[]>>;
  readonly formToken: string;
  readonly refusal?: string;
}

const PAUSES = [0, 60, 1_440, 10_080];

export function watchesPage({ watches, hasDestinations, formToken }: WatchesPage, language: Language): string {
  const t = TEXTS[language];
  const entries = watches.map((watch) => listed(watch, formToken, language));
  const main = html`<h1>${t.card.title}</h1>
<p>${t.introduction("/notifications")}</p>
${hasDestinations ? undefined : html`<p class="notice">${t.noDestinations("/notifications")}</p>`}
<p class="actions"><a class="button" href="${WATCH_FORM_PATH}?kind=page">${t.newWatch.page}</a><a class="button" href="${WATCH_FORM_PATH}?kind=search">${t.newWatch.search}</a></p>
${entryList(entries, t.empty)}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function listed(watch: ListedWatch, formToken: string, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { list, dateTime } = FORMATS[language];
  const { edit, remove } = ENTRY_TEXTS[language];
  const { key, value, owner, checkedMs, sentMs, problems } = watch;
  const { url, query, collections, destinations, pauseMinutes = DEFAULT_PAUSE_MINUTES } = value;
  const at = (ms: number) => dateTime(new Date(ms).toISOString());
  const change =
    ownerNote(owner, { file: "watches", operator: "spec.watches" }, language) ??
    html`${entryButton("remove", remove, key, WATCHES_PATH + REVIEW)} <a href="${WATCH_FORM_PATH}?name=${key}" aria-label="${edit}: ${key}">${edit}</a>`;
  const subject = html`<a href="${watchPath({ url, q: query, collection: collections })}">${url === undefined ? query : urlText(url)}</a>`;
  return {
    title: key,
    state: stateOf(watch, language),
    facts: [
      [
        html`${t.kinds[url === undefined ? "search" : "page"]} ${subject}`,
        collections === undefined ? t.allCollections : t.inCollections(joined(collections.map(shownName), ", ")),
      ],
      [
        t.pause(pauseMinutes),
        destinations && t.notifies(list(destinations)),
        checkedMs === undefined ? undefined : t.checked(at(checkedMs)),
        sentMs === undefined ? undefined : t.sent(at(sentMs)),
      ],
    ],
    problems: problems.map(inEnglish),
    actions: entryActions(WATCHES_PATH, key, formToken, [entryButton("check", t.check, key), change]),
  };
}

function stateOf({ problems, isWaiting }: WatchStatus, language: Language): ListedEntry["state"] {
  const { states } = TEXTS[language];
  if (problems.length > 0) return { text: states.problem, level: "attention" };
  return isWaiting ? { text: states.waiting, level: "waiting" } : { text: states.watching, level: "good" };
}

export function watchFormPage(form: WatchForm, language: Language): string {
  const t = TEXTS[language];
  const common = ENTRY_TEXTS[language];
  const { kind, isNew, values } = form;
  const title = isNew ? t.newWatch[kind] : t.editWatch(values["name"] ?? "");
  const name = isNew
    ? html`<input type="hidden" name="new" value="true">${inputField({ name: "name", label: common.name, hint: `${common.nameHint} ${t.nameHint}`, attributes: NAME_ATTRIBUTES }, values)}`
    : html`<input type="hidden" name="name" value="${values["name"]}">${openedField(values)}`;
  const subject =
    kind === "page"
      ? { name: "url", label: t.url, attributes: html`inputmode="url" required maxlength="2048"` }
      : { name: "query", label: t.query, hint: t.queryHint, attributes: html`required maxlength="1024"` };
  const pauses = new Set([...PAUSES, Number(values["pause"]) || 0].sort((a, b) => a - b));
  const options = [...pauses].map((minutes) => [String(minutes), t.pause(minutes)] as const);
  const main = html`<h1>${title}</h1>${notSavedNotice(form.refusal, language)}
<form class="fields" method="post" action="${WATCH_FORM_PATH}">${formTokenField(form.formToken)}${name}
${inputField(subject, values)}
${selectField({ name: "pause", label: t.pauseLabel, hint: t.pauseHint }, options, values)}
${ticks(form, "collections", language)}${ticks(form, "destinations", language)}
<button>${common.save}</button></form>
<p><a href="${WATCHES_PATH}">${common.cancel}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

/** A choice that no longer exists is shown too: dropping it silently could widen the watch to all. */
function ticks({ choices, values }: WatchForm, field: keyof typeof TICKED, language: Language): Html | undefined {
  const prefix = TICKED[field];
  const ticked = Object.keys(values).flatMap((name) => (name.startsWith(prefix) ? name.slice(prefix.length) : []));
  const names = [...new Set([...choices[field], ...ticked])];
  if (names.length === 0) return undefined;
  const labelOf = (name: string) => (field === "collections" ? shownName(name) : name);
  const { legend, hint } = TEXTS[language].ticks[field];
  return html`<fieldset class="watch-ticks"><legend>${legend}</legend><p class="hint">${hint}</p>${names.map((name) => checkboxField({ name: prefix + name, label: labelOf(name) }, values))}</fieldset>`;
}
