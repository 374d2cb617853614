/**
 * Control plane outages: API server hung or killed, etcd killed, the operator killed between two writes.
 *
 * @module-tag full
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { LEASES, type Lease } from "@archivestream/kube-runtime/runtime/lease.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { untilQuiet } from "../testkit/operator/operator-idle.ts";
import { OPERATOR_NAMESPACE } from "../testkit/operator/operator-installation.ts";
import { startPodSimulator } from "../testkit/operator/running-operator.ts";
import { type SupervisedOperator, superviseOperator } from "../testkit/operator/supervised-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
/** The full run waits for this time. Otherwise the operator's clock skips what the operator would wait for. */
const OUTAGE_MS = FULL ? 60_000 : 0;
/** Time skipped on each poll; less than the interval between lease renewals. */
const STEP_MS = 1_000;
/** Below the renew deadline, with time left to renew on a busy machine. */
const STALL_MS = 4_000;
const WAIT = { deadlineMs: 120_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: SupervisedOperator;

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "outages", deadlineMs: WAIT.deadlineMs }));
  operator = cleanUp.use(await superviseOperator(world, cleanUp.use(await startPodSimulator(world.admin))));
  await world.ready("alpha", "beta");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const passed = (sinceMs: number, durationMs: number) => performance.now() - sinceMs >= durationMs;
const quiet = () => untilQuiet([operator], async () => (await world.writes()).length);
const lease = () =>
  world.admin.get<Lease>(LEASES, { namespace: OPERATOR_NAMESPACE, name: "archive-operator" }, world.signal);
const leads = async () =>
  (await operator.get("/metrics")).text.includes('leader_election_master_status{name="archive-operator"} 1');
/** Ready, leading, and the record in the cluster names the process that runs now. */
const leader = () =>
  waitUntil(
    "an operator that leads",
    async () => {
      const found = await lease();
      const { status } = await operator.get("/readyz");
      const leading = await leads();
      const isRunning = found?.spec?.holderIdentity?.startsWith(`operator-${operator.ends.length}_`);
      if (!leading && !FULL) operator.skip(STEP_MS); // it waits until its predecessor's lease expires
      return status === 200 && leading && isRunning ? found : undefined;
    },
    WAIT,
  );

/** Checks that drift is reverted and that a new node becomes ready. */
async function works(name: string): Promise<void> {
  await world.edit("Service", "alpha", { metadata: { labels: { "app.kubernetes.io/managed-by": "vandal" } } });
  await world.ready(name);
  const isRepaired = async () =>
    (await world.get("Service", "alpha"))?.metadata.labels?.["app.kubernetes.io/managed-by"] !== "vandal";
  await waitUntil("the label to be repaired", isRepaired, WAIT);
}

test("an API server that hangs for less than the renew deadline costs neither leadership nor a write", async () => {
  const before = await leader();
  const writes = await quiet();
  const sinceMs = performance.now();
  world.server.pause();
  await waitUntil("the stall to be over", () => passed(sinceMs, STALL_MS), WAIT);
  world.server.resume();
  const renewed = async () => (await lease())?.spec?.renewTime !== before.spec?.renewTime;
  await waitUntil("the lease to be renewed", renewed, WAIT);
  expect(operator.ends).toEqual([]);
  expect((await leader()).spec?.leaseTransitions).toBe(before.spec?.leaseTransitions);
  expect(await quiet()).toBe(writes);
});

test("a long API server outage makes the leader exit; its successor finds everything up to date and writes nothing", {
  timeout: 3 * WAIT.deadlineMs,
}, async () => {
  const writes = await quiet();
  const identities = [(await world.node("alpha"))?.status?.nodeID, (await world.node("beta"))?.status?.nodeID];
  const sinceMs = performance.now();
  await world.server.kill("kube-apiserver");
  let skippedMs = 0;
  const hasGivenUp = () => {
    if (operator.ends.length === 1) return true;
    if (!FULL) operator.skip(STEP_MS);
    skippedMs += FULL ? 0 : STEP_MS;
    return false;
  };
  await waitUntil("the leader to give up", hasGivenUp, WAIT);
  expect(operator.ends).toEqual([1]);
  // The leader uses the whole deadline; giving up at the first failed renewal would cause needless restarts.
  expect(performance.now() - sinceMs + skippedMs).toBeGreaterThan(5_000);
  const notReady = async () => (await operator.get("/readyz")).text;
  await waitUntil(
    "the next process to say what it lacks",
    async () => (await notReady()).includes("not listed yet"),
    WAIT,
  );
  expect((await operator.get("/healthz")).status).toBe(200);
  await waitUntil("the outage to be over", () => passed(sinceMs, OUTAGE_MS), WAIT);
  await world.server.startAgain("kube-apiserver", world.signal);
  await leader();
  expect(operator.ends).toEqual([1]); // a process that waits for the API server does not exit
  expect(await quiet()).toBe(writes);
  await world.ready("alpha", "beta");
  expect([(await world.node("alpha"))?.status?.nodeID, (await world.node("beta"))?.status?.nodeID]).toEqual(identities);
  await works("gamma");
});

test("a restart of etcd loses no object and causes no needless write", async () => {
  const writes = await quiet();
  await world.server.kill("etcd");
  const before = await failures();
  await waitUntil("the operator to notice", async () => (await failures()) > before, WAIT);
  await world.server.startAgain("etcd", world.signal);
  await leader();
  expect(await quiet()).toBe(writes);
  await works("delta");
});

/** Requests to the API server that the running process failed to complete. */
async function failures(): Promise<number> {
  const { text } = await operator.get("/metrics");
  const counts = text.matchAll(/^rest_client_requests_total\{code="(?:<error>|5\d\d)"[^}]*\} (\d+)/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

test("an operator killed between two writes leaves nothing incomplete: the next one creates each missing child once", async () => {
  const names = Array.from({ length: FULL ? 30 : 4 }, (_, index) => `killed-${index}`);
  const before = (await quiet()) + 8;
  const ended = operator.ends.length;
  for (const name of names) await world.create(name);
  await waitUntil("the operator to be in the middle", async () => (await world.writes()).length > before, WAIT);
  operator.kill();
  await waitUntil("it to be gone", () => operator.ends.length > ended, WAIT);
  expect(operator.ends.at(-1)).toBe("SIGKILL");
  const known = await Promise.all(
    names.map(async (name) => (await world.get("Secret", `${name}-identity`))?.metadata.uid),
  );
  await leader();
  await world.ready(...names);
  await quiet();
  const after = await Promise.all(
    names.map(async (name) => (await world.get("Secret", `${name}-identity`))?.metadata.uid),
  );
  expect(after.filter((uid, index) => known[index] !== undefined && known[index] !== uid)).toEqual([]);
  const made = (await world.writes())
    .filter((one) => one.responseStatus?.code === 201 && one.objectRef?.resource !== "events")
    .map(({ objectRef }) => `${objectRef?.resource}/${objectRef?.name}`)
    .filter((child) => child.includes("/killed-"));
  expect(made.length).toBeGreaterThan(8 * names.length);
  expect(made.filter((child, index) => made.indexOf(child) !== index)).toEqual([]);
  expect((await world.get<KubeObject>("StatefulSet", "killed-0"))?.metadata.generation).toBe(1);
});
