/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "comparisons",
  "deadlineMs",
  "forbidsCaching",
  "logins",
  "missingFetches",
  "peerName",
  "readerFor",
  "reviews",
  "trials",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
