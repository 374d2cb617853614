/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "attestations",
  "deadlineMs",
  "forbidsCaching",
  "nodeId",
  "peerName",
  "readerFor",
  "untrusted",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
