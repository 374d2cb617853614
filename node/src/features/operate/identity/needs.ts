/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["identityExports", "nodeId", "owner"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
