/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["edits", "logins", "settings"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
