/**
 * The order in which pods are replaced, with Kubernetes' StatefulSet controller. The tests build on each other.
 *
 * @module-tag system
 * @module-tag archive
 */
import { ANNOTATIONS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const NAMESPACE = freshName("order");
const AT_REST = { type: "RollingUpdate", rollingUpdate: { partition: 0 } };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

type Stored = KubeObject & { readonly spec: Record<string, unknown>; readonly status: Record<string, unknown> };

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator();
  operator.standIn.missingImages.add("example.test/archive-node:0.1.9");
  await world.create("mill", { replicas: 2 });
  await world.ready("mill");
  await world.edit("ArchiveNode", "mill", { metadata: { annotations: { [ANNOTATIONS.promote]: "mill-1@0" } } });
  await waitUntil("the promotion", async () => (await primary()) === "mill-1", WAIT);
  await world.ready("mill");
});
afterAll(() => cleanUp.disposeAsync());

const primary = async () => (await world.node("mill"))?.status?.primary?.pod;
const uidOf = async (pod: string) => (await world.get("Pod", pod))?.metadata.uid;
const edit = (spec: object, name = "mill") => world.edit("ArchiveNode", name, { spec });
const change = (value: string) => ({ podTemplate: { metadata: { annotations: { "example.org/change": value } } } });
const another = (pod: string, than: string | undefined) =>
  waitUntil(`another pod ${pod}`, async () => ![undefined, than].includes(await uidOf(pod)), WAIT);
const says = (type: "Ready" | "Reconciling", text: string) =>
  expect.poll(async () => (await world.condition("mill", type))?.message, { timeout: WAIT.deadlineMs }).toContain(text);

const strategyOf = async (name = "mill") => (await world.get<Stored>("StatefulSet", name))?.spec["updateStrategy"];

function restart(at: string) {
  const annotations = { "kubectl.kubernetes.io/restartedAt": at };
  return world.edit("StatefulSet", "mill", { spec: { template: { metadata: { annotations } } } });
}

async function atRest(name = "mill"): Promise<void> {
  await world.quiet();
  const state = async () => {
    const { spec, status } = (await world.get<Stored>("StatefulSet", name)) ?? {};
    return { strategy: spec?.["updateStrategy"], isDone: status?.["currentRevision"] === status?.["updateRevision"] };
  };
  await expect.poll(state, { timeout: WAIT.deadlineMs }).toMatchObject({ strategy: AT_REST, isDone: true });
  await world.ready(name);
}

/** @returns the pods that the operator deleted during the work, in order */
async function deletedDuring(work: () => Promise<void>): Promise<readonly string[]> {
  const before = await world.quiet();
  await work();
  const writes = (await world.writes()).slice(before);
  const deletions = writes.filter(({ verb, objectRef }) => verb === "delete" && objectRef?.resource === "pods");
  return [...new Set(deletions.map(({ objectRef }) => objectRef?.name ?? ""))];
}

async function bind(name: string): Promise<void> {
  const body = { apiVersion: "v1", kind: "Binding", metadata: { name }, target: { name: `machine-of-${name}` } };
  const path = `/api/v1/namespaces/${NAMESPACE}/pods/${name}/binding`;
  await world.admin.request({ method: "POST", path, body }, world.signal);
}

/** Deletes a pod on a machine that no longer responds, so that it stays. */
async function strand(pod: string): Promise<void> {
  await bind(pod);
  operator.standIn.unreachable.add(`${NAMESPACE}/${pod}`);
  await world.remove("Pod", pod);
}

test("a wrong image stops at the replica although the primary has the higher number, and a revert heals it", async () => {
  await atRest();
  const before = await uidOf("mill-1");
  await edit({ version: "0.1.9" });
  await says("Ready", "pod mill-0 fails with the new spec; pod mill-1 keeps the previous one");
  await operator.restart();
  await edit({ version: null });
  await atRest();
  expect(await uidOf("mill-1")).toBe(before);
});

test("a change replaces the primary last, after a switchover, and then nothing is written", async () => {
  await bind("mill-1");
  operator.standIn.lingering.add(`${NAMESPACE}/mill-1`);
  const deleted = await deletedDuring(async () => {
    await edit(change("first"));
    await world.reason("mill", "Promoted", "Switchover");
    operator.standIn.lingering.clear();
    await atRest();
  });
  expect(deleted).toEqual(["mill-0", "mill-1"]);
  expect(await primary()).toBe("mill-0");
  const writes = await world.quiet();
  await world.nudge("mill");
  expect(await world.quiet()).toBe(writes);
});

test("Kubernetes carries out kubectl rollout restart, also across a restart of the operator", async () => {
  const before = await uidOf("mill-0");
  await strand("mill-1");
  const deleted = await deletedDuring(async () => {
    await restart("2026-11-24T00:00:00Z");
    await operator.restart();
    await world.quiet();
    expect(await strategyOf()).toEqual(AT_REST);
    operator.standIn.unreachable.clear();
    await another("mill-0", before);
    await atRest();
  });
  expect(deleted).toEqual([]);
});

test("the operator takes a restart over when the spec changes", async () => {
  await strand("mill-1");
  const deleted = await deletedDuring(async () => {
    await restart("2026-11-25T00:00:00Z");
    await edit(change("during a restart"));
    await expect.poll(() => strategyOf(), { timeout: WAIT.deadlineMs }).toEqual({ type: "OnDelete" });
    operator.standIn.unreachable.clear();
    await atRest();
  });
  expect(deleted).toEqual(["mill-0"]);
});

test("the operator finishes a restart that a partition has held back", async () => {
  const template = { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "2026-11-26T00:00:00Z" } } };
  const spec = { template, updateStrategy: { rollingUpdate: { partition: 2 } } };
  const deleted = await deletedDuring(async () => {
    await world.edit("StatefulSet", "mill", { spec });
    await atRest();
  });
  expect(deleted).toEqual(["mill-1", "mill-0"]);
});

test("the only running pod waits for one on a dead machine, until a person deletes it", async () => {
  const before = await uidOf("mill-0");
  await strand("mill-1");
  await edit(change("stranded"));
  await says("Reconciling", "waits until pod mill-1 is ready, and then replaces pod mill-0");
  await world.quiet();
  expect(await uidOf("mill-0")).toBe(before);
  await world.remove("Pod", "mill-0");
  await another("mill-0", before);
  expect((await world.get("Pod", "mill-0"))?.metadata.annotations).toMatchObject({ "example.org/change": "stranded" });
  operator.standIn.unreachable.clear();
  await atRest();
});

test("a rollout waits for minReadySeconds, stops while the archive is suspended, and includes added pods", async () => {
  const before = await uidOf("mill-0");
  await edit({ ...change("slow"), updateStrategy: { minReadySeconds: 0 }, suspend: true });
  const replica = await uidOf("mill-1");
  await world.until("mill", "Suspended", "True");
  await edit({ suspend: null, updateStrategy: { minReadySeconds: 3_600 } });
  await says("Reconciling", "until pod mill-0 has been ready for spec.updateStrategy.minReadySeconds");
  await edit({ suspend: true, updateStrategy: null });
  await world.until("mill", "Suspended", "True");
  await world.quiet();
  expect([await uidOf("mill-0"), await uidOf("mill-1")]).toEqual([before, replica]);
  const deleted = await deletedDuring(async () => {
    await edit({ suspend: null, replicas: 3 });
    await another("mill-0", before);
    await atRest();
  });
  expect(deleted).toEqual(["mill-1", "mill-0"]);
});

test("a second pod that comes with a wrong image leaves the first one running", async () => {
  await world.create("pond", {});
  await world.ready("pond");
  await world.quiet();
  const before = await uidOf("pond-0");
  await edit({ replicas: 2, version: "0.1.9" }, "pond");
  const message = async () => (await world.condition("pond", "Reconciling"))?.message;
  await expect.poll(message, { timeout: WAIT.deadlineMs }).toContain("pod pond-1 fails with the new spec");
  expect([await uidOf("pond-0"), await strategyOf("pond")]).toEqual([before, { type: "OnDelete" }]);
});

test("scaling alone does not change the strategy", async () => {
  await edit({ version: null }, "pond");
  await atRest("pond");
  const generation = async () => (await world.get("StatefulSet", "pond"))?.metadata.generation ?? 0;
  const before = await generation();
  await edit({ replicas: 3 }, "pond");
  await another("pond-2", undefined);
  await atRest("pond");
  expect(await generation()).toBe(before + 1);
});

test("with the user's OnDelete, the status names the pod to delete", async () => {
  const deleted = await deletedDuring(async () => {
    await edit({ ...change("by hand"), updateStrategy: { type: "OnDelete" } });
    await says("Reconciling", "the rollout waits for you: kubectl delete pod mill-2");
  });
  expect(deleted).toEqual([]);
});
