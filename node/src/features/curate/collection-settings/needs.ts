/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "backups",
  "blobs",
  "collectionHolders",
  "collectionList",
  "collections",
  "copies",
  "deadlineMs",
  "federation",
  "forbidsCaching",
  "inheritedRules",
  "isTrusted",
  "logins",
  "nameConflictOf",
  "nodeId",
  "openId",
  "owner",
  "peerName",
  "readerFor",
  "recovery",
  "services",
  "settings",
  "tags",
  "trash",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
