/** Creates the part of a primary that recovers its files from the read replicas of the same archive. */
import type { ArchiveServices } from "../archive/archive.ts";
import { memberCopy } from "../archive/replica/journal-copies.ts";
import { MissingFiles } from "../archive/replica/missing-files.ts";
import { createPrimary, type TextRemoval } from "../archive/replica/primary.ts";
import { PrimaryRecovery, type ReplicaSource } from "../archive/replica/primary-recovery.ts";
import { ReplicaProgress } from "../archive/replica/progress.ts";
import { replicaUrls } from "../archive/replica/replica-urls.ts";
import { withSecrets } from "../archive/secrets/secret-replication.ts";
import type { SecretStore } from "../archive/secrets/secret-store.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import { memberCredentials } from "./control/member-proof.ts";
import type { Role } from "./role.ts";

interface PrimaryRecoveryParts {
  readonly loaded: Role;
  readonly identity: NodeIdentity;
  readonly services: Pick<ArchiveServices, "journal" | "journalFixity" | "holdings" | "withdrawals">;
  readonly secrets: SecretStore;
  readonly state: NodeState;
  readonly logger: Logger;
  readonly restart: () => void;
}

export function createPrimaryRecovery(parts: PrimaryRecoveryParts): PrimaryRecovery {
  const { services, state, logger, restart } = parts;
  const { config } = parts.loaded;
  services.journalFixity.addCopies(async function* (signal) {
    await using opened = new AsyncDisposableStack();
    const replicas = replicasOf(parts).map((replica) => opened.adopt(replica, replica.close));
    for (const replica of replicas)
      yield memberCopy(dataFiles(config.dataDir).journal, `the read replica ${replica.url}`, replica, signal);
  });
  return new PrimaryRecovery({
    journal: services.journal,
    term: parts.loaded.assigned?.started.term,
    state,
    logger,
    restart,
    monotonicMs: () => performance.now(),
    unfinishedFile: dataFiles(config.dataDir).takingBack,
    missing: new MissingFiles({
      ...services,
      state,
      logger,
      memory: new ReplicaProgress(dataFiles(config.dataDir).replica),
    }),
    replicas: replicasOf(parts),
  });
}

/** Connections to the pods that may be read replicas of this primary. The caller closes them. */
export function replicasOf(
  parts: Pick<PrimaryRecoveryParts, "loaded" | "identity" | "secrets" | "logger">,
): (ReplicaSource & TextRemoval)[] {
  const { loaded, identity, secrets, logger } = parts;
  const credentials = memberCredentials(identity);
  const { primary, objectStore } = loaded.config;
  const urls = primary === undefined ? [] : replicaUrls(primary, objectStore !== undefined);
  return urls.map((url) => {
    // A read replica serves the same member calls as the primary.
    const connection = new MemberConnection(url, () => certificateKey(identity.keys().tls.cert));
    const source = withSecrets(createPrimary(connection, credentials), { secrets, connection, credentials, logger });
    return { ...source, url, close: () => connection.close() };
  });
}
