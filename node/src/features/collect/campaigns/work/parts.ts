/** What the work on campaigns needs from the rest of the node. */

import type { IntakeService } from "../../../../archive/archive.ts";
import type { BrowserLimit } from "../../../../collect/browser/browser-limit.ts";
import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import type { Logger } from "../../../../platform/observability/logging.ts";
import type { HeldCampaigns } from "../definitions/held-campaigns.ts";
import type { Contributions } from "../files/contributions.ts";
import type { MergedCampaigns } from "../progress/merged-campaigns.ts";
import type { HeldReports } from "../reports/held-reports.ts";

export interface WorkParts {
  readonly definitions: Pick<HeldCampaigns, "all" | "get" | "seedsOf">;
  readonly reports: HeldReports;
  readonly merged: Pick<MergedCampaigns, "get" | "outdate" | "onChange">;
  readonly contributions: Contributions;
  readonly browsers: Pick<BrowserLimit, "canGetBrowser" | "onChange">;
  readonly room: Pick<IntakeService["room"], "quotaOf" | "quotaLeft">;
  /** Resolves when the archive next gains or loses a file. */
  readonly nextFileChange: () => Promise<void>;
  readonly nodeId: () => PresentNodeId;
  readonly nowMs: () => number;
  /** 0 to 1. */
  readonly random: () => number;
  /** Gets what needs an administrator, and `undefined` when nothing does. */
  readonly note: (problem: string | undefined) => void;
  readonly logger: Pick<Logger, "info" | "warn" | "error">;
}
