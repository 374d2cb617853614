/** The status page: what needs action, then copies and backups, with the technical parts folded away. Pure. */
import { formTokenField, joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { timeText } from "../../../web/ui/transfer-progress.ts";
import { CAMPAIGN_TEXTS } from "../../collect/campaigns/campaign-items.ts";
import { campaignStateItems } from "../../collect/campaigns/list-page.ts";
import type { CampaignList } from "../../collect/campaigns/listed.ts";
import { COPY_TEXTS } from "../../federate/copies/map-items.ts";
import { ownCopyItems } from "../../federate/copies/status-items.ts";
import { MIRROR_TEXTS } from "../../federate/mirrors/forms.ts";
import { mirrorItems } from "../../federate/mirrors/status-items.ts";
import { PEER_TEXTS } from "../../federate/peers/forms.ts";
import { POLICY_TEXTS } from "../../federate/sync-policies/forms.ts";
import { DECISION_TEXTS, DECISIONS_PATH } from "../decisions/pages.ts";
import {
  type Damage,
  type FederationState,
  isProblem,
  type MirrorWithFiles,
  STATE_TEXTS,
  type StateItem,
} from "./archive-state.ts";
import { byCause, type Cause } from "./cause-items.ts";
import { commandsFor } from "./commands.ts";
import { copyItems, peerItems } from "./federation-items.ts";
import { backupItems, bucketItems, certificateItems, damagedItems, nodeItem, replayItems } from "./node-items.ts";
import type { Problem } from "./problems.ts";

export const BACKUP_PATH = "/_backup";
export const DRILL_PATH = "/_drill";

interface StatePage extends FederationState {
  /** Without those that the list of decisions has, except for damage. */
  readonly problems: readonly Problem[];
  readonly decisions?: number;
  readonly mirrors: readonly MirrorWithFiles[];
  readonly damage: Damage;
  readonly campaigns: CampaignList;
  /** Absent without backups. */
  readonly backupActions?:
    | { readonly isBackingUp: boolean; readonly isDrilling: boolean; readonly formToken: string }
    | undefined;
}

interface Section {
  readonly heading: string;
  readonly items: readonly StateItem[];
  /** Shown when there are no items. */
  readonly empty?: string;
  readonly howToChange?: Html | undefined;
}

export function statePage(page: StatePage, language: Language): string {
  const t = STATE_TEXTS[language];
  const attention = byCause(page.problems).map((cause) => causeRow(cause, page, language));
  const { decisions = 0 } = page;
  const waiting =
    decisions === 0
      ? undefined
      : html`<p class="notice"><a href="${DECISIONS_PATH}">${DECISION_TEXTS[language].waiting(decisions)}</a></p>`;
  const allWell = decisions === 0 ? html`<p class="notice success">${t.allWell}</p>` : undefined;
  const { leading, technical } = sectionsOf(page, language);
  const grid = (all: readonly Section[]) =>
    html`<div class="status-sections">${all.map((one) => section(one, language))}</div>`;
  const main = html`<h1>${t.heading}</h1>
<section id="attention"><h2>${t.attention}</h2>${waiting}
${attention.length === 0 ? allWell : html`<ul class="plain changes notice">${attention}</ul>`}</section>
${grid(leading)}<details class="group-more" id="technical"><summary>${t.technical}</summary>${grid(technical)}</details>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function causeRow({ lead, related }: Cause, page: StatePage, language: Language): Html {
  if (lead.code === "backup-failed" || lead.code === "backup-drill-failed")
    return problemRow(lead, language, backupForm(page, language));
  if (related.length === 0) return problemRow(lead, language);
  const rows = related.map((problem) => problemRow(problem, language));
  const folded = html`<details class="related"><summary>${STATE_TEXTS[language].sameCause(rows.length)}</summary><ul class="plain changes">${rows}</ul></details>`;
  return problemRow(lead, language, folded);
}

function problemRow({ code, subject, cause, remedy, ...rest }: Problem, language: Language, related?: Html): Html {
  const item = { ...rest, name: subject, level: code, reason: cause, nextStep: remedy };
  return html`<li data-problem="${code}">${itemSummary(item)}${itemDetails(item, language)}${related}</li>`;
}

function sectionsOf(page: StatePage, language: Language): Record<"leading" | "technical", readonly Section[]> {
  const t = STATE_TEXTS[language];
  const commands = commandsFor(page.owner);
  const howTo = (code: string | undefined): Html | undefined => {
    if (code === undefined) return undefined;
    const where = page.owner.kind === "kubernetes" ? t.inKubernetes : t.inFile;
    return html`<details class="how"><summary>${t.howToChange}</summary><p>${where}</p><pre>${code}</pre></details>`;
  };
  const ifUsed: readonly Section[] = [
    {
      heading: MIRROR_TEXTS[language].title,
      items: mirrorItems(page.mirrors, page.peerName, language).filter(({ level }) => level !== "consent-needed"),
      howToChange: link("/mirrors", MIRROR_TEXTS[language].card),
    },
    { heading: CAMPAIGN_TEXTS[language].title, items: campaignStateItems(page.campaigns, language) },
  ];
  const leading = [
    ...backlogSections(page, language),
    {
      ...COPY_TEXTS[language].status,
      items: ownCopyItems(page.copySummaries, language),
      howToChange: link("/copies", COPY_TEXTS[language].card),
    },
    {
      ...t.backup,
      items: backupItems(page, language),
      howToChange: html`<div id="drill">${backupForm(page, language)}</div>${howTo(commands.changeBackups)}`,
    },
  ];
  const technical = [
    {
      ...t.peers,
      items: peerItems(page, language),
      howToChange: html`${link("/peers", PEER_TEXTS[language].card)}${howTo(commands.changePeers)}`,
    },
    ...ifUsed.filter(({ items }) => items.length > 0),
    {
      ...t.copies,
      items: copyItems(page, language),
      howToChange: html`${link("/policies", POLICY_TEXTS[language].card)}${howTo(commands.changePolicies)}`,
    },
    { ...t.node, items: [nodeItem(page, language), ...bucketItems(page, language)] },
    { ...t.damaged, items: damagedItems(page.damage, language) },
    { heading: t.replay.heading, items: replayItems(page, language), howToChange: howTo(commands.changeReplay) },
    { ...t.certificates, items: certificateItems(page, language), howToChange: howTo(commands.changeCertificate) },
  ];
  return { leading, technical };
}

function backlogSections({ textBacklog }: StatePage, language: Language): readonly Section[] {
  if (textBacklog === undefined) return [];
  const t = STATE_TEXTS[language].backlog;
  const { files, bytes, remainingSeconds } = textBacklog;
  const left = remainingSeconds === undefined ? t.timeUnknown : t.left(timeText(remainingSeconds));
  const facts = bytes > 0 ? [FORMATS[language].size(bytes), left] : [left];
  return [
    {
      heading: t.heading,
      items: [{ name: t.files(files), state: t.state, level: "waiting", facts, reason: t.reason }],
    },
  ];
}

function backupForm({ backupActions }: StatePage, language: Language): Html | undefined {
  if (backupActions === undefined) return undefined;
  const t = STATE_TEXTS[language].backup;
  const form = (path: string, label: string): Html =>
    html`<form method="post" action="${path}">${formTokenField(backupActions.formToken)}<button>${label}</button></form>`;
  const backup = backupActions.isBackingUp ? html`<p role="status">${t.inProgress}</p>` : form(BACKUP_PATH, t.start);
  const drill = backupActions.isDrilling
    ? html`<p role="status">${t.drill.running}</p>`
    : form(DRILL_PATH, t.drill.start);
  return html`<div class="actions">${backup}${drill}</div>`;
}

function link(path: string, { text }: { readonly text: string }): Html {
  return html`<p><a href="${path}">${text}</a></p>`;
}

function section({ heading, items, empty, howToChange }: Section, language: Language): Html {
  // The details of items that need attention are at the top of the page.
  const rows = items.map(
    (item) => html`<li>${itemSummary(item)}${isProblem(item.level) ? undefined : itemDetails(item, language)}</li>`,
  );
  return html`<section><h2>${heading}</h2>
${rows.length === 0 ? html`<p class="empty">${empty}</p>` : html`<ul class="plain changes">${rows}</ul>`}${howToChange}</section>`;
}

export function itemSummary({ name, label = html`${name}`, path, state, level, facts = [] }: StateItem): Html {
  return html`<b>${path === undefined ? label : html`<a href="${path}">${label}</a>`}</b> <span class="mark ${isProblem(level) ? "attention" : level}">${state}</span> <span class="facts">${joined(facts)}</span>`;
}

export function itemDetails({ reason, nextStep, command, alternativeCommand }: StateItem, language: Language): Html {
  return html`${reason === undefined ? undefined : html`<p>${reason}</p>`}
${nextStep === undefined ? undefined : html`<p><b>${STATE_TEXTS[language].nextStep}</b> ${nextStep}</p>`}
${[command, alternativeCommand].filter((text) => text !== undefined).map((text) => html`<pre>${text}</pre>`)}`;
}
