/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["crawls", "siteRecords", "siteRuns", "trials"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
