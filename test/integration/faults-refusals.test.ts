/**
 * Denied requests and broken objects: quotas, read permissions, finalizers, corrupt keys, volumes, 429.
 *
 * @module-tag system
 */

import type { KubeObject, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedRequest, startApiServerProxy } from "../testkit/api-server/api-server-proxy.ts";
import { proxiedKubeconfig } from "../testkit/api-server/proxied-kubeconfig.ts";
import { setQuota, untilAdmitted } from "../testkit/api-server/quota.ts";
import { createSkippingClock } from "../testkit/clocks/skipping-clock.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { grantPermissions, shippedRules } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };
/** The longest time between two tries. */
const QUOTA_RETRY_MS = 36_000;
const NAMESPACE = freshName("refusals");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, deadlineMs: WAIT.deadlineMs }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const VOLUMES: ResourceType = {
  group: "",
  version: "v1",
  kind: "PersistentVolume",
  plural: "persistentvolumes",
  namespaced: false,
};

/** Sets the quota, and waits until the API server enforces it. */
async function allow(hard: Readonly<Record<string, string>>): Promise<void> {
  const { used } = await setQuota(world.admin, { namespace: NAMESPACE, name: "tight", hard }, world.signal);
  const roomFor = (name: string) => Number(used[name] ?? 0) < Number(hard[name] ?? Infinity);
  for (const [kind, name] of [
    ["Service", "count/services"],
    ["Secret", "count/secrets"],
  ] as const)
    await untilAdmitted(world.admin, { kind, namespace: NAMESPACE, admitted: roomFor(name) }, world.signal);
}

test.each([
  ["children", { "count/services": "1" }, "count/services=1"],
  ["keys", { "count/secrets": "1", "count/services": "100" }, "count/secrets=1"],
])("a quota that refuses %s is reported, and the node recovers when it is raised", async (name, hard, named) => {
  await allow(hard);
  await world.create(name);
  const stalled = await world.until(name, "Stalled", "True");
  expect(stalled.reason).toBe("Forbidden");
  expect(stalled.message).toMatch(/exceeded quota: tight/);
  expect(stalled.message).toContain(named);
  expect(stalled.message).toMatch(/quota/i);
  await allow({ "count/services": "100", "count/secrets": "100" });
  operator.skip(QUOTA_RETRY_MS); // a quota change fires no event
  await world.ready(name);
});

test("denied writes are retried a few times at first, then back off while the quota stays", async () => {
  await allow({ "count/services": "0", "count/secrets": "100" });
  try {
    await world.create("patient");
    await world.until("patient", "Stalled", "True");
    await world.quiet(); // would time out if the operator kept retrying
    const refused = (await world.writes()).filter(
      ({ responseStatus, objectRef }) =>
        responseStatus?.code === 403 && objectRef?.name?.startsWith("patient") === true,
    );
    // Both Services, at each of the first events of its other children.
    expect(refused.length).toBeLessThanOrEqual(20);
  } finally {
    await allow({ "count/services": "100", "count/secrets": "100" });
  }
  await world.remove("ArchiveNode", "patient");
});

test("a child that a foreign finalizer holds causes no writes, and is recreated when it is gone", async () => {
  await world.ready("held");
  await world.edit("Service", "held", { metadata: { finalizers: ["example.test/hold"] } });
  const { uid } = (await world.get("Service", "held"))?.metadata ?? {};
  await world.remove("Service", "held");
  const before = await world.quiet();
  await world.nudge("held");
  expect(await world.quiet()).toBe(before);
  expect((await world.get("Service", "held"))?.metadata.uid).toBe(uid);
  await world.edit("Service", "held", { metadata: { finalizers: null } });
  const isAnother = async () => ![undefined, uid].includes((await world.get("Service", "held"))?.metadata.uid);
  await waitUntil("another Service", isAnother, WAIT);
  await world.ready("held");
});

test("service keys that were replaced by garbage are regenerated, for the same identity", async () => {
  await world.ready("garbled");
  const nodeID = (await world.node("garbled"))?.status?.nodeID;
  const garbage = Buffer.from("not a key").toString("base64");
  const data = { "service.key": garbage, "tls.key": garbage, "tls.crt": garbage, "delegation.json": garbage };
  const read = async () =>
    (await world.get<KubeObject & { data?: Record<string, string> }>("Secret", "garbled-keys"))?.data ?? {};
  const files = Object.keys(await read()).sort();
  await world.edit("Secret", "garbled-keys", { data });
  const isMended = async () => !Object.values(await read()).includes(garbage);
  await waitUntil("the keys to be made again", isMended, WAIT);
  expect(Object.keys(await read()).sort()).toEqual(expect.arrayContaining(files));
  await world.ready("garbled");
  expect((await world.node("garbled"))?.status?.nodeID).toBe(nodeID);
});

test("a terminating claim is reported while the pod uses it; the next pod has an empty volume and the same identity", async () => {
  await world.ready("emptied");
  const nodeID = (await world.node("emptied"))?.status?.nodeID;
  const claim = async () => (await world.get("PersistentVolumeClaim", "data-emptied-0"))?.metadata;
  const { uid } = (await claim()) ?? {};
  // As a scheduled pod would have it: the stand-in's pods have no machine, so their claims are not protected.
  await world.edit("PersistentVolumeClaim", "data-emptied-0", { metadata: { finalizers: ["example.test/in-use"] } });
  await world.remove("PersistentVolumeClaim", "data-emptied-0");
  expect((await world.until("emptied", "StorageReady", "False")).message).toContain("data-emptied-0");
  expect((await claim())?.uid).toBe(uid);
  await world.edit("PersistentVolumeClaim", "data-emptied-0", { metadata: { finalizers: null } });
  await world.remove("Pod", "emptied-0");
  await waitUntil("another claim", async () => ![undefined, uid].includes((await claim())?.uid), WAIT);
  await world.ready("emptied");
  expect((await world.node("emptied"))?.status?.nodeID).toBe(nodeID);
});

test("a claim whose volume is lost is reported as lost, with what to do", async () => {
  await world.ready("bereft");
  const claim = await world.get<KubeObject & { spec: { volumeName?: string } }>(
    "PersistentVolumeClaim",
    "data-bereft-0",
  );
  const key = { namespace: "", name: claim?.spec.volumeName ?? "" };
  const uid = (await world.admin.get(VOLUMES, key, world.signal))?.metadata.uid ?? "";
  operator.standIn.held.add(`${NAMESPACE}/data-bereft-0`); // or the stand-in would provision a new volume
  await world.admin.delete({ resource: VOLUMES, key }, { uid }, world.signal);
  const merge = { contentType: "application/merge-patch+json", fieldManager: "somebody" } as const;
  await world.admin.patch({ resource: VOLUMES, key }, { metadata: { finalizers: null } }, merge, world.signal);
  const storage = await world.until("bereft", "StorageReady", "False");
  expect(storage.reason).toBe("VolumeLost");
  expect(storage.message).toMatch(/data-bereft-0 lost its volume.*restore/);
});

test("a restarted operator that may not read a kind does nothing and reports it, then resumes when permission is granted", async () => {
  const rules = await shippedRules();
  const blind = rules.map((rule) => ({
    ...rule,
    verbs: rule.resources.includes("services")
      ? rule.verbs.filter((verb) => !["get", "list", "watch"].includes(verb))
      : rule.verbs,
  }));
  await grantPermissions(world.admin, blind, world.signal, world.installation);
  await operator.restart();
  const readyz = async () => {
    const answer = await fetch(`http://127.0.0.1:${operator.healthPort()}/readyz`);
    return { status: answer.status, text: await answer.text() };
  };
  const said = async () => (await readyz()).text.includes("services: not listed yet (forbidden)");
  await waitUntil("it to say what it may not read", said, WAIT);
  const before = (await world.writes()).length;
  await world.create("later");
  await grantPermissions(world.admin, rules, world.signal, world.installation);
  await waitUntil("it to be ready", async () => (await readyz()).status === 200, WAIT);
  // A Service that could not be seen was not treated as missing.
  const services = (await world.writes()).slice(before).filter(({ objectRef }) => objectRef?.resource === "services");
  expect(services.filter(({ objectRef }) => objectRef?.name?.startsWith("later") !== true)).toEqual([]);
  await world.ready("later");
});

test("neither an ArchiveNode nor its children have a finalizer by default, so nothing blocks a deletion", async () => {
  await world.ready("free");
  const children = await Promise.all(
    (["Service", "StatefulSet", "ServiceAccount", "NetworkPolicy", "ArchiveNode"] as const).map((kind) =>
      world.get(kind, "free"),
    ),
  );
  const secrets = await Promise.all(
    ["identity", "keys", "admin-tls", "access", "trust"].map((one) => world.get("Secret", `free-${one}`)),
  );
  const finalizers = [...children, ...secrets].map((object) => object?.metadata.finalizers ?? "none");
  expect(finalizers).toEqual(finalizers.map(() => "none"));
});

test("a storm of 429 responses: Retry-After is respected, and each child is created once", async () => {
  const MIN_STORM_MS = 3_000;
  await using proxy = await startApiServerProxy(world.server);
  const kubeconfigPath = await proxiedKubeconfig(world.server, proxy.url);
  const config = { kubeconfigPath, className: "stormy" };
  await using stormy = await world.startOperator({ config, clock: createSkippingClock() });
  const isReady = async () => (await fetch(`http://127.0.0.1:${stormy.healthPort()}/readyz`)).ok;
  await waitUntil("it to be ready", isReady, WAIT);
  const refused: string[] = [];
  let storming = true;
  const matches = ({ isWatch, method, path }: LoggedRequest) => {
    if (isWatch || !storming) return false;
    refused.push(`${method} ${path}`);
    return true;
  };
  const startMs = performance.now();
  proxy.addFault({ matches, fault: { kind: "answer", status: 429, retryAfterSeconds: 1 }, times: 10_000 });
  const names = ["storm-0", "storm-1", "storm-2"];
  const count = (all: readonly string[], wanted: string) => all.filter((one) => one === wanted).length;
  for (const name of names) await world.create(name, { className: "stormy" });
  await waitUntil("the storm to be over", () => performance.now() - startMs >= MIN_STORM_MS, WAIT);
  storming = false;
  const stormMs = performance.now() - startMs;
  // Each request is retried once a second; a client that ignored Retry-After would send it ten times at once.
  expect(refused.length).toBeGreaterThanOrEqual(names.length);
  const perRequest = [...new Set(refused)].map((one) => count(refused, one));
  expect(Math.max(...perRequest)).toBeLessThanOrEqual(2 + stormMs / 1_000);
  await world.ready(...names);
  const asked = proxy.writes.map(({ method, path }) => `${method} ${path}`);
  const services = [...new Set(asked.filter((one) => one.includes("/services/storm-")))];
  expect(services).toHaveLength(3 * names.length);
  expect(services.filter((one) => count(asked, one) - count(refused, one) !== 1)).toEqual([]);
});
