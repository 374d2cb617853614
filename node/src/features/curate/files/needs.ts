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
  "draining",
  "federation",
  "history",
  "hollowRevisits",
  "isDraining",
  "packages",
  "policyCopies",
  "readers",
  "services",
  "stored",
  "trash",
  "untrusted",
  "withdrawalRequests",
  "withdrawals",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
