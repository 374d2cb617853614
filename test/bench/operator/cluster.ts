/**
 * What the operator's bench runs against: a real API server with its controller manager, and a stand-in for kubelet and
 * node program that reads from caches of its own, so that playing thousands of pods takes little from what is measured.
 */
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LABELS } from "@archivestream/crds";
import { createKubeClient, type KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { kubeconfigCredentials } from "@archivestream/kube-runtime/client/credentials.ts";
import { NO_KUBE_METRICS } from "@archivestream/kube-runtime/client/metrics.ts";
import { createTransport } from "@archivestream/kube-runtime/client/transport.ts";
import { OPEN_FENCE } from "@archivestream/kube-runtime/client/write-fence.ts";
import { type ApiServer, startApiServer } from "../../testkit/api-server/api-server.ts";
import { CONFIG_MAPS } from "../../testkit/api-server/kube-connection.ts";
import { reportHealthy } from "../../testkit/operator/healthy-federation.ts";
import {
  grantPermissions,
  OPERATOR_USER,
  put,
  putKinds,
  shippedRules,
} from "../../testkit/operator/operator-installation.ts";
import { startPodCaches } from "../../testkit/operator/pod-caches.ts";
import { PodSimulator } from "../../testkit/operator/pod-simulator.ts";
import { groupEntriesOf, healthyGroup } from "../../testkit/operator/simulated-groups.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { AuditTail } from "./audit.ts";

export const NAMESPACE = "bench";
export const RAW_NAMESPACE = "raw";
/** Reserved for tests (RFC 2544), and large enough for two addresses per archive. */
export const SERVICE_NETWORK = "198.19";
/** As many as the operator has workers. */
const WRITERS = 8;
const STAND_IN_PERIOD_MS = 250;

export interface Bench {
  readonly server: ApiServer;
  /** What the kubelet would mount for the operator. */
  readonly serviceAccountFolder: string;
  readonly admin: KubeClient;
  readonly audit: AuditTail;
  readonly signal: AbortSignal;
}

export async function startBench(signal: AbortSignal, cleanUp: AsyncDisposableStack): Promise<Bench> {
  const folder = cleanUp.use(await tempDir("bench")).path;
  const token = randomUUID();
  const tokens = join(folder, "tokens.csv");
  await writeFile(tokens, `${token},${OPERATOR_USER},${OPERATOR_USER}\n`);
  const server = await startApiServer({
    controllerManager: true,
    auditLog: true,
    apiServerFlags: [`--token-auth-file=${tokens}`, `--service-cluster-ip-range=${SERVICE_NETWORK}.0.0/16`],
    // The default of 20 requests a second for the StatefulSet controller would be all that is measured.
    controllerManagerFlags: ["--kube-api-qps=1000", "--kube-api-burst=2000", "--concurrent-statefulset-syncs=16"],
    signal,
  });
  cleanUp.defer(() => server.stop());
  await Promise.all([writeFile(join(folder, "token"), token), writeFile(join(folder, "ca.crt"), server.caPem)]);
  if (server.auditLogPath === undefined) throw new Error("requests are counted in the audit log of a server of ours");
  const transport = createTransport({
    credentials: kubeconfigCredentials(server.kubeconfigPath),
    userAgent: "operator-bench",
    fence: OPEN_FENCE,
    metrics: NO_KUBE_METRICS,
    clock: systemClock,
  });
  cleanUp.defer(() => transport.close());
  const admin = createKubeClient(transport);
  await grantPermissions(admin, await shippedRules(), signal);
  await putKinds(admin, signal);
  for (const name of [NAMESPACE, RAW_NAMESPACE])
    await put(admin, { apiVersion: "v1", kind: "Namespace", metadata: { name } }, signal);
  return { server, serviceAccountFolder: folder, admin, audit: new AuditTail(server.auditLogPath), signal };
}

/** The rate at which the API server accepts small objects from one client, with no other load. */
export async function rawWritesPerSecond({ admin, signal }: Bench, count: number): Promise<number> {
  const start = performance.now();
  await inParallel(count, async (index) => {
    const metadata = { namespace: RAW_NAMESPACE, name: `raw-${index}` };
    await admin.create(CONFIG_MAPS, { apiVersion: "v1", kind: "ConfigMap", metadata }, signal);
  });
  return count / secondsSince(start);
}

/** Simulates the pods of a namespace until the result is disposed. */
export async function playPods({ admin, signal: ofBench }: Bench, namespace: string) {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, ofBench]);
  const caches = startPodCaches({ client: admin, namespaces: [namespace], labelSelector: LABELS.node });
  const { reader } = caches;
  const pods = new PodSimulator({ client: admin, signal, concurrency: WRITERS, remount: false, reader });
  reportAllWell(pods);
  const adminPort = await pods.listen();
  const playing = (async () => {
    while (!signal.aborted) {
      await pods.step().catch(() => undefined); // objects may change meanwhile; the next step retries
      await sleep(STAND_IN_PERIOD_MS, undefined, { signal }).catch(() => undefined);
    }
  })();
  return {
    adminPort,
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await playing;
      await caches[Symbol.asyncDispose]();
      await pods.close();
    },
  };
}

/** Every peer is connected, every collection is active, every crawl has finished, and every group is healthy. */
export function reportAllWell(pods: PodSimulator): void {
  reportHealthy(pods);
  const active = { state: "Active", owner: "operator", files: 2, bytes: 3_000, hasInheritedRules: false } as const;
  const finished = { phase: "Complete", result: "Finished", pages: 7, bytes: 3_000, failures: 0 } as const;
  pods.collections = ({ objectCollections = [] }) => ({
    ...{ copies: [], copiesOmitted: 0, mirrors: [], transfers: [] },
    collections: objectCollections.map((name) => ({ name, ...active, problems: [] })),
  });
  pods.crawls = ({ crawlVersions = {} }) => ({
    crawls: Object.entries(crawlVersions).map(([name, version]) => ({ name, version, ...finished })),
  });
  pods.groups = (document) => ({ groups: groupEntriesOf(document).map(healthyGroup) });
}

export async function inParallel(count: number, work: (index: number) => Promise<void>): Promise<void> {
  const queue = Array.from({ length: count }, (_, index) => index).values();
  const worker = async () => {
    for (const index of queue) await work(index);
  };
  await Promise.all(Array.from({ length: WRITERS }, worker));
}

export const secondsSince = (start: number): number => (performance.now() - start) / 1_000;
