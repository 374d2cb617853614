/**
 * Creates many ArchiveNodes at once, with the operator as a process against a real API server and its controllers; the
 * kubelet and the node program are simulated. The reference, in the same run, is a client that makes the same writes
 * without computing anything. Then each archive gets one object of each other kind.
 */
import { loadavg } from "node:os";
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { MERGE_PATCH } from "../../operator/src/cluster/ownership.ts";
import { type KnownKind, RESOURCES, resourceOf } from "../../operator/src/cluster/resource-types.ts";
import type { OperatorProcess } from "../testkit/operator/operator-process.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { grouped, isRead, isWrite, type RequestCount, total } from "./operator/audit.ts";
import {
  type Bench,
  inParallel,
  NAMESPACE,
  playPods,
  RAW_NAMESPACE,
  rawWritesPerSecond,
  secondsSince,
  startBench,
} from "./operator/cluster.ts";
import { archiveNodeFloorSeconds, childrenFloorSeconds } from "./operator/floor.ts";
import {
  bundleOperator,
  DEADLINE_MS,
  isReady,
  ours,
  quiet,
  requestsSince,
  show,
  showUse,
  watchUntil,
} from "./operator/measure.ts";
import { ALLOWANCES, archiveNode, nodeName, relatedObjects } from "./operator/objects.ts";
import { processorSeconds } from "./operator/processes.ts";
import { percentile, table } from "./table.ts";

const NODES = Number(process.env["BENCH_OPERATOR_NODES"] ?? 1_000);
/** How many of them get objects of the other kinds. */
const RELATED = Math.min(NODES, Number(process.env["BENCH_OPERATOR_RELATED"] ?? NODES));

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const stop = new AbortController();
  const bench = await startBench(AbortSignal.any([stop.signal, AbortSignal.timeout(DEADLINE_MS)]), cleanUp);
  cleanUp.defer(() => stop.abort());
  const startOperator = await bundleOperator(bench);
  console.log(`${NODES} ArchiveNodes, ${RELATED} of each other kind; load before: ${loadavg()[0]?.toFixed(1)}\n`);
  const raw = await rawWritesPerSecond(bench, NODES);
  let seconds: number;
  {
    await using pods = await playPods(bench, NAMESPACE);
    await using operator = await startOperator(pods.adminPort);
    seconds = await showRollout(bench, operator, raw);
  }
  const children = await childrenFloorSeconds(bench, NODES);
  const nodes = await archiveNodeFloorSeconds(bench, NODES);
  show(
    ["all Ready in s", "floor: children s", "s beyond it", "floor: ArchiveNodes, statuses, Events s", "s beyond both"],
    [seconds, children, seconds - children, nodes, seconds - children - nodes],
  );
  if (RELATED > 0) {
    await using pods = await playPods(bench, NAMESPACE);
    await using operator = await startOperator(pods.adminPort);
    await showRelated(bench, operator);
    await showUse(operator);
  }
  console.log(`load after: ${loadavg()[0]?.toFixed(1)}`);
}

/** @returns seconds until all nodes are ready */
async function showRollout(bench: Bench, operator: OperatorProcess, raw: number): Promise<number> {
  const ready = watchUntil<ArchiveNode & KubeObject>(bench, { kind: "ArchiveNode", namespace: NAMESPACE }, isReady);
  const busyBefore = await processorSeconds();
  const created = new Map<string, number>();
  const start = performance.now();
  await inParallel(NODES, async (index) => {
    created.set(nodeName(index), performance.now());
    await bench.admin.create(RESOURCES.ArchiveNode, archiveNode(index), bench.signal);
  });
  const createSeconds = secondsSince(start);
  await waitUntil("all nodes to be ready", () => ready.size >= NODES, {
    deadlineMs: DEADLINE_MS,
    signal: bench.signal,
  });
  const seconds = secondsSince(start);
  const busy = await processorSeconds();
  const waits = [...created].map(([name, at]) => ((ready.get(name) ?? Number.NaN) - at) / 1_000);
  const counts = await bench.audit.counts();
  const everyone = total(counts, (one) => isWrite(one) && one.namespace !== RAW_NAMESPACE);
  show(
    ["all Ready in s", "all clients' writes", "raw writes/s", "s at the raw rate", "s beyond it", "created in s"],
    [seconds, everyone, raw, everyone / raw, seconds - everyone / raw, createSeconds],
  );
  const reconciles = await operator.metric("controller_runtime_reconcile_total");
  show(
    ["Ready p5 s", "p50 s", "p95 s", "p99 s", "reconciles", "operator's writes per node", "reads per node"],
    [
      ...[0.05, 0.5, 0.95, 0.99].map((p) => percentile(waits, p)),
      reconciles,
      total(counts, (one) => ours(one) && isWrite(one)) / NODES,
      total(counts, (one) => ours(one) && isRead(one)) / NODES,
    ],
  );
  const names = [...busy.keys()].filter((name) => (busy.get(name) ?? 0) >= 0.1);
  show(
    names.map((name) => `${name} CPU s`),
    names.map((name) => (busy.get(name) ?? 0) - (busyBefore.get(name) ?? 0)),
  );
  showOwnRequests(counts, NODES);
  showWriters(counts);
  await showUse(operator);
  return seconds;
}

/** Creates one object of each other kind for some archives. Measures until all are ready. */
async function showRelated(bench: Bench, operator: OperatorProcess): Promise<void> {
  const { admin, audit, signal } = bench;
  const kinds = relatedObjects(0).map(({ kind }) => kind as KnownKind);
  const ready = kinds.map((kind) =>
    watchUntil<KubeObject & Pick<ArchiveNode, "status">>(bench, { kind, namespace: NAMESPACE }, isReady),
  );
  await quiet(bench);
  const before = await audit.counts();
  const cpuBefore = await operator.metric("process_cpu_seconds_total");
  const start = performance.now();
  await inParallel(RELATED, async (index) => {
    const target = { resource: RESOURCES.ArchiveNode, key: { namespace: NAMESPACE, name: nodeName(index) } };
    await admin.patch(target, { spec: ALLOWANCES }, { ...MERGE_PATCH, fieldManager: "bench" }, signal);
    for (const object of relatedObjects(index)) await admin.create(resourceOf(object.kind), object, signal);
  });
  const areReady = () => ready.every(({ size }) => size >= RELATED);
  await waitUntil("all objects to be ready", areReady, { deadlineMs: DEADLINE_MS, signal });
  const seconds = secondsSince(start);
  await quiet(bench);
  const cpu = (await operator.metric("process_cpu_seconds_total")) - cpuBefore;
  const requests = await requestsSince(bench, before);
  show(
    ["objects of other kinds", "all Ready in s", "operator CPU s", "operator's writes per node", "reads per node"],
    [kinds.length * RELATED, seconds, cpu, total(requests, isWrite) / RELATED, total(requests, isRead) / RELATED],
  );
  showOwnRequests(requests, RELATED);
}

function showOwnRequests(counts: readonly RequestCount[], nodes: number): void {
  const own = grouped(counts, (one) =>
    ours(one) && (isWrite(one) || isRead(one)) ? `${one.verb} ${one.resource}` : undefined,
  );
  const rows = own.filter(([, count]) => count > 0).map(([name, count]) => [name, count / nodes]);
  console.log(table(["the operator's requests", "per node"], rows), "\n");
}

function showWriters(counts: readonly RequestCount[]): void {
  const users = grouped(counts, (one) => (isWrite(one) && one.namespace !== RAW_NAMESPACE ? one.user : undefined));
  console.log(
    table(
      ["writes of", "per node"],
      users.map(([name, count]) => [name, count / NODES]),
    ),
    "\n",
  );
}
