/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "copies",
  "free",
  "freeableBytes",
  "freed",
  "mirrors",
  "readers",
  "settings",
  "verify",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
