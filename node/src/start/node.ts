/**
 * Creates the primary in stages, each of which adds its parts to those before it, and lists the order in which the parts
 * start. A read replica is created in `replica.ts`.
 */
import { CollectionUpkeep } from "../archive/collections/collection-upkeep.ts";
import { createMemberRepair } from "../archive/replica/repair-from-member.ts";
import { TrashExpiry } from "../archive/trash/trash-expiry.ts";
import { createRestore } from "../buckets/backup/backups.ts";
import { createMissingFileCheck } from "../buckets/backup/missing-files.ts";
import { recoveryJournal } from "../buckets/offload/readers/bucket-journal.ts";
import { checkpointAdoption } from "../collect/crawl/failover/adopt-checkpoints.ts";
import { importFormerPromises } from "../federation/sync/replication/former-promises.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { type Logger, withPeerNames } from "../platform/observability/logging.ts";
import type { PublicAppOptions } from "./apps/public-app.ts";
import { openBase } from "./base.ts";
import { ControlServer } from "./control/control-server.ts";
import { addCopies, type WithCopies } from "./primary/copies.ts";
import { addFeatures } from "./primary/features.ts";
import { addGroups } from "./primary/groups.ts";
import { addPeers } from "./primary/peers.ts";
import { createListeners, type Listeners } from "./primary/routes.ts";
import { createPrimaryRecovery, replicasOf } from "./primary-recovery.ts";
import type { Role } from "./role.ts";
import type { Node } from "./running-node.ts";
import { createSecretUpkeep } from "./secrets.ts";

export async function createNode(loaded: Role, nodeLogger: Logger): Promise<Node> {
  const { config } = loaded;
  // What earlier stages need of later ones.
  let nameOfPeer: ((nodeId: string) => string | undefined) | undefined;
  let bound: Listeners | undefined;
  const logger = withPeerNames(nodeLogger, (peer) => nameOfPeer?.(peer));
  const boundTo = (name: "federation" | "mtls") => (bound === undefined ? config.listen[name] : bound[name]?.boundTo);

  const base = await openBase(loaded, logger, { rootLogger: nodeLogger });
  const { state, identity, nodeId, archive, services, secrets } = base;
  const secretUpkeep = createSecretUpkeep(base);
  const withPeers = addPeers(base, boundTo);
  nameOfPeer = withPeers.peers.names.ofKnown;
  const withCopies: WithCopies = addCopies(addGroups(withPeers, () => withCopies));
  const node = addFeatures(withCopies, (): Omit<PublicAppOptions, "listener"> => listeners.routes);

  // Recovers lost files from the read replicas before any request is served.
  const outdated = new AbortController();
  const journal = recoveryJournal({ config, identity: identity.keys, journal: services.journal, blobs: archive.blobs });
  const restart = () => outdated.abort();
  const recovery = createPrimaryRecovery({
    secrets,
    loaded,
    identity,
    services: { ...services, journal },
    state,
    logger,
    restart,
  });

  const listeners: Listeners = await createListeners(node, recovery);
  bound = listeners;
  const { admin, federation, mtls } = listeners;
  const { peers, gossip, buckets, sync, publishing, features } = node;
  const watcher = base.watchFiles(admin, ({ tls }) => {
    federation.useTls(tls);
    mtls?.useTls({ ...tls, requestsClientCertificate: true });
    peers.successions.reconsider();
    void gossip.gossip.keysChanged();
    void secretUpkeep.keysChanged();
  });
  const { holdings, offloads, stored } = services;

  // They start in this order and stop in reverse.
  const components = [
    // Probes are served while the archive starts, which can take long after a crash, so that the pod is not killed.
    ...listeners.probes,
    createRestore({
      config,
      replicas: () => replicasOf(base),
      secrets,
      nodeId,
      identity: identity.keys,
      hasBackedUpFiles: () => buckets.status().backup?.backups?.some(({ files }) => files > 0) === true,
      state,
      logger,
    }),
    archive,
    createMissingFileCheck({ config, state, logger, holdings, offloads }),
    watcher,
    base.keyUpkeep,
    ...base.shared.components,
    base.responses,
    node.peerSettings,
    services.invitationStore,
    // Revocations and moves to new identities are loaded first, so that they hold for the first call.
    peers.component,
    node.groups.components.stored,
    gossip.memory,
    ...features.campaigns.components.stored,
    // The search stops after the last query.
    node.search.component,
    features.coverage.component,
    admin,
    recovery,
    buckets.restrictionRecovery,
    publishing.rollback,
    publishing.lostHandovers,
    archive.collectionHistory,
    node.peerObjects,
    checkpointAdoption(config.dataDir, logger),
    secretUpkeep,
    peers.identityJournal,
    importFormerPromises(dataFiles(config.dataDir).wanted, services.edits, logger),
    node.changes,
    listeners.partialUploads,
    base.openId,
    listeners.balancer,
    ...listeners.readers,
    federation,
    mtls,
    node.inner,
    node.reverse.component,
    ...gossip.components,
    node.invitations,
    ...features.campaigns.components.exchange,
    node.loop,
    node.incidents,
    // Before sync, which discards the partial downloads that its first plan does not want.
    ...node.mirrors.components,
    sync,
    ...publishing.components,
    node.copyMap.component,
    node.groups.components.work,
    createMemberRepair({ members: replicasOf(base), stored, blobs: archive.blobs, logger }),
    new CollectionUpkeep({
      services,
      withdraw: sync.keeping.withdraw,
      report: state.reporter("collection-change-failed"),
    }),
    new TrashExpiry({
      dataDir: config.dataDir,
      services,
      changes: node.changes,
      prepareDeletion: publishing.recovery.prepareDeletion,
      report: state.reporter("trash-overdue"),
    }),
    node.withdrawalRequests.sent,
    features.checks.services.comparisons,
    ...features.thumbnails.components,
    ...features.campaigns.components.work,
    node.crawls,
    features.checks.services.missingFetches,
    node.services.hollowRevisits,
    features.archiveCopies.component,
    features.sources.component,
    ...buckets.components,
    features.notifications.component,
    features.watches.component,
    new ControlServer(config.dataDir, listeners.handleCommand, logger),
  ];
  return {
    components: components.filter((component) => component !== undefined),
    ...{ identity, state },
    settings: services.settings,
    outdated: outdated.signal,
    boundTo: () => federation.boundTo,
    webAt: listeners.webAt,
    work: base.work,
    logins: base.logins,
  };
}
