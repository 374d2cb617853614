/** Converts between the owner's entry and the definition that it signs. Pure. */

import type { SiteCrawlSettings } from "../../../../collect/crawl/sites/site-source.ts";
import { zoneOf } from "../../../../contract/config/time-zone.ts";
import { CAMPAIGN_DEFAULTS } from "../../../../contract/settings/campaign.ts";
import type { CrawlConfig } from "../../../../contract/settings/crawls.ts";
import { captureTermsOf, optionsInTerms } from "../../../../model/crawls/capture-terms.ts";
import { withoutUndefined } from "../../../../model/without-undefined.ts";
import { type CampaignDefinition, type CampaignTerms, DEFINITION_LIMITS } from "../../../../protocol/campaign.ts";
import { widenedTerms } from "../../../../protocol/campaign-terms.ts";

/** What does not change with every signature. */
export type Content = Omit<CampaignDefinition, "version" | "delegation" | "ancestors">;

export const NO_SEEDS: Content["seeds"] = { count: 0, sites: 0, blocks: [] };

export interface ContentParts extends Pick<Content, "owner" | "id" | "invited" | "seeds" | "declared"> {
  readonly crawl: CrawlConfig;
  /** The last definition of the same campaign. */
  readonly before: CampaignDefinition | undefined;
  readonly version: number;
  readonly isPaused: boolean;
  readonly command?: "stop" | "repeat" | "retry" | "continue" | undefined;
  /** For `repeat`. */
  readonly onlyChanges?: boolean | undefined;
  /** Sites that are tried again even if their assignment is the same. */
  readonly reassigned?: readonly string[] | undefined;
}

/** Names each member, so that logins, headers, proxies and exceptions from robots.txt never reach a participant. */
function termsOf(crawl: CrawlConfig): CampaignTerms {
  const { collection, scope, exclude, steps, schedule, limits, hostLimits, delayMs, perHost } = crawl;
  const zone = zoneOf(crawl);
  return {
    collection,
    scope,
    ...captureTermsOf(crawl),
    ...(exclude && { exclude }),
    ...(steps && { steps }),
    ...(crawl.interact === false && { interact: false }),
    ...(schedule !== undefined && { schedule }),
    ...(zone !== undefined && { time_zone: zone }),
    limits: { pages: limits.pages, bytes: limits.bytes, seconds: limits.seconds },
    ...(hostLimits && { host_limits: hostLimits }),
    delay_ms: delayMs,
    per_host: perHost,
  };
}

/** The reverse of `termsOf`, without the schedule. */
export function settingsInTerms(terms: CampaignTerms): SiteCrawlSettings {
  const { collection, scope, exclude, steps, interact, limits, host_limits: hostLimits } = terms;
  return {
    ...{ collection, scope, limits, delayMs: terms.delay_ms, perHost: terms.per_host },
    ...optionsInTerms(terms),
    ...withoutUndefined({ exclude, steps, interact, hostLimits }),
  };
}

export function contentOf(parts: ContentParts): Content {
  const { crawl, before, version, owner, id, invited, seeds, declared } = parts;
  const terms = termsOf(crawl);
  // Limits apply to each run, so another run fetches more than was approved.
  const isWider = before === undefined || parts.command === "repeat" || widenedTerms(before.terms, terms).length > 0;
  return {
    ...{ owner, campaign: crawl.name, id, invited, terms, seeds, declared },
    terms_since: isWider ? version : before.terms_since,
    browser: crawl.browser === true,
    lease_seconds: crawl.campaign?.leaseSeconds ?? CAMPAIGN_DEFAULTS.leaseSeconds,
    paused: parts.isPaused || crawl.suspend === true,
    ...listedSites(parts),
    ...runOf(parts),
  };
}

function listedSites({
  crawl,
  before,
  version,
  reassigned,
}: ContentParts): Pick<Content, "assigned" | "browser_sites"> {
  const { assign = {}, browserSites = [] } = crawl.campaign ?? {};
  const browsers = new Map(before?.browser_sites.map(({ site, since }) => [site, since]));
  const assigned = new Map(before?.assigned.map((one) => [one.site, one]));
  for (const site of reassigned ?? []) assigned.delete(site);
  return {
    browser_sites: [...new Set(browserSites)].map((site) => ({ site, since: browsers.get(site) ?? version })),
    assigned: Object.entries(assign).map(([site, node_id]) => {
      const known = assigned.get(site);
      return known?.node_id === node_id ? known : { site, node_id, since: version };
    }),
  };
}

function runOf({
  before,
  version,
  command,
  onlyChanges,
}: ContentParts): Pick<Content, "created" | "started" | "only_changes" | "stopped" | "retried" | "continued"> {
  const created = before?.created ?? version;
  if (before === undefined || command === "repeat")
    return { created, started: version, ...(onlyChanges && { only_changes: true }) };
  const stopped = command === "stop" ? version : before.stopped;
  const retried = command === "retry" ? version : before.retried;
  const continued = command === "continue" ? version : before.continued;
  return {
    ...{ created, started: before.started },
    ...(before.only_changes && { only_changes: true }),
    ...(stopped !== undefined && { stopped }),
    ...(retried !== undefined && { retried }),
    ...(continued !== undefined && { continued }),
  };
}

/** Moves the events of replaced, higher versions to this one. */
export function redated(content: Content, version: number): Content {
  const limited = <T extends { readonly since: number }>(one: T): T => ({
    ...one,
    since: Math.min(one.since, version),
  });
  const result = {
    ...content,
    assigned: content.assigned.map(limited),
    browser_sites: content.browser_sites.map(limited),
  };
  for (const key of ["terms_since", "created", "started", "stopped", "retried", "continued"] as const)
    if ((result[key] ?? 0) > version) result[key] = version;
  return result;
}

export function contentIn({
  version: _version,
  delegation: _key,
  ancestors: _all,
  ...content
}: CampaignDefinition): Content {
  return content;
}

/** For a definition that follows all of these. */
export function ancestorsAfter(parents: readonly CampaignDefinition[]): number[] {
  const all = new Set(parents.flatMap(({ version, ancestors }) => [version, ...ancestors]));
  return [...all].sort((one, other) => other - one).slice(0, DEFINITION_LIMITS.ancestors);
}

/**
 * The entry of a user's campaign after a restore. If it was lost, the archive only coordinates until a person changes it.
 *
 * @param own - keeps the settings that definitions do not carry
 */
export function restoredEntry(content: Content, own: CrawlConfig | undefined): CrawlConfig {
  const { schedule, time_zone: timeZone } = content.terms;
  const { session, publish, networks, campaign } = own ?? { networks: [], campaign: { capacity: 0 } };
  const invited = content.invited.map(({ node_id }) => node_id);
  return {
    ...settingsInTerms(content.terms),
    ...{ name: content.campaign, seeds: [], browser: content.browser },
    ...withoutUndefined({ schedule, timeZone }),
    ...withoutUndefined({ session, publish }),
    ...(networks !== undefined && { networks }),
    campaign: {
      ...campaign,
      // The members of its group stay invited only as such.
      invite: own?.campaign?.group === undefined ? invited : invited.filter((id) => own.campaign?.invite?.includes(id)),
      assign: Object.fromEntries(content.assigned.map(({ site, node_id }) => [site, node_id])),
      browserSites: content.browser_sites.map(({ site }) => site),
      leaseSeconds: content.lease_seconds,
    },
  };
}
