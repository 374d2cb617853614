/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["campaigns", "coverage", "crawls", "federation", "nodeId", "owner", "readers"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
