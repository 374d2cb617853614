/** The forms that change a campaign: all of it at its owner, and the own terms at a participant. Pure. */

import { nameIn, withOwnName } from "../../../model/crawls/campaign-names.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { errorNotice, formTokenField, minorButtonClass, successNotice } from "../../../web/ui/elements.ts";
import { ENTRY_TEXTS } from "../../../web/ui/entries.ts";
import { checkboxField, linesField, selectField } from "../../../web/ui/form-controls.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { campaignPath } from "../../../web/ui/paths.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { refusalNotice } from "../crawls/forms.ts";
import { CAMPAIGN_TEXTS, partPath } from "./campaign-items.ts";
import type { SeedChange } from "./campaign-service.ts";
import { type CampaignForm, MULTIPART, optionFields, ownTermFields, seedFields } from "./forms.ts";

export interface SettingsPage extends CampaignForm {
  /** The stored options or terms. */
  readonly saved: CampaignForm["values"];
  readonly status: CampaignStatus;
  /** Why there are no forms. */
  readonly readOnly: "inFile" | "inKubernetes" | "restricted" | undefined;
  /** Of the change that was just made. */
  readonly result?: SeedChange | undefined;
}

export function settingsPage(page: SettingsPage, language: Language): string {
  const { settings: t, campaign } = CAMPAIGN_TEXTS[language];
  const { status, readOnly, result } = page;
  const forms = status.role === "owner" ? ownerForms : participantForms;
  const main = html`<h1>${campaign} <span class="url">${status.name}</span></h1>${refusalNotice(page.refusal, language)}${result && resultNotice(result, language)}
<p><a href="${campaignPath(status.name)}">${t.back}</a></p>
${readOnly ? html`<p>${t[readOnly]}</p>` : html`<div class="crawl-columns">${forms(page, language)}</div>`}${unsavedInputGuard(language)}`;
  return pageOf({ language, title: `${t.options}: ${campaign} ${status.name}`, main, query: "" });
}

function resultNotice({ added, removed, skipped, skippedExamples }: SeedChange, language: Language): Html {
  const t = CAMPAIGN_TEXTS[language].settings;
  const examples = [t.skipped(skipped), skippedExamples.map((text) => html`<br>${inEnglish(text)}`)];
  return html`${successNotice(t.result(added, removed))}<div class="crawl-seed">${errorNotice(skipped === 0 ? undefined : examples)}</div>`;
}

const button = (action: string, text: string) =>
  html`<button class="${minorButtonClass(action)}" name="action" value="${action}">${text}</button>`;

function form({ status, formToken }: SettingsPage, fields: Part): Html {
  return html`<form class="fields" ${MULTIPART} action="${partPath("settings", status.name)}">${formTokenField(formToken)}${fields}</form>`;
}

const reviewPath = ({ status }: SettingsPage) => partPath("settings", status.name).replace("?", `${REVIEW}?`);

function ending(page: SettingsPage, action: "delete" | "leave", language: Language): Html {
  const t = CAMPAIGN_TEXTS[language].settings;
  return html`<h2>${t[action]}</h2><form class="fields" method="post" action="${reviewPath(page)}">${formTokenField(page.formToken)}
<p class="hint">${t[`${action}Confirm`]}</p>${button(action, t[action])}</form>`;
}

function ownerForms(page: SettingsPage, language: Language): Html {
  const { settings: t, seedsOn, anyone, self, page: labels } = CAMPAIGN_TEXTS[language];
  const { values } = page;
  const status = withOwnName(page.status, self);
  const { seeds = 0, sites = 0, invited = [] } = status.definition ?? {};
  const members = [status.owner, ...invited].map((nodeId) => [nodeId, nameIn(status, nodeId)] as const);
  const changeSeeds = html`${seedFields(values, t.changeHint, language)}
<div class="crawl-actions">${button("add-seeds", t.add)}${button("remove-seeds", t.remove)}</div>`;
  const single = html`${linesField({ name: "sites", label: labels.sites, hint: t.sitesHint, attributes: html`required` }, values)}
${selectField({ name: "assignee", label: t.crawledBy }, [...members, ["", anyone]], values)}
<div class="crawl-actions">${button("assign", labels.assign)}${button("use-browser", t.useBrowser)}${button("no-browser", t.noBrowser)}</div>`;
  const options = html`${openedField(page.saved)}${optionFields(page, language)}${button("edit", ENTRY_TEXTS[language].save)}<p class="hint">${t.optionsHint}</p>`;
  return html`<div><h2>${t.seeds}</h2><p class="facts">${seedsOn(seeds, sites)}</p>${form(page, changeSeeds)}
<h2>${t.invited}</h2>${invitations(page, language)}
<h2 id="single">${t.single}</h2>${form(page, single)}</div>
<div><h2>${t.options}</h2>${form(page, options)}${ending(page, "delete", language)}</div>`;
}

function invitations(page: SettingsPage, language: Language): Html {
  const { settings: t, form: texts, page: labels } = CAMPAIGN_TEXTS[language];
  const { status, isAdministrator, peers, formToken } = page;
  const invited = status.definition?.invited ?? [];
  const item = (nodeId: string) => {
    const name = nameIn(status, nodeId);
    const end = html`<button class="minor" name="action" value="uninvite" aria-label="${t.uninvite}: ${name}">${t.uninvite}</button>`;
    return html`<li><form class="entry-actions" method="post" action="${reviewPath(page)}">${formTokenField(formToken)}<input type="hidden" name="peer" value="${nodeId}"><b>${name}</b>${isAdministrator ? end : undefined}</form></li>`;
  };
  const list =
    invited.length === 0 ? html`<p class="empty">${t.nobody}</p>` : html`<ul class="plain">${invited.map(item)}</ul>`;
  if (!isAdministrator) return html`${list}<p class="hint">${texts.onlyAdministrators}</p>`;
  if (peers.length === 0) return html`${list}<p class="hint">${texts.noPeers}</p>`;
  const others = peers.filter(([nodeId]) => !invited.includes(nodeId));
  const choice = selectField({ name: "peer", label: labels.archive, hint: texts.inviteHint }, others, {});
  return html`${list}${others.length === 0 ? undefined : form(page, [choice, button("invite", t.invite)])}`;
}

function participantForms(page: SettingsPage, language: Language): Html {
  const t = CAMPAIGN_TEXTS[language];
  const suspension = checkboxField({ name: "suspend", label: t.invitation.suspend }, page.values);
  const fields = [
    openedField(page.saved),
    suspension,
    ownTermFields(page, html``, language),
    button("terms", ENTRY_TEXTS[language].save),
  ];
  return html`<div><h2>${t.page.ownTerms}</h2>${form(page, fields)}</div><div>${ending(page, "leave", language)}</div>`;
}
