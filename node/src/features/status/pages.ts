/** The status page: everything that needs action, then peers, copies, files, backups and certificates. Pure. */
import { formTokenField, joined } from "../../web/ui/elements.ts";
import { type Html, html } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import { pageOf } from "../../web/ui/layout.ts";
import { CAMPAIGN_TEXTS } from "../campaigns/campaign-items.ts";
import { campaignStateItems } from "../campaigns/list-page.ts";
import type { CampaignList } from "../campaigns/listed.ts";
import { COPY_TEXTS } from "../copies/map-items.ts";
import { ownCopyItems } from "../copies/status-items.ts";
import { MIRROR_TEXTS } from "../mirrors/forms.ts";
import { mirrorItems } from "../mirrors/status-items.ts";
import { PEER_TEXTS } from "../peers/forms.ts";
import { POLICY_TEXTS } from "../policies/forms.ts";
import {
  type Damage,
  type FederationState,
  isProblem,
  type MirrorWithFiles,
  STATE_TEXTS,
  type StateItem,
} from "./archive-state.ts";
import { commandsFor } from "./commands.ts";
import { copyItems, peerItems } from "./federation-items.ts";
import { backupItems, bucketItems, certificateItems, damagedItems, nodeItem, replayItems } from "./node-items.ts";
import type { Problem } from "./problems.ts";

export const DRILL_PATH = "/_drill";

interface StatePage extends FederationState {
  readonly problems: readonly Problem[];
  readonly mirrors: readonly MirrorWithFiles[];
  readonly damage: Damage;
  readonly campaigns: CampaignList;
  /** Absent without backups. */
  readonly drill?: { readonly isRunning: boolean; readonly formToken: string } | undefined;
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
  const attention = page.problems.map((problem) => problemRow(problem, language));
  const main = html`<h1>${t.heading}</h1>
<section id="attention"><h2>${t.attention}</h2>
${attention.length === 0 ? html`<p class="notice success">${t.allWell}</p>` : html`<ul class="plain changes notice">${attention}</ul>`}</section>
<div class="status-sections">${sectionsOf(page, language).map((each) => section(each, language))}</div>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function problemRow({ code, subject, cause, remedy, ...rest }: Problem, language: Language): Html {
  const item = { ...rest, name: subject, level: code, reason: cause, nextStep: remedy };
  return html`<li data-problem="${code}">${itemSummary(item)}${itemDetails(item, language)}</li>`;
}

function sectionsOf(page: StatePage, language: Language): readonly Section[] {
  const t = STATE_TEXTS[language];
  const commands = commandsFor(page.owner);
  const howTo = (code: string | undefined): Html | undefined => {
    if (code === undefined) return undefined;
    const where = page.owner.kind === "kubernetes" ? t.inKubernetes : t.inFile;
    return html`<details class="how"><summary>${t.howToChange}</summary><p>${where}</p><pre>${code}</pre></details>`;
  };
  const campaigns = campaignStateItems(page.campaigns, language);
  return [
    { ...t.node, items: [nodeItem(page, language), ...bucketItems(page, language)] },
    { heading: t.replay.heading, items: replayItems(page, language), howToChange: howTo(commands.changeReplay) },
    {
      ...t.peers,
      items: peerItems(page, language),
      howToChange: html`${link("/peers", PEER_TEXTS[language].card)}${howTo(commands.changePeers)}`,
    },
    {
      heading: MIRROR_TEXTS[language].title,
      empty: MIRROR_TEXTS[language].empty,
      items: mirrorItems(page.mirrors, language),
      howToChange: link("/mirrors", MIRROR_TEXTS[language].card),
    },
    {
      ...t.copies,
      items: copyItems(page, language),
      howToChange: html`${link("/policies", POLICY_TEXTS[language].card)}${howTo(commands.changePolicies)}`,
    },
    {
      ...COPY_TEXTS[language].status,
      items: ownCopyItems(page.copySummaries, language),
      howToChange: link("/copies", COPY_TEXTS[language].card),
    },
    ...(campaigns.length === 0 ? [] : [{ heading: CAMPAIGN_TEXTS[language].title, items: campaigns }]),
    { ...t.damaged, items: damagedItems(page.damage, language) },
    {
      ...t.backup,
      items: backupItems(page, language),
      howToChange: html`${drillForm(page, language)}${howTo(commands.changeBackups)}`,
    },
    { ...t.certificates, items: certificateItems(page, language), howToChange: howTo(commands.changeCertificate) },
  ];
}

function drillForm({ drill }: StatePage, language: Language): Html | undefined {
  if (drill === undefined) return undefined;
  const t = STATE_TEXTS[language].backup.drill;
  if (drill.isRunning) return html`<p id="drill" role="status">${t.running}</p>`;
  return html`<form id="drill" class="actions" method="post" action="${DRILL_PATH}">${formTokenField(drill.formToken)}<button>${t.start}</button></form>`;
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

export function itemSummary({ name, path, state, level, facts = [] }: StateItem): Html {
  return html`<b>${path === undefined ? name : html`<a href="${path}">${name}</a>`}</b> <span class="mark ${isProblem(level) ? "attention" : level}">${state}</span> <span class="facts">${joined(facts)}</span>`;
}

export function itemDetails({ reason, nextStep, command }: StateItem, language: Language): Html {
  return html`${reason === undefined ? undefined : html`<p>${reason}</p>`}
${nextStep === undefined ? undefined : html`<p><b>${STATE_TEXTS[language].nextStep}</b> ${nextStep}</p>`}
${command === undefined ? undefined : html`<pre>${command}</pre>`}`;
}
