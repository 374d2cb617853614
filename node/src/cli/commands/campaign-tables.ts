/** Formats campaigns, their sites and invitations for the terminal. Pure. */

import {
  CAPTURE_BOUNDS,
  CAPTURE_DECLARATIONS,
  CAPTURE_SWITCHES,
  separated,
} from "../../contract/settings/capture-options.ts";
import { limitAdvice } from "../../features/collect/campaigns/continuation.ts";
import { problemsText } from "../../features/collect/campaigns/downloads.ts";
import { holdersOf, nameIn, OWN_NAME, withOwnName } from "../../model/crawls/campaign-names.ts";
import { isLimit } from "../../model/crawls/campaign-requests.ts";
import {
  type CampaignProgress,
  type CampaignSite,
  isBlockedByLimit,
  SITE_STATES,
} from "../../model/crawls/campaign-view.ts";
import { optionsInTerms } from "../../model/crawls/capture-terms.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { CampaignTerms } from "../../protocol/campaign.ts";
import type { CampaignStatus, Offer, Offers } from "../../protocol/campaign-status.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { timeText } from "../../web/ui/transfer-progress.ts";
import { printable } from "../printable.ts";
import { columnsOf, tableOf } from "../table.ts";

const { count, size } = FORMATS.en;
const timeOf = (ms: number | undefined) => (ms === undefined ? undefined : wholeSeconds(new Date(ms)));

function stateOf({ ended, progress }: CampaignStatus): string {
  const state = ended ?? progress?.state ?? "unknown";
  if (progress?.result === "nothing-captured") return `failed (${state} without a page)`;
  const incomplete = progress?.totals.problems["incomplete"];
  const lacks = [
    progress?.result === "sites-missing" && `${progress.sitesWithoutPage} without a page`,
    progress?.sitesCutOff && `${progress.sitesCutOff} cut off by a limit`,
    state === "complete" && incomplete && count(incomplete, "incomplete page", "incomplete pages"),
    progress && isBlockedByLimit(progress) && "limit reached",
  ].filter(Boolean);
  return lacks.length === 0 ? state : `${state} (${lacks.join(", ")})`;
}

/** Lines of a label and a text; those without a text are left out. */
function facts(all: Readonly<Record<string, string | undefined>>): string {
  const lines = Object.entries(all).flatMap(([label, text]) => (text ? `${label}:`.padEnd(14) + printable(text) : []));
  return lines.map((line) => `${line}\n`).join("");
}

export function campaignsTable(all: readonly CampaignStatus[]): string {
  return tableOf(all, {
    CAMPAIGN: "name",
    STATE: stateOf,
    SITES: ({ definition }) => definition?.sites,
    DONE: ({ progress }) => progress?.totals.done,
    REFUSED: ({ progress }) => progress?.totals.refused,
    PAGES: ({ progress }) => progress?.totals.pages,
    APPROVAL: ({ pending }) => (pending === undefined ? "-" : "needed"),
    COLLECTION: "collection",
    OWNER: (status) => (status.role === "owner" ? "self" : printable(nameIn(status, status.owner))),
  });
}

export function leftOutText(status: CampaignStatus): string | undefined {
  const causes = { "not-approved": "not approved here", "too-many": "too many participants" };
  const members = status.group?.leftOut.map(({ nodeId, reason }) => `${nameIn(status, nodeId)} (${causes[reason]})`);
  return printable(members?.join(", ") ?? "") || undefined;
}

export function campaignText(status: CampaignStatus): string {
  const { definition, progress } = status;
  const overview = facts({
    state: stateOf(status),
    problem: status.problem,
    ...(progress && progressFacts(progress)),
    owner: status.role === "owner" ? OWN_NAME : `${nameIn(status, status.owner)}, as ${status.campaign}`,
    collection: status.collection,
    "invited group": status.group?.name,
    "not invited": leftOutText(status),
    seeds:
      definition &&
      `${definition.seeds} on ${count(definition.sites, "site", "sites")}, ${definition.browserSites} with a browser`,
    ...(definition && termFacts(definition.terms)),
    "own terms": ownTermsText(status),
    "managed by": status.managedBy,
  });
  const limits = limitAdvice(status)
    .map((line) => `${line}\n`)
    .join("");
  return [overview, pendingText(status), limits, omissionsText(status), participantsTable(status), runsTable(status)]
    .filter(Boolean)
    .join("\n");
}

function progressFacts({ state, totals, remainingSeconds, run, endedMs, nextMs }: CampaignProgress) {
  const states = SITE_STATES.filter((one) => totals[one] > 0).map((one) => `${totals[one]} ${one}`);
  const unknown = state === "running" ? "unknown" : undefined;
  return {
    sites: states.join(", "),
    fetched: `${totals.pages} pages, ${size(totals.bytes)}; ${count(totals.failed, "URL", "URLs")} failed`,
    problems: problemsText(totals),
    remaining: remainingSeconds === undefined ? unknown : `about ${timeText(remainingSeconds)} (estimate)`,
    started: timeOf(run),
    ended: timeOf(endedMs),
    "next run": timeOf(nextMs),
  };
}

function limitsText({ pages, bytes, seconds }: Partial<CampaignTerms["limits"]> = {}): string {
  const parts = [
    isLimit(pages) && `${pages} pages`,
    isLimit(bytes) && size(bytes),
    isLimit(seconds) && timeText(seconds),
  ];
  return parts.filter(Boolean).join(", ");
}

function termFacts(terms: CampaignTerms) {
  const { scope, exclude, steps, interact, schedule, limits, host_limits, delay_ms, per_host } = terms;
  const options = optionsInTerms(terms);
  const bounds = CAPTURE_BOUNDS.flatMap((name) => (name in options ? `${separated(name, " ")} ${options[name]}` : []));
  const switches = CAPTURE_SWITCHES.filter((name) => options[name]).map(
    (name) => [separated(name, " "), CAPTURE_DECLARATIONS[name].whileOn ?? "yes"] as const,
  );
  return {
    scope: [scope.toLowerCase(), ...bounds].join(", "),
    excluded: exclude?.join("  "),
    steps: steps?.length ? JSON.stringify(steps) : undefined,
    ...Object.fromEntries(switches),
    controls: interact === false ? "not tried" : undefined,
    schedule,
    "time zone": terms.time_zone,
    "each host": [limitsText(host_limits), `${per_host} at a time`, `${delay_ms} ms delay`].filter(Boolean).join(", "),
    "each archive": limitsText(limits),
  };
}

function ownTermsText({ capacity, ownTerms = {} }: CampaignStatus): string {
  const { limits, acceptChanges, keepAll, browser, suspend, networks = [], minDelayMs, session } = ownTerms;
  const parts = [
    `${capacity} sites at a time`,
    limitsText(limits),
    minDelayMs !== undefined && `at least ${minDelayMs} ms delay`,
    ...networks,
    session && `session ${session}`,
    browser === false && "no browser",
    acceptChanges && "accepts changes in advance",
    keepAll && "keeps all files",
    suspend && "suspended",
  ];
  return parts.filter(Boolean).join(", ");
}

function pendingText({ name, pending }: CampaignStatus): string | undefined {
  if (pending === undefined) return undefined;
  const wider = pending.terms.length === 0 ? "" : `, and wider terms: ${pending.terms.join(", ")}`;
  return `waits for approval: new seeds on ${count(pending.sites, "site", "sites")}${wider}
  archive-node campaign seeds ${name} --pending
  archive-node campaign approve ${name} --digest ${pending.digest}\n`;
}

function omissionsText({ name, role, progress }: CampaignStatus): string | undefined {
  const { incomplete = 0, "cut-short": cutShort = 0 } = progress?.totals.problems ?? {};
  if (incomplete + cutShort === 0) return undefined;
  const list = `to list what each page lacks: archive-node campaign omissions ${name}\n`;
  if (cutShort === 0 || role !== "owner") return list;
  return `${list}to continue with a larger budget: archive-node campaign continue ${name}\n`;
}

function participantsTable(status: CampaignStatus): string | undefined {
  if (status.progress === undefined) return undefined;
  const named = withOwnName(status, OWN_NAME);
  return tableOf(status.progress.participants, {
    PARTICIPANT: ({ nodeId }) => printable(nameIn(named, nodeId)),
    STATE: ({ state, awaitsApproval }) => (awaitsApproval ? `${state},unapproved` : state),
    CAPACITY: "capacity",
    BROWSER: ({ browser }) => (browser ? "yes" : "no"),
    CRAWLING: "crawling",
    CRAWLED: "sites",
    ...columnsOf("refused", "pages", "bytes"),
  });
}

function runsTable({ progress }: CampaignStatus): string | undefined {
  if (progress === undefined || progress.earlierRuns.length === 0) return undefined;
  return tableOf(progress.earlierRuns, {
    "EARLIER RUN": "run",
    STARTED: ({ run }) => timeOf(run),
    ENDED: ({ endedMs }) => timeOf(endedMs),
    SITES: ({ totals }) => totals.sites,
    DONE: ({ totals }) => totals.done,
    REFUSED: ({ totals }) => totals.refused,
    PAGES: ({ totals }) => totals.pages,
  });
}

export function sitesTable(sites: readonly CampaignSite[], status: CampaignStatus): string {
  const named = withOwnName(status, OWN_NAME);
  return tableOf(sites, {
    SITE: "site",
    STATE: ({ state, refusal, blocked }) => [state, refusal ?? blocked ?? []].flat().join(":"),
    CRAWLER: ({ crawler }) => (crawler === undefined ? "-" : printable(nameIn(named, crawler))),
    ...columnsOf("pages", "bytes"),
    COPIES: (site) => holdersOf(site).length,
    PROBLEMS: (site) => printable([problemsText(site), site.detail].filter(Boolean).join("; ")) || "-",
  });
}

export function offersText(found: Offers): string {
  return found.offers.map((offer) => offerText(offer, found)).join("\n") || "there are no invitations\n";
}

function offerText(offer: Offer, found: Offers): string {
  const { owner, campaign, local, estimate } = offer;
  const basis = estimate.basis === "measured" ? `${estimate.measuredSites} finished sites` : "typical sizes";
  const text = facts({
    campaign,
    owner: nameIn(found, owner),
    invited: offer.invited.map((nodeId) => nameIn(found, nodeId)).join(", "),
    seeds: `${offer.seeds} on ${count(offer.sites, "site", "sites")}, ${offer.browserSites} with a browser`,
    ...termFacts(offer.terms),
    estimate: `${estimate.pages} pages, ${size(estimate.bytes)} in each run, from ${basis}`,
    "accepted as": local,
  });
  if (local !== undefined) return text;
  return `${text}  archive-node campaign seeds ${campaign} --peer ${owner}
  archive-node campaign accept ${owner} ${campaign} --digest ${offer.digest}\n`;
}
