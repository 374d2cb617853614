/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["coverage", "otherArchives"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
