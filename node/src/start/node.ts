/**
 * Creates the primary in stages, each of which adds its parts to those before it, and lists the phases in which the parts
 * start. A read replica is created in `replica.ts`.
 */

import { CollectionUpkeep } from "../archive/collections/collection-upkeep.ts";
import { Absence } from "../archive/replica/absence.ts";
import { createMemberRepair } from "../archive/replica/repair-from-member.ts";
import { TrashExpiry } from "../archive/trash-and-expiry/trash-expiry.ts";
import { TrialUpkeep } from "../archive/trials/trial-upkeep.ts";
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
import { removeReplacedEntries } from "./operator-settings/replaced-entries.ts";
import { addCopies, type WithCopies } from "./primary/copies.ts";
import { addFeatures } from "./primary/features.ts";
import { addGroups } from "./primary/groups.ts";
import { addPeers } from "./primary/peers.ts";
import { createListeners, type Listeners } from "./primary/routes.ts";
import { volumeLossCheck } from "./primary/volume-loss.ts";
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

  // The probes come first, because opening can take long after a crash, and the pod must not be killed meanwhile.
  // A restore fills the data folder before the archive opens it.
  const openArchive = [
    ...listeners.probes,
    // Confirmations continue until all parts that write have stopped.
    base.confirmations,
    createRestore({
      config,
      replicas: () => replicasOf(base),
      secrets,
      nodeId,
      identity: identity.keys,
      lastingWarnings: base.lastingWarnings,
      hasBackedUpFiles: () => buckets.status().backup?.backups?.some(({ files }) => files > 0) === true,
      state,
      logger,
    }),
    archive,
    createMissingFileCheck({ config, state, logger, holdings, offloads }),
  ];

  // Keys, settings, peers and groups are loaded before the admin port opens, so that its first response reflects them.
  const loadState = [
    features.attestations.components.notice,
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
  ];

  // After a restore or a failover, the journal may lack takedowns. Read replicas and the backup supply them, and
  // collections that remain in doubt are closed, before readers or peers can see a page.
  const recoverLostChanges = [recovery, buckets.restrictionRecovery, publishing.rollback, publishing.lostHandovers];

  // These parts bring stored state up to date. They follow the recovery, because they need the complete journal.
  const updateStoredState = [
    loaded.assigned && new Absence({ dataDir: config.dataDir, member: "primary", state, logger }),
    volumeLossCheck({
      dataDir: config.dataDir,
      // The document of another archive, as on a cloned volume, says nothing about this one.
      hadFiles: () =>
        identity.federation.current?.node === config.name && identity.federation.current.hadFiles === true,
      lastingWarnings: base.lastingWarnings,
    }),
    archive.collectionHistory,
    node.peerObjects,
    checkpointAdoption(config.dataDir, logger),
    secretUpkeep,
    peers.identityJournal,
    features.attestations.components.record,
    importFormerPromises(dataFiles(config.dataDir).wanted, services.edits, logger),
    node.changes,
    removeReplacedEntries({ services, ownIds: node.ownIds, logger }),
  ];

  // The listeners open before this archive contacts its peers, because it tells them the addresses that it listens on.
  const serveRequests = [
    listeners.partialUploads,
    base.openId,
    listeners.balancer,
    ...listeners.readers,
    federation,
    mtls,
    node.inner,
  ];

  // Peers are contacted before the work on copies starts, because that work needs to know who is reachable.
  const contactPeers = [
    node.reverse.component,
    ...gossip.components,
    node.invitations,
    ...features.campaigns.components.exchange,
  ];

  // Mirrors and publishing start before groups, which place copies through them, and before the upkeep of collections
  // and of the trash, which deletes through them.
  const keepCopies = [
    node.loop,
    node.incidents,
    // Before sync, which discards the partial downloads that its first plan does not want.
    ...node.mirrors.components,
    sync,
    ...publishing.components,
    node.copyMap.component,
    node.fixity,
    node.groups.components.work,
    createMemberRepair({ members: replicasOf(base), stored, blobs: archive.blobs, logger }),
    new CollectionUpkeep({
      services,
      withdraw: sync.keeping.withdraw,
      report: state.reporter("collection-change-failed"),
    }),
    new TrialUpkeep({
      fence: state.fence,
      services,
      changes: node.changes,
      report: state.reporter("collection-change-failed"),
    }),
    new TrashExpiry({
      fence: state.fence,
      isLosslessPromotion: loaded.assigned?.isLossless,
      dataDir: config.dataDir,
      services,
      changes: node.changes,
      prepareDeletion: publishing.recovery.prepareDeletion,
      copiesIn: ({ collection, hash }, signal) =>
        node.copies.removals.assess([{ collection, files: hash === undefined ? "all" : [hash] }], signal),
      logger,
      report: state.reporter("trash-overdue"),
    }),
    node.withdrawalRequests.sent,
  ];

  // Crawls, imports, backups and other jobs start late and so stop early, while the parts that they use still run.
  const runJobs = [
    features.checks.services.comparisons,
    ...features.thumbnails.components,
    ...features.campaigns.components.work,
    node.crawls,
    features.checks.services.missingFetches,
    node.services.hollowRevisits,
    features.archiveCopies.component,
    features.sources.component,
    ...buckets.components,
    node.erasures,
    features.notifications.component,
    features.watches.component,
  ];

  // A command can use any part, so the control socket opens last.
  const acceptCommands = [new ControlServer(config.dataDir, listeners.handleCommand, logger)];

  // The parts start in this order, and stop in reverse.
  const components = [
    ...openArchive,
    ...loadState,
    ...recoverLostChanges,
    ...updateStoredState,
    ...serveRequests,
    ...contactPeers,
    ...keepCopies,
    ...runJobs,
    ...acceptCommands,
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
