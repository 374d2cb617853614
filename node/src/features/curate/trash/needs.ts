/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "backups",
  "blobs",
  "collectionHolders",
  "collectionList",
  "collections",
  "copies",
  "edits",
  "history",
  "policyCopies",
  "recovery",
  "tags",
  "trash",
  "trials",
  "withdrawals",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
