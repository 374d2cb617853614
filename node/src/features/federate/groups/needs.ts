/** The services that this feature gets. */
import { NEEDS as OF_COLLECTIONS } from "../../curate/collection-settings/needs.ts";
import type { Given } from "../../services.ts";

export const NEEDS = [...OF_COLLECTIONS, "backups", "federation", "groups", "owner", "settings"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
