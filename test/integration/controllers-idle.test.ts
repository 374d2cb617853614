/**
 * Steady state costs nothing: an operator whose nodes are all up to date writes nothing, neither while time passes nor
 * after a restart, and then reads each kind at most twice. Its metrics say what it sees.
 *
 * @module-tag full
 */
import { readdir, readFile } from "node:fs/promises";
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { type AuditedRequest, writesOf } from "../testkit/api-server/audit-log.ts";
import { createSkippingClock } from "../testkit/clocks/skipping-clock.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../testkit/nodes/node-config.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
const IDLE_NODES = FULL ? 50 : 10;
const NODES = FULL ? 500 : 20;
const RESYNC_MS = 2_000;
const DEFAULT_RESYNC_MS = 1_800_000;
const RESYNCS = 10;
/** A ready pod is polled once a minute. */
const IDLE_MS = 120_000;
/** What the operator's clock skips at a time. */
const STEP_MS = 10_000;
/** Workers start before the CA has been read, and reconcile their first keys a second time. */
const WORKERS = 8;
const WAIT = { deadlineMs: 170_000 };
const CHART_FILES = new URL("../../charts/archive-operator/", import.meta.url);
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "many", deadlineMs: WAIT.deadlineMs }));
  const config = { resyncMs: RESYNC_MS, workers: WORKERS };
  // With hundreds of nodes, requests would miss the deadlines of a clock that goes faster.
  operator = await world.startOperator({ config, ...(FULL && { clock: createSkippingClock() }) });
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

/** Creates nodes until there are so many, and waits until all are ready. */
async function readyNodes(count: number): Promise<void> {
  const namespace = { namespace: world.namespace };
  const list = async () =>
    (await world.admin.list<ArchiveNode & KubeObject>(RESOURCES.ArchiveNode, namespace, world.signal)).items;
  for (let index = (await list()).length; index < count; index++) await world.create(`node-${index}`);
  const isReady = (node: ArchiveNode) =>
    node.status?.conditions?.some((one) => one.type === "Ready" && one.status === "True") === true;
  await waitUntil("all nodes to be ready", async () => (await list()).filter(isReady).length === count, WAIT);
}

const metrics = async () => (await fetch(`http://127.0.0.1:${operator.healthPort()}/metrics`)).text();
const sample = async (name: string) =>
  Number(
    (await metrics())
      .split("\n")
      .find((line) => line.startsWith(`${name} `))
      ?.slice(name.length + 1),
  );

/** Complete reads of a collection: lists, and watches that begin with all of it. Probing for a missing kind reads nothing. */
function listsByResource(requests: readonly AuditedRequest[]): ReadonlyMap<string, number> {
  const lists = new Map<string, number>();
  for (const { verb, requestURI, objectRef, responseStatus } of requests) {
    if (responseStatus?.code === 404) continue;
    if (verb !== "list" && !(verb === "watch" && requestURI.includes("sendInitialEvents=true"))) continue;
    const resource = `${objectRef?.apiGroup ?? ""}/${objectRef?.resource}`;
    lists.set(resource, (lists.get(resource) ?? 0) + 1);
  }
  return lists;
}

/** Reconciles of ArchiveNodes by this process, by its own count. */
async function reconciles(): Promise<number> {
  const counts = (await metrics()).matchAll(
    /^controller_runtime_reconcile_total\{controller="archive-node",[^}]*\} (\d+)/gm,
  );
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

test(`no write for ${IDLE_NODES} ready nodes while ${RESYNCS} resyncs pass`, {
  timeout: 3 * WAIT.deadlineMs,
}, async () => {
  await readyNodes(IDLE_NODES);
  const writes = await world.quiet();
  const start = await reconciles();
  while ((await reconciles()) - start < RESYNCS * IDLE_NODES) {
    operator.skip(RESYNC_MS);
    await operator.idle();
  }
  expect((await world.writes()).slice(writes)).toEqual([]);
});

/** The full run waits for two minutes. Otherwise they pass on the operator's clock alone. */
async function pass(durationMs: number): Promise<void> {
  const startMs = performance.now();
  if (FULL) await waitUntil("the time to pass", () => performance.now() - startMs >= durationMs, WAIT);
  for (let skippedMs = 0; !FULL && skippedMs < durationMs; skippedMs += STEP_MS) {
    operator.skip(STEP_MS);
    await operator.idle();
  }
}

test(`no write for ${IDLE_NODES} ready nodes in ${IDLE_MS / 1_000} s, in which every pod is polled`, async () => {
  const writes = (await world.writes()).length;
  const before = new Map(operator.standIn.statusCalls);
  await pass(IDLE_MS);
  const asked = [...operator.standIn.statusCalls].filter(([pod, calls]) => calls > (before.get(pod) ?? 0));
  expect(asked).toHaveLength(IDLE_NODES); // it is idle, not dead
  expect((await world.writes()).slice(writes)).toEqual([]);
});

test(`${NODES} nodes become ready`, { timeout: 2 * WAIT.deadlineMs }, async () => {
  // With hundreds of nodes, the short period would refill the queue before it is empty.
  await operator.restart({ resyncMs: DEFAULT_RESYNC_MS });
  await readyNodes(NODES);
});

test("a restart with all nodes up to date: no write, at most two lists of a kind, each Secret read once", async () => {
  await world.quiet();
  const before = (await world.requests()).length;
  await operator.restart();
  const allReady = async () =>
    (await reconciles()) >= NODES &&
    (await sample('archivestream_condition{kind="ArchiveNode",type="Ready",status="True"}')) === NODES;
  await waitUntil("every node to be looked at again, and to be ready", allReady, WAIT);
  await world.quiet();
  const requests = (await world.requests()).slice(before);
  expect(writesOf(requests).map(({ verb, requestURI }) => `${verb} ${requestURI}`)).toEqual([]);
  const lists = listsByResource(requests);
  expect(lists.size).toBeGreaterThanOrEqual(12);
  expect([...lists].filter(([, count]) => count > 2)).toEqual([]);
  const reads = requests.filter(({ verb }) => verb === "get");
  const perChild = new Map<string, number>();
  for (const { requestURI } of reads) {
    const child = requestURI.replace(/node-\d+/, "node-N");
    perChild.set(child, (perChild.get(child) ?? 0) + 1);
  }
  expect([...perChild].filter(([, count]) => count > NODES + WORKERS)).toEqual([]);
});

test("its metrics count what the cluster holds", async () => {
  const text = await metrics();
  for (const line of [
    `archivestream_condition{kind="ArchiveNode",type="Ready",status="True"} ${NODES}`,
    'archivestream_condition{kind="ArchiveNode",type="Stalled",status="True"} 0',
    `archivestream_cache_objects{kind="ArchiveNode"} ${NODES}`,
    'archivestream_trust_sequence{node="many/node-0"} 1',
    'archivestream_trust_observed_sequence{node="many/node-0"} 1',
    'archivestream_hotloop_total{controller="archive-node"} 0',
  ])
    expect(text.split("\n")).toContain(line);
});

/** Every metric that dashboards and alerts of the chart name, by file. */
async function namedMetrics(): Promise<ReadonlyMap<string, readonly string[]>> {
  const named = new Map<string, readonly string[]>();
  for (const entry of await readdir(CHART_FILES, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = `${entry.parentPath}/${entry.name}`;
    const text = await readFile(path, "utf8");
    const pattern =
      /\b(?:archivestream|controller_runtime|workqueue|rest_client|leader_election|nodejs|process)_[a-z0-9_]+\b/g;
    const names = [...new Set(text.match(pattern) ?? [])];
    if (names.length > 0) named.set(path, names);
  }
  return named;
}

test("every metric that the chart's files name exists in a running operator or node", async () => {
  // Uses leader election, like an installed operator, but manages no nodes.
  const config = { leaderElection: true, className: "nobody" };
  await using idle = await world.startOperator({ config });
  const answer = (path: string) => fetch(`http://127.0.0.1:${idle.healthPort()}${path}`);
  await waitUntil("it to be ready", async () => (await answer("/readyz")).ok, WAIT);
  await using folder = await tempDir();
  // Bucket metrics exist only if a bucket is configured; it need not be reachable.
  await using configured = await configuredNode({
    dataDir: folder.path,
    backup: { destination: folder.path },
    objectStore: { endpoint: "http://127.0.0.1:9", bucket: "none" },
  });
  const args = ["--config", configured.configFile];
  await using node = await startArchiveNode({ dataDir: folder.path, metrics: true, args });
  const ofNode = await (await fetch(`${node.metricsUrl}/metrics`)).text();
  const text = `${await metrics()}${await (await answer("/metrics")).text()}${ofNode}`;
  // Some have no value before something happens, and are still described.
  const shown = new Set(text.split("\n").map((line) => /^(?:# TYPE )?([a-z0-9_]+)[{ ]/.exec(line)?.[1]));
  const named = await namedMetrics();
  expect(named.size).toBeGreaterThanOrEqual(2);
  const missing = [...named].flatMap(([path, names]) =>
    names.filter((name) => !shown.has(name)).map((name) => `${path}: ${name}`),
  );
  expect(missing).toEqual([]);
});
