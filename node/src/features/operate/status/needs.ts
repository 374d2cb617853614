/** The services that this feature gets. */
import type { Given } from "../../services.ts";
import { NEEDS as OF_BACKUPS } from "../backups/needs.ts";

export const NEEDS = [
  ...OF_BACKUPS,
  "archiveState",
  "backups",
  "campaigns",
  "collectionList",
  "collections",
  "copies",
  "drills",
  "folders",
  "groups",
  "identityExports",
  "lastingWarnings",
  "mirrorFiles",
  "mirrors",
  "owner",
  "policyProgress",
  "problems",
  "readDecisions",
  "services",
  "settings",
  "trash",
  "withdrawalRequests",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
