/** One campaign, the same at every participant: its progress, participants, sites and runs. Pure. */

import { CAPTURE_BOUNDS, separated } from "../../../contract/settings/capture-options.ts";
import { nameIn, withOwnName } from "../../../model/crawls/campaign-names.ts";
import { isLimit } from "../../../model/crawls/campaign-requests.ts";
import {
  type CampaignParticipant,
  type CampaignProgress,
  hasOnlyFailed,
  isBlockedByLimit,
  omittedUrls,
} from "../../../model/crawls/campaign-view.ts";
import type { CampaignTerms } from "../../../protocol/campaign.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { errorNotice, formTokenField, joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { CAMPAIGN_PATHS, campaignPath, collectionPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { timeText } from "../../../web/ui/transfer-progress.ts";
import { note, stackedTable } from "../../federate/copies/map-items.ts";
import { refusalNotice } from "../crawls/forms.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { problemsOf } from "../crawls/results-page.ts";
import {
  CAMPAIGN_TEXTS,
  factRows,
  isActive,
  omissionsLink,
  partPath,
  stateLevel,
  stateText,
  termNames,
  termRows,
  termText,
  timeOf,
} from "./campaign-items.ts";
import type { ListedSeed } from "./campaign-service.ts";
import { type SitesPart, sitesSection } from "./site-items.ts";

export interface CampaignPage extends SitesPart {
  /** At the owner: the user may start it. At a participant: the user may approve changes. */
  readonly mayRun: boolean;
  /** The first of those that wait for approval. */
  readonly pendingSeeds: readonly ListedSeed[];
  readonly formToken: string;
  readonly refusal?: string | undefined;
}

export function campaignPage(given: CampaignPage, language: Language): string {
  const t = CAMPAIGN_TEXTS[language];
  const status = withOwnName(given.status, t.self);
  const page = { ...given, status };
  const { name, role, progress, definition, problem } = status;
  const settings = html`<a href="${partPath("settings", name)}">${role === "owner" ? t.page.settings : t.page.ownTerms}</a>`;
  const terms = definition && termRows(definition, partPath("seeds.txt", name), language);
  const collection = html`<a href="${collectionPath(status.collection)}">${shownName(status.collection)}</a>`;
  // The approval is outside of what updates itself, so that its digest stays that of the changes which the user has read.
  // The number of children of `live` is constant, so that the filter keeps what is being typed.
  const main = html`<h1>${t.campaign} <span class="url">${name}</span></h1>${refusalNotice(page.refusal, language)}
<p><b class="mark ${stateLevel(status)}" role="status" id="status">${stateText(status, language)}</b></p>${approval(page, language)}
<div id="live"><div${isActive(status) ? html` data-running` : undefined}>${errorNotice(problem && inEnglish(problem))}${progress && overview(status, progress, language)}</div>
<div>${controls(page, language)}</div>
<p class="crawl-actions">${settings}<a href="${CAMPAIGN_PATHS.list}">${t.page.all}</a><noscript><a href="">${CRAWL_TEXTS[language].crawl.refresh}</a></noscript></p>
<div>${progress && participants(status, progress, language)}${groupNote(status, language)}</div>
<div>${progress && sitesSection(page, language)}</div>
<div>${progress && earlierRuns(name, progress, language)}</div>
<div>${terms && html`<h2>${t.page.terms}</h2>${factRows([...terms, [CRAWL_TEXTS[language].form.collection, collection]])}`}</div></div>
${LIVE_SCRIPT}`;
  return pageOf({ language, title: `${t.campaign} ${name}`, main, query: "" });
}

function groupNote(status: CampaignStatus, language: Language): Html | undefined {
  if (status.group === undefined) return undefined;
  const t = CAMPAIGN_TEXTS[language].page;
  const leftOut = [...Map.groupBy(status.group.leftOut, ({ reason }) => reason)].map(
    ([reason, members]) =>
      ` ${t.leftOut[reason](FORMATS[language].list(members.map(({ nodeId }) => nameIn(status, nodeId))))}`,
  );
  return html`<p class="hint">${t.ofGroup(status.group.name)}${leftOut}</p>`;
}

function overview(status: CampaignStatus, progress: CampaignProgress, language: Language): Html {
  const { page: t, of, ofSelf, list } = CAMPAIGN_TEXTS[language];
  const { crawl, nextRun } = CRAWL_TEXTS[language];
  const { number, size } = FORMATS[language];
  const { totals, remainingSeconds, state, run, endedMs, nextMs } = progress;
  const figure = (label: string, value: Part, detail?: Part) =>
    html`<div><dt>${label}</dt><dd><b>${value}</b><span class="facts">${detail}</span></dd></div>`;
  const at = (ms: number | undefined, text: (time: Html) => Html) => (ms ? text(timeOf(ms, language)) : undefined);
  const lacks =
    omittedUrls(totals.problems) > 0 || isBlockedByLimit(progress)
      ? omissionsLink(status.name, {}, language)
      : undefined;
  const finished = totals.done + totals.refused;
  const unknown = state === "running" || state === "blocked" ? t.notKnown : "–";
  return html`<progress class="campaign-progress" value="${finished}" max="${Math.max(1, totals.sites)}" aria-label="${t.progress}"></progress>
<dl class="figures campaign-figures">${[
    figure(
      t.progress,
      `${number(finished)} / ${number(totals.sites)}`,
      totals.refused ? list.refused(totals.refused) : "",
    ),
    figure(t.pages, number(totals.pages), totals.failed ? t.failed(totals.failed) : ""),
    figure(t.size, size(totals.bytes)),
    figure(t.remaining, remainingSeconds === undefined ? unknown : t.about(timeText(remainingSeconds))),
  ]}</dl>
<p class="facts">${joined([status.role === "owner" ? ofSelf : of(nameIn(status, status.owner)), at(run, crawl.begun), at(endedMs, crawl.ended), at(nextMs, nextRun)])}</p>
<p class="facts">${joined([...problemsOf(totals.problems, language), lacks])}</p>${limitNotice(status, progress, language)}`;
}

function limitNotice({ name, role, definition }: CampaignStatus, progress: CampaignProgress, language: Language): Part {
  const { sitesCutOff, sitesToContinue, totals, participants: all, state } = progress;
  const isBlocked = isBlockedByLimit(progress);
  if (definition === undefined || state === "stopped" || (!isBlocked && sitesCutOff === undefined)) return undefined;
  const t = CAMPAIGN_TEXTS[language].limits;
  const { terms } = definition;
  const sentences = [
    isBlocked && Object.values(terms.limits).some(isLimit) && t.ofRun(termText("limits", terms, language)),
    isBlocked && all.some((one) => one.state === "limit" && !one.isOwner) && t.own,
    sitesCutOff && t.ofHosts(totals.problems["host-limit"] ?? 0, sitesCutOff),
    sitesCutOff && (sitesToContinue ? t.raised : t.raise(termText("host_limits", terms, language))),
    role === "owner" && html`<a href="${partPath("settings", name)}">${t.change}</a>`,
  ];
  return html`<p class="notice">${sentences.map((one) => (one ? html`${one} ` : undefined))}</p>`;
}

/** The action of a button, its text, and whether it is offered now. */
type Control = readonly [action: string, text: string, isOffered: boolean];

function controls(page: CampaignPage, language: Language): Html | undefined {
  const { status, formToken } = page;
  if (status.role !== "owner") return undefined;
  const buttons = [...runControls(page, language), ...retries(page, language)].map(([action, text, isOffered]) =>
    isOffered ? html`<button class="minor" name="action" value="${action}">${text}</button>` : undefined,
  );
  return html`<form class="crawl-actions" method="post" action="${campaignPath(status.name)}">${formTokenField(formToken)}${buttons}</form>`;
}

function runControls({ status: { definition, progress }, mayRun }: CampaignPage, language: Language): Control[] {
  if (definition === undefined) return [];
  const t = CRAWL_TEXTS[language].crawl;
  const { paused, terms } = definition;
  const isOpen = ["running", "blocked", "paused"].includes(progress?.state ?? "running");
  return [
    ["resume", t.resume, paused && mayRun],
    ["pause", isOpen ? t.pause : t.pauseSchedule, !paused && (isOpen || terms.schedule !== undefined)],
    ["stop", t.stop, isOpen],
    ["start", CAMPAIGN_TEXTS[language].page.start, !isOpen && mayRun],
    ["start-changes", t.repeatChanges, !isOpen && mayRun && progress?.run !== undefined],
  ];
}

function retries({ status: { progress, definition, managedBy }, mayRun }: CampaignPage, language: Language): Control[] {
  if (!mayRun || progress === undefined || progress.state === "stopped") return [];
  const t = CAMPAIGN_TEXTS[language].page;
  const { refused, failed, problems } = progress.totals;
  const needsBrowser = definition?.browser === false && (problems["needs-scripts"] ?? 0) > 0;
  return [
    ["retry", t.retry, refused + failed > 0],
    [
      "continue",
      CRAWL_TEXTS[language].results.continue,
      (problems["cut-short"] ?? 0) + (progress.sitesCutOff ?? 0) > 0,
    ],
    ["browser-for-scripts", t.useBrowser, needsBrowser && managedBy === "user"],
  ];
}

function approval({ status, pendingSeeds, mayRun, formToken }: CampaignPage, language: Language): Html | undefined {
  const { name, pending, definition } = status;
  if (pending === undefined || definition === undefined) return undefined;
  const { approval: t, terms: labels } = CAMPAIGN_TEXTS[language];
  const textOf = (term: keyof CampaignTerms, terms: CampaignTerms) =>
    termText(term, terms, language) ??
    (CAPTURE_BOUNDS.some((name) => separated(name, "_") === term) ? CAMPAIGN_TEXTS[language].noLimit : "–");
  const { approvedTerms } = pending;
  const widened = termNames()
    .filter((term) => pending.terms.includes(term))
    .map((term) => {
      const before = approvedTerms && html`<div class="facts">${t.before} ${textOf(term, approvedTerms)}</div>`;
      return [labels[term], [textOf(term, definition.terms), before]] as const;
    });
  const seeds = html`<p>${t.sites(pending.sites)}</p><ul class="plain">${pendingSeeds.map(({ url }) => html`<li>${url}</li>`)}</ul>
<p><a href="${partPath("seeds.txt", name, { pending: "on" })}">${t.download}</a></p>`;
  const form = html`<form method="post" action="${campaignPath(name)}">${formTokenField(formToken)}<input type="hidden" name="digest" value="${pending.digest}"><button name="action" value="approve">${t.approve}</button></form>`;
  return html`<section class="notice campaign-approval" aria-labelledby="approval"><h2 id="approval">${t.title}</h2>
${pending.terms.includes("new-run") ? html`<p>${t.newRun}</p>` : undefined}${pending.sites === 0 ? undefined : seeds}${widened.length === 0 ? undefined : html`<p>${t.terms}</p>${factRows(widened)}`}
${mayRun ? form : html`<p>${t.administrators}</p>`}</section>`;
}

const LEVELS: Partial<Record<CampaignParticipant["state"], string>> = {
  working: "good",
  ready: "good",
  hindered: "attention",
  silent: "attention",
};

function stateCell(one: CampaignParticipant, language: Language): Part {
  const { page: t, participantStates, noPage } = CAMPAIGN_TEXTS[language];
  return [
    html`<span class="mark ${LEVELS[one.state]}">${participantStates[one.state]}</span>`,
    note(hasOnlyFailed(one) ? noPage : undefined, "attention"),
    note(one.incomplete === undefined ? undefined : CRAWL_TEXTS[language].incomplete(one.incomplete)),
    note(one.awaitsApproval ? t.unapproved : undefined, "attention"),
    note(one.state === "silent" && one.heardMs ? t.heard(timeOf(one.heardMs, language)) : undefined),
    note(one.state === "silent" && one.crawling > 0 ? t.keepsSites : undefined),
  ];
}

function participants(status: CampaignStatus, progress: CampaignProgress, language: Language): Html {
  const { page: t, siteStates } = CAMPAIGN_TEXTS[language];
  const { number, size } = FORMATS[language];
  const row = (one: CampaignParticipant) => [
    [nameIn(status, one.nodeId), note(one.isOwner ? t.owner : undefined)],
    stateCell(one, language),
    one.state === "invited" ? "–" : [number(one.capacity), note(one.browser ? t.withBrowser : undefined)],
    ...[one.crawling, one.sites, one.refused, one.pages].map(number),
    size(one.bytes),
  ];
  const { crawling, refused } = siteStates;
  const headings = [t.archive, t.state, t.capacity, crawling, t.crawled, refused, t.pages, t.size];
  return html`<h2>${t.participants}</h2>${stackedTable(t.participants, headings, progress.participants.map(row))}`;
}

function earlierRuns(name: string, { earlierRuns: runs }: CampaignProgress, language: Language): Html | undefined {
  if (runs.length === 0) return undefined;
  const { page, siteStates } = CAMPAIGN_TEXTS[language];
  const t = CRAWL_TEXTS[language].results;
  const { number, size } = FORMATS[language];
  const rows = runs.map(({ run, endedMs, totals }) => [
    html`<a href="${campaignPath(name, { run: String(run) })}#sites">${timeOf(run, language)}</a>`,
    endedMs === undefined ? t.replaced : timeOf(endedMs, language),
    ...[totals.sites, totals.done, totals.refused, totals.pages].map(number),
    size(totals.bytes),
  ]);
  const headings = [t.begun, t.ended, page.sites, siteStates.done, siteStates.refused, t.pages, t.size];
  return html`<h2>${t.runs}</h2>${stackedTable(t.runs, headings, rows)}`;
}
