/** Backups: starting and listing them, and drills that try a restore. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const BACKUPS = defineFeature({
  needs: NEEDS,
  operations: { backup: async () => (await import("./operations.ts")).BACKUP_OPERATIONS },
});
