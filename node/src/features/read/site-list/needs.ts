/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "deadlineMs",
  "readerFor",
  "readers",
  "settings",
  "siteRecords",
  "unrestricted",
  "webUrl",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
