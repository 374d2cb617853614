/** Converts what commands, forms and the HTTP API ask of a campaign for the service. Pure. */

import { NO_LIMIT } from "../../../../contract/settings/campaign.ts";
import type { CrawlConfig } from "../../../../contract/settings/crawls.ts";
import type { CampaignCommand, Options } from "../../../../model/crawls/campaign-requests.ts";
import type { CampaignChange, CampaignOptions } from "../campaign-service.ts";
import { CampaignError } from "../errors.ts";

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export function changeOf({ action, peers = [], sites = [], onlyChanges }: CampaignCommand): CampaignChange {
  switch (action) {
    case "start":
      return { action: "repeat", ...(onlyChanges && { onlyChanges }) };
    case "invite":
    case "uninvite":
      return { action, peers: some(peers, "an archive") };
    case "assign":
      if (peers.length !== 1) throw new CampaignError("CAMPAIGN_INVALID", { reason: "choose one archive" });
      return { action, sites: some(sites, "a site"), peer: peers[0] };
    case "unassign":
      return { action: "assign", sites: some(sites, "a site"), peer: undefined };
    case "use-browser":
    case "no-browser":
      return { action: "browser", sites: some(sites, "a site"), isNeeded: action === "use-browser" };
    case "pause":
    case "resume":
    case "stop":
    case "retry":
    case "continue":
      return { action };
  }
}

function some(items: readonly string[], what: string): readonly string[] {
  if (items.length > 0) return items;
  throw new CampaignError("CAMPAIGN_INVALID", { reason: `choose ${what}` });
}

/** @param present - the limits of each host, of which the options may change only one */
export function optionsOf(options: Options, present: CrawlConfig["hostLimits"]): CampaignOptions {
  const members = Object.entries(options).map(([name, value]) => [name, value ?? undefined]);
  const limits = Object.entries(options.limits ?? {}).map(([name, value]) => [name, value ?? NO_LIMIT] as const);
  return {
    ...(Object.fromEntries(members) as CampaignOptions),
    ...(options.limits && { limits: Object.fromEntries(limits) }),
    ...(options.hostLimits && { hostLimits: { ...present, ...options.hostLimits } }),
  };
}
