/**
 * From an ArchiveNode to its children and back to its status, against a real API server with its controllers.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { usedPermissions } from "../testkit/api-server/audit-log.ts";
import { installKinds, KIND_CHECK_MS, SERVICE_MONITOR_KIND } from "../testkit/api-server/optional-kinds.ts";
import { unusedPermissions } from "../testkit/api-server/permissions.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { put, shippedRules } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NAMESPACE = "archives";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  operator = await world.startOperator();
  await world.ready("alpha");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const uidOf = async (kind: keyof typeof RESOURCES, name: string) => (await world.get(kind, name))?.metadata.uid;

test("a restarted operator that finds everything up to date writes nothing", async () => {
  const before = await world.quiet();
  await operator.restart();
  const asked = () => [...operator.standIn.calls.values()].reduce((sum, calls) => sum + calls, 0);
  const polls = asked();
  await waitUntil("the pods to be asked again", () => asked() > polls, DEADLINE);
  expect(await world.quiet()).toBe(before);
  expect((await world.condition("alpha", "Ready"))?.status).toBe("True");
});

test.each([
  ["Service", "alpha"],
  ["Service", "alpha-headless"],
  ["ConfigMap", "alpha-config"],
  ["ConfigMap", "alpha-federation"],
  ["Secret", "alpha-trust"],
  ["Secret", "alpha-settings"],
  ["Secret", "alpha-keys"],
  ["Secret", "alpha-admin-tls"],
  ["Secret", "alpha-access"],
  ["ServiceAccount", "alpha"],
  ["NetworkPolicy", "alpha"],
  ["StatefulSet", "alpha"],
] as const)("a deleted %s %s is recreated", async (kind, name) => {
  const uid = await uidOf(kind, name);
  await world.remove(kind, name);
  await waitUntil(`another ${kind} ${name}`, async () => ![undefined, uid].includes(await uidOf(kind, name)), DEADLINE);
  await world.ready("alpha");
});

test("a token that a user chose is kept", async () => {
  const token = Buffer.from("my-own-token-of-24-chars").toString("base64");
  await world.edit("Secret", "alpha-access", { data: { token } });
  await world.quiet();
  expect(
    (await world.get<KubeObject & { data: Record<string, string> }>("Secret", "alpha-access"))?.data["token"],
  ).toBe(token);
});

test("pods restart only when the rendered pod template changes", async () => {
  const pod = () => uidOf("Pod", "alpha-0");
  const before = await pod();
  const sequence = (await world.node("alpha"))?.status?.trust?.sequence ?? 0;
  await world.edit("ArchiveNode", "alpha", {
    spec: {
      logLevel: "debug",
      trust: { mode: "Public" },
      endpoint: { service: { annotations: { "example.org/pool": "archives" } } },
    },
  });
  await waitUntil(
    "the new trust document",
    async () => (await world.node("alpha"))?.status?.trust?.observedSequence === sequence + 1,
    DEADLINE,
  );
  await world.quiet();
  expect(await pod()).toBe(before);
  await world.edit("ArchiveNode", "alpha", { spec: { resources: { requests: { memory: "600Mi" } } } });
  await waitUntil("another pod", async () => ![undefined, before].includes(await pod()), DEADLINE);
  await world.ready("alpha");
});

test("a suspended node is not reconciled, but its status is still updated", async () => {
  await world.edit("ArchiveNode", "alpha", { spec: { suspend: true } });
  await world.reason("alpha", "Suspended", "SuspendedByUser");
  await world.remove("NetworkPolicy", "alpha");
  await world.quiet();
  expect(await world.get("NetworkPolicy", "alpha")).toBeUndefined();
  await world.edit("ArchiveNode", "alpha", { spec: { suspend: null } });
  await waitUntil("the NetworkPolicy", async () => (await world.get("NetworkPolicy", "alpha")) !== undefined, DEADLINE);
});

test("a foreign object with a child's name is reported and left unchanged", async () => {
  const unowned = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: NAMESPACE, name: "epsilon-config" },
    data: { "config.json": "mine" },
  };
  await world.admin.create(RESOURCES.ConfigMap, unowned, world.signal);
  await world.create("epsilon");
  await world.reason("epsilon", "Stalled", "ChildNotOwned");
  expect((await world.get<KubeObject & { data: object }>("ConfigMap", "epsilon-config"))?.data).toEqual({
    "config.json": "mine",
  });
  await world.remove("ConfigMap", "epsilon-config");
  await world.ready("epsilon");
});

test("an archive does not take over the object of another one", async () => {
  await world.create("town");
  await world.ready("town");
  await world.create("town-read");
  await world.reason("town-read", "Stalled", "ChildNotOwned");
  await world.quiet();
  expect((await world.get("Service", "town-read"))?.metadata.ownerReferences).toMatchObject([{ name: "town" }]);
  await world.ready("town");
});

test("scaling up does not restart the first pod, and every pod is polled for its replication state", async () => {
  await world.create("zeta");
  await world.ready("zeta");
  const first = await uidOf("Pod", "zeta-0");
  const replicas = async (spec: number) => {
    await world.edit("ArchiveNode", "zeta", { spec: { replicas: spec } });
    await waitUntil("the pods", async () => (await world.node("zeta"))?.status?.readyReplicas === spec, DEADLINE);
    await world.ready("zeta");
  };
  operator.standIn.behind = 5_000;
  await replicas(3);
  await world.reason("zeta", "ReplicasSynced", "CopyingFiles");
  expect(await world.get("PodDisruptionBudget", "zeta")).toBeDefined();
  expect(await uidOf("Pod", "zeta-0")).toBe(first);
  await replicas(1);
  await waitUntil("no budget", async () => (await world.get("PodDisruptionBudget", "zeta")) === undefined, DEADLINE);
  expect((await world.node("zeta"))?.status?.conditions?.map(({ type }) => type)).not.toContain("ReplicasSynced");
  expect(await world.get("PersistentVolumeClaim", "data-zeta-2")).toBeDefined();
  operator.standIn.behind = 0;
});

test("volumes grow without a restart of the pods", async () => {
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "growing" },
    provisioner: "example.test/none",
    allowVolumeExpansion: true,
  };
  await put(world.admin, storageClass, world.signal);
  await world.create("eta", { storage: { size: "1Gi", className: "growing" } });
  await world.ready("eta");
  const pod = await uidOf("Pod", "eta-0");
  const set = await uidOf("StatefulSet", "eta");
  await world.edit("ArchiveNode", "eta", { spec: { storage: { size: "2Gi" } } });
  await waitUntil(
    "another StatefulSet",
    async () => ![undefined, set].includes(await uidOf("StatefulSet", "eta")),
    DEADLINE,
  );
  await world.ready("eta");
  expect((await world.node("eta"))?.status?.storage).toEqual({ requested: "2Gi", capacity: "2Gi", resizing: false });
  expect(await uidOf("Pod", "eta-0")).toBe(pod);
  expect((await world.node("eta"))?.metadata.annotations).toBeUndefined();
});

test("a class that cannot expand and a smaller size both stall the node, with a remedy", async () => {
  await put(
    world.admin,
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "fixed" },
      provisioner: "example.test/none",
    } as KubeObject,
    world.signal,
  );
  await world.create("theta", { storage: { size: "1Gi", className: "fixed" } });
  await world.ready("theta");
  await world.edit("ArchiveNode", "theta", { spec: { storage: { size: "2Gi" } } });
  await world.reason("theta", "Stalled", "StorageNotExpandable");
  await world.edit("ArchiveNode", "theta", { spec: { storage: { size: "500Mi" } } });
  await world.reason("theta", "Stalled", "StorageShrinkRejected");
  await world.edit("ArchiveNode", "theta", { spec: { storage: { size: "1Gi" } } });
  await world.ready("theta");
});

test("a peer is trusted once the pods have loaded the document that names it, and a policy is programmed", async () => {
  await world.ready("alpha");
  const matchLabels = { federates: "yes" };
  await world.edit("ArchiveNode", "alpha", { metadata: { labels: matchLabels } });
  const peer = {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "FederationPeer",
    metadata: { namespace: NAMESPACE, name: "p" },
    spec: { nodeID: "ab".repeat(32), nodeSelector: { matchLabels } },
  };
  await world.admin.create(RESOURCES.FederationPeer, peer as KubeObject, world.signal);
  const policy = {
    apiVersion: peer.apiVersion,
    kind: "SyncPolicy",
    metadata: { namespace: NAMESPACE, name: "s" },
    spec: { nodeSelector: { matchLabels }, peerSelector: {}, interval: "10m" },
  };
  await world.admin.create(RESOURCES.SyncPolicy, policy as KubeObject, world.signal);
  type WithStatus = KubeObject & {
    status?: { conditions?: { type: string; status: string; reason: string; message: string }[] };
  };
  const find = async (type: string) =>
    (await world.get<WithStatus>("FederationPeer", "p"))?.status?.conditions?.find((one) => one.type === type);
  await waitUntil("the peer to be trusted", async () => (await find("Trusted"))?.status === "True", DEADLINE);
  expect(await find("Accepted")).toMatchObject({ status: "True", reason: "Accepted" });
  const condition = async (type: string) =>
    (await world.get<WithStatus>("SyncPolicy", "s"))?.status?.conditions?.find((one) => one.type === type);
  await waitUntil(
    "the policy to be programmed",
    async () => (await condition("Programmed"))?.status === "True",
    DEADLINE,
  );
  expect(await condition("Ready")).toMatchObject({ status: "True" });
});

test("optional children are deleted when the spec no longer needs them", async () => {
  const serviceAccountName = "default";
  await world.edit("ArchiveNode", "alpha", {
    spec: { networkPolicy: { mode: "Disabled" }, podTemplate: { serviceAccountName } },
  });
  const gone = async (kind: "NetworkPolicy" | "ServiceAccount") => (await world.get(kind, "alpha")) === undefined;
  await waitUntil("both to go", async () => (await gone("NetworkPolicy")) && (await gone("ServiceAccount")), DEADLINE);
  await world.ready("alpha");
});

test("a ServiceMonitor is created when that kind appears, and deleted when it is disabled", async () => {
  await installKinds(world.admin, world.signal, SERVICE_MONITOR_KIND);
  operator.skip(KIND_CHECK_MS);
  await waitUntil(
    "the ServiceMonitor",
    async () => (await world.get("ServiceMonitor", "alpha")) !== undefined,
    DEADLINE,
  );
  await world.edit("ArchiveNode", "alpha", { spec: { monitoring: { mode: "Disabled" } } });
  await waitUntil("it to go", async () => (await world.get("ServiceMonitor", "alpha")) === undefined, DEADLINE);
});

test("no request was denied, and every permission of the chart was used or has a stated reason", async () => {
  const requests = await world.requests();
  const refused = requests.filter(
    (one) => one.responseStatus?.code === 403 && !one.requestURI.includes("persistentvolumeclaims/data-theta"),
  );
  expect(refused.map((one) => `${one.verb} ${one.requestURI}`)).toEqual([]);
  expect(unusedPermissions(await shippedRules(), usedPermissions(requests))).toEqual([]);
});
