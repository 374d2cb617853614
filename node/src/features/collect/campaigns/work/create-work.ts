/** Connects the progress of campaigns, their files and this archive's share of the work. */

import { ErasingIntake } from "../../../../archive/erasure/erasing-intake.ts";
import type { FileName } from "../../../../archive/history/file-state.ts";
import type { Core } from "../../../feature.ts";
import type { HeldCampaigns } from "../definitions/held-campaigns.ts";
import { createContributions } from "../files/create-contributions.ts";
import { MergedCampaigns } from "../progress/merged-campaigns.ts";
import type { HeldReports } from "../reports/held-reports.ts";
import { CampaignWork } from "./campaign-work.ts";
import { createCampaignMetrics } from "./metrics.ts";

export type WorkNeeds = Pick<
  Core,
  | "config"
  | "services"
  | "nodeId"
  | "peers"
  | "sync"
  | "mirrors"
  | "records"
  | "browsers"
  | "registry"
  | "state"
  | "logger"
>;

export function createWork(
  { config, services, nodeId, peers, sync, mirrors, records, browsers, registry, state, logger }: WorkNeeds,
  { definitions }: { readonly definitions: HeldCampaigns },
  reports: HeldReports,
) {
  const common = { definitions, reports, nodeId, nowMs: () => Date.now() };
  const presentId = (id: string) => peers.successions.current(id);
  const merged = new MergedCampaigns({ ...common, presentId });
  const erasingIntake = new ErasingIntake(services);
  const contributions = createContributions({
    ...{ services, definitions, records, nodeId, presentId, logger },
    reports: merged,
    mirrors: mirrors.followed,
    erasingIntake,
    // Not every participant can be told to skip erased pages.
    fetchFile: async (file, signal) =>
      (await erasingIntake.replacedOf(file.collection, [file.hash], signal)).length > 0
        ? { kind: "withdrawn" }
        : sync.fetchReported({ ...file, take: (...taken) => erasingIntake.take(...taken) }, signal),
    hasStore: config.capabilities.includes("store"),
    peerName: peers.names.of,
    note: state.reporter("campaign-files-missing"),
    monotonicMs: () => performance.now(),
  });
  const work = new CampaignWork({
    ...{ ...common, merged, contributions, browsers, logger },
    nextFileChange: () => services.holdings.nextChange(),
    room: services.intake.room,
    random: Math.random,
    note: state.reporter("campaign-cannot-crawl"),
  });
  const { progress, sites, incompleteOf, onChange, measured } = merged;
  const all = () =>
    new Map(
      definitions.all().flatMap(({ name }) => {
        const one = progress(name);
        return one === undefined ? [] : [[name, one]];
      }),
    );
  createCampaignMetrics(registry, all);
  return {
    views: { progress, sites, incompleteOf, onChange },
    all,
    measured,
    isNeededByCrawler: ({ collection, hash }: FileName): boolean =>
      definitions.all().some((one) => one.collection === collection && merged.isStillCrawling(one.name, hash)),
    sites: work.source,
    components: [contributions, work],
  };
}
