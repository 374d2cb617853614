/**
 * Creates many ArchiveNodes at once, with the operator as a process against a real API server and its controllers; the
 * kubelet and the node program are simulated. The reference, in the same run, is a client that makes the same writes
 * without computing anything. Then as many FederationPeers and SyncPolicies are created.
 */
import { loadavg } from "node:os";
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import type { OperatorProcess } from "../testkit/operator-process.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { grouped, isWrite, type RequestCount, total } from "./operator/audit.ts";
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
  QUIET_MS,
  quiet,
  show,
  showUse,
  watchUntil,
} from "./operator/measure.ts";
import { archiveNode, federationPeer, nodeName, syncPolicy } from "./operator/objects.ts";
import { processorSeconds } from "./operator/processes.ts";
import { percentile, table } from "./table.ts";

const NODES = Number(process.env["BENCH_OPERATOR_NODES"] ?? 1_000);

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const stop = new AbortController();
  const bench = await startBench(AbortSignal.any([stop.signal, AbortSignal.timeout(DEADLINE_MS)]), cleanUp);
  cleanUp.defer(() => stop.abort());
  const startOperator = await bundleOperator(bench);
  console.log(`${NODES} of each kind; load before: ${loadavg()[0]?.toFixed(1)}\n`);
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
  await using pods = await playPods(bench, NAMESPACE);
  await using operator = await startOperator(pods.adminPort);
  await showFederation(bench);
  await showUse(operator);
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
      total(counts, (one) => ours(one) && one.verb === "get") / NODES,
    ],
  );
  const names = [...busy.keys()].filter((name) => (busy.get(name) ?? 0) >= 0.1);
  show(
    names.map((name) => `${name} CPU s`),
    names.map((name) => (busy.get(name) ?? 0) - (busyBefore.get(name) ?? 0)),
  );
  showRequests(counts);
  await showUse(operator);
  return seconds;
}

/** As many peers and policies, each of one node; until each has a status. */
async function showFederation(bench: Bench): Promise<void> {
  await quiet(bench);
  const { admin, audit, signal } = bench;
  const before = await audit.counts();
  const start = performance.now();
  await inParallel(NODES, async (index) => {
    await admin.create(RESOURCES.FederationPeer, federationPeer(index), signal);
    await admin.create(RESOURCES.SyncPolicy, syncPolicy(index), signal);
  });
  await quiet(bench);
  const seconds = secondsSince(start) - QUIET_MS / 1_000;
  const writes = (counts: readonly RequestCount[]) => total(counts, (one) => ours(one) && isWrite(one));
  show(
    ["peers and policies", "until quiet in s", "operator's writes"],
    [2 * NODES, seconds, writes(await audit.counts()) - writes(before)],
  );
}

function showRequests(counts: readonly RequestCount[]): void {
  const own = grouped(counts, (one) =>
    ours(one) && (isWrite(one) || one.verb === "get") ? `${one.verb} ${one.resource}` : undefined,
  );
  console.log(
    table(
      ["the operator's requests", "per node"],
      own.map(([name, count]) => [name, count / NODES]),
    ),
    "\n",
  );
  const users = grouped(counts, (one) => (isWrite(one) && one.namespace !== RAW_NAMESPACE ? one.user : undefined));
  console.log(
    table(
      ["writes of", "per node"],
      users.map(([name, count]) => [name, count / NODES]),
    ),
    "\n",
  );
}
