/** The services that this feature gets. */
import type { Given } from "../../services.ts";
import { NEEDS as OF_LANGUAGES } from "../languages/needs.ts";

export const NEEDS = [...OF_LANGUAGES, "appearance", "owner", "settings"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
