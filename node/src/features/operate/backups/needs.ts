/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["backups", "drills", "folders", "nodeId", "owner", "restores", "writeFolderLists"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
