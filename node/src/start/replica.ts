/**
 * Creates a read replica: the archive, its listeners, and the follower that keeps it in sync with the primary.
 * Background work with peers or the web, and writes to a bucket, are left to the primary.
 */

import { verifyAll } from "../archive/integrity/verify-all.ts";
import { followPlaces } from "../archive/replica/follow-places.ts";
import { Follower } from "../archive/replica/follower.ts";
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
import { MEMBER_NAME_HEADER } from "../contract/member-api.ts";
import { createCoordination } from "../federation/coordination/create-coordination.ts";
import { type NodeIdentity, openIdentity } from "../federation/identity/node-identity.ts";
import { createReplicaSearch } from "../federation/search/local-only-search.ts";
import { withPendingText } from "../federation/search/pending-text.ts";
import { StatisticsCache } from "../federation/search/statistics-cache.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { FileWatcher } from "../platform/config/file-watcher.ts";
import { forwardersOf } from "../platform/config/forwarders.ts";
import { parseHostPort } from "../platform/config/host-port.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import { SYSTEM_CLOCK } from "../platform/lifecycle/deadline.ts";
import { NodeState } from "../platform/lifecycle/node-state.ts";
import { RunningWork } from "../platform/lifecycle/running-work.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { createRegistry } from "../platform/observability/registry.ts";
import type { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { SEARCH_LIMITS } from "../protocol/search-messages.ts";
import { publicListener } from "../web/kept-ports.ts";
import type { SharedCounter } from "../web/limits/request-counts.ts";
import type { Logins } from "../web/login/logins.ts";
import { createHttpMetrics } from "../web/metrics.ts";
import { createAuthentication } from "../web/requests/authenticate.ts";
import type { PrimaryForwarding } from "../web/requests/primary-forwarding.ts";
import { forwardTunnels } from "../web/tunnels/tunnel-ends.ts";
import { createArchiveApp, type PublicAppOptions } from "./apps/public-app.ts";
import { openArchive } from "./archive/open-archive.ts";
import { ControlServer } from "./control/control-server.ts";
import { isMemberProof, memberCredentials, memberProof } from "./control/member-proof.ts";
import { createReplicaHandler } from "./control/replica-commands.ts";
import { adminListener, admission, probeListener, readerListeners } from "./listeners.ts";
import { nodeStatus } from "./node-status.ts";
import { openOperatorSettings } from "./operator-settings/operator-settings.ts";
import { replicaCaptures } from "./replica-captures.ts";
import { partnersOfPrimary } from "./replica-partners.ts";
import { ResponseCache } from "./response-cache.ts";
import { connectToPrimary, memberStatus, type Role, setUpRejoin } from "./role.ts";
import { createLogins, type Node, tokenReporter } from "./running-node.ts";
import { openSecrets } from "./secrets.ts";

/** Allowance for the round trip to the primary. */
const ROUND_TRIP_MS = 500;

export async function createReplica(loaded: Role, primaryUrl: string, logger: Logger): Promise<Node> {
  const { config } = loaded;
  const identity = await openIdentity(loaded, () => new Date());
  const registry = createRegistry();
  const state = new NodeState();
  const work = new RunningWork();
  const tokenChanged = tokenReporter(state, logger);
  if (identity.token.problem !== undefined) tokenChanged(identity.token.problem);
  const { dataDir, objectStore } = config;
  const reads = new ReadCounts(() => performance.now());
  const archive = openArchive({
    config,
    entries: loaded.entries,
    logger,
    registry,
    state,
    signer: identity.keys,
    isReplica: true,
    onBucketRead: (hash) => reads.count(hash),
  });
  const { services } = archive;
  const ofOperator = await openOperatorSettings({ config, identity, settings: services.settings, logger });
  const metrics = createHttpMetrics(registry);
  const shared = createCoordination({ config, logger, registry, state, nodeId: () => identity.keys().nodeId });
  const responses = new ResponseCache({ services, identity, store: shared.coordination, configDigest: loaded.digest });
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
    });
  const secrets = openSecrets(dataDir, identity);
  const follower = new Follower({
    ...following,
    primary: withSecrets(following.primary, { secrets, connection, credentials, logger }),
    restrictions: new PendingRestrictions({ ...following, files: dataFiles(dataDir) }),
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
      return (await following.primary.page(place, false, signal))?.lines.length === 0;
    },
    report: state.reporter("replica-incomplete"),
    logger,
  });
  createReplicaMetrics(registry, { files: () => follower.behind ?? 0, seconds: () => follower.secondsBehind });
  const primary = {
    isUnreachable: () => follower.isDisconnected,
    queryTimeoutMs: () =>
      ROUND_TRIP_MS + (identity.federation.current?.search?.timeoutMs ?? SEARCH_LIMITS.defaultTimeoutMs),
    send: (...sent: Parameters<PrimaryForwarding["send"]>) => connection.request(...sent),
  };
  const { logins, openId } = await createLogins(identity, services, config.login);
  const base = { loaded, logger, metrics, state, work, identity, logins, openId };
  const { federation, listeners } = await publicListeners({
    ...base,
    services,
    primary,
    secrets,
    tunnels: forwardTunnels(connection, () => memberProof(identity.keys().tls.key)),
    responses,
    counter: shared.counter,
    peerReads: {
      canAnswerFor: (ofPrimary, needsText) => canAnswerFor(services.memberState(), ofPrimary, needsText),
      onAnswered: createPeerReadMetrics(registry).answered,
    },
  });
  const ofMember = memberStatus(loaded, identity, follower);
  const admin = await adminListener(base, {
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
  const verify = (signal: AbortSignal) => verifyAll(services.stored, signal);
  const commands = createReplicaHandler({ connection, identity, state, verify });
  const watched = identity.watch({
    keysChanged: (keys) => {
      federation.useTls(keys.tls);
      logger.info({ certificateNotAfter: keys.tls.notAfter }, "keys reloaded");
    },
    adminTlsChanged: (tls) => admin?.useTls(tls),
    tokenChanged,
  });
  const watcher = new FileWatcher([...watched, ...shared.watched, ...ofOperator.watched], (error, files) =>
    logger.warn({ err: error, files }, "changed files not loaded; the previous ones stay in use"),
  );
  return {
    components: [
      ...(await probeListener({ ...base, registry })),
      watcher,
      // The operator sees the progress of a snapshot's download.
      ...(admin === undefined ? [] : [admin]),
      closing(connection),
      // Commands work, or say why they do not, while the replica still waits for the primary.
      new ControlServer(dataDir, commands, logger),
      ...shared.components,
      ...(reader?.beforeArchive ?? []),
      archive,
      responses,
      ...(reader?.beforeFollower ?? []),
      ...rejoin.components,
      follower,
      createMemberRepair({ members: [following.primary], stored: services.stored, blobs: archive.blobs, logger }),
      followPlaces({ ...services, ...following, blobs: archive.blobs, isCurrent: () => follower.behind === 0 }),
      // A reader of a bucket is never promoted.
      ...(reader === undefined ? [crawls] : reader.beforeListeners),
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
  };
}

const NO_PEERS = { peers: [], addresses: [] };
const NO_DISCOVERIES = { discoveries: [], overBudget: false };
const NO_POLICIES = { policies: [] };

interface ListenerParts
  extends Pick<PublicAppOptions, "services" | "state" | "metrics" | "openId" | "tunnels" | "peerReads" | "secrets"> {
  readonly work: RunningWork;
  readonly loaded: LoadedConfig;
  readonly logger: Logger;
  readonly identity: NodeIdentity;
  readonly logins: Logins;
  readonly primary: PrimaryForwarding;
  readonly responses: ResponseCache;
  readonly counter: SharedCounter | undefined;
}

async function publicListeners({
  loaded,
  identity,
  services,
  work,
  logins,
  responses,
  counter,
  ...parts
}: ListenerParts) {
  const { config } = loaded;
  const nodeId = () => identity.keys().nodeId;
  const shared: Omit<PublicAppOptions, "listener"> = {
    ...parts,
    services,
    work,
    publicUrl: config.publicUrl,
    hasReplayHost: config.replayHost !== undefined,
    nodeId,
    federated: responses.before(
      withPendingText(
        createReplicaSearch({
          local: services.search,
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
    ...admission(config, work, services, counter),
    // Peers have their sessions with the primary.
    callerOf: createAuthentication({
      holderOf: (offered) => logins.holderOf(offered),
      peerOf: () => undefined,
      sessionOf: (request) => logins.sessionOf(request),
    }),
    logins,
  };
  const { tls } = identity.keys();
  const app = await createArchiveApp({
    ...shared,
    forwardedBy: forwardersOf(config).federation,
    listener: "federation",
    tls,
    // A primary that lost its volume recovers its files from here.
    hasReplicas: true,
    isMemberProof: (offered) => isMemberProof(offered, identity.keys().tls.key),
  });
  const address = parseHostPort(config.listen.federation, "listen.federation");
  const federation = publicListener(loaded, { name: "federation", address, tls }, app);
  return { federation, listeners: [...(await readerListeners(loaded, shared)), federation] };
}

function closing(connection: MemberConnection): Component {
  return { name: "connection to the primary", start: async () => {}, stop: () => connection.close() };
}
