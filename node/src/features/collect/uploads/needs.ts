/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["body", "isDraining", "partialUploads", "slots", "uploads"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
