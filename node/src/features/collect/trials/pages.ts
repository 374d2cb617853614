/** The list of a collection's trials, and the list of collections that leads to it. Pure. */
import { parseSite } from "../../../contract/collections/site-address.ts";
import { errorNotice, formTokenField, joined, pageHeading, successNotice } from "../../../web/ui/elements.ts";
import { entryList, notSavedNotice } from "../../../web/ui/entries.ts";
import { hiddenFields } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { notesPath } from "../../read/site-list/paths.ts";
import { shownAddress } from "../../read/site-list/site-items.ts";
import { trail } from "../../read/site-list/site-page.ts";
import { crawlPath } from "../crawls/pages.ts";
import { TABLE_TEXTS } from "../sites/table/state-items.ts";
import { TRIAL_ACTIONS, type TrialAction } from "./limits.ts";
import { TRIALS_PATH, trialsPath } from "./paths.ts";
import type { TrialView } from "./schemas.ts";
import { TRIAL_TEXTS, trialButtons, trialVerdict } from "./trial-items.ts";

/** The checkbox of a row is named by this prefix and the trial's id, or its site's address until the trial has an id. */
export const TICKED = "trial:";
/** Each group shows this many. The others move up as these are decided. */
const SHOWN = 200;

const GROUPS = ["held", "trouble", "fine", "open", "discarded"] as const;
type Group = (typeof GROUPS)[number];

export interface TrialNotices {
  readonly done?: number | undefined;
  readonly after?: TrialAction | undefined;
  readonly refusal?: string | undefined;
  readonly lacksChoice?: boolean;
}

interface TrialsPage extends TrialNotices {
  readonly collection: string;
  readonly trials: readonly TrialView[];
  readonly formToken: string;
}

function groupOf({ stage, state, isHeld }: TrialView): Group {
  if (stage === "ready" && isHeld) return "held";
  if (stage === "ready") return state === "fine" ? "fine" : "trouble";
  return stage === "discarded" ? stage : "open";
}

export function collectionsPage(lists: readonly (readonly [string, number])[], language: Language): string {
  const t = TRIAL_TEXTS[language];
  const entries = lists.map(([collection, ready]) => ({
    title: html`<a href="${trialsPath(collection)}">${shownName(collection)}</a>`,
    facts: [[t.waiting(ready)]],
    actions: undefined,
  }));
  const main = html`${pageHeading(t.card.title)}<p>${t.explanation}</p>${entryList(entries, t.none)}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

export function trialsPage(page: TrialsPage, language: Language): string {
  const t = TRIAL_TEXTS[language];
  const { collection, trials, done, after } = page;
  const groups = Map.groupBy(trials, groupOf);
  const sections = GROUPS.map((group) => groupSection(group, groups.get(group) ?? [], page, language));
  const running = groups.get("open")?.length ?? 0;
  const main = html`${trail(page, language)}${pageHeading(t.card.title)}
${done && after ? successNotice(t.done[after](done)) : undefined}${notSavedNotice(page.refusal, language)}${errorNotice(page.lacksChoice ? t.lacksChoice : undefined)}
<p>${t.explanation} ${t.follows}</p><p class="actions"><a href="${notesPath(collection)}">${t.allSites}</a>${running > 0 ? html`<b>${t.notEnded(running)}</b><a href="${trialsPath(collection)}">${t.refresh}</a>` : undefined}</p>
${trials.length === 0 ? html`<p class="empty">${t.none}</p>` : sections}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

const ACTIONS: Readonly<Record<Group, readonly TrialAction[]>> = {
  held: TRIAL_ACTIONS,
  trouble: TRIAL_ACTIONS,
  fine: TRIAL_ACTIONS,
  open: ["discard"],
  discarded: ["start"],
};

function groupSection(group: Group, all: readonly TrialView[], page: TrialsPage, language: Language) {
  if (all.length === 0) return undefined;
  const t = TRIAL_TEXTS[language];
  const { collection, formToken } = page;
  const rows = all.slice(0, SHOWN).map((trial) => row(trial, group === "fine", language));
  const more = all.length > SHOWN ? html`<p class="facts">${t.more(all.length - SHOWN)}</p>` : undefined;
  return html`<form class="trial-group" method="post" action="${TRIALS_PATH}" aria-labelledby="${group}">${formTokenField(formToken)}${hiddenFields({ collection })}
<h2 id="${group}">${t.groups[group]} (${FORMATS[language].number(all.length)})</h2>${group === "trouble" ? html`<p>${t.troubleHint}</p>` : undefined}
<p class="actions"><span>${t.selected}</span>${trialButtons(ACTIONS[group], language)}</p><ul class="plain changes">${rows}</ul>${more}</form>`;
}

function row(trial: TrialView, isTicked: boolean, language: Language): Html {
  const { id, kind, name, title, collection, expiresMs } = trial;
  const site = kind === "site" ? parseSite(name).site : undefined;
  const address = site && shownAddress(site);
  const label = title || (address ?? name);
  const expiry = expiresMs && TRIAL_TEXTS[language].until(FORMATS[language].date(new Date(expiresMs).toISOString()));
  return html`<li><input type="checkbox" name="${TICKED}${id ?? name}" aria-label="${TABLE_TEXTS[language].bulk.tick(label)}"${isTicked ? html` checked` : undefined}>
<div><p><a href="${kind === "site" ? notesPath(collection, name) : crawlPath(name)}" dir="auto"><b>${label}</b></a></p><p class="facts">${joined([title && address, expiry])}</p></div>
<div>${trialVerdict(trial, language)}</div></li>`;
}
