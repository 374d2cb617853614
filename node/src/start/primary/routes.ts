/** The last stage of a primary: what its routes and operations are given, and the listeners that serve them. */
import { PartialUploads } from "../../archive/ingest/partial-uploads.ts";
import { verifyAll } from "../../archive/integrity/verify-all.ts";
import { checkpointSource } from "../../collect/crawl/failover/checkpoint-source.ts";
import type { PrimaryServices } from "../../features/primary-services.ts";
import { partnerNames } from "../../federation/names/partner-names.ts";
import { ReportReaders } from "../../operations/report-readers.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { createAuthentication, type RecognisedCallers } from "../../web/requests/authenticate.ts";
import { nodeServices, type PublicAppOptions } from "../apps/public-app.ts";
import { type CommandHandler, createCommandHandler } from "../control/command-handler.ts";
import { isMemberProof } from "../control/member-proof.ts";
import { createExports } from "../create-identity-exports.ts";
import { createReadBalancer } from "../create-read-balancer.ts";
import { cdxWithHolders } from "../divided-collections.ts";
import { adminListener, probeListener, readerListeners } from "../listeners.ts";
import type { createPrimaryRecovery } from "../primary-recovery.ts";
import { displayAddress } from "../running-node.ts";
import type { WithFeatures } from "./features.ts";
import { createPeerListeners, type PeerListeners } from "./peer-listeners.ts";
import { createReports } from "./reports.ts";
import { returningMembers } from "./returning-members.ts";

export type Listeners = Awaited<ReturnType<typeof createListeners>>;

export async function createListeners(node: WithFeatures, recovery: ReturnType<typeof createPrimaryRecovery>) {
  const { loaded, config, logger, metrics, state, work, identity, nodeId, services, secrets, logins, openId } = node;
  const { changes, peers, gossip, tunnels, buckets, sync, copies, publishing, search, owned, features } = node;
  const reports = createReports(node, recovery);
  const recognised: RecognisedCallers = new WeakMap();
  const balancer = createReadBalancer(node);
  const partialUploads = new PartialUploads({
    folder: dataFiles(config.dataDir).uploads,
    intake: owned.intake,
    changes,
    now: () => Date.now(),
  });
  const webAt = (): string | undefined => readers.find(({ name, isOpen }) => name === "web" && isOpen)?.boundTo;
  const webUrl = (): string => {
    if (config.publicUrl !== undefined) return config.publicUrl;
    const web = webAt();
    return web === undefined
      ? `https://${displayAddress(ofPeers.federation.boundTo)}`
      : `http://${displayAddress(web)}`;
  };
  const findOperation: PrimaryServices["findOperation"] = async (name) =>
    (await import("../../features/operations.ts")).findOperation(name, nodeServices(routes));
  const readDecisions: PrimaryServices["readDecisions"] = async (request) =>
    (await import("../../features/decisions.ts")).readDecisions(nodeServices(routes), request);
  const routes: Omit<PublicAppOptions, "listener"> = {
    ...{ logger, metrics, state, work, nodeId, logins, openId, balancer, tunnels, secrets },
    ...node.admitted,
    awaitOwners: node.mirrors.awaitOwners,
    successor: node.successor,
    replicaWait: node.replicaWait,
    publicUrl: config.publicUrl,
    hasReplayHost: config.replayHost !== undefined,
    services: {
      ...services,
      ...owned,
      captures: search.ownCaptures,
      cdx: cdxWithHolders(services, node.dividedOf, search.scanHolders),
      withdrawals: { ...services.withdrawals, withdraw: node.withdrawFile },
    },
    peerName: (id) => search.otherArchives.get(id)?.address.name ?? peers.names.forReaders(id),
    partnerNames: async () => partnerNames(gossip.directory.known(), peers.names.forReaders),
    federated: search.service,
    mementos: search.mementos,
    callerOf: createAuthentication(
      {
        holderOf: (offered) => logins.holderOf(offered),
        peerOf: (token, connection) => peers.sessions.peerOf(token, connection),
        sessionOf: (request) => logins.sessionOf(request),
      },
      recognised,
    ),
    isMemberProof: (offered) => isMemberProof(offered, identity.keys().tls.key),
    primaryOnly: {
      ...servicesOf(features),
      ...{ partialUploads, changes, webUrl, findOperation, readDecisions },
      archiveState: reports.archiveState,
      folders: buckets.folders,
      backups: buckets.backupsOnDemand,
      drills: buckets.drills,
      erasures: node.erasures,
      writeFolderLists: buckets.writeFolderLists,
      checkpoints: checkpointSource(config.dataDir, owned.intake),
      checkReplicas: recovery.checkReplicas,
      collectionHolders: publishing.holders,
      confirmations: node.confirmations,
      copies: copies.service,
      copyRemovals: copies.removals,
      crawls: node.crawls.service,
      siteRuns: node.crawls.siteRuns,
      federation: node.federation,
      free: sync.keeping.free.bind(sync.keeping),
      freeableBytes: sync.keeping.freeableBytes.bind(sync.keeping),
      freed: sync.keeping.freed.bind(sync.keeping),
      handleCommand: (...command) => handleCommand(...command),
      identityExports: createExports({ ...node, collectionList: services.collectionList }),
      invitations: node.invitations,
      isInObjectStore: buckets.isInObjectStore,
      isTrusted: publishing.ownCollections.isTrusted,
      journalFixity: services.journalFixity,
      mirrorFiles: node.mirrorFiles,
      mirrors: node.mirrors.service,
      nameConflictOf: publishing.ownCollections.nameConflictOf,
      otherArchives: search.otherArchives,
      owner: { kind: config.listen.admin === undefined ? "file" : "kubernetes", archive: config.name },
      policyProgress: sync,
      lastingWarnings: node.lastingWarnings,
      problems: node.problems,
      readers: new ReportReaders(),
      recovery: publishing.recovery,
      relayedPeers: () => node.reverse.relay.peers(),
      restores: buckets.restores,
      returningMembers: returningMembers(node),
      unknownFiles: buckets.unknownFiles,
      snapshots: buckets.snapshots,
      mayBeDeleting: buckets.mayBeDeleting,
      verify: async (signal) => {
        const damagedKeys = (await node.keyUpkeep?.verify()) ?? [];
        return {
          ...(await verifyAll({ ...services, stored: buckets.withObjects }, signal)),
          ...(damagedKeys.length > 0 && { damagedKeys }),
        };
      },
      withdrawalRequests: node.withdrawalRequests,
    },
  };
  const probes = await probeListener(node);
  const admin = await adminListener(node, reports.admin);
  const readers = await readerListeners(loaded, routes);
  const ofPeers: PeerListeners = await createPeerListeners(node, routes, recognised);
  const handleCommand: CommandHandler = createCommandHandler(
    { findOperation, replicaWait: routes.replicaWait },
    logger,
  );
  return { routes, probes, admin, readers, ...ofPeers, balancer, partialUploads, handleCommand, webAt };
}

type Features = WithFeatures["features"];
/** The intersection of the `services` of all features. */
type FeatureServices = {
  [Name in keyof Features]: (services: Features[Name]["services"]) => void;
}[keyof Features] extends (services: infer All) => void
  ? All
  : never;

function servicesOf(features: Features): FeatureServices {
  return Object.assign({}, ...Object.values(features).map(({ services }) => services)) as FeatureServices;
}
