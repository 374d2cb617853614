/** What the files of campaigns need from the rest of the node. */

import type { ArchiveServices } from "../../../../archive/archive.ts";
import type { ErasingIntake } from "../../../../archive/erasure/erasing-intake.ts";
import type { PresentId, PresentNodeId } from "../../../../contract/identity/present-id.ts";
import type { FollowedMirrors } from "../../../../federation/mirrors/follow/mirrors.ts";
import type { CollectionRecords } from "../../../../federation/mirrors/records/interfaces.ts";
import type { Sync } from "../../../../federation/sync/sync.ts";
import type { Logger } from "../../../../platform/observability/logging.ts";
import type { HeldCampaigns } from "../definitions/held-campaigns.ts";
import type { CampaignFiles } from "../progress/campaign-files.ts";

export interface ContributionParts {
  readonly services: Pick<
    ArchiveServices,
    "settings" | "mirrorStates" | "collectionList" | "holdings" | "fileCaptures" | "fileSelection"
  >;
  readonly definitions: Pick<HeldCampaigns, "all" | "get" | "onChange">;
  readonly reports: CampaignFiles;
  readonly mirrors: Pick<FollowedMirrors, "get" | "onChange">;
  readonly records: Pick<CollectionRecords, "get">;
  readonly fetchFile: Sync["fetchReported"];
  readonly erasingIntake: Pick<ErasingIntake, "replacedOf">;
  /** Without the capability `store`, an archive neither serves nor copies files. */
  readonly hasStore: boolean;
  readonly nodeId: () => PresentNodeId;
  /** Follows changes of identity. */
  readonly presentId: PresentId;
  readonly peerName: (nodeId: string) => string;
  /** Gets what needs an administrator, and `undefined` when nothing does. */
  readonly note: (problem: string | undefined) => void;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "info" | "warn" | "error">;
}
