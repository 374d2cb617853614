/** Lists campaigns and invitations: on their own page, among the crawls, and on the status page. Pure. */

import { nameIn } from "../../../model/crawls/campaign-names.ts";
import { isBlockedByLimit } from "../../../model/crawls/campaign-view.ts";
import type { CampaignStatus, Offers } from "../../../protocol/campaign-status.ts";
import { joined, pageHeading, stateMark } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { CAMPAIGN_PATHS, campaignPath } from "../../../web/ui/paths.ts";
import { type StateItem, stepAt } from "../../operate/status/archive-state.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { CAMPAIGN_TEXTS, invitationPath, isActive, stateLevel, stateText } from "./campaign-items.ts";
import type { CampaignList } from "./listed.ts";

export function campaignsPage({ campaigns, invitations }: CampaignList, language: Language): string {
  const { title, list: t, form } = CAMPAIGN_TEXTS[language];
  const main = html`${pageHeading(title, { path: CAMPAIGN_PATHS.create, label: form.title })}<p>${t.intro}</p>
${campaigns.length === 0 ? html`<p class="empty">${t.empty}</p>` : html`<ul class="transfers">${campaignItems(campaigns, language)}</ul>`}
${invitations && html`<h2>${t.invitations}</h2>${invitationsPart(invitations, language)}`}`;
  return pageOf({ language, title, main, query: "" });
}

function invitationsPart(found: Offers | "asking", language: Language): Html {
  const t = CAMPAIGN_TEXTS[language].list;
  if (found === "asking") return html`<p class="empty">${t.asking}</p>`;
  const silent = FORMATS[language].list(found.unanswered.map((nodeId) => nameIn(found, nodeId)));
  return html`${found.offers.length === 0 ? html`<p class="empty">${t.noInvitations}</p>` : html`<ul class="transfers">${invitationItems(found, language)}</ul>`}
${silent === "" ? undefined : html`<p class="facts">${t.unanswered(silent)}</p>`}`;
}

/** For the list of crawls. */
export function campaignsSection({ campaigns, invitations }: CampaignList, language: Language): Html | undefined {
  const offered = typeof invitations === "object" ? invitationItems(invitations, language) : [];
  const items = [...offered, ...campaignItems(campaigns, language)];
  if (items.length === 0) return undefined;
  return html`<h2>${CAMPAIGN_TEXTS[language].title}</h2><ul class="transfers">${items}</ul>`;
}

export function campaignItems(campaigns: readonly CampaignStatus[], language: Language): readonly Html[] {
  const { approval } = CAMPAIGN_TEXTS[language];
  return campaigns.map(
    (
      one,
    ) => html`<li${isActive(one) ? html` data-running` : undefined}><b><a href="${campaignPath(one.name)}">${one.name}</a></b>
${one.pending && html`<span class="mark attention">${approval.title}</span>`}
<p class="facts">${joined([stateMark(stateLevel(one), stateText(one, language)), ...factsOf(one, language)])}</p>
${one.problem === undefined ? undefined : html`<p>${inEnglish(one.problem)}</p>`}</li>`,
  );
}

function factsOf(status: CampaignStatus, language: Language): readonly Part[] {
  const t = CAMPAIGN_TEXTS[language];
  const totals = status.progress?.totals;
  return [
    totals && t.list.done(totals.done, totals.sites),
    totals?.refused ? t.list.refused(totals.refused) : undefined,
    totals && CRAWL_TEXTS[language].pages(totals.pages),
    status.role === "owner" ? undefined : t.of(nameIn(status, status.owner)),
  ];
}

function invitationItems(found: Offers, language: Language): readonly Html[] {
  const t = CAMPAIGN_TEXTS[language];
  return found.offers.map(
    (offer) => html`<li><b><a href="${invitationPath(offer)}">${offer.campaign}</a></b>
<p><span class="mark">${t.list.invitedBy(nameIn(found, offer.owner))}</span></p>
<p class="facts">${joined([t.sites(offer.sites), t.invitation.amount(offer.estimate.pages, offer.estimate.bytes)])}</p></li>`,
  );
}

function levelOf({ role, progress, definition, ended }: CampaignStatus): StateItem["level"] {
  if (progress?.result === "nothing-captured" && role === "owner")
    return definition?.terms.schedule ? "crawl-failed" : "single-crawl-failed";
  const isWell = progress?.state === "running" || progress?.result === "captured";
  return isWell && ended === undefined ? "good" : "waiting";
}

/** An invitation needs no attention, because it may be ignored for good. */
export function campaignStateItems({ campaigns, invitations }: CampaignList, language: Language): readonly StateItem[] {
  const t = CAMPAIGN_TEXTS[language];
  const own = campaigns.map((one): StateItem => {
    const named = { name: `${t.campaign} ${one.name}`, path: campaignPath(one.name), facts: factsOf(one, language) };
    if (one.pending)
      return {
        ...named,
        state: t.approval.title,
        level: "campaign-changed",
        nextStep: stepAt(named.path, t.list.review),
      };
    const state = stateText(one, language);
    if (one.problem !== undefined)
      return { ...named, state, level: "campaign-blocked", reason: inEnglish(one.problem) };
    if (one.role === "owner" && one.progress !== undefined && isBlockedByLimit(one.progress))
      return { ...named, state, level: "campaign-limit" };
    return { ...named, state, level: levelOf(one), sharedText: `${named.name} (${state})` };
  });
  if (typeof invitations !== "object") return own;
  const offered = invitations.offers.map(
    (offer): StateItem => ({
      name: `${t.campaign} ${offer.campaign}`,
      path: invitationPath(offer),
      state: t.list.invitedBy(nameIn(invitations, offer.owner)),
      level: "waiting",
      facts: [t.sites(offer.sites)],
    }),
  );
  return [...offered, ...own];
}
