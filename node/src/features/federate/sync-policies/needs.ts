/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "archiveState",
  "collectionList",
  "copies",
  "federation",
  "folders",
  "owner",
  "policyProgress",
  "services",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
