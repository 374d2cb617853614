/** The fourth stage of a primary: copies of files in buckets, at peers and in mirrors, and the search across them. */

import { exceptIntoMirrors } from "../../archive/ingest/except-into-mirrors.ts";
import { IncidentLog } from "../../archive/integrity/incident-log.ts";
import { createWithheld } from "../../archive/withdrawals/withheld.ts";
import { createBuckets } from "../../buckets/create-buckets.ts";
import type { IndexProgress } from "../../contract/reports/copy-map.ts";
import { withdrawListed } from "../../features/federate/copies/absent-files.ts";
import { recordConsentedDeletion } from "../../features/federate/copies/consented-deletions.ts";
import { DroppedCopyLog } from "../../features/federate/copies/dropped-copies.ts";
import { copySites } from "../../federation/copy-sites.ts";
import { createSearch } from "../../federation/create-search.ts";
import { createMirrors } from "../../federation/mirrors/follow/create-mirrors.ts";
import { CollectionLoop } from "../../federation/mirrors/loop/collection-loop.ts";
import { RecordClient } from "../../federation/mirrors/records/record-client.ts";
import { RecordStore } from "../../federation/mirrors/records/record-store.ts";
import { serviceKeyOf } from "../../federation/peers/signed-calls.ts";
import { createSyncMetrics } from "../../federation/sync/metrics.ts";
import type { CopyEvidence } from "../../federation/sync/replication/copy-evidence.ts";
import { createSync } from "../../federation/sync/sync.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { createFixityPass } from "../archive/fixity-pass.ts";
import { scratchArchives } from "../archive/scratch-archive.ts";
import { connectCopyMap } from "../copy-map.ts";
import { createPublishing } from "../create-publishing.ts";
import { createReplicaWait } from "../create-replica-wait.ts";
import { dividedCollections } from "../divided-collections.ts";
import { otherMembers, reportUnmerged } from "../other-members.ts";
import { createWithdrawalRequests } from "../withdrawal-requests.ts";
import type { WithGroups } from "./groups.ts";

export type WithCopies = ReturnType<typeof addCopies>;

export function addCopies(node: WithGroups) {
  const { loaded, config, logger, registry, state, identity, nodeId, ownIds, services, secrets, changes } = node;
  const { peers, gossip, peerSettings, presentId } = node;
  const { adoptInGroup, rejoinGroups, undecidedMembers, isCutOff } = node.groupHooks;
  const { directory } = gossip;
  const collections = services.collectionList.all;
  const federation = () => peers.successions.federation(peerSettings.current().federation);
  const { federation: document } = identity;

  const replicaWait = createReplicaWait(node);
  const buckets = createBuckets({
    ...{ ownIds, secrets, config, nodeId, state, logger, services, registry },
    identity: identity.keys,
    members: otherMembers(node, replicaWait),
    openScratch: scratchArchives(config, logger),
    lastingWarnings: node.lastingWarnings,
    policy: node.ofOperator.delivered?.backupPolicy,
    requests: { current: () => document.current?.requests, onChange: (listener) => document.onChange(listener) },
  });
  reportUnmerged(node, buckets.isUnmerged, replicaWait);
  const fixity = createFixityPass({ ...node, services: { stored: buckets.withObjects } }, "primary");

  const syncMetrics = createSyncMetrics(registry);
  const { lastingWarnings } = node;
  const isVolumeLost = () => lastingWarnings.causeOf("volume-lost") !== undefined;
  const sync = createSync({
    ...{ presentId, config, logger },
    federation: () => {
      const current = federation();
      if (current === undefined || !isVolumeLost()) return current;
      return { ...current, policies: current.policies.filter(({ restores }) => restores === true) };
    },
    archive: services,
    calls: peers.links,
    onReachable: peers.onReachable,
    signer: identity.keys,
    serviceKeyOf: (peer) => serviceKeyOf(peers.table, peer, Date.now()),
    bans: peers.bans,
    sites: copySites(peers, gossip),
    trust: {
      ownIds,
      partners: () => peers.trust.named(),
      blocked: () => peers.trust.blocked(),
      isKnown: (id) => peers.trust.mayDial(id) && (peers.trust.isNamed(id) || peers.table.get(id) !== undefined),
      onChange: peers.onTrustChange,
    },
    evidence: (): CopyEvidence => copyMap.evidence,
    hasMirrors: (name): boolean => publishing.holders.known(name).length > 0,
    onSettingsChange: (listener) => {
      peers.successions.onChange(listener);
      lastingWarnings.onDismissed(listener);
      services.settings.onChange("collections", listener);
    },
    fromBucket: buckets.recover,
    metrics: syncMetrics,
  });
  const { withdraw, audit } = sync.keeping;
  const droppedCopies = new DroppedCopyLog({ changes, edits: services.edits, nameOf: peers.names.of, logger });
  const loop = new CollectionLoop(logger, state.fence);
  const copyMap = connectCopyMap({
    onDropped: droppedCopies.record,
    loop,
    ...{ services, peers, gossip, nodeId, history: services.history, audit, logger },
    dataDir: config.dataDir,
    settings: peerSettings,
    records: () => records,
    indexOf: (name): IndexProgress | undefined => mirrors.service.indexOf(name),
  });
  const incidents = new IncidentLog({
    ...services,
    damaged: services.stored.damaged,
    failed: (err) => logger.warn({ err }, "could not record damage or a repair; will retry"),
  });
  const withdrawFile = withdrawListed({ copyMap: copyMap.service, sync });
  const withdrawalRequests = createWithdrawalRequests({
    fence: state.fence,
    services,
    identity,
    peers,
    logger,
    collections: services.collectionList.asIfRecovered,
    directory: gossip.currentDirectory,
    withdraw: withdrawFile,
  });

  const records = new RecordStore(services.edits);
  const recordClient = new RecordClient({
    calls: peers.links,
    store: records,
    current: presentId,
    ownIds,
    isPlain: peers.table.isPlain,
  });
  const mirrors = createMirrors({
    ...{ services, records, loop, directory, withdraw, presentId, nodeId, changes, logger },
    adoptInGroup,
    client: recordClient,
    onConsentedDeletion: (name, hashes): Promise<void> =>
      recordConsentedDeletion({ sync, changes, logger }, name, hashes),
    watches: node.documents.watches,
    calls: peers.links,
    dataDir: config.dataDir,
    spoolFolder: dataFiles(config.dataDir).incoming,
    maxBytes: config.limits.uploadBytes,
    federation: peerSettings,
    trust: peers.trust,
    onPeersChange: (listener) => peerSettings.onChange(listener),
    compare: sync.mirrors.compare,
    isKnownPeer: (id) => peers.trust.isNamed(id) || peers.table.get(id) !== undefined,
    peerName: peers.names.of,
  });
  const publishing = createPublishing({
    backups: buckets.backupSource,
    loop,
    ...{ config, services, identity, peers, sync, changes, state, logger },
    ...{ rejoinGroups, undecidedMembers, isCutOff, lastingWarnings },
    store: records,
    peerEditor: node.federation.peers,
    identify: node.federation.identify,
    assignment: loaded.assigned?.started,
    wasServing: loaded.assigned?.wasServing === true,
  });
  node.documents.serve(publishing.routes.server.tags);
  sync.mirrors.add(mirrors.files);
  sync.mirrors.add(publishing.returning);

  const { followed } = mirrors.service;
  const { holdings, withdrawnPages } = services;
  const dividedOf = dividedCollections({ services, mirrors: followed, federation, nodeId });
  const withheld = createWithheld({
    collections: services.hiddenCollections.withKnown,
    holdings,
    withdrawnPages,
    history: services.history,
    signedOf: followed.signedOf,
    isErasureCopy: services.erasureStore.isCopyOf,
    hasCopies: (name) => services.policyCopies.sources.in(name).length > 0,
  });
  const search = createSearch({
    ...{ dividedOf, services, identity, registry, logger, collections, withheld },
    otherArchiveEntries: () => peerSettings.otherArchives.map(({ value }) => value),
    cache: node.responses.cache,
    peers: { calls: peers.links, others: peers.others, directory },
  });

  return {
    ...node,
    ...{ buckets, sync, syncMetrics, copyMap, withdrawFile, withdrawalRequests, records, loop, mirrors, publishing },
    ...{ dividedOf, withheld, search, incidents, recordClient, droppedCopies, replicaWait, fixity },
    /** For files from crawls and sources. The archive owns them like uploads, even if a policy had copied them before. */
    owned: exceptIntoMirrors(sync.keeping.owning(services), services.collectionList),
    mirrorFiles: async (name: string) => mirrors.indexFilesOf(name) ?? sync.mirrors.filesOf(name),
  };
}
