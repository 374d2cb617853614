/** Joins the terms of a campaign with those that this archive has set for itself. Pure. */

import type { SiteCrawlSettings } from "../../../../collect/crawl/sites/site-source.ts";
import { CAMPAIGN_DEFAULTS } from "../../../../contract/settings/campaign.ts";
import type { Participation } from "../../../../contract/settings/participations.ts";
import { withoutUndefined } from "../../../../model/without-undefined.ts";
import { settingsInTerms } from "../definitions/definition-content.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";

export interface OwnTerms {
  readonly capacity: number;
  readonly takesBrowserSites: boolean;
  readonly isSuspended: boolean;
}

/** The owner's `suspend` pauses the whole campaign, through its definition. */
export function ownTermsOf(held: HeldCampaign): OwnTerms {
  const own: Pick<Participation, "capacity" | "browser" | "suspend"> =
    held.role === "owner" ? held.crawl.campaign : held.participation;
  const { capacity = CAMPAIGN_DEFAULTS.capacity, browser = true, suspend = false } = own;
  return { capacity, takesBrowserSites: browser, isSuspended: suspend };
}

export function crawlSettingsOf(held: HeldCampaign, collection: string): SiteCrawlSettings {
  const { session, publish, headers, proxy, ignoreRobots, userAgent, contact, networks } =
    held.role === "owner" ? held.crawl : held.participation;
  const own = { session, publish, headers, proxy, ignoreRobots, userAgent, contact, networks };
  const settings = { ...settingsInTerms(held.definition.terms), collection, ...withoutUndefined(own) };
  // It is not a term: no archive can make another one send `POST` requests.
  if (held.role === "owner") return { ...settings, ...withoutUndefined({ readOnlyPosts: held.crawl.readOnlyPosts }) };
  const { limits, delayMs } = settings;
  const { minDelayMs = 0, limits: ownLimits = {} } = held.participation;
  return {
    ...settings,
    // Without a list, a crawl may reach private networks.
    networks: networks ?? "public",
    delayMs: Math.max(delayMs, minDelayMs),
    // The owner would refuse the files beyond its own limit.
    limits: { ...limits, ...ownLimits, bytes: Math.min(limits.bytes, ownLimits.bytes ?? limits.bytes) },
  };
}
