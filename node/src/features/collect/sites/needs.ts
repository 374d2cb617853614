/** The services that this feature gets. */

import { NEEDS as OF_TAKEDOWNS } from "../../curate/takedowns/needs.ts";
import { NEEDS as OF_SITE_LIST } from "../../read/site-list/needs.ts";
import type { Given } from "../../services.ts";

export const NEEDS = [
  ...OF_SITE_LIST,
  ...OF_TAKEDOWNS,
  "copies",
  "crawls",
  "readers",
  "settings",
  "siteHistories",
  "siteRecords",
  "siteRuns",
  "trials",
  "unrestricted",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
