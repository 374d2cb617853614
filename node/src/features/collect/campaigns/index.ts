/** Campaigns: crawls of many sites, which several archives divide among themselves. */

import { defineFeature } from "../../feature.ts";
import type { CampaignConsole } from "./console/campaign-console.ts";
import { NEEDS } from "./needs.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly campaigns: CampaignConsole;
  }
}

export const CAMPAIGNS = defineFeature({
  needs: NEEDS,
  operations: { campaign: async () => (await import("./operations.ts")).CAMPAIGN_OPERATIONS },
  apis: { campaign: async () => (await import("./api.ts")).campaignApiRoutes },
  pages: async () => [(await import("./routes.ts")).campaignPageRoutes],
  decisions: { campaigns: async () => (await import("./decisions.ts")).campaignDecisions },
  problems: { campaigns: async () => (await import("./problems.ts")).campaignProblems },
});
