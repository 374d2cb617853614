/** The services that this feature gets. */
import type { Given } from "../../services.ts";
import { NEEDS as OF_FILES } from "../files/needs.ts";

export const NEEDS = [
  ...OF_FILES,
  "backups",
  "blobs",
  "campaigns",
  "collectionHolders",
  "collectionList",
  "comparedFiles",
  "copies",
  "edits",
  "erasureStore",
  "erasures",
  "federation",
  "history",
  "holdings",
  "isInObjectStore",
  "logger",
  "nodeId",
  "pageFiles",
  "peerName",
  "policyProgress",
  "readerFor",
  "services",
  "siteRecords",
  "stored",
  "tags",
  "trash",
  "withdrawalRequests",
  "withdrawals",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
