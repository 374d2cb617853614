/** The state of the archive, and the list of its problems. Each feature declares its own; those of the core are here. */
import { defineFeature } from "../../feature.ts";
import { copyItems, peerItems, withLostMembers } from "./federation-items.ts";
import { NEEDS } from "./needs.ts";
import { backupItems, bucketItems, certificateItems, damagedItems, identityItems, volumeItems } from "./node-items.ts";
import { readDamage } from "./read-state.ts";
import { settingProblems, trashProblems, withdrawalProblems } from "./restriction-items.ts";

export const STATUS = defineFeature({
  needs: NEEDS,
  operations: { status: async () => (await import("./operations.ts")).STATUS_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).statePageRoutes],
  problems: {
    volume: (_needs, { state, language }) => volumeItems(state(), language),
    bucket: (_needs, { state, language }) => bucketItems(state(), language),
    peers: ({ groups }, { state, language }) => withLostMembers(peerItems(state(), language), groups.views(), language),
    policies: (_needs, { state, language }) => copyItems(state(), language),
    files: async (needs, { state, signal, language }) =>
      damagedItems(await readDamage(needs, state(), signal), language),
    backups: (_needs, { state, language }) => backupItems(state(), language),
    certificates: (_needs, { state, language }) => certificateItems(state(), language),
    identity: ({ identityExports }, { language }) => identityItems(identityExports.state(), language),
    settings: settingProblems,
    trash: trashProblems,
    withdrawals: withdrawalProblems,
  },
  decisions: { warnings: async () => (await import("./decisions.ts")).warningDecisions },
});
