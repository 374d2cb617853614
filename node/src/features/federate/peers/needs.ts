/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "archiveState",
  "collectionHolders",
  "collectionList",
  "copies",
  "federation",
  "folders",
  "mirrors",
  "nodeId",
  "owner",
  "policyProgress",
  "services",
  "settings",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
