/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["collectionList", "crawls", "federation", "groups", "openId", "peerMarks", "settings"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
