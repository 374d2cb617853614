/** Connects the progress of campaigns, their files and this archive's share of the work. */

import type { Registry } from "prom-client";
import type { Campaigns } from "../campaign-service.ts";
import type { HeldCampaigns } from "../definitions/held-campaigns.ts";
import { connectContributions } from "../files/connect-contributions.ts";
import { MergedCampaigns } from "../progress/merged-campaigns.ts";
import { CampaignWork } from "./campaign-work.ts";
import { createCampaignMetrics } from "./metrics.ts";
import type { WorkParts } from "./parts.ts";

interface Parts
  extends Omit<Parameters<typeof connectContributions>[0], "definitions" | "reports">,
    Pick<WorkParts, "reports" | "browsers"> {
  readonly campaigns: { readonly definitions: HeldCampaigns; readonly service: Pick<Campaigns, "seeds"> };
  readonly registry: Registry;
}

export function createCampaignWork({ campaigns, reports, browsers, registry, ...parts }: Parts) {
  const { definitions, service } = campaigns;
  const { nodeId, peers, services, state, logger } = parts;
  const common = { definitions, reports, nodeId, nowMs: () => Date.now() };
  const presentId = (id: string) => peers.successions.current(id);
  const merged = new MergedCampaigns({ ...common, presentId, seeds: service.seeds });
  const contributions = connectContributions({ ...parts, definitions, reports: () => merged });
  const work = new CampaignWork({
    ...{ ...common, merged, contributions, browsers, logger },
    nextFileChange: () => services.holdings.nextChange(),
    random: Math.random,
    note: state.reporter("campaign-cannot-crawl"),
  });
  const { progress, sites, onChange, measured } = merged;
  const all = () =>
    new Map(
      definitions.all().flatMap(({ name }) => {
        const one = progress(name);
        return one === undefined ? [] : [[name, one]];
      }),
    );
  createCampaignMetrics(registry, all);
  return { views: { progress, sites, onChange }, all, measured, sites: work.source, components: [contributions, work] };
}
