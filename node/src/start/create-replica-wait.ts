/** Creates the part of a primary that lets restrictions wait for its read replicas. */
import { ReplicaWait } from "../archive/replica/replica-wait.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import type { Base } from "./base.ts";

/** @returns `undefined` for an archive with one process */
export function createReplicaWait({ loaded: { assigned }, config, identity, services }: Base): ReplicaWait | undefined {
  if (assigned === undefined) return undefined;
  return new ReplicaWait({
    journal: services.journal,
    journalFile: dataFiles(config.dataDir).journal,
    facts: () => {
      const document = identity.federation.current;
      return {
        self: assigned.self,
        // The document of another archive, as on a cloned volume, names other pods.
        members: document?.node === config.name ? document.members : undefined,
        successor: assigned.current(identity).fencing?.successor.name,
        urls: config.primary?.replicas,
      };
    },
  });
}
