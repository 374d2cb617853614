/** The forms with which an archive creates a campaign, or joins that of a peer. Pure. */

import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import { CAMPAIGN_LIMITS } from "../../../contract/settings/campaign.ts";
import { nameIn, withOwnName } from "../../../model/crawls/campaign-names.ts";
import type { Offer, Offers } from "../../../protocol/campaign-status.ts";
import { formTokenField } from "../../../web/ui/elements.ts";
import { ENTRY_TEXTS, NAME_ATTRIBUTES } from "../../../web/ui/entries.ts";
import { checkboxField, inputField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { CAMPAIGN_PATHS } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { refusalNotice } from "../crawls/forms.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { CAMPAIGN_TEXTS, factRows, invitationPath, termRows } from "./campaign-items.ts";
import type { ListedSeed } from "./campaign-service.ts";
import { type CampaignForm, INVITE_PREFIX, MULTIPART, optionFields, ownTermFields, seedFields } from "./forms.ts";

export function newCampaignPage(form: CampaignForm, collections: readonly string[], language: Language): string {
  const t = CAMPAIGN_TEXTS[language].form;
  const { values } = form;
  const choices = collections.map((name) => [name, shownName(name)] as const);
  const main = html`<h1>${t.title}</h1>${refusalNotice(form.refusal, language)}
<form class="fields" ${MULTIPART} action="${CAMPAIGN_PATHS.create}">${formTokenField(form.formToken)}
${inputField({ name: "name", label: ENTRY_TEXTS[language].name, hint: t.nameHint, attributes: NAME_ATTRIBUTES }, values)}
${seedFields(values, t.seedsHint(CAMPAIGN_LIMITS.seeds), language)}
${selectField({ name: "collection", label: CRAWL_TEXTS[language].form.collection }, choices, values)}
<fieldset class="campaign-peers"><legend>${t.invite}</legend>${inviteFields(form, language)}</fieldset>
${optionFields(form, language)}
<button>${t.submit}</button><p class="hint">${t.submitHint}</p></form>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function inviteFields({ isAdministrator, peers, values }: CampaignForm, language: Language): Html {
  const t = CAMPAIGN_TEXTS[language].form;
  if (!isAdministrator) return html`<p class="hint">${t.onlyAdministrators}</p>`;
  const boxes = peers.map(([nodeId, label]) => checkboxField({ name: `${INVITE_PREFIX}${nodeId}`, label }, values));
  return html`${boxes}<p class="hint">${boxes.length === 0 ? t.noPeers : t.inviteHint}</p>`;
}

export interface InvitationPage extends CampaignForm, Pick<Offers, "names"> {
  readonly offer: Offer;
  /** The node id of this archive. */
  readonly self: PresentNodeId;
  /** The first ones. */
  readonly seeds: readonly ListedSeed[];
}

export function invitationPage(page: InvitationPage, language: Language): string {
  const { invitation: t, campaign, list, page: labels, settings, self } = CAMPAIGN_TEXTS[language];
  const { offer, values } = page;
  const named = withOwnName(page, self);
  const { pages, bytes, measuredSites } = offer.estimate;
  const basis = measuredSites === undefined ? t.assumed : t.measured(measuredSites);
  const rows = [
    [t.estimate, html`<b>${t.amount(pages, bytes)}</b><div class="facts">${basis}</div>`],
    [settings.invited, FORMATS[language].list(offer.invited.map((nodeId) => nameIn(named, nodeId)))],
    ...termRows(offer, invitationPath(offer, "invitation.txt"), language),
  ] as const;
  const local = (name: string, label: string) =>
    inputField({ name, label, hint: t.localHint, attributes: html`maxlength="63"` }, values);
  const names = html`${local("name", t.localName)}${local("collection", t.localCollection)}`;
  const title = `${campaign} ${offer.campaign}`;
  const main = html`<h1>${campaign} <span class="url">${offer.campaign}</span></h1>${refusalNotice(page.refusal, language)}
<p><b>${list.invitedBy(nameIn(page, offer.owner))}</b></p>
<div class="crawl-columns"><section><h2>${labels.terms}</h2>${factRows(rows)}
<h3>${t.examples}</h3><ul class="plain">${page.seeds.map(({ url }) => html`<li>${url}</li>`)}</ul></section>
<section><h2>${labels.ownTerms}</h2><form class="fields" method="post" action="${invitationPath(offer)}">${formTokenField(page.formToken)}<input type="hidden" name="digest" value="${offer.digest}">
${ownTermFields(page, names, language)}
<button>${t.accept}</button><p class="hint">${t.acceptHint}</p></form></section></div>`;
  return pageOf({ language, title, main, query: "" });
}
