/** Faults of the operator, and of its connection to the API server. */
import { setTimeout as sleep } from "node:timers/promises";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { FaultRule } from "../../testkit/api-server/api-server-proxy.ts";
import { clusterResource, OPERATOR_NAMESPACE, put, putKind } from "../../testkit/operator/operator-installation.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { DEADLINE_MS } from "../deadline.ts";
import type { MonitoredCluster } from "../monitored-cluster.ts";
import { mutatingWebhook } from "../mutating-webhook.ts";
import type { OperatorPod } from "../operator-pod.ts";
import { MINUTE_MS, type Scenarios } from "./scenario.ts";

type Secret = KubeObject & { readonly data: Readonly<Record<string, string>> };

const WAIT = { deadlineMs: DEADLINE_MS, everyMs: 250 };

/** Breaks matching requests of the operator until it is disposed of. */
function breakRequests({ proxy }: MonitoredCluster, { matches, fault }: FaultRule): Disposable {
  let isBroken = true;
  proxy.addFault({ matches: (request) => isBroken && matches(request), fault, times: Number.POSITIVE_INFINITY });
  return {
    [Symbol.dispose]: () => {
      isBroken = false;
    },
  };
}

/** The values of one metric of an operator. */
async function valuesOf(cluster: MonitoredCluster, { name }: OperatorPod, metric: string): Promise<readonly string[]> {
  const samples = [...(await cluster.scrape())];
  return samples.flatMap(([series, value]) => (series.startsWith(`${metric}{`) && series.includes(name) ? value : []));
}

function untilLeading(cluster: MonitoredCluster, operator: OperatorPod): Promise<boolean> {
  const leads = async () => (await valuesOf(cluster, operator, "leader_election_master_status")).includes("1");
  return waitUntil(`${operator.name} to lead`, leads, WAIT);
}

/** Skips a minute, and waits for the reconciles that became due. */
async function passMinute(cluster: MonitoredCluster): Promise<void> {
  cluster.operator.skip(MINUTE_MS);
  const isIdle = async () =>
    (await valuesOf(cluster, cluster.operator, "controller_runtime_active_workers")).every((value) => value === "0");
  await waitUntil("the operator to be idle", isIdle, WAIT);
}

/** Lets a process run for a twentieth of the time, as a CPU limit does, until it is disposed of. */
function throttle(operator: OperatorPod): AsyncDisposable {
  const stop = new AbortController();
  const throttling = (async () => {
    while (!stop.signal.aborted) {
      operator.signal("SIGSTOP");
      await sleep(380);
      operator.signal("SIGCONT");
      await sleep(20);
    }
  })();
  return {
    [Symbol.asyncDispose]: () => {
      stop.abort();
      return throttling;
    },
  };
}

export const OPERATOR_FAULTS: Scenarios = {
  ArchiveOperatorDown: async ({ alert, cluster }) => {
    // The leader of another installation must not hide the fault.
    await using other = await cluster.install("archive-other", "other");
    await using leader = await cluster.install(OPERATOR_NAMESPACE, "elected");
    await untilLeading(cluster, other);
    await alert.isSilent();
    await leader[Symbol.asyncDispose]();
    await alert.fires();
    await using _replacement = await cluster.install(OPERATOR_NAMESPACE, "elected");
    await alert.resolves();
  },

  ArchiveOperatorsOfOneClass: async ({ alert, cluster }) => {
    await using first = await cluster.install("archive-first", "twice");
    await untilLeading(cluster, first);
    await alert.isSilent();
    await using second = await cluster.install("archive-second", "twice");
    await alert.fires();
    await second[Symbol.asyncDispose]();
    await alert.resolves();
  },

  ArchiveRolloutStopped: async ({ alert, cluster, place }) => {
    // Without a Lease, an operator can skip time.
    const install = (image: string) =>
      cluster.install("archive-upgraded", "upgraded", {
        LEADER_ELECTION: "false",
        NODE_IMAGE: `example.test/${image}`,
      });
    await using first = await install("working");
    await place.archive("alpha", { className: "upgraded" });
    await alert.isSilent();
    await first[Symbol.asyncDispose]();
    place.pod("alpha-0").isDown = true;
    await using second = await install("broken");
    await place.becomes("alpha", "Available", "False");
    await place.eventually("the rollout to fail", async () => {
      second.skip(5_000);
      return (await place.node("alpha"))?.status?.rollout?.state === "Failed";
    });
    await alert.fires();
    place.pod("alpha-0").isDown = false;
    await alert.resolves();
    // Only this operator removes its finalizer.
    await place.remove("ArchiveNode", "alpha");
    await place.eventually("the archive to be deleted", async () => (await place.node("alpha")) === undefined);
  },

  ArchiveOperatorReconcileErrors: async ({ alert, cluster, place }) => {
    await place.archive("alpha");
    await alert.isSilent();
    {
      // One object is enough. Its retries become rare: one in five minutes.
      using _outage = breakRequests(cluster, {
        matches: ({ method, path }) => method === "PATCH" && path.includes("/statefulsets/"),
        fault: { kind: "answer", status: 500 },
      });
      await place.change("alpha", { updateStrategy: { minReadySeconds: 1 } });
      await alert.record(60, () => passMinute(cluster));
      await alert.firesByNow({ controller: "archive-node" });
    }
    await alert.record(30, () => passMinute(cluster));
    await place.becomes("alpha", "Ready", "True");
    await alert.resolves();
  },

  ArchiveOperatorPanics: async ({ alert, cluster: { world }, place }) => {
    const { admin, signal } = world;
    await place.archive("alpha");
    await alert.isSilent();
    // The operator relies on the schema. A CRD without one admits an object that its code does not expect.
    const definition = {
      resource: clusterResource("CustomResourceDefinition"),
      key: { namespace: "", name: "syncpolicies.archivestream.io" },
    };
    const value = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
    const patch = [{ op: "replace", path: "/spec/versions/0/schema/openAPIV3Schema/properties/spec", value }];
    await admin.patch(definition, patch, { contentType: "application/json-patch+json", fieldManager: "test" }, signal);
    try {
      const malformed = { nodeSelector: {}, peerSelector: {}, interval: "1h", collections: { include: "news" } };
      await place.eventually("the malformed policy to be stored", () =>
        place.objects.policy("malformed", malformed as never).then(() => true),
      );
      await alert.fires({ controller: "sync-policy" });
      await place.remove("SyncPolicy", "malformed");
    } finally {
      await putKind(admin, "syncpolicies", signal);
    }
    await place.becomes("alpha", "Ready", "True");
    await alert.resolves();
  },

  ArchiveOperatorHotLoop: async ({ alert, cluster: { world }, place }) => {
    await place.archive("alpha");
    await alert.isSilent();
    {
      // Each certificate that the operator writes is spoilt on the way, so it writes the next one.
      const spoil = () => [{ op: "add", path: "/data/tls.crt", value: btoa(crypto.randomUUID()) }];
      await using _webhook = await mutatingWebhook(world, { namespace: place.namespace, secret: "alpha-keys" }, spoil);
      const certificate = async () => (await place.get<Secret>("Secret", "alpha-keys"))?.data["tls.crt"];
      const before = await certificate();
      await place.eventually("the webhook to be in force", async () => {
        await place.edit("Secret", "alpha-keys", { metadata: { annotations: { touched: crypto.randomUUID() } } });
        return (await certificate()) !== before;
      });
      await alert.fires({ controller: "node-identity" });
    }
    await place.becomes("alpha", "Ready", "True");
    await alert.resolves();
  },

  ArchiveOperatorWatchStale: async ({ alert, cluster }) => {
    await alert.record(30, () => passMinute(cluster));
    await alert.isSilent();
    {
      using _outage = breakRequests(cluster, {
        matches: ({ path }) => path.endsWith("/syncpolicies"),
        fault: { kind: "reset" },
      });
      cluster.proxy.cutWatches();
      await alert.record(25, () => passMinute(cluster));
      await alert.firesByNow({ kind: "SyncPolicy" });
    }
    await passMinute(cluster);
    await alert.resolves();
  },

  ArchiveOperatorMissedEvents: async ({ alert, cluster, place }) => {
    const { proxy, world } = cluster;
    await alert.isSilent();
    proxy.stallWatches();
    for (let number = 0; number < 110; number++) {
      const metadata = { namespace: place.namespace, name: `peer-${number}` };
      const spec = { nodeID: String(number).padStart(64, "a") };
      const peer = { apiVersion: "archivestream.io/v1alpha1", kind: "FederationPeer", metadata, spec };
      await put(world.admin, peer as KubeObject, world.signal);
    }
    // As after a compaction of etcd: the watch cannot resume.
    const isPeerWatch: FaultRule["matches"] = ({ isWatch, path }) => isWatch && path.endsWith("/federationpeers");
    proxy.addFault({ matches: isPeerWatch, fault: { kind: "watchError", code: 410 } });
    proxy.cutWatches();
    await passMinute(cluster);
    await alert.fires({ kind: "FederationPeer" });
    await alert.resolves();
  },

  ArchiveOperatorEventLoopSlow: async ({ alert, cluster: { operator } }) => {
    await alert.isSilent();
    {
      await using _limit = throttle(operator);
      await alert.fires({ pod: operator.name });
    }
    await alert.resolves();
  },
};
