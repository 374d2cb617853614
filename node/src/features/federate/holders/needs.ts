/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "collectionHolders",
  "collectionList",
  "copies",
  "federation",
  "holdings",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
