/** Connects the files of campaigns to the archive, the mirrors and the sync component. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Peering } from "../../../federation/create-peering.ts";
import type { Sync } from "../../../federation/sync/sync.ts";
import type { LoadedConfig } from "../../../platform/config/config.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import type { CampaignFiles } from "../progress/campaign-files.ts";
import { createContributions } from "./create-contributions.ts";
import type { ContributionParts } from "./parts.ts";

interface Parts extends Pick<ContributionParts, "definitions" | "mirrors" | "records" | "nodeId" | "logger"> {
  readonly config: Pick<LoadedConfig["config"], "capabilities">;
  readonly services: ArchiveServices;
  readonly peers: Pick<Peering, "successions" | "names">;
  readonly sync: Pick<Sync, "fetchReported">;
  readonly state: NodeState;
  /** Not called before the start, because the progress of campaigns needs the result. */
  readonly reports: () => CampaignFiles;
}

export function connectContributions({ config, peers, sync, state, reports, ...parts }: Parts) {
  return createContributions({
    ...parts,
    reports: {
      files: (campaign) => reports().files(campaign),
      live: (campaign) => reports().live(campaign),
      earlierFiles: (campaign, site) => reports().earlierFiles(campaign, site),
      onChange: (listener) => reports().onChange(listener),
    },
    fetchFile: sync.fetchReported,
    hasStore: config.capabilities.includes("store"),
    presentId: (id) => peers.successions.current(id),
    peerName: peers.names.of,
    note: state.reporter("campaign-files-missing"),
    monotonicMs: () => performance.now(),
  });
}
