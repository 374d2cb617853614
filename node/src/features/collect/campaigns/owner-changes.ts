/** Validates what a user asks of a campaign that this archive owns, and turns it into a revision. Pure. */

import { CrawlError } from "../../../collect/crawl/errors.ts";
import { withExclusions, withSchedule } from "../../../collect/crawl/lifecycle/crawl-settings.ts";
import { siteOf } from "../../../collect/crawl/scope/scope.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { type CampaignSetting, invitedBy } from "../../../contract/settings/campaign.ts";
import { byOption, CAPTURE_BOUNDS, namedCaptureOptions } from "../../../contract/settings/capture-options.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { withScheme } from "../../../model/input/with-scheme.ts";
import { withoutUndefined } from "../../../model/without-undefined.ts";
import type { CampaignChange, CampaignOptions } from "./campaign-service.ts";
import type { CampaignPeers } from "./definitions/campaign-peers.ts";
import type { Revision } from "./definitions/publisher.ts";
import { invalid } from "./errors.ts";

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export function withOptions(crawl: CrawlConfig, options: CampaignOptions, nowMs: number): CrawlConfig {
  const { scope, browser, interact, publish, networks, delayMs, hostLimits, capacity, leaseSeconds, exclude } = options;
  const merged = { ...crawl, ...options };
  const { session, schedule, timeZone } = merged;
  const removable = { ...byOption(CAPTURE_BOUNDS, (name) => merged[name]), session };
  const { group } = { ...crawl.campaign, ...options };
  const { group: _group, ...campaign } = crawl.campaign ?? {};
  const next = {
    ...withoutUndefined({ ...crawl, ...removable }),
    ...namedCaptureOptions(options),
    ...withoutUndefined({ scope, browser, interact, publish, networks, delayMs, hostLimits }),
    limits: { ...crawl.limits, ...withoutUndefined(options.limits ?? {}) },
    campaign: { ...campaign, ...withoutUndefined({ capacity, leaseSeconds, group }) },
  } as CrawlConfig;
  try {
    return checked(withSchedule(withExclusions(next, exclude ?? crawl.exclude ?? []), { schedule, timeZone }, nowMs));
  } catch (error) {
    throw error instanceof CrawlError ? invalid(error.message) : error;
  }
}

function checked(crawl: CrawlConfig): CrawlConfig {
  const found = entryProblem("crawls", crawl);
  if (found !== undefined) throw invalid(`${found.path.slice(1)}: ${found.problem}`);
  return crawl;
}

const withCampaign = (crawl: CrawlConfig, change: CampaignSetting): CrawlConfig =>
  checked({ ...crawl, campaign: { ...crawl.campaign, ...change } });

export function withInvited(crawl: CrawlConfig, ids: readonly string[], peers: CampaignPeers): CrawlConfig {
  const added = ids.map(peers.current);
  const stranger = added.find((id) => !peers.isTrusted(id));
  if (stranger !== undefined) throw invalid(`${peers.nameOf(stranger)} is not a trusted peer: add it first`);
  const plain = added.find(peers.isPlain);
  if (plain !== undefined) throw invalid(`${peers.nameOf(plain)} runs a release that is too old: ask it to upgrade`);
  return withCampaign(crawl, {
    invite: [...new Set([...(crawl.campaign?.invite ?? []).map(peers.current), ...added])],
  });
}

export interface ChangeContext {
  readonly crawl: CrawlConfig;
  readonly sites: Pick<ReadonlySet<string>, "has">;
  readonly peers: CampaignPeers;
  readonly nowMs: number;
}

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export function revisionOf(change: CampaignChange, context: ChangeContext): Revision {
  const { crawl, peers } = context;
  switch (change.action) {
    case "pause":
    case "resume":
      return { isPaused: change.action === "pause" };
    case "repeat":
      return { command: "repeat", isPaused: false, onlyChanges: change.onlyChanges };
    case "stop":
    case "retry":
    case "continue":
      return { command: change.action };
    case "delete":
      return { crawl: null };
    case "edit":
      return { crawl: withOptions(crawl, change.options, context.nowMs) };
    case "invite":
      return { crawl: withInvited(crawl, change.peers, peers) };
    case "uninvite":
      return { crawl: withoutInvited(crawl, change.peers, peers) };
    case "assign":
      return assignment(change, context);
    case "browser": {
      const listed = new Set(crawl.campaign?.browserSites);
      const sites = new Set(change.sites.map((text) => siteNamed(text, context, listed)));
      const browserSites = [...new Set([...listed, ...sites])].filter((site) => change.isNeeded || !sites.has(site));
      return { crawl: withCampaign(crawl, { browserSites }) };
    }
  }
}

function withoutInvited(crawl: CrawlConfig, ids: readonly string[], peers: CampaignPeers): CrawlConfig {
  const { invite = [], assign = {}, group } = crawl.campaign ?? {};
  const stays = (id: string) => !ids.map(peers.current).includes(peers.current(id));
  const member = group === undefined ? undefined : peers.approvedIn(group).find((id) => !stays(id));
  if (member !== undefined)
    throw invalid(
      `${peers.nameOf(member)} is invited as a member of "${group}": invite single archives instead of the group`,
    );
  const assigned = Object.entries(assign).filter(([, id]) => stays(id));
  return withCampaign(crawl, { invite: invite.filter(stays), assign: Object.fromEntries(assigned) });
}

function assignment({ sites, peer }: Extract<CampaignChange, { action: "assign" }>, context: ChangeContext): Revision {
  const { crawl, peers } = context;
  const members = [peers.nodeId(), ...invitedBy(crawl.campaign, peers).map(peers.current)];
  if (peer !== undefined && !members.includes(peer)) throw invalid(`${peers.nameOf(peer)} is not invited`);
  const assign = new Map(Object.entries(crawl.campaign?.assign ?? {}));
  const reassigned = sites.map((text) => siteNamed(text, context, assign));
  for (const site of reassigned) {
    if (peer === undefined) assign.delete(site);
    else assign.set(site, peer);
  }
  return { crawl: withCampaign(crawl, { assign: Object.fromEntries(assign) }), reassigned };
}

/** @param text - a site, or any URL on it. @param listed - also accepted, although their seeds were removed */
function siteNamed(text: string, { sites }: ChangeContext, listed: ChangeContext["sites"]): string {
  const url = withScheme(text.trim());
  const site = sites.has(text) || !URL.canParse(url) ? text : siteOf(url);
  if (sites.has(site) || listed.has(site)) return site;
  throw invalid(`the campaign has no site "${text.slice(0, 200)}"`);
}

/** For the audit log. */
export function changeText(change: CampaignChange, { nameOf }: CampaignPeers): string {
  const listed = (sites: readonly string[]) => (sites.length > 5 ? `${sites.length} sites` : sites.join(", "));
  if ("peers" in change) return `${change.action} ${change.peers.map(nameOf).join(", ")}`;
  if (change.action === "assign")
    return `assign ${listed(change.sites)} to ${change.peer ? nameOf(change.peer) : "anyone"}`;
  if (change.action === "browser") return `${change.isNeeded ? "browser" : "no browser"} for ${listed(change.sites)}`;
  return change.action === "edit" ? `edit ${Object.keys(change.options).join(", ")}` : change.action;
}
