/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "collectionHolders",
  "collectionList",
  "copies",
  "erasureStore",
  "groups",
  "history",
  "identityExports",
  "inheritedRules",
  "lastingWarnings",
  "nodeId",
  "recovery",
  "restores",
  "settings",
  "unknownFiles",
  "withdrawals",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
