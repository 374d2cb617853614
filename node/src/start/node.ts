/**
 * Creates `archive-node serve`: every part of the node, in the order in which the parts depend on each other. A read replica is
 * created in `replica.ts`.
 */
import { CollectionUpkeep } from "../archive/collections/collection-upkeep.ts";
import { AuditLog } from "../archive/edits/audit-log.ts";
import { exceptIntoMirrors } from "../archive/ingest/except-into-mirrors.ts";
import { PartialUploads } from "../archive/ingest/partial-uploads.ts";
import { verifyAll } from "../archive/integrity/verify-all.ts";
import { createMemberRepair } from "../archive/replica/repair-from-member.ts";
import { createWithheld } from "../archive/withdrawals/withheld.ts";
import { createRestore } from "../buckets/backup/backups.ts";
import { createMissingFileCheck } from "../buckets/backup/missing-files.ts";
import { createBuckets } from "../buckets/create-buckets.ts";
import { recoveryJournal } from "../buckets/offload/readers/bucket-journal.ts";
import { createCrawls } from "../collect/crawl/crawls.ts";
import { checkpointAdoption } from "../collect/crawl/failover/adopt-checkpoints.ts";
import { checkpointSource } from "../collect/crawl/failover/checkpoint-source.ts";
import { createCrawlMetrics } from "../collect/crawl/lifecycle/metrics.ts";
import { SharedCrawls } from "../collect/crawl/sharing/shared-crawls.ts";
import { SavedSecrets } from "../collect/sessions/saved-secrets.ts";
import type { IndexProgress } from "../contract/copy-map.ts";
import { endsOf } from "../contract/moves.ts";
import { ArchiveCopies } from "../features/archive-copies/archive-copies.ts";
import { CopyStore } from "../features/archive-copies/copy-store.ts";
import { CampaignConsole } from "../features/campaigns/console/campaign-console.ts";
import { createCampaigns } from "../features/campaigns/definitions/create-definitions.ts";
import { createCampaignReports } from "../features/campaigns/reports/create-reports.ts";
import { createCampaignWork } from "../features/campaigns/work/create-work.ts";
import { Comparisons } from "../features/checks/comparisons.ts";
import { MissingFetches } from "../features/checks/missing-fetches.ts";
import { Reviews } from "../features/checks/reviews.ts";
import { createCopyReporting } from "../features/copies/create-copy-reporting.ts";
import { createCoverage } from "../features/coverage/index.ts";
import { Notifications } from "../features/notifications/notifications.ts";
import { createSourceMetrics } from "../features/sources/metrics.ts";
import { sourceReports } from "../features/sources/source-reports.ts";
import { createSources } from "../features/sources/sources.ts";
import { Watcher } from "../features/watches/watcher.ts";
import { createCoordination } from "../federation/coordination/create-coordination.ts";
import { copySites } from "../federation/copy-sites.ts";
import { createGossip } from "../federation/create-gossip.ts";
import { createPeering } from "../federation/create-peering.ts";
import { createReverse } from "../federation/create-reverse.ts";
import { createSearch } from "../federation/create-search.ts";
import { PeerChecks } from "../federation/diagnosis/peer-checks.ts";
import { IdentityRenewal } from "../federation/identity/identity-renewal.ts";
import { openIdentity } from "../federation/identity/node-identity.ts";
import { Invitations } from "../federation/invitations/invitations.ts";
import { createMirrors } from "../federation/mirrors/follow/create-mirrors.ts";
import { RecordClient } from "../federation/mirrors/records/record-client.ts";
import { RecordStore } from "../federation/mirrors/records/record-store.ts";
import { partnerNames } from "../federation/names/partner-names.ts";
import { serviceKeyOf } from "../federation/peers/signed-calls.ts";
import { createEditors } from "../federation/settings/editors.ts";
import { FederationSettings } from "../federation/settings/federation-settings.ts";
import { createSyncMetrics } from "../federation/sync/metrics.ts";
import type { CopyEvidence } from "../federation/sync/replication/copy-evidence.ts";
import { importFormerPromises } from "../federation/sync/replication/former-promises.ts";
import { createSync } from "../federation/sync/sync.ts";
import { ReportReaders } from "../operations/report-readers.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { FileWatcher } from "../platform/config/file-watcher.ts";
import { NodeState } from "../platform/lifecycle/node-state.ts";
import { RunningWork } from "../platform/lifecycle/running-work.ts";
import { type Logger, withPeerNames } from "../platform/observability/logging.ts";
import { createRegistry } from "../platform/observability/registry.ts";
import type { Measured } from "../protocol/campaign-messages.ts";
import { createHttpMetrics } from "../web/metrics.ts";
import { createAuthentication, type RecognisedCallers } from "../web/requests/authenticate.ts";
import { featureOptions, type PublicAppOptions } from "./apps/public-app.ts";
import { openReplaySource } from "./apps/replay-source.ts";
import { openArchive } from "./archive/open-archive.ts";
import { collectionsReport, keepsCopies } from "./collections-report.ts";
import { type CommandHandler, createCommandHandler } from "./control/command-handler.ts";
import { ControlServer } from "./control/control-server.ts";
import { isMemberProof } from "./control/member-proof.ts";
import { connectCopyMap } from "./copy-map.ts";
import { crawlStatus } from "./crawl-status.ts";
import { createBrowsers } from "./create-browsers.ts";
import { createWatchedExports, ownsMirroredCollections } from "./create-identity-exports.ts";
import { createPublishing } from "./create-publishing.ts";
import { createReadBalancer } from "./create-read-balancer.ts";
import { createThumbnails } from "./create-thumbnails.ts";
import { cdxWithHolders, dividedCollections } from "./divided-collections.ts";
import { adminListener, admission, probeListener, readerListeners } from "./listeners.ts";
import { nodeStatus } from "./node-status.ts";
import { crawlsReport } from "./operator-settings/crawls-report.ts";
import { openOperatorSettings } from "./operator-settings/operator-settings.ts";
import { createOtherArchivesReport } from "./operator-settings/other-archives-report.ts";
import { PeerObjects } from "./operator-settings/peer-objects.ts";
import { createInnerConnections, createPeerListeners, type PeerListeners } from "./peer-listeners.ts";
import { createPrimaryRecovery, replicasOf } from "./primary-recovery.ts";
import { modeOfReaders } from "./replay-hosts.ts";
import { ResponseCache } from "./response-cache.ts";
import { memberStatus, type Role } from "./role.ts";
import { createLogins, displayAddress, type Node, tokenReporter } from "./running-node.ts";
import { createSecretUpkeep, openSecrets } from "./secrets.ts";
import { createWithdrawalRequests } from "./withdrawal-requests.ts";

export async function createNode(loaded: Role, nodeLogger: Logger): Promise<Node> {
  const { config } = loaded;
  let nameOfPeer: ((nodeId: string) => string | undefined) | undefined;
  const logger = withPeerNames(nodeLogger, (peer) => nameOfPeer?.(peer));
  const now = () => new Date();
  const monotonicMs = () => performance.now();
  const registry = createRegistry();
  const state = new NodeState();
  const work = new RunningWork();

  // The keys, the access token, and the documents that name the peers.
  const identity = await openIdentity(loaded, now);
  const nodeId = () => identity.keys().nodeId;
  const tokenChanged = tokenReporter(state, logger);
  if (identity.token.problem !== undefined) tokenChanged(identity.token.problem);

  // The stored files, their captures and their text.
  const archive = openArchive({ config, entries: loaded.entries, logger, registry, state, signer: identity.keys });
  const { services } = archive;
  const secrets = openSecrets(config.dataDir, identity);
  const secretUpkeep = createSecretUpkeep({ secrets, services, state, logger });
  const ofOperator = await openOperatorSettings({ config, identity, settings: services.settings, logger: nodeLogger });

  // Other archives: connections, gossip, copying. The addresses of the listeners below are advertised to peers.
  let bound: PeerListeners | undefined;
  const boundTo = (name: "federation" | "mtls") => (bound === undefined ? config.listen[name] : bound[name]?.boundTo);
  const shared = createCoordination({ config, logger, registry, state, nodeId });
  const hasCrawls = () => services.settings.entries("crawls").some(({ owner }) => owner !== "user");
  const ownIds = () => [nodeId(), ...identity.keys().moves.map((move) => endsOf(move).old)];
  const peerSettings = new FederationSettings({
    services,
    documents: identity,
    isManaged: !loaded.embedded,
    ownIds,
    logger,
  });
  const peers = createPeering({
    edits: services.edits,
    loaded,
    logger,
    registry,
    identity,
    settings: peerSettings,
    shared,
    boundTo,
    hasCrawls,
    isRelaying: (): boolean => reverse.relay.isEnabled,
  });
  nameOfPeer = peers.names.ofKnown;
  const gossip = createGossip({ loaded, logger, registry, identity, settings: peerSettings, state, peers });
  const { inner, tunnels } = createInnerConnections({ identity, peers }, logger, registry);
  const reverse = createReverse({
    peers,
    gossip: gossip.gossip,
    settings: services.settings,
    serve: (stream, clientAddress) => inner.accept(stream, clientAddress),
    logger,
    registry,
  });
  const relayedPeers = () => reverse.relay.peers();
  const editors = createEditors({
    services,
    federation: peerSettings,
    nodeId,
    names: peers.names,
    seen: () => gossip.reports.seen(),
    forget: gossip.forget,
  });
  const identify = async (endpoint: string, signal: AbortSignal) =>
    (await peers.links.identify(endpoint, true, signal)).nodeId;
  const { check: checkPeer } = new PeerChecks({ ...peers, nodeId });
  const { federation: document } = identity;
  const buckets = createBuckets({
    ownIds,
    secrets,
    config,
    nodeId,
    state,
    logger,
    identity: identity.keys,
    services,
    registry,
    policy: ofOperator.delivered?.backupPolicy,
    requests: { current: () => document.current?.requests, onChange: (listener) => document.onChange(listener) },
  });
  const archiveUid = () => ofOperator.delivered?.archiveUid;
  const peerObjects = new PeerObjects({ services, document, archiveUid, state, logger });
  const syncMetrics = createSyncMetrics(registry);
  const presentId = (id: string) => peers.successions.current(id);
  const sync = createSync({
    presentId,
    config,
    archive: services,
    calls: peers.links,
    onReachable: peers.onReachable,
    signer: identity.keys,
    serviceKeyOf: (peer) => serviceKeyOf(peers.table, peer, Date.now()),
    bans: peers.bans,
    sites: copySites(peers, gossip),
    evidence: (): CopyEvidence => copyMapParts.evidence,
    federation: () => peers.successions.federation(peerSettings.current().federation),
    onSettingsChange: (listener) => {
      peers.successions.onChange(listener);
      services.settings.onChange("collections", listener);
    },
    fromBucket: buckets.recover,
    metrics: syncMetrics,
    logger,
  });
  const { service: copyMap, ...copyMapParts } = connectCopyMap({
    dataDir: config.dataDir,
    services,
    peers,
    gossip,
    settings: peerSettings,
    nodeId,
    leftToPeers: sync.keeping.leftToPeers,
    audit: sync.keeping.audit,
    records: () => recordStore,
    indexOf: (name): IndexProgress | undefined => mirrors.service.indexOf(name),
    logger,
  });
  const copies = createCopyReporting({ copyMap, sync, identity, config, registry, logger });
  const responses = new ResponseCache({ services, identity, store: shared.coordination, configDigest: loaded.digest });

  // Recovers lost files from the read replicas before any request is served.
  const outdated = new AbortController();
  const journal = recoveryJournal({ config, identity: identity.keys, journal: services.journal, blobs: archive.blobs });
  const primaryRecovery = createPrimaryRecovery({
    secrets,
    loaded,
    identity,
    services: { ...services, journal },
    state,
    logger,
    restart: () => outdated.abort(),
  });

  // Files from crawls and sources. The archive owns them like uploads, even if a policy had copied them before.
  const owned = exceptIntoMirrors(sync.keeping.owning(services), services.collectionList);
  const withdrawalRequests = createWithdrawalRequests({
    services,
    identity,
    peers,
    logger,
    collections: services.collectionList.all,
    directory: gossip.directory,
    withdraw: sync.keeping.withdraw,
  });
  const changes = new AuditLog({
    edits: services.edits,
    file: dataFiles(config.dataDir).changes,
    now,
    failed: (error) => logger.warn({ err: error }, "could not write to the audit log"),
  });
  const campaigns = createCampaigns({
    ...{ services, identity, peers, ownIds, changes, state, logger },
    directory: gossip.directory,
    hasAllEntries: () => (ofOperator.delivered?.missingSeedLists.length ?? 0) === 0,
    measured: (name): Measured | undefined => campaignWork.measured(name),
  });
  const campaignReports = createCampaignReports({ campaigns, services, identity, peers, state, logger });
  const recordStore = new RecordStore(services.edits);
  const recordClient = new RecordClient({ calls: peers.links, store: recordStore, current: presentId, ownIds });
  const mirrors = createMirrors({
    services,
    records: recordStore,
    client: recordClient,
    calls: peers.links,
    spoolFolder: dataFiles(config.dataDir).incoming,
    maxBytes: config.limits.uploadBytes,
    federation: peerSettings,
    directory: gossip.directory,
    withdraw: sync.keeping.withdraw,
    compare: sync.mirrors.compare,
    isKnownPeer: (id) => peers.trust.isNamed(id) || peers.table.get(id) !== undefined,
    peerName: peers.names.of,
    presentId,
    nodeId,
    changes,
    logger,
  });
  const ofMirrors = { store: recordStore, peerEditor: editors.peers, identify };
  const publishing = createPublishing({
    ...ofMirrors,
    assignment: loaded.assigned?.started,
    config,
    services,
    identity,
    peers,
    sync,
    changes,
    state,
    logger,
  });
  sync.mirrors.add(mirrors.files);
  const mirrorFiles = async (name: string) => mirrors.indexFilesOf(name) ?? sync.mirrors.filesOf(name);
  const mirrorStatuses = async () => (await mirrors.service.list(state.draining)).map((one) => one.status);
  sync.mirrors.add(publishing.returning);
  const dividedOf = dividedCollections({
    services,
    mirrors: mirrors.service.followed,
    federation: () => peers.successions.federation(peerSettings.current().federation),
    leftToPeers: sync.keeping.leftToPeers,
    nodeId,
  });
  const withheld = createWithheld({
    collections: services.collectionList.all,
    holdings: services.holdings,
    withdrawnPages: services.withdrawnPages,
    leftToPeers: sync.keeping.leftToPeers,
    signedOf: mirrors.service.followed.signedOf,
  });
  const search = createSearch({
    otherArchiveEntries: () => peerSettings.otherArchives.map(({ value }) => value),
    dividedOf,
    services,
    identity,
    registry,
    logger,
    cache: responses.cache,
    collections: services.collectionList.all,
    withheld,
    peers: { calls: peers.links, others: peers.others, directory: gossip.directory },
  });
  const invitations = new Invitations({ services, settings: peerSettings, peers, nodeId, changes, logger });
  const partialUploads = new PartialUploads({
    folder: dataFiles(config.dataDir).uploads,
    intake: owned.intake,
    changes,
    now: () => Date.now(),
  });
  const sharing = new SharedCrawls({
    crawls: () => services.settings.list("crawls"),
    nodeId,
    calls: peers.links,
    directory: gossip.directory,
    monotonicMs,
  });
  const intake = { config, collections: services.collectionList.all, state, logger, intake: owned.intake };
  const browsers = createBrowsers(ofOperator.delivered, config.files.keys);
  const comparisons = new Comparisons({
    config,
    services,
    openReplay: () => openReplaySource(routes, (isPublic) => modeOfReaders(loaded, isPublic)),
    browsers,
    isCrawling: async () =>
      (await crawls.service.all()).some(({ state, obstacle }) => state === "running" || obstacle?.kind === "browser"),
    logger,
  });
  const thumbnails = createThumbnails({
    ...{ config, services, browsers, registry, logger },
    routes: () => routes,
    crawls: () => crawls.service.all(),
  });
  const campaignWork = createCampaignWork({
    ...{ config, services, campaigns, peers, sync, browsers, nodeId, registry, state, logger },
    reports: campaignReports.service,
    mirrors: mirrors.service.followed,
    records: recordStore,
  });
  const crawls = createCrawls({
    ...intake,
    sites: campaignWork.sites,
    archiveUid,
    intake: comparisons.watching(owned.intake),
    settings: services.settings,
    edits: services.edits,
    browsers,
    sharing,
    secrets,
    metrics: createCrawlMetrics(registry),
  });
  const missingFetches = new MissingFetches({
    ...intake,
    missingResources: comparisons.missingResources,
    withdrawnPages: services.withdrawnPages,
    checkAgain: (page, signal) => comparisons.checkAgain(page, signal),
    requestsOf: (page) => comparisons.requestsOf(page),
    crawlOf: async (page) => {
      const name = (await comparisons.of(page))?.crawl;
      return (await crawls.service.all()).find(({ settings }) => settings.name === name)?.settings;
    },
    ofTrustedPeers: search.ofTrustedPeers,
    ofOtherArchives: search.ofOtherArchives,
    nowMs: () => Date.now(),
  });
  const { otherArchives } = search;
  const archiveCopies = new ArchiveCopies({
    ...intake,
    collections: services.collectionList.allAsWritten,
    archives: otherArchives,
    holdings: services.holdings,
    withheld,
    incoming: dataFiles(config.dataDir).incoming,
    store: new CopyStore(dataFiles(config.dataDir).archiveCopies),
  });
  const sources = createSources({
    dataDir: config.dataDir,
    settings: services.settings,
    intake: owned.intake,
    inPlace: services.inPlace,
    stored: services.stored,
    secrets: new SavedSecrets(secrets, "source"),
    metrics: createSourceMetrics(registry),
    state,
    logger,
  });

  const notifications = new Notifications({
    config,
    settings: services.settings,
    secrets: new SavedSecrets(secrets, "notification"),
    state,
    logger,
    now,
    watched: async () => ({
      crawls: await crawls.service.all(),
      campaigns: campaignWork.all(),
      mirrors: await mirrorStatuses(),
      backup: status().backup,
      copies: await copies.alerts.check(),
      peers: gossip.reports.peers(),
    }),
  });

  const campaignConsole = new CampaignConsole({
    views: campaignWork.views,
    service: campaigns.service,
    entryOf: (name) => services.settings.get("crawls", name)?.value,
    knownName: (id) => (id === nodeId() || peers.names.ofKnown(id) ? peers.names.forReaders(id) : undefined),
    nodeId,
    monotonicMs,
  });

  // The listeners.
  const reportOtherArchives = createOtherArchivesReport(services.settings, otherArchives, state.draining);
  const ofMember = memberStatus(loaded, identity);
  const reportSources = sourceReports({
    settings: services.settings,
    sources: sources.service,
    monotonicMs: () => performance.now(),
  });
  const status = () =>
    nodeStatus(loaded, identity, state, {
      ...buckets.status(),
      ...shared.status(),
      ...archive.searchStatus(),
      ...ofMember(),
      settings: ofOperator.report(),
      ...(ofOperator.delivered && { browsers: browsers.demand() }),
      otherArchives: reportOtherArchives(),
      invitations: { waiting: invitations.isWaiting },
      ...peerObjects.status,
      keepsCopies: keepsCopies(copyMap.summaries()),
      isMirrored: ownsMirroredCollections(services.collectionList, recordStore),
      ...sync.damaged.status,
      ...reportSources(),
      ...(loaded.member === undefined ? {} : { member: loaded.member }),
      ...(primaryRecovery.left === undefined ? {} : { takingBack: primaryRecovery.left }),
    });
  const metrics = createHttpMetrics(registry);
  const recognised: RecognisedCallers = new WeakMap();
  const { logins, openId } = await createLogins(identity, services, config.login);
  const admitted = admission(config, work, { ...services, presentId }, shared.counter);
  const staffWatches = new Watcher({
    file: dataFiles(config.dataDir).watches,
    settings: services.settings,
    services,
    access: admitted.access,
    channels: notifications.channels,
    nowMs: () => Date.now(),
    logger,
  });
  const coverage = createCoverage({
    otherArchives,
    ...{ config, services, peers, nodeId },
    access: admitted.access,
    directory: gossip.currentDirectory,
    withheld,
  });
  const balancer = createReadBalancer({ config, identity, services, registry, logger });
  const routes: Omit<PublicAppOptions, "listener"> = {
    logger,
    metrics,
    state,
    work,
    nodeId,
    publicUrl: config.publicUrl,
    hasReplayHost: config.replayHost !== undefined,
    services: {
      ...services,
      ...owned,
      captures: search.ownCaptures,
      cdx: cdxWithHolders(services, dividedOf, search.scanHolders),
      withdrawals: { ...services.withdrawals, withdraw: copies.withdraw },
    },
    peerName: (id) => search.otherArchives.get(id)?.address.name ?? peers.names.forReaders(id),
    partnerNames: async () => partnerNames(gossip.directory.known(), peers.names.forReaders),
    federated: search.service,
    mementos: search.mementos,
    siteSummaries: coverage.summaries,
    callerOf: createAuthentication(
      {
        holderOf: (offered) => logins.holderOf(offered),
        peerOf: (token, connection) => peers.sessions.peerOf(token, connection),
        sessionOf: (request) => logins.sessionOf(request),
      },
      recognised,
    ),
    logins,
    openId,
    balancer,
    tunnels,
    secrets,
    isMemberProof: (offered) => isMemberProof(offered, identity.keys().tls.key),
    primaryOnly: {
      partialUploads,
      changes,
      backups: buckets.backupsOnDemand,
      restores: buckets.restores,
      free: sync.keeping.free.bind(sync.keeping),
      freed: sync.keeping.freed.bind(sync.keeping),
      verify: (signal) => verifyAll(services.stored, signal),
      isTrusted: publishing.ownCollections.isTrusted,
      nameConflictOf: publishing.ownCollections.nameConflictOf,
      policyProgress: sync,
      readers: new ReportReaders(),
      webUrl: (): string => {
        if (config.publicUrl !== undefined) return config.publicUrl;
        const web = readers.find(({ name, isOpen }) => name === "web" && isOpen);
        return web === undefined
          ? `https://${displayAddress(federation.boundTo)}`
          : `http://${displayAddress(web.boundTo)}`;
      },
      snapshots: buckets.snapshots,
      checkpoints: checkpointSource(config.dataDir, owned.intake),
      handleCommand: (...command) => handleCommand(...command),
      checkReplicas: primaryRecovery.checkReplicas,
      crawls: crawls.service,
      campaigns: campaignConsole,
      missingFetches,
      withdrawalRequests,
      owner: { kind: config.listen.admin === undefined ? "file" : "kubernetes", archive: config.name },
      comparisons,
      thumbnails: thumbnails.service,
      copies: copies.service,
      coverage: coverage.checks,
      otherArchives,
      archiveCopies,
      sources: sources.service,
      notifications,
      staffWatches,
      relayedPeers,
      identityExports: createWatchedExports({
        loaded,
        state,
        nodeId,
        collectionList: services.collectionList,
        records: recordStore,
      }),
      recovery: publishing.recovery,
      collectionHolders: publishing.holders,
      reviews: new Reviews(services.edits),
      invitations,
      mirrors: mirrors.service,
      mirrorFiles,
      federation: { ...editors, identify, checkPeer, address: peers.address, tunnelAddress: peers.tunnelAddress },
      archiveState: async () => ({
        status: status(),
        ...peerSettings.current(),
        peerName: peers.names.of,
        peers: gossip.reports.peers(),
        discoveries: gossip.reports.discoveries(),
        policies: sync.policies(),
        copies: await sync.list(),
        transfers: await sync.transfers(),
        mirrors: await Promise.all(
          (await mirrorStatuses()).map(async (one) => ({ status: one, files: await mirrorFiles(one.name) })),
        ),
        damaged: sync.damaged.hashes,
        configProblems: loaded.problems(),
      }),
    },
    ...admitted,
  };
  const probes = await probeListener({ loaded, logger, metrics, registry, state });
  const admin = await adminListener(
    { loaded, logger, metrics, identity, state, work },
    {
      status,
      settings: ofOperator.delivered,
      collections: () =>
        collectionsReport({ copyMap, mirrors: mirrors.service, sync: { ...sync, mirrors: { filesOf: mirrorFiles } } }),
      crawls: () =>
        crawlsReport({
          state,
          crawls: crawls.service,
          campaigns: { ...campaignWork.views, list: campaigns.service.list },
          settings: services.settings,
          versions: () => ofOperator.delivered?.crawlVersions,
        }),
      storedStatus: () => crawlStatus(crawls.service, state),
      depart: () => gossip.gossip.departureNotices.depart(),
      reports: {
        peers: () => invitations.addTo(gossip.reports.peers()),
        discoveries: gossip.reports.discoveries,
        policies: sync.policies,
      },
    },
  );
  const readers = await readerListeners(loaded, routes);
  const { received } = withdrawalRequests;
  const peerParts = {
    inner,
    loaded,
    identity,
    peers,
    gossip,
    reverse,
    sync,
    syncMetrics,
    copyLists: copyMapParts.responder,
    sharing,
    invitations,
    received,
    mirrorRecords: publishing.routes,
    campaignDefinitions: campaigns.routes,
    campaignReports: campaignReports.routes,
  };
  const peerListeners = await createPeerListeners(peerParts, routes, recognised);
  const { federation, mtls } = peerListeners;
  bound = peerListeners;
  const handleCommand: CommandHandler = createCommandHandler(featureOptions(routes), logger);

  // Files that may be replaced while the node runs.
  const watched = identity.watch({
    keysChanged: (keys) => {
      federation.useTls(keys.tls);
      mtls?.useTls({ ...keys.tls, requestsClientCertificate: true });
      peers.successions.reconsider();
      void gossip.gossip.keysChanged();
      void secretUpkeep.keysChanged();
      logger.info({ certificateNotAfter: keys.tls.notAfter }, "keys reloaded");
    },
    adminTlsChanged: (tls) => admin?.useTls(tls),
    tokenChanged,
  });
  const watcher = new FileWatcher([...watched, ...shared.watched, ...ofOperator.watched], (error, files) =>
    logger.warn({ err: error, files }, "changed files not loaded; the previous ones stay in use"),
  );
  const keyFiles = { keys: config.files.keys, accessTokenFile: identity.tokenFile };
  const renewal = loaded.embedded ? [new IdentityRenewal(keyFiles, now, logger)] : [];

  return {
    // They start in this order and stop in reverse.
    components: [
      // Probes are served while the archive starts, which can take long after a crash, so that the pod is not killed.
      ...probes,
      createRestore({
        config,
        replicas: () => replicasOf({ loaded, identity, secrets, logger }),
        secrets,
        collectionList: services.collectionList,
        nodeId,
        logger,
      }),
      archive,
      createMissingFileCheck({ config, state, logger, holdings: services.holdings, offloads: services.offloads }),
      watcher,
      ...renewal,
      ...shared.components,
      responses,
      peerSettings,
      services.invitationStore,
      // Revocations and moves to new identities are loaded first, so that they hold for the first call.
      peers.component,
      gossip.memory,
      campaigns.stored,
      campaignReports.stored,
      // The search stops after the last query.
      search.component,
      coverage.component,
      ...(admin === undefined ? [] : [admin]),
      primaryRecovery,
      buckets.restrictionRecovery,
      publishing.rollback,
      archive.collectionHistory,
      peerObjects,
      checkpointAdoption(config.dataDir, logger),
      secretUpkeep,
      peers.identityJournal,
      importFormerPromises(dataFiles(config.dataDir).wanted, services.edits, logger),
      changes,
      partialUploads,
      ...(openId === undefined ? [] : [openId]),
      balancer,
      ...readers,
      federation,
      ...(mtls === undefined ? [] : [mtls]),
      inner,
      reverse.component,
      ...gossip.components,
      invitations,
      campaigns.component,
      campaignReports.component,
      // Before sync, which discards the partial downloads that its first plan does not want.
      ...mirrors.components,
      sync,
      ...publishing.components,
      copyMapParts.component,
      createMemberRepair({
        members: replicasOf({ loaded, identity, secrets, logger }),
        stored: services.stored,
        blobs: archive.blobs,
        logger,
      }),
      new CollectionUpkeep({
        services,
        withdraw: sync.keeping.withdraw,
        report: state.reporter("collection-change-failed"),
      }),
      withdrawalRequests.sent,
      comparisons,
      ...thumbnails.components,
      ...campaignWork.components,
      crawls,
      missingFetches,
      archiveCopies,
      sources,
      ...buckets.components,
      notifications,
      staffWatches,
      new ControlServer(config.dataDir, handleCommand, logger),
    ],
    identity,
    settings: services.settings,
    state,
    outdated: outdated.signal,
    boundTo: () => federation.boundTo,
    webAt: () => readers.find(({ name, isOpen }) => name === "web" && isOpen)?.boundTo,
    work,
    logins,
  };
}
