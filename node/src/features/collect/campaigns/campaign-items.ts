/** What several pages about campaigns show: their paths, their state and their terms. Pure. */

import { byOption, CAPTURE_OPTIONS } from "../../../contract/settings/capture-options.ts";
import { isLimit } from "../../../model/crawls/campaign-requests.ts";
import { isBlockedByLimit } from "../../../model/crawls/campaign-view.ts";
import { asTerms, optionsInTerms } from "../../../model/crawls/capture-terms.ts";
import type { CampaignTerms } from "../../../protocol/campaign.ts";
import type { CampaignStatus, Offer } from "../../../protocol/campaign-status.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined, type MarkLevel } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { timeText } from "../../../web/ui/transfer-progress.ts";
import { SCHEDULES } from "../crawls/forms.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";

export const CAMPAIGN_TEXTS = catalog("campaigns");

type Query = Readonly<Record<string, string>>;

export function partPath(
  part: "settings" | "omissions" | "sites.csv" | "seeds.txt",
  name: string,
  more: Query = {},
): string {
  return `/campaigns/${part}?${new URLSearchParams({ name, ...more }).toString()}`;
}

export const omissionsLink = (name: string, query: Query, language: Language): Html =>
  html`<a href="${partPath("omissions", name, query)}">${CAMPAIGN_TEXTS[language].omissions.link}</a>`;

export function invitationPath({ owner, campaign }: Pick<Offer, "owner" | "campaign">, part = "invitation"): string {
  return `/campaigns/${part}?${new URLSearchParams({ peer: owner, campaign }).toString()}`;
}

export const timeOf = (ms: number, language: Language): Html => FORMATS[language].dateTime(new Date(ms).toISOString());

export function stateText({ ended, progress }: CampaignStatus, language: Language): string {
  const t = CAMPAIGN_TEXTS[language];
  if (ended !== undefined) return t.ended[ended];
  if (progress === undefined) return t.unknown;
  if (progress.result === "nothing-captured") return t.nothingCaptured;
  if (isBlockedByLimit(progress)) return t.limits.blocked;
  const { state, sitesWithoutPage, sitesCutOff, totals } = progress;
  const { incomplete } = totals.problems;
  const lacks = [
    sitesWithoutPage && t.lacks.page(sitesWithoutPage),
    sitesCutOff && t.lacks.cutOff(sitesCutOff),
    incomplete && t.lacks.incomplete(incomplete),
  ].filter(Boolean);
  return state === "complete" && lacks.length > 0 ? t.endedWith(lacks.join("; ")) : t.states[state];
}

export function stateLevel({ ended, progress }: CampaignStatus): MarkLevel {
  if (ended !== undefined || progress === undefined) return "waiting";
  const { state, result, sitesWithoutPage, sitesCutOff, totals } = progress;
  if (result === "nothing-captured") return "attention";
  if (state === "blocked") return "partial";
  if (state !== "complete") return state === "running" ? "active" : "waiting";
  return sitesWithoutPage || sitesCutOff || totals.problems["incomplete"] ? "partial" : "good";
}

/** Whether it is about to change without an action here. */
export function isActive({ ended, problem, progress, definition }: CampaignStatus): boolean {
  if (ended !== undefined) return false;
  if (progress === undefined) return problem === undefined;
  return progress.state === "running" || progress.state === "blocked" || progress.version !== definition?.version;
}

export function factRows(rows: readonly (readonly [label: string, value: Part])[]): Html {
  const shown = rows.filter(([, value]) => value !== undefined);
  return html`<dl class="crawl-settings">${shown.map(([label, value]) => html`<dt>${label}</dt><dd>${value}</dd>`)}</dl>`;
}

/** @returns `undefined` for a term that is not set */
export function termText(name: keyof CampaignTerms, terms: CampaignTerms, language: Language): Part {
  const { scopes, pages: pagesText, form } = CRAWL_TEXTS[language];
  const { number, size } = FORMATS[language];
  const { collection, scope, exclude = [], steps = [], schedule, delay_ms, per_host } = terms;
  const limits = ({ pages, bytes, seconds }: Partial<CampaignTerms["limits"]> = {}) =>
    [pages, bytes, seconds].some(isLimit)
      ? joined([limitOf(pages, pagesText), limitOf(bytes, size), limitOf(seconds, timeText)], ", ")
      : CAMPAIGN_TEXTS[language].noLimit;
  const codes = (lines: readonly string[]) =>
    lines.length === 0 ? undefined : lines.map((line) => html`<div><code>${line}</code></div>`);
  const optionText = (value: number | boolean | undefined) =>
    typeof value === "boolean" ? CRAWL_TEXTS[language].crawl.yes : value;
  const preset = (["daily", "weekly", "monthly"] as const).find((one) => SCHEDULES[one] === schedule);
  const texts: Readonly<Record<keyof CampaignTerms, () => Part>> = {
    collection: () => collection,
    scope: () => scopes[scope],
    ...asTerms(byOption(CAPTURE_OPTIONS, (name) => () => optionText(optionsInTerms(terms)[name]))),
    exclude: () => codes(exclude),
    steps: () => codes(steps.map((step) => JSON.stringify(step))),
    interact: () => (terms.interact === false ? CRAWL_TEXTS[language].crawl.no : undefined),
    schedule: () => (preset ? form.schedules[preset] : schedule && html`<code>${schedule}</code>`),
    time_zone: () => schedule && (terms.time_zone ?? "UTC"),
    limits: () => limits(terms.limits),
    host_limits: () => limits(terms.host_limits),
    delay_ms: () => `${number(delay_ms / 1_000)} s`,
    per_host: () => per_host,
  };
  return texts[name]();
}

const limitOf = (amount: number | undefined, text: (amount: number) => string) =>
  isLimit(amount) ? text(amount) : undefined;

export const termNames = () => Object.keys(CAMPAIGN_TEXTS.en.terms) as readonly (keyof CampaignTerms)[];

/** What a campaign or an invitation asks an archive to crawl. */
export function termRows(
  { terms, seeds, sites, browserSites }: Pick<Offer, "terms" | "seeds" | "sites" | "browserSites">,
  seedsPath: string,
  language: Language,
): readonly (readonly [string, Part])[] {
  const t = CAMPAIGN_TEXTS[language];
  return [
    [
      CRAWL_TEXTS[language].form.seeds,
      html`${t.seedsOn(seeds, sites)} · <a href="${seedsPath}">${t.downloadSeeds}</a>`,
    ],
    [t.needBrowser, browserSites === 0 ? undefined : FORMATS[language].number(browserSites)],
    ...termNames().map((name) => [t.terms[name], termText(name, terms, language)] as const),
  ];
}
