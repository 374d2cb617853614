/** The first stage of a primary and of a read replica: its identity, its archive, its settings and its logins. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { endsOf } from "../contract/identity/moves.ts";
import { createCoordination } from "../federation/coordination/create-coordination.ts";
import { fenceKey } from "../federation/identity/fenced-key.ts";
import { IDENTITY_KEY_FILE } from "../federation/identity/key-files.ts";
import { createKeyUpkeep } from "../federation/identity/key-upkeep.ts";
import { type NodeIdentity, openIdentity } from "../federation/identity/node-identity.ts";
import { readOwnRecord } from "../federation/peers/own-record.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { FileWatcher } from "../platform/config/file-watcher.ts";
import { type LastingWarnings, openLastingWarnings } from "../platform/lifecycle/lasting-warnings.ts";
import { RunningWork } from "../platform/lifecycle/running-work.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { createRegistry } from "../platform/observability/registry.ts";
import type { Listener } from "../web/listener.ts";
import { createHttpMetrics } from "../web/metrics.ts";
import { type Archive, type ArchiveParts, openArchive } from "./archive/open-archive.ts";
import { createFencedState } from "./fencing.ts";
import { connectToFormer } from "./ledger-handover.ts";
import { openOperatorSettings } from "./operator-settings/operator-settings.ts";
import { ResponseCache } from "./response-cache.ts";
import type { Role } from "./role.ts";
import { createLogins, tokenReporter } from "./running-node.ts";
import { openSecrets } from "./secrets.ts";

export type Base = Awaited<ReturnType<typeof openBase>>;

interface BaseOptions extends Pick<ArchiveParts, "isReplica" | "onBucketRead"> {
  /** The operator's log level is set on this one, from which all others inherit it. */
  readonly rootLogger?: Logger;
}

export async function openBase(loaded: Role, logger: Logger, { rootLogger = logger, ...ofReplica }: BaseOptions) {
  const { config, entries } = loaded;
  const registry = createRegistry();
  const isKeyNew = loaded.embedded && !existsSync(join(config.files.keys, IDENTITY_KEY_FILE));
  const identity = await openIdentity(loaded, () => new Date());
  const { state, successor, confirmations } = createFencedState(loaded, identity);
  fenceKey(identity.keys().serviceKey, state.fence);
  const nodeId = () => identity.keys().nodeId;
  // A replica only keeps the primary's warnings for a promotion, and would not notice that one is dismissed.
  const lastingWarnings = await openLastingWarnings(config.dataDir, ofReplica.isReplica ? undefined : state);
  if (loaded.embedded)
    await reportLostIdentity({ dataDir: config.dataDir, identity, isKeyNew, lastingWarnings, logger });
  const tokenChanged = tokenReporter(state, logger);
  if (identity.token.problem !== undefined) tokenChanged(identity.token.problem);

  const awaited = loaded.assigned?.awaitedLedger;
  const handover: ArchiveParts["handover"] = awaited && {
    dataDir: config.dataDir,
    isFirstStart: awaited.isFirstStart,
    connect: () => connectToFormer(config, awaited.url, identity),
    checkRoom: (bytes) => archive.blobs.checkRoom(bytes),
    whenWritable: () => state.fence.whenWritable(),
  };
  const signer = identity.keys;
  const archive: Archive = openArchive({ config, entries, logger, registry, state, signer, handover, ...ofReplica });
  const { services } = archive;
  const ofOperator = await openOperatorSettings({ config, identity, settings: services.settings, logger: rootLogger });
  const shared = createCoordination({ config, logger, registry, state, nodeId });

  /** Follows the files that may be replaced while the node runs. */
  const watchFiles = (admin: Listener | undefined, useKeys: (keys: ReturnType<NodeIdentity["keys"]>) => void) => {
    const watched = identity.watch({
      keysChanged: (keys) => {
        fenceKey(keys.serviceKey, state.fence);
        useKeys(keys);
        logger.info({ certificateNotAfter: keys.tls.notAfter }, "keys reloaded");
      },
      adminTlsChanged: (tls) => admin?.useTls(tls),
      tokenChanged,
    });
    return new FileWatcher([...watched, ...shared.watched, ...ofOperator.watched], (error, files) =>
      logger.warn({ err: error, files }, "changed files not loaded; the previous ones stay in use"),
    );
  };
  const keyFiles = { keys: config.files.keys, accessTokenFile: identity.tokenFile };
  return {
    ...{ loaded, config, logger, registry, state, identity, nodeId, archive, services, ofOperator, shared, watchFiles },
    ...{ successor, confirmations },
    keyUpkeep: loaded.embedded ? createKeyUpkeep(keyFiles, { state, logger, now: () => new Date() }) : undefined,
    lastingWarnings,
    work: new RunningWork(),
    metrics: createHttpMetrics(registry),
    secrets: openSecrets(config.dataDir, identity),
    responses: new ResponseCache({ services, identity, store: shared.coordination, configDigest: loaded.digest }),
    ...(await createLogins(identity, services, config.login)),
  };
}

interface IdentityCheck {
  readonly dataDir: string;
  readonly identity: NodeIdentity;
  readonly isKeyNew: boolean;
  readonly lastingWarnings: LastingWarnings;
  readonly logger: Logger;
}

/** A data folder without any keys gets a new identity, which is intended for a copy, but not after a loss. */
async function reportLostIdentity({
  dataDir,
  identity,
  isKeyNew,
  lastingWarnings,
  logger,
}: IdentityCheck): Promise<void> {
  const { nodeId, moves } = identity.keys();
  const ownIds: readonly string[] = [nodeId, ...moves.map((move) => endsOf(move).old)];
  const earlier = lastingWarnings.causeOf("identity-replaced");
  if (earlier !== undefined) {
    // The warning names the id that was lost first, which is the one that peers know.
    if (ownIds.some((id) => earlier.includes(id))) await lastingWarnings.dismiss("identity-replaced");
    return;
  }
  const former = (await readOwnRecord(dataFiles(dataDir).ownRecord))?.record.node_id;
  if (former === undefined || ownIds.includes(former)) return;
  const cause = `this archive had another node id, ${former}; to get it back, stop the archive, move its folder keys away, and run archive-node identity import`;
  logger.warn(cause);
  // A key that somebody has imported is intended.
  if (isKeyNew) await lastingWarnings.raise("identity-replaced", cause);
}
