/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "deadlineMs",
  "forbidsCaching",
  "logger",
  "logins",
  "nodeId",
  "openId",
  "partnerNames",
  "peerName",
  "readerFor",
  "services",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
