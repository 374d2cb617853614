/**
 * An ArchiveNode whose files are in a bucket, against a real API server.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
/** Pods in which nothing seems to change are polled about once a minute. */
const POD_LOOK_MS = 75_000;
const PLACE = { endpoint: "https://s3.example.org:9000", bucket: "library", prefix: "north/" };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("in-a-bucket"), ...DEADLINE }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

type ConfigMap = KubeObject & { readonly data: Readonly<Record<string, string>> };

test("a bucket is added to a running archive: its pod is configured, may reach it, and reports its health", async () => {
  await world.create("alpha", {});
  await world.ready("alpha");
  expect(await world.condition("alpha", "ObjectStoreHealthy")).toBeUndefined();
  const message = "https://s3.example.org:9000 has no bucket library: create it";
  operator.standIn.objectStore = { isWell: false, message };
  const objectStore = { ...PLACE, credentialsRef: { name: "library-bucket" } };
  await world.edit("ArchiveNode", "alpha", { spec: { storage: { objectStore } } });
  await world.reason("alpha", "ConfigSynced", "SecretNotFound");
  const stringData = { "access-key-id": "id", "secret-access-key": "key" };
  const metadata = { namespace: world.namespace, name: "library-bucket" };
  await put(world.admin, { apiVersion: "v1", kind: "Secret", metadata, stringData } as KubeObject, world.signal);
  await world.reason("alpha", "ObjectStoreHealthy", "Failed");
  expect((await world.condition("alpha", "ObjectStoreHealthy"))?.message).toContain(message);
  // Files on the volume are still served.
  await world.ready("alpha");
  const config = await world.get<ConfigMap>("ConfigMap", "alpha-config");
  const credentials = "/etc/archive-node/object-store";
  expect(JSON.parse(config?.data["config.json"] ?? "")).toMatchObject({ objectStore: { ...PLACE, credentials } });
  expect(JSON.stringify(await world.get("StatefulSet", "alpha"))).toContain('"secretName":"library-bucket"');
  expect(JSON.stringify(await world.get("NetworkPolicy", "alpha"))).toContain('"port":9000');
  operator.standIn.objectStore = { isWell: true };
  operator.skip(POD_LOOK_MS);
  await world.reason("alpha", "ObjectStoreHealthy", "Storing");
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});

test("a bucket that may hold the only copies cannot be removed", async () => {
  for (const change of [null, { bucket: "another" }, { prefix: "south/" }]) {
    const edit = world.edit("ArchiveNode", "alpha", { spec: { storage: { objectStore: change } } });
    await expect(edit).rejects.toThrow("the only copy of some files");
  }
  const endpoint = "https://s3.new.example.org:9001";
  await world.edit("ArchiveNode", "alpha", { spec: { storage: { objectStore: { endpoint } } } });
  const letsOut = async () => JSON.stringify(await world.get("NetworkPolicy", "alpha")).includes('"port":9001');
  await waitUntil("the new port in the NetworkPolicy", letsOut, DEADLINE);
});

test("an archive in Azure gets its workload identity, and the keys of its Secrets", async () => {
  const metadata = { namespace: world.namespace, name: "partner" };
  const secret = { apiVersion: "v1", kind: "Secret", metadata, stringData: { "sas-token": "sig=secret", other: "no" } };
  await put(world.admin, secret as KubeObject, world.signal);
  const clientID = "00000000-0000-0000-0000-000000000001";
  const objectStore = { provider: "Azure", endpoint: "https://library.example.org", bucket: "files" } as const;
  const azure = {
    endpoint: "https://partner.example.org:10000",
    bucket: "crawls",
    credentialsRef: { name: "partner" },
  };
  const podTemplate = { azureIdentity: { clientID } };
  await world.create("beta", { podTemplate, storage: { objectStore }, ingest: [{ name: "partner", azure }] });
  await world.ready("beta");
  expect(await world.get("ServiceAccount", "beta")).toMatchObject({
    metadata: { annotations: { "azure.workload.identity/client-id": clientID } },
  });
  expect(await world.get("StatefulSet", "beta")).toMatchObject({
    spec: { template: { metadata: { labels: { "azure.workload.identity/use": "true" } } } },
  });
  expect(JSON.stringify(await world.get("NetworkPolicy", "beta"))).toContain('"port":10000');
  const config = await world.get<ConfigMap>("ConfigMap", "beta-config");
  expect(JSON.parse(config?.data["config.json"] ?? "")).toMatchObject({ objectStore });
  const { data = {} } = (await world.get<ConfigMap>("Secret", "beta-settings")) ?? {};
  const delivered = Object.values(data)
    .map((value) => atob(value))
    .join();
  expect(delivered).toContain(`"azure":"${azure.endpoint}"`);
  expect(delivered).toContain(`{"sas-token":"${btoa("sig=secret")}"}`);
});
