/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = [
  "backups",
  "collections",
  "copies",
  "federation",
  "mirrorFiles",
  "mirrorStates",
  "mirrors",
  "owner",
  "readDecisions",
  "settings",
  "withdrawnPages",
] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
