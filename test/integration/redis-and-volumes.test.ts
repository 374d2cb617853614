/**
 * The Redis and the volumes that an ArchiveNode names, against a real API server.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NAMESPACE = freshName("surrounded");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

function give(name: string, texts: Readonly<Record<string, string>>): Promise<void> {
  const encoded = Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]);
  const data: unknown = Object.fromEntries(encoded);
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name }, data };
  return put(world.admin, secret as KubeObject, world.signal);
}

type Policy = KubeObject & { readonly spec: { readonly egress: readonly { readonly ports: object[] }[] } };
type StatefulSet = KubeObject & { readonly spec: { readonly template: object } };

async function letsOut(port: number): Promise<void> {
  const has = async () => {
    const policy = await world.get<Policy>("NetworkPolicy", "alpha");
    return policy?.spec.egress.some(({ ports }) => ports.some((one) => "port" in one && one.port === port));
  };
  await waitUntil(`port ${port} in the NetworkPolicy`, has, DEADLINE);
}

test("problems with the Redis Secrets are reported, and a change to them restarts no pod", async () => {
  await world.create("alpha", { coordination: { redis: { urlRef: { name: "redis" }, caRef: { name: "redis-ca" } } } });
  await world.reason("alpha", "ConfigSynced", "SecretNotFound");
  expect((await world.condition("alpha", "Accepted"))?.reason).toBe("Accepted");
  await world.until("alpha", "Available", "True");
  await give("redis-ca", { "ca.crt": "PEM" });
  await give("redis", { url: "redis.example.org" });
  await world.reason("alpha", "ConfigSynced", "SecretInvalid");
  await give("redis", { url: "rediss://archive:secret@redis.example.org:16379" });
  await world.until("alpha", "Ready", "True");
  await letsOut(16_379);
  const template = async () => (await world.get<StatefulSet>("StatefulSet", "alpha"))?.spec.template;
  const before = await template();
  await give("redis", { url: "rediss://archive:secret@redis.example.org:26379" });
  await letsOut(26_379);
  expect(await template()).toEqual(before);
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});

test("removing Redis from the spec removes its mounts", async () => {
  await world.edit("ArchiveNode", "alpha", { spec: { coordination: null } });
  const hasRedis = async () => JSON.stringify(await world.get<StatefulSet>("StatefulSet", "alpha")).includes("redis");
  await waitUntil("pods without the Secrets", async () => !(await hasRedis()), DEADLINE);
  await world.ready("alpha");
});

test("a source waits for its volume without touching the pod that runs", async () => {
  const template = async () => (await world.get<StatefulSet>("StatefulSet", "alpha"))?.spec.template;
  const before = await template();
  await world.edit("ArchiveNode", "alpha", { spec: { ingest: [{ name: "scans", volume: { claimName: "scans" } }] } });
  await world.reason("alpha", "ConfigSynced", "ClaimNotFound");
  expect(await template()).toEqual(before);
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const metadata = { namespace: NAMESPACE, name: "scans" };
  await put(
    world.admin,
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec } as KubeObject,
    world.signal,
  );
  await world.nudge("alpha");
  const isMounted = async () => JSON.stringify(await template()).includes('"claimName":"scans"');
  await waitUntil("the volume in the pods", isMounted, DEADLINE);
  await world.edit("ArchiveNode", "alpha", { spec: { ingest: null } });
  await world.ready("alpha");
});
