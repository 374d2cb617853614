/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "deadlineMs",
  "forbidsCaching",
  "owner",
  "readerFor",
  "services",
  "settings",
  "staffWatches",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
