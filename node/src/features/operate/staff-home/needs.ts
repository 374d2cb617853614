/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "archiveState",
  "campaigns",
  "crawls",
  "federation",
  "identityExports",
  "logins",
  "problems",
  "readDecisions",
  "services",
  "siteRuns",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
