/**
 * The readers of an archive whose files are in a bucket, and the conditions of S3 and Redis, against a real API server.
 *
 * @module-tag system
 */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ClaimObject, StatefulSetObject } from "../../operator/src/cluster/workload-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
/** Pods in which nothing seems to change are polled about once a minute. */
const POD_LOOK_MS = 75_000;
const objectStore = { endpoint: "https://s3.example.org", bucket: "library" };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("readers"), ...WAIT }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const setOf = (name: string) => world.get<StatefulSetObject>("StatefulSet", name);
const uidOf = async (pod: string) => (await world.get("Pod", pod))?.metadata.uid;
const edit = (name: string, spec: object) => world.edit("ArchiveNode", name, { spec });
const changePods = (memory: string) => edit("alpha", { resources: { requests: { memory } } });
const hold = (pod: string) => operator.standIn.held.add(`${world.namespace}/${pod}`);
const release = () => operator.standIn.held.clear();

async function settled(name: string, replicas: number): Promise<void> {
  const isSettled = async () => {
    const { metadata, status } = (await world.node(name)) ?? {};
    const isDone = status?.observedGeneration === metadata?.generation && !(await world.condition(name, "Reconciling"));
    return isDone && status?.replicas === replicas && status.readyReplicas === replicas;
  };
  await waitUntil(`${replicas} pods of ${name}`, isSettled, WAIT);
}

test("replicas of an archive that gets a bucket serve until readers have taken over", async () => {
  await world.create("alpha", { replicas: 2 });
  await settled("alpha", 2);
  await edit("alpha", { storage: { objectStore }, readers: { cacheSize: "2Gi" } });
  await settled("alpha", 2);
  // The primary has not reported the bucket yet.
  expect(await setOf("alpha-reader")).toBeUndefined();

  hold("alpha-reader-0");
  operator.standIn.objectStore = { isWell: true };
  operator.skip(POD_LOOK_MS);
  const claim = await waitUntil(
    "the cache",
    () => world.get<ClaimObject>("PersistentVolumeClaim", "cache-alpha-reader-0"),
    WAIT,
  );
  expect(claim.spec.resources?.requests?.storage).toBe("2Gi");
  // Status writes are deferred, so the status from before the reader could pass for the final one.
  await waitUntil(
    "the status to count the reader",
    async () => (await world.node("alpha"))?.status?.replicas === 3,
    WAIT,
  );
  await world.quiet();
  expect((await setOf("alpha"))?.spec.replicas).toBe(2);
  release();
  await waitUntil("the former replica to end", async () => (await uidOf("alpha-1")) === undefined, WAIT);
  await settled("alpha", 2);
  await world.reason("alpha", "ReplicasSynced", "Synced");
  expect(await world.condition("alpha", "Ready")).toMatchObject({ status: "True" });

  type Service = KubeObject & { readonly spec: { readonly selector: object } };
  const labels = (await world.get("Pod", "alpha-reader-0"))?.metadata.labels;
  expect(labels).toMatchObject((await world.get<Service>("Service", "alpha-read"))?.spec.selector ?? { is: "missing" });
  expect(labels).not.toMatchObject((await world.get<Service>("Service", "alpha"))?.spec.selector ?? {});
  expect(await world.get("PodDisruptionBudget", "alpha")).toBeDefined();
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});

test("the primary is updated after the readers", async () => {
  const primary = await uidOf("alpha-0");
  const reader = await uidOf("alpha-reader-0");
  hold("alpha-reader-0");
  await changePods("600Mi");
  await waitUntil("a new reader", async () => ![undefined, reader].includes(await uidOf("alpha-reader-0")), WAIT);
  await world.quiet();
  expect(await uidOf("alpha-0")).toBe(primary);
  release();
  await waitUntil("a new primary", async () => ![undefined, primary].includes(await uidOf("alpha-0")), WAIT);
  await settled("alpha", 2);
});

test("a change while the primary restarts leaves the readers serving until it is back", async () => {
  const primary = await uidOf("alpha-0");
  hold("alpha-0");
  await changePods("610Mi");
  await waitUntil("a new primary", async () => ![undefined, primary].includes(await uidOf("alpha-0")), WAIT);
  const reader = await uidOf("alpha-reader-0");
  const before = (await setOf("alpha-reader"))?.metadata.generation;
  await changePods("620Mi");
  await world.quiet();
  expect((await setOf("alpha-reader"))?.metadata.generation).toBe(before);
  release();
  await waitUntil("a new reader", async () => ![undefined, reader].includes(await uidOf("alpha-reader-0")), WAIT);
  await settled("alpha", 2);
});

test("readers are added, resized and removed without a restart of any pod", async () => {
  const className = world.namespace;
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: className },
    provisioner: "example.test/none",
    allowVolumeExpansion: true,
  };
  await put(world.admin, storageClass, world.signal);
  await world.create("beta", { storage: { objectStore, className } });
  await settled("beta", 1);
  const primary = await uidOf("beta-0");
  await edit("beta", { replicas: 3 });
  await settled("beta", 3);
  const reader = await uidOf("beta-reader-1");

  await edit("beta", { readers: { cacheSize: "20Gi" } });
  const hasGrown = async () => {
    const claim = await world.get<ClaimObject>("PersistentVolumeClaim", "cache-beta-reader-1");
    const template = (await setOf("beta-reader"))?.spec.volumeClaimTemplates?.[0];
    return [claim, template].every((one) => one?.spec?.resources?.requests?.storage === "20Gi");
  };
  await waitUntil("larger caches", hasGrown, WAIT);
  await settled("beta", 3);
  expect(await uidOf("beta-reader-1")).toBe(reader);

  await edit("beta", { replicas: 1 });
  await settled("beta", 1);
  const isDeleted = async () => (await world.get("PersistentVolumeClaim", "cache-beta-reader-0")) === undefined;
  await waitUntil("the caches to be deleted", isDeleted, WAIT);
  expect(await uidOf("beta-0")).toBe(primary);
});

test("a slow bucket and an unavailable or emptied Redis are reported in conditions", async () => {
  const stringData = { url: "rediss+sentinel://a.example,b.example/main" };
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "redis", namespace: world.namespace },
    stringData,
  };
  await put(world.admin, secret, world.signal);
  operator.standIn.redis = { state: "Unavailable", message: "connection refused" };
  operator.standIn.objectStore = { isWell: false, reason: "Slow", message: "it takes long" };
  await edit("beta", { coordination: { redis: { urlRef: { name: "redis" } } } });
  await world.reason("beta", "RedisHealthy", "Unavailable");
  await world.reason("beta", "ObjectStoreHealthy", "Slow");
  expect(JSON.stringify(await world.get("NetworkPolicy", "beta"))).toContain('"port":26379');
  for (const state of ["DataLost", "Connected"]) {
    operator.standIn.redis = { state, message: "Redis was found empty" };
    operator.skip(POD_LOOK_MS);
    await world.reason("beta", "RedisHealthy", state);
  }
  await world.until("beta", "Ready", "True");
});
