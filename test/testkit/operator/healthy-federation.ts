/** Reports of pods in a healthy federation, derived only from the federation document that each pod received. */
import type { AdminDiscoveries, AdminPeers, AdminPolicies, FederationDocument } from "@archivestream/node/contract";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import type { PodSimulator } from "./pod-simulator.ts";

const COLLECTION = "default";

/** What dry-run policies would copy. */
export const DRY_RUN_RESULT = { files: 12, bytes: 18_000_000, isComplete: true } as const;

/** Every pod is connected to its peers, has finished syncing, and has discovered no other peer. */
export function reportHealthy({ reports }: PodSimulator): void {
  reports.set(ADMIN_PATHS.peers, peersReached);
  reports.set(ADMIN_PATHS.policies, policiesDone);
  reports.set(ADMIN_PATHS.discoveries, NO_DISCOVERIES);
}

const NO_DISCOVERIES: AdminDiscoveries = { discoveries: [], overBudget: false };

export function peersReached({ peers }: FederationDocument): AdminPeers {
  return {
    peers: peers
      .filter(({ suspend }) => suspend !== true)
      .map(({ nodeID, endpoints }) => ({
        nodeID,
        state: "alive",
        trust: "proven",
        ...(endpoints[0] === undefined ? {} : { endpoint: endpoints[0] }),
        advertised: {
          protocol: { min: "1.0", max: "1.0" },
          version: "0.1.0",
          capabilities: ["store", "search"],
          endpoints: [...endpoints],
        },
      })),
    addresses: [],
  };
}

function policiesDone({ policies, dryRuns, announcements = [] }: FederationDocument): AdminPolicies {
  return {
    ...(dryRuns && {
      dryRuns: dryRuns.map(({ name, uid }) => ({ name, ...(uid === undefined ? {} : { uid }), ...DRY_RUN_RESULT })),
    }),
    policies: [...policies, ...announcements].map(({ name, uid, peers = [], include = [COLLECTION] }) => ({
      name,
      ...(uid === undefined ? {} : { uid }),
      targets: peers.flatMap((peer) => include.map((collection) => ({ peer, collection, state: "Synced" as const }))),
      targetsOmitted: 0,
    })),
  };
}
