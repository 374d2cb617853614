/** The state of the archive, and the list of its problems. Each feature declares its own; those of the core are here. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const STATUS = defineFeature({
  needs: NEEDS,
  operations: { status: async () => (await import("./operations.ts")).STATUS_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).statePageRoutes],
  problems: {
    volume: async () => (await import("./core-problems.ts")).volumeProblems,
    bucket: async () => (await import("./core-problems.ts")).bucketProblems,
    peers: async () => (await import("./core-problems.ts")).peerProblems,
    policies: async () => (await import("./core-problems.ts")).policyProblems,
    files: async () => (await import("./core-problems.ts")).fileProblems,
    backups: async () => (await import("./core-problems.ts")).backupProblems,
    certificates: async () => (await import("./core-problems.ts")).certificateProblems,
    identity: async () => (await import("./core-problems.ts")).identityProblems,
    settings: async () => (await import("./restriction-items.ts")).settingProblems,
    trash: async () => (await import("./restriction-items.ts")).trashProblems,
    withdrawals: async () => (await import("./restriction-items.ts")).withdrawalProblems,
  },
  decisions: { warnings: async () => (await import("./decisions.ts")).warningDecisions },
});
