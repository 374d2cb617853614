/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "deadlineMs",
  "forbidsCaching",
  "logins",
  "nodeId",
  "openId",
  "peerName",
  "readerFor",
  "services",
  "untrusted",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
