/** Registries with every metric of a node and of the operator, as they are after startup, without a running process. */

import { createKubeMetrics } from "@archivestream/kube-runtime/client/metrics.ts";
import { createControllerMetrics } from "@archivestream/kube-runtime/runtime/controller-metrics.ts";
import { createElectionMetrics } from "@archivestream/kube-runtime/runtime/election-metrics.ts";
import { createReflectorMetrics } from "@archivestream/kube-runtime/runtime/reflector-metrics.ts";
import { Registry } from "prom-client";
import { createCollectionMetrics } from "../../node/src/archive/collections/metrics.ts";
import { createIngestMetrics } from "../../node/src/archive/ingest/metrics.ts";
import { createFixityMetrics } from "../../node/src/archive/integrity/metrics.ts";
import { createPeerReadMetrics, createReplicaMetrics } from "../../node/src/archive/replica/metrics.ts";
import { createVolumeMetrics } from "../../node/src/archive/storage/metrics.ts";
import { createBackupMetrics, createDrillMetrics } from "../../node/src/buckets/backup/metrics.ts";
import { createOffloadMetrics } from "../../node/src/buckets/offload/metrics.ts";
import { createCrawlMetrics } from "../../node/src/collect/crawl/lifecycle/metrics.ts";
import { createCampaignMetrics } from "../../node/src/features/collect/campaigns/work/metrics.ts";
import { createSourceMetrics } from "../../node/src/features/collect/sources/metrics.ts";
import { createCopyMetrics } from "../../node/src/features/federate/copies/metrics.ts";
import { createGroupMetrics } from "../../node/src/features/federate/groups/metrics.ts";
import { createProblemMetrics } from "../../node/src/features/operate/status/metrics.ts";
import { createThumbnailMetrics } from "../../node/src/features/read/thumbnails/metrics.ts";
import { createCoordinationMetrics } from "../../node/src/federation/coordination/metrics.ts";
import { countDiscoveries, createGossipMetrics } from "../../node/src/federation/gossip/metrics.ts";
import { createOtherArchiveMetrics } from "../../node/src/federation/other-archives/metrics.ts";
import { createPeerMetrics } from "../../node/src/federation/peers/metrics.ts";
import { createReverseMetrics } from "../../node/src/federation/reverse/metrics.ts";
import { createFederatedMetrics } from "../../node/src/federation/search/metrics.ts";
import { createSyncMetrics } from "../../node/src/federation/sync/metrics.ts";
import { addBacklogEstimate, createFullTextMetrics } from "../../node/src/search/index/metrics.ts";
import { createSearchMetrics } from "../../node/src/search/metrics.ts";
import { createOpenSearchMetrics } from "../../node/src/search/opensearch/metrics.ts";
import { createHttpMetrics } from "../../node/src/web/metrics.ts";
import { createTunnelMetrics } from "../../node/src/web/tunnels/metrics.ts";
import { createObjectMetrics } from "../../operator/src/observability/object-metrics.ts";

const none = () => 0;

export function nodeMetrics(): Registry {
  const registry = new Registry();
  createHttpMetrics(registry);
  createVolumeMetrics(registry, "/", 0);
  createCollectionMetrics(registry, async () => []);
  createIngestMetrics(registry);
  createFullTextMetrics(registry, none, () => false);
  addBacklogEstimate(registry, () => undefined);
  createCrawlMetrics(registry);
  createCampaignMetrics(registry, () => new Map());
  createSourceMetrics(registry);
  createThumbnailMetrics(registry, { waiting: none, storedBytes: none });
  createBackupMetrics(registry);
  createDrillMetrics(registry);
  createOffloadMetrics(registry);
  createFixityMetrics(registry, { completedMs: undefined, checkedShare: 0 });
  createReplicaMetrics(registry, { files: none, seconds: none });
  createPeerReadMetrics(registry);
  createPeerMetrics(registry, {
    breakers: () => ({ closed: 0, open: 0, half_open: 0 }),
    profiles: () => ({ mtls: 0, token: 0 }),
    routes: () => new Map(),
    trustSequence: none,
    levels: () => ({ unknown: 0, claimed: 0, proven: 0, verified: 0 }),
  });
  createTunnelMetrics(registry, none);
  createReverseMetrics(registry, { controls: () => ({ in: 0, out: 0 }), relayed: none });
  createGossipMetrics(registry, () => ({ alive: 0, suspect: 0, dead: 0, unknown: 0 }));
  countDiscoveries(registry, none);
  const { watchBans, watchDamaged, watchLate } = createSyncMetrics(registry);
  watchBans(none);
  watchDamaged(none);
  watchLate(async () => 0);
  createOtherArchiveMetrics(registry, () => []);
  createCopyMetrics(
    registry,
    () => [],
    () => true,
  );
  createGroupMetrics(registry, () => []);
  createProblemMetrics(registry, { polled: async () => [] });
  createSearchMetrics(registry);
  createOpenSearchMetrics(registry, () => undefined);
  createFederatedMetrics(registry, none);
  createCoordinationMetrics(registry, () => true);
  return registry;
}

export function operatorMetrics(): Registry {
  const registry = new Registry();
  const noObjects = () => [];
  createObjectMetrics(registry, {
    archiveNodes: noObjects,
    federationPeers: noObjects,
    syncPolicies: noObjects,
    className: "",
    archiveCollections: noObjects,
    crawls: noObjects,
    federationGroups: noObjects,
    missingKinds: () => new Map(),
  });
  createControllerMetrics(registry);
  createReflectorMetrics(registry);
  createKubeMetrics(registry);
  createElectionMetrics(registry, "archive-operator");
  return registry;
}
