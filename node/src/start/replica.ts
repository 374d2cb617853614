/**
 * Creates a read replica: the archive, its listeners, and the follower that keeps it in sync with the primary.
 * Background work with peers or the web, and writes to a bucket, are left to the primary.
 */

import { verifyAll } from "../archive/integrity/verify-all.ts";
import { ProgressFollower } from "../archive/promotion/progress/progress-follower.ts";
import { progressSource } from "../archive/promotion/progress/progress-source.ts";
import { Absence } from "../archive/replica/absence.ts";
import { followPlaces } from "../archive/replica/follow-places.ts";
import { Follower } from "../archive/replica/follower.ts";
import { memberCopy } from "../archive/replica/journal-copies.ts";
import { canAnswerFor } from "../archive/replica/member-state.ts";
import { createPeerReadMetrics, createReplicaMetrics } from "../archive/replica/metrics.ts";
import { PendingRestrictions } from "../archive/replica/pending-restrictions.ts";
import { createPrimary } from "../archive/replica/primary.ts";
import { ReplicaProgress } from "../archive/replica/progress.ts";
import { createMemberRepair } from "../archive/replica/repair-from-member.ts";
import { withSecrets } from "../archive/secrets/secret-replication.ts";
import { createBucketReader } from "../buckets/offload/readers/create-reader.ts";
import { ReadCounts } from "../buckets/offload/readers/read-counts.ts";
import { CrawlFollower } from "../collect/crawl/failover/crawl-follower.ts";
import { createProblemMetrics } from "../features/operate/status/metrics.ts";
import { ProblemList } from "../features/operate/status/problem-list.ts";
import { originsOf } from "../federation/names/collection-names.ts";
import { createReplicaSearch } from "../federation/search/local-only-search.ts";
import { withPendingText } from "../federation/search/pending-text.ts";
import { StatisticsCache } from "../federation/search/statistics-cache.ts";
import { MEMBER_NAME_HEADER } from "../model/replicas/member-api.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { forwardersOf } from "../platform/config/forwarders.ts";
import { parseHostPort } from "../platform/config/host-port.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import { SYSTEM_CLOCK } from "../platform/lifecycle/deadline.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { SEARCH_LIMITS } from "../protocol/search-messages.ts";
import { LedgerOffer } from "../search/opensearch/handover/ledger-offer.ts";
import { publicListener } from "../web/kept-ports.ts";
import { createAuthentication } from "../web/requests/authenticate.ts";
import type { PrimaryForwarding } from "../web/requests/primary-forwarding.ts";
import { forwardTunnels } from "../web/tunnels/tunnel-ends.ts";
import type { PublicAppOptions } from "./apps/public-app.ts";
import { fixityOfReplica } from "./archive/fixity-pass.ts";
import { type Base, openBase } from "./base.ts";
import { ControlServer } from "./control/control-server.ts";
import { isMemberProof, memberCredentials, memberProof } from "./control/member-proof.ts";
import { createReplicaHandler } from "./control/replica-commands.ts";
import { adminListener, admission, archiveApp, probeListener, readerListeners } from "./listeners.ts";
import { nodeStatus } from "./node-status.ts";
import { replicaCaptures } from "./replica-captures.ts";
import { partnersOfPrimary } from "./replica-partners.ts";
import { connectToPrimary, memberStatus, type Role, setUpRejoin } from "./role.ts";
import type { Node } from "./running-node.ts";
import { switchoverWait } from "./switchover.ts";

/** Allowance for the round trip to the primary. */
const ROUND_TRIP_MS = 500;

export async function createReplica(loaded: Role, primaryUrl: string, logger: Logger): Promise<Node> {
  const { config } = loaded;
  const { dataDir, objectStore } = config;
  const reads = new ReadCounts(() => performance.now());
  const base = await openBase(loaded, logger, { isReplica: true, onBucketRead: (hash) => reads.count(hash) });
  const { registry, state, work, identity, archive, services, secrets, ofOperator, shared, responses, logins, openId } =
    base;
  const connection = connectToPrimary(loaded, primaryUrl, identity);
  const rejoin = setUpRejoin({ loaded, identity, connection, services, state, logger });
  const credentials = memberCredentials(identity);
  const ownName = { [MEMBER_NAME_HEADER]: encodeURIComponent(loaded.assigned?.self ?? "") };
  const following = {
    primary: createPrimary(connection, async () => ({ ...(await credentials()), ...ownName })),
    memory: new ReplicaProgress(dataFiles(dataDir).replica),
    state,
    logger,
  };
  services.journalFixity.addCopies(async function* (signal) {
    yield memberCopy(dataFiles(dataDir).journal, "the primary", following.primary, signal);
  });
  const isPromotable = loaded.assigned?.isCacheReplica !== true;
  const reader =
    objectStore &&
    createBucketReader({
      ...following,
      dataDir,
      objectStore,
      identity: identity.keys,
      services,
      blobs: archive.blobs,
      reads,
      registry,
      isPromotable,
    });
  const absence = new Absence({ dataDir, member: "replica", state, logger });
  const follower = new Follower({
    ...following,
    absence,
    primary: withSecrets(following.primary, { secrets, connection, credentials, logger }),
    restrictions: new PendingRestrictions({ ...following, files: dataFiles(dataDir) }),
    hideOrphans: async (signal) => {
      for (const { name } of services.collectionList.all()) await services.pageFiles.hideOrphans(name, signal);
    },
    journal: reader?.journal ?? services.journal,
    monotonicMs: () => performance.now(),
    now: () => new Date(),
  });
  const crawls = new CrawlFollower({
    dataDir,
    connection,
    credentials,
    blobs: archive.blobs,
    isCurrent: async (signal) => {
      const place = await services.journal.place(signal);
      return (await following.primary.page({ ...place, isProbe: true }, false, signal))?.lines.length === 0;
    },
    report: state.reporter("replica-incomplete"),
    logger,
  });
  const progress = new ProgressFollower({
    ...{ dataDir, connection, credentials, logger },
    journal: services.journal,
    blobs: archive.blobs,
    lacksFiles: () => following.memory.missing.length > 0,
  });
  identity.federation.onChange(() => {
    if (loaded.assigned?.current(identity).state === "Released") progress.hurry();
  });
  createReplicaMetrics(registry, { files: () => follower.behind ?? 0, seconds: () => follower.secondsBehind });
  const primary = {
    isUnreachable: () => follower.isDisconnected,
    awaitSwitchover: switchoverWait(loaded, identity, state),
    queryTimeoutMs: () =>
      ROUND_TRIP_MS + (identity.federation.current?.search?.timeoutMs ?? SEARCH_LIMITS.defaultTimeoutMs),
    send: (...sent: Parameters<PrimaryForwarding["send"]>) => connection.request(...sent),
  };
  const ledger =
    config.openSearch && new LedgerOffer({ dataDir, config: config.openSearch, owner: base.nodeId, logger });
  const { federation, listeners } = await publicListeners(base, {
    primary,
    ...(ledger && { ledger }),
    tunnels: forwardTunnels(connection, () => memberProof(identity.keys().tls.key)),
    peerReads: {
      canAnswerFor: (ofPrimary, needsText) => canAnswerFor(services.memberState(), ofPrimary, needsText),
      onAnswered: createPeerReadMetrics(registry).answered,
    },
  });
  const ofMember = memberStatus(base, follower);
  const problems = new ProblemList({ state, logger, monotonicMs: () => performance.now() });
  createProblemMetrics(registry, problems);
  const admin = await adminListener(base, {
    storedStatus: () => problems.report(),
    status: () => {
      const { behind } = follower;
      const ofReplica = { member: "replica", ...(behind === undefined ? {} : { behind }) } as const;
      return nodeStatus(loaded, identity, state, {
        ...ofReplica,
        ...ofMember(),
        settings: ofOperator.report(),
        ...shared.status(),
        ...archive.searchStatus(),
        ...services.stored.damaged.status,
        ...(reader && { objectStore: reader.status() }),
      });
    },
    settings: ofOperator.delivered,
    depart: async () => ({ peers: 0, told: 0 }),
    reports: { peers: () => NO_PEERS, discoveries: () => NO_DISCOVERIES, policies: () => NO_POLICIES },
  });
  const verify = (signal: AbortSignal) => verifyAll(services, signal);
  const commands = createReplicaHandler({
    connection,
    identity,
    state,
    verify,
    absence,
    dataDir,
    journalFixity: services.journalFixity,
    isRejoining: rejoin.isPending,
  });
  const watcher = base.watchFiles(admin, ({ tls }) => federation.useTls(tls));
  return {
    components: [
      ...(await probeListener(base)),
      watcher,
      // The operator sees the progress of a snapshot's download.
      ...(admin === undefined ? [] : [admin]),
      closing(connection),
      absence,
      // Commands work, or say why they do not, while the replica still waits for the primary.
      new ControlServer(dataDir, commands, logger),
      ...shared.components,
      ...(reader?.beforeArchive ?? []),
      archive,
      responses,
      ...(reader?.beforeFollower ?? []),
      ...(ledger === undefined ? [] : [ledger]),
      ...rejoin.components,
      follower,
      createMemberRepair({ members: [following.primary], stored: services.stored, blobs: archive.blobs, logger }),
      followPlaces({ ...services, ...following, blobs: archive.blobs, isCurrent: () => follower.behind === 0 }),
      ...fixityOfReplica(base),
      ...(reader?.beforeListeners ?? []),
      ...(isPromotable ? [crawls, progress] : []),
      ...(openId === undefined ? [] : [openId]),
      // The listeners start once the replica has caught up with the primary.
      ...listeners,
    ],
    identity,
    settings: services.settings,
    state,
    boundTo: () => federation.boundTo,
    webAt: () => undefined,
    work,
    logins,
    outdated: rejoin.outdated,
    ledger,
  };
}

const NO_PEERS = { peers: [], addresses: [] };
const NO_DISCOVERIES = { discoveries: [], overBudget: false };
const NO_POLICIES = { policies: [], runs: [] };

interface ListenerParts extends Pick<PublicAppOptions, "tunnels" | "peerReads" | "ledger"> {
  readonly primary: PrimaryForwarding;
}

async function publicListeners(base: Base, { ledger, ...parts }: ListenerParts) {
  const { loaded, config, logger, metrics, state, work, identity, nodeId, services, secrets, logins, openId } = base;
  const shared: Omit<PublicAppOptions, "listener"> = {
    ...parts,
    ...{ logger, metrics, state, work, nodeId, services, secrets, logins, openId },
    publicUrl: config.publicUrl,
    hasReplayHost: config.replayHost !== undefined,
    federated: base.responses.before(
      withPendingText(
        createReplicaSearch({
          local: services.search,
          originsOf: (names) => originsOf(services, nodeId(), names),
          clock: SYSTEM_CLOCK,
          statistics: new StatisticsCache(SYSTEM_CLOCK.monotonicMs),
          get self() {
            return nodeId();
          },
        }),
        services,
      ),
    ),
    ...replicaCaptures(services, identity, parts.primary),
    partnerNames: partnersOfPrimary(parts.primary, SYSTEM_CLOCK.monotonicMs),
    ...admission(config, work, services, base.shared.counter),
    // Peers have their sessions with the primary.
    callerOf: createAuthentication({
      holderOf: (offered) => logins.holderOf(offered),
      peerOf: () => undefined,
      sessionOf: (request) => logins.sessionOf(request),
    }),
  };
  const { tls } = identity.keys();
  const options: PublicAppOptions = {
    ...shared,
    forwardedBy: forwardersOf(config).federation,
    listener: "federation",
    tls,
    // A primary that lost its volume recovers its files from here.
    hasReplicas: true,
    progress: progressSource(config.dataDir, services),
    ...(ledger && { ledger }),
    successor: base.successor,
    isMemberProof: (offered) => isMemberProof(offered, identity.keys().tls.key),
  };
  const address = parseHostPort(config.listen.federation, "listen.federation");
  const app = await archiveApp(options, address);
  const federation = publicListener(loaded, { name: "federation", address, tls }, app);
  return { federation, listeners: [...(await readerListeners(loaded, shared)), federation] };
}

function closing(connection: MemberConnection): Component {
  return { name: "connection to the primary", start: async () => {}, stop: () => connection.close() };
}
