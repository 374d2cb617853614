/**
 * Pods that others have replaced or that crash, while their StatefulSet changes, under the StatefulSet controller of
 * Kubernetes 1.35.0 to 1.35.3: it replaces no pod while one is unavailable.
 *
 * These releases turn the feature gate MaxUnavailableStatefulSet on by default, and 1.35.4 turns it off again. The code
 * behind the gate (`updateStatefulSetAfterInvariantEstablished` in pkg/controller/statefulset) decides the same way in
 * 1.34, so the test turns it on. The first test fails if the controller behaves differently.
 *
 * @module-tag system
 */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createAndCorrect, reportOutOfMemory, WRONG_IMAGE } from "../testkit/operator/mistaken-archives.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

type StatefulSet = KubeObject & {
  readonly status?: { readonly observedGeneration?: number; readonly currentReplicas?: number };
};

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = "replaced";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  // With the gate, the API server also gives StatefulSets a default for maxUnavailable.
  const gate = ["--feature-gates=MaxUnavailableStatefulSet=true"];
  const flags = { apiServerFlags: gate, controllerManagerFlags: gate };
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: NAMESPACE, ...WAIT, ...flags }));
  operator = await world.startOperator();
  const growing = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "growing" },
    provisioner: "example.test/none",
    allowVolumeExpansion: true,
  };
  await put(world.admin, growing, world.signal);
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const uidOf = async (kind: "Pod" | "StatefulSet", name: string) => (await world.get(kind, name))?.metadata.uid;
const another = (kind: "Pod" | "StatefulSet", name: string, than: string | undefined) =>
  waitUntil(`another ${kind} ${name}`, async () => ![undefined, than].includes(await uidOf(kind, name)), WAIT);

test("the controller does not replace an unavailable pod when its StatefulSet changes", async () => {
  const labels = { app: "plain" };
  const apply = (image: string) => {
    const template = { metadata: { labels }, spec: { containers: [{ name: "plain", image }] } };
    const spec = { podManagementPolicy: "Parallel", selector: { matchLabels: labels }, template };
    const metadata = { namespace: NAMESPACE, name: "plain" };
    return put(world.admin, { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec } as KubeObject, world.signal);
  };
  await apply("example.test/wrong");
  const before = await waitUntil("the pod", () => uidOf("Pod", "plain-0"), WAIT);
  const status = async () => (await world.get<StatefulSet>("StatefulSet", "plain"))?.status;
  await waitUntil("the controller to see the pod", async () => (await status())?.currentReplicas === 1, WAIT);
  await apply("example.test/corrected");
  // The controller writes the status after it has deleted pods.
  await waitUntil("the controller to see the change", async () => (await status())?.observedGeneration === 2, WAIT);
  expect(await uidOf("Pod", "plain-0")).toBe(before);
});

test("the operator replaces all pods that never started, highest ordinal first, when the spec is corrected", async () => {
  expect(await createAndCorrect(world, operator.standIn, WRONG_IMAGE)).toEqual(["image-2", "image-1", "image-0"]);
});

test("a volume grows after kubectl rollout restart without a second restart", async () => {
  await world.create("alpha", { storage: { size: "1Gi", className: "growing" } });
  await world.ready("alpha");
  const first = await uidOf("Pod", "alpha-0");
  const annotations = { "kubectl.kubernetes.io/restartedAt": "2026-11-24T00:00:00Z" };
  await world.edit("StatefulSet", "alpha", { spec: { template: { metadata: { annotations } } } });
  await another("Pod", "alpha-0", first);
  await world.ready("alpha");
  const restarted = await uidOf("Pod", "alpha-0");
  const set = await uidOf("StatefulSet", "alpha");
  await world.edit("ArchiveNode", "alpha", { spec: { storage: { size: "2Gi" } } });
  await another("StatefulSet", "alpha", set);
  await world.ready("alpha");
  await world.quiet();
  expect(await uidOf("Pod", "alpha-0")).toBe(restarted);
  const template = async () =>
    (await world.get<KubeObject & { spec: { template: KubeObject } }>("StatefulSet", "alpha"))?.spec.template.metadata;
  expect((await template())?.annotations).toMatchObject(annotations);
});

test("a pod that crashes gets the memory and the larger volume that it lacked", async () => {
  await world.create("beta", { storage: { size: "1Gi", className: "growing" } });
  await world.ready("beta");
  const before = await uidOf("Pod", "beta-0");
  const set = await uidOf("StatefulSet", "beta");
  await reportOutOfMemory(world, "beta-0");
  const isNoticed = async () => (await world.condition("beta", "Available"))?.message.includes("OOMKilled");
  await waitUntil("the status to say so", isNoticed, WAIT);
  const resources = { requests: { memory: "1Gi" } };
  await world.edit("ArchiveNode", "beta", { spec: { resources, storage: { size: "3Gi" } } });
  await another("StatefulSet", "beta", set);
  await another("Pod", "beta-0", before);
  await world.ready("beta");
  expect((await world.node("beta"))?.status?.storage).toEqual({ requested: "3Gi", capacity: "3Gi", resizing: false });
});
