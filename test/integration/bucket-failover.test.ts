/**
 * The life of an archive with a bucket and a replica that can be promoted, against a real API server. The tests build on
 * each other.
 *
 * @module-tag system
 */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { FederationDocument } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { PodObject, StatefulSetObject } from "../../operator/src/cluster/workload-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("bucket-failover");
const NAME = "alpha";
const objectStore = { endpoint: "https://s3.example.org", bucket: "library", credentialsRef: { name: "rook" } };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator();
  operator.standIn.supportsFencing = true;
  operator.standIn.objectStore = { isWell: true };
  await putSecret("rook", { "access-key-id": "own", "secret-access-key": "b", AWS_ACCESS_KEY_ID: "unused" });
  await world.create(NAME, { replicas: 3, storage: { objectStore } });
  await settled("alpha-0", "alpha-reader-0", "alpha-reader-1");
});
afterAll(() => cleanUp.disposeAsync());

const edit = (spec: object) => world.edit("ArchiveNode", NAME, { spec });
const primary = async () => (await world.node(NAME))?.status?.primary;
const uidOf = async (pod: string) => (await world.get("Pod", pod))?.metadata.uid;

function putSecret(name: string, stringData: object) {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name, namespace: NAMESPACE }, stringData };
  return put(world.admin, secret, world.signal);
}

async function assignment(): Promise<FederationDocument["primary"]> {
  const stored = await world.get<KubeObject & { data: Record<string, string> }>("ConfigMap", `${NAME}-federation`);
  return (JSON.parse(stored?.data["federation.json"] ?? "{}") as FederationDocument).primary;
}

/** Gives each pod its own machine, and waits until exactly these pods are ready and have the newest spec. */
async function settled(...names: readonly string[]): Promise<void> {
  const path = `/api/v1/namespaces/${NAMESPACE}/pods`;
  const isSettled = async () => {
    const { items } = (await world.admin.request({ method: "GET", path }, world.signal)) as { items: PodObject[] };
    for (const { name } of items.filter(({ spec }) => spec?.nodeName === undefined).map(({ metadata }) => metadata)) {
      const body = { apiVersion: "v1", kind: "Binding", metadata: { name }, target: { name: `machine-of-${name}` } };
      await world.admin.request({ method: "POST", path: `${path}/${name}/binding`, body }, world.signal);
    }
    expect(items.map(({ metadata }) => metadata.name)).toEqual(names);
    const { metadata, status } = (await world.node(NAME)) ?? {};
    expect(status).toMatchObject({ observedGeneration: metadata?.generation, readyReplicas: names.length });
    expect(await world.condition(NAME, "Reconciling")).toBeUndefined();
    return true;
  };
  await waitUntil(`the pods ${names.join(", ")}`, isSettled, WAIT);
}

test("the second pod takes the place of a reader once it is ready, and the other reader keeps running", async () => {
  const kept = await Promise.all(["alpha-0", "alpha-reader-0", "alpha-reader-1"].map(uidOf));
  operator.standIn.held.add(`${NAMESPACE}/alpha-1`);
  await edit({ failover: { promotableReplica: true, delay: "1s" } });
  await waitUntil("the second pod", () => uidOf("alpha-1"), WAIT);
  await world.quiet();
  expect(await Promise.all(["alpha-0", "alpha-reader-0", "alpha-reader-1"].map(uidOf))).toEqual(kept);
  operator.standIn.held.clear();
  await settled("alpha-0", "alpha-1", "alpha-reader-0");
  expect(await uidOf("alpha-reader-0")).toBe(kept[1]);
});

test("the second pod becomes the successor", async () => {
  await waitUntil("a successor", async () => (await primary())?.successor === "alpha-1", WAIT);
  await world.reason(NAME, "Accepted", "Accepted");
  const writes = await world.quiet();
  await world.nudge(NAME);
  expect(await world.quiet()).toBe(writes);
});

test("after a failover, the pods learn of the unmerged primary, and readers can still be added", async () => {
  operator.standIn.silent.add(`${NAMESPACE}/alpha-0`);
  await world.reason(NAME, "Promoted", "Failover");
  expect(await assignment()).toMatchObject({ name: "alpha-1", term: 1, unmerged: ["alpha-0"] });
  expect(await world.get("Service", NAME)).toMatchObject({
    spec: { selector: { "statefulset.kubernetes.io/pod-name": "alpha-1" } },
  });
  await edit({ replicas: 4 });
  await waitUntil("another reader", () => uidOf("alpha-reader-1"), WAIT);
});

test("giving up the volume of the former primary ends the wait for it", async () => {
  await world.remove("PersistentVolumeClaim", "data-alpha-0");
  await world.remove("Pod", "alpha-0");
  operator.standIn.silent.clear();
  await edit({ replicas: 3 });
  await settled("alpha-0", "alpha-1", "alpha-reader-0");
  await waitUntil("the end of the wait", async () => (await assignment())?.unmerged === undefined, WAIT);
  expect(await primary()).toMatchObject({ pod: "alpha-1", term: 1 });
});

test("without the field, the role returns to the first pod, and the second serves until a reader is ready", async () => {
  operator.standIn.held.add(`${NAMESPACE}/alpha-reader-1`);
  await edit({ failover: null });
  await world.reason(NAME, "Promoted", "ScaleDown");
  await world.quiet();
  expect((await world.get<StatefulSetObject>("StatefulSet", NAME))?.spec.replicas).toBe(2);
  operator.standIn.held.clear();
  await settled("alpha-0", "alpha-reader-0", "alpha-reader-1");
  expect(await primary()).toEqual({ pod: "alpha-0", term: 2 });
});

test("keys with the names of AWS reach the pods under the usual names, also while their Secret is missing", async () => {
  const mountedKey = async () => {
    const { volumes } = (await world.get<StatefulSetObject>("StatefulSet", NAME))?.spec.template?.spec ?? {};
    return volumes?.find(({ name }) => name === "object-store")?.secret?.items?.[0];
  };
  expect(await mountedKey()).toEqual({ key: "access-key-id", path: "access-key-id" });
  await world.remove("Secret", "rook");
  await putSecret("rook", { AWS_ACCESS_KEY_ID: "aws", AWS_SECRET_ACCESS_KEY: "b" });
  await expect
    .poll(mountedKey, { timeout: WAIT.deadlineMs })
    .toEqual({ key: "AWS_ACCESS_KEY_ID", path: "access-key-id" });
  const s3 = { ...objectStore, bucket: "incoming" };
  await edit({ ingest: [{ name: "incoming", s3 }] });
  await settled("alpha-0", "alpha-reader-0", "alpha-reader-1");
  const delivered = () => operator.standIn.settingsOf(`${NAMESPACE}/alpha-0`)?.credentials["rook"];
  await expect
    .poll(delivered, { timeout: WAIT.deadlineMs })
    .toEqual({ "access-key-id": btoa("aws"), "secret-access-key": btoa("b") });
  await world.until(NAME, "ConfigSynced", "True");

  await world.remove("Secret", "rook");
  await world.reason(NAME, "ConfigSynced", "SecretNotFound");
  await world.quiet();
  expect(await mountedKey()).toMatchObject({ key: "AWS_ACCESS_KEY_ID" });
});
