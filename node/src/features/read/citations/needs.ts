/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "deadlineMs",
  "forbidsCaching",
  "logger",
  "pages",
  "peerName",
  "readerFor",
  "services",
  "webUrl",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
