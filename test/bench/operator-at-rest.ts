/**
 * The operator as a process in a cluster with many ready archives, each with one object of every other kind: its start,
 * its use of resources at rest, and a user's change right after another start. The operator creates the first archive, and
 * the others are copies of it. Each simulated pod serves its admin port over mutual TLS with its own certificate.
 */
import { loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { ArchiveNode } from "@archivestream/crds";
import { type KubeObject, keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { RESOURCES, resourceOf } from "../../operator/src/cluster/resource-types.ts";
import type { OperatorProcess } from "../testkit/operator/operator-process.ts";
import { PodSimulator } from "../testkit/operator/pod-simulator.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { grouped, isRead, isWrite, type RequestCount, total } from "./operator/audit.ts";
import { type Bench, NAMESPACE, playPods, reportAllWell, secondsSince, startBench } from "./operator/cluster.ts";
import {
  bundleOperator,
  DEADLINE_MS,
  isReady,
  QUIET_MS,
  quiet,
  requestsSince,
  residentMegabytes,
  type StartOperator,
  show,
  showUse,
} from "./operator/measure.ts";
import { ALLOWANCES, archiveNode, nodeName, relatedObjects } from "./operator/objects.ts";
import { seedCopies } from "./operator/seed.ts";

const NODES = Number(process.env["BENCH_OPERATOR_NODES"] ?? 5_000);
const IDLE_MS = Number(process.env["BENCH_OPERATOR_IDLE_SECONDS"] ?? 240) * 1_000;
/** As Prometheus would; the scrapes are part of the operator's work at rest. */
const SCRAPE_MS = 30_000;
/** The operator compacts its heap once after the start, as soon as it is idle. */
const SETTLE_MS = 20_000;

type StoredNode = ArchiveNode & KubeObject;

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const stop = new AbortController();
  const bench = await startBench(AbortSignal.any([stop.signal, AbortSignal.timeout(DEADLINE_MS)]), cleanUp);
  cleanUp.defer(() => stop.abort());
  const startOperator = await bundleOperator(bench);
  console.log(`${NODES} of each kind; load before: ${loadavg()[0]?.toFixed(1)}\n`);
  await createOriginal(bench, startOperator);
  const start = performance.now();
  const pods = simulatedPods(bench, await seedCopies(bench, NODES));
  const adminPort = await pods.listen();
  cleanUp.defer(() => pods.close());
  show(["running pods", "copied in s"], [await pods.step(), secondsSince(start)]);
  {
    const before = await bench.audit.counts();
    await using operator = await startOperator(adminPort);
    await showStart(bench, { operator, pods, before });
    await showIdle(bench, operator, pods);
  }
  await using operator = await startOperator(adminPort);
  await showUserChange(bench, operator);
  console.log(`load after: ${loadavg()[0]?.toFixed(1)}`);
}

async function createOriginal(bench: Bench, startOperator: StartOperator): Promise<void> {
  const { admin, signal } = bench;
  const node = archiveNode(0);
  const objects = [...relatedObjects(0), { ...node, spec: { ...node.spec, ...ALLOWANCES } }];
  // All exist before the operator starts, so that the first documents are final.
  for (const object of objects) await admin.create(resourceOf(object.kind), object, signal);
  await using pods = await playPods(bench, NAMESPACE);
  await using _operator = await startOperator(pods.adminPort);
  for (const object of objects) {
    const resource = resourceOf(object.kind);
    const ready = async () => isReady((await admin.get<StoredNode>(resource, keyOf(object), signal)) ?? {});
    await waitUntil(`the first ${resource.kind} to be ready`, ready, { deadlineMs: 300_000, signal, everyMs: 500 });
  }
  await quiet(bench);
}

function simulatedPods({ admin, signal }: Bench, objects: readonly KubeObject[]): PodSimulator {
  const byKey = new Map(objects.map((object) => [`${object.kind} ${keyText(keyOf(object))}`, object]));
  const reader = {
    list: <T extends KubeObject>(kind: string) => objects.filter((object) => object.kind === kind) as T[],
    get: <T extends KubeObject>(kind: string, key: ObjectKey) => byKey.get(`${kind} ${keyText(key)}`) as T | undefined,
  };
  const pods = new PodSimulator({ client: admin, signal, remount: false, reader });
  reportAllWell(pods);
  return pods;
}

interface Start {
  readonly operator: OperatorProcess;
  readonly pods: PodSimulator;
  readonly before: readonly RequestCount[];
}

async function showStart(bench: Bench, { operator, pods, before }: Start): Promise<void> {
  const start = performance.now() - operator.readyMs;
  // A pod is polled after its archive has been reconciled. The audit log is left alone meanwhile, to save processor time.
  const isPolled = async () => {
    await operator.metric("workqueue_depth"); // fails if the operator has ended
    return pods.statusCalls.size >= NODES;
  };
  while (!(await isPolled())) await sleep(10_000, undefined, { signal: bench.signal });
  await quiet(bench);
  const requests = await requestsSince(bench, before);
  const [[, mostLists] = ["", 0]] = grouped(requests, (one) => (one.verb === "list" ? one.resource : undefined));
  show(
    ["start: ready in s", "all reconciled and polled in s", "writes", "most lists of a kind", "reads"],
    [
      operator.readyMs / 1_000,
      secondsSince(start) - QUIET_MS / 1_000,
      total(requests, isWrite),
      mostLists,
      total(requests, isRead),
    ],
  );
  for (const [name, count] of grouped(requests, (one) => (isWrite(one) ? `${one.verb} ${one.resource}` : undefined)))
    if (count > 0) console.log(`unexpected writes: ${count} ${name}`);
  await showUse(operator);
}

async function showIdle(bench: Bench, operator: OperatorProcess, pods: PodSimulator): Promise<void> {
  const polls = () => pods.calls.get(`GET ${ADMIN_PATHS.status}`) ?? 0;
  await sleep(SETTLE_MS, undefined, { signal: bench.signal });
  const before = await bench.audit.counts();
  const cpuBefore = await operator.metric("process_cpu_seconds_total");
  const pollsBefore = polls();
  const start = performance.now();
  const resident: number[] = [];
  for (let leftMs = IDLE_MS; leftMs > 0; leftMs -= SCRAPE_MS) {
    await sleep(Math.min(leftMs, SCRAPE_MS), undefined, { signal: bench.signal });
    // The scrape that reads the processor time is the last one of the period.
    if (leftMs > SCRAPE_MS) resident.push(await residentMegabytes(operator));
  }
  const cpu = (await operator.metric("process_cpu_seconds_total")) - cpuBefore;
  const seconds = secondsSince(start);
  const polled = polls() - pollsBefore;
  resident.push(await residentMegabytes(operator));
  const requests = await requestsSince(bench, before);
  show(
    ["at rest s", "writes", "reads", "polls", "CPU s", "% of a core", "highest RSS MB"],
    [
      seconds,
      total(requests, isWrite),
      total(requests, isRead),
      polled,
      cpu,
      (100 * cpu) / seconds,
      Math.max(...resident),
    ],
  );
  await showUse(operator);
}

/** A user edits one node while all keys of a start are still queued. */
async function showUserChange(bench: Bench, operator: OperatorProcess): Promise<void> {
  const { admin, signal } = bench;
  const target = { resource: RESOURCES.ArchiveNode, key: { namespace: NAMESPACE, name: nodeName(NODES - 1) } };
  const waiting = await operator.metric("workqueue_depth");
  const start = performance.now();
  const changed = await admin.patch<StoredNode>(
    target,
    { spec: { endpoint: { service: { annotations: { "bench.test/changed": "yes" } } } } },
    { contentType: "application/merge-patch+json", fieldManager: "bench" },
    signal,
  );
  const isObserved = async () =>
    (await admin.get<StoredNode>(target.resource, target.key, signal))?.status?.observedGeneration ===
    changed.metadata.generation;
  await waitUntil("the change to be reconciled", isObserved, { deadlineMs: 300_000, signal, everyMs: 25 });
  const seconds = secondsSince(start);
  show(
    ["keys queued at a user's change", "reconciled in s", "keys queued then"],
    [waiting, seconds, await operator.metric("workqueue_depth")],
  );
}
