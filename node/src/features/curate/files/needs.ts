/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "backups",
  "blobs",
  "checksums",
  "collectionHolders",
  "collectionList",
  "contents",
  "copies",
  "deadlineMs",
  "federation",
  "history",
  "hollowRevisits",
  "isDraining",
  "packages",
  "services",
  "stored",
  "trash",
  "untrusted",
  "withdrawalRequests",
  "withdrawals",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
