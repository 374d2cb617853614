/**
 * Faults around the operator: revoked permissions, modified children, a deleted namespace.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NAMESPACES } from "../testkit/api-server/kube-connection.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { grantPermissions, shippedRules } from "../testkit/operator/operator-installation.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** Another namespace, to be deleted. */
let doomed: ArchiveNamespace;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("faults"), ...DEADLINE }));
  doomed = await world.beside(freshName("doomed"));
  await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const STOMPED = { labels: { "app.kubernetes.io/managed-by": "vandal" } };

test("an overwritten label is restored", async () => {
  await world.ready("alpha");
  const before = (await world.get("Service", "alpha"))?.metadata;
  await world.edit("Service", "alpha", { metadata: STOMPED });
  const isRepaired = async () =>
    JSON.stringify((await world.get("Service", "alpha"))?.metadata.labels) === JSON.stringify(before?.labels);
  await waitUntil("the label to be repaired", isRepaired, DEADLINE);
});

test("a removed owner reference is restored", async () => {
  await world.ready("omega");
  await world.edit("Service", "omega", { metadata: { ownerReferences: null } });
  const isOwnedAgain = async () => (await world.get("Service", "omega"))?.metadata.ownerReferences?.length === 1;
  await waitUntil("the owner reference to come back", isOwnedAgain, DEADLINE);
});

test("an object that lost its owner and its labels is treated as foreign, and is reported", async () => {
  await world.ready("theta");
  await world.edit("Service", "theta", { metadata: { ...STOMPED, ownerReferences: null } });
  const reported = await world.until("theta", "Stalled", "True");
  expect(reported).toMatchObject({ reason: "ChildNotOwned" });
  expect(reported.message).toContain("Service theta");
});

test("an emptied Secret with certificates is filled again, with the same identity", async () => {
  await world.ready("beta");
  const nodeID = (await world.node("beta"))?.status?.nodeID;
  await world.edit("Secret", "beta-admin-tls", { data: null });
  const data = async () => (await world.get<KubeObject & { data?: object }>("Secret", "beta-admin-tls"))?.data ?? {};
  await waitUntil("the Secret to be filled", async () => Object.keys(await data()).length > 0, DEADLINE);
  await world.ready("beta");
  expect((await world.node("beta"))?.status?.nodeID).toBe(nodeID);
});

test("the last edit wins when edits are faster than reconciles", async () => {
  await world.ready("gamma");
  for (let seconds = 1; seconds <= 20; seconds++) {
    await world.edit("ArchiveNode", "gamma", { spec: { updateStrategy: { minReadySeconds: seconds } } });
  }
  const settled = async () => {
    const node = await world.node("gamma");
    const stateful = await world.get<KubeObject & { spec: { minReadySeconds?: number } }>("StatefulSet", "gamma");
    return stateful?.spec.minReadySeconds === 20 && node?.status?.observedGeneration === node?.metadata.generation;
  };
  await waitUntil("the last edit to arrive and to be reported", settled, DEADLINE);
});

test("a revoked permission is reported, and reconciliation resumes when it is granted again", async () => {
  const rules = await shippedRules();
  const reading = rules.map((rule) => ({
    ...rule,
    verbs: rule.resources.includes("services") ? ["get", "list", "watch"] : rule.verbs,
  }));
  await grantPermissions(world.admin, reading, world.signal, world.installation);
  await world.create("delta");
  const stalled = await world.until("delta", "Stalled", "True");
  expect(stalled.reason).toBe("Forbidden");
  expect(stalled.message).toMatch(/cannot patch resource "services".*grant what it names/);
  await grantPermissions(world.admin, rules, world.signal, world.installation);
  await world.nudge("delta"); // permissions change without an event
  await world.ready("delta");
});

test("a namespace with a ready node can be deleted", async () => {
  await doomed.ready("epsilon");
  const { admin, signal } = world;
  const key = { namespace: "", name: doomed.namespace };
  const uid = (await admin.get(NAMESPACES, key, signal))?.metadata.uid ?? "";
  await admin.delete({ resource: NAMESPACES, key }, { uid }, signal);
  const gone = async () => (await admin.get(NAMESPACES, key, signal)) === undefined;
  await waitUntil("the namespace to be gone", gone, DEADLINE);
});
