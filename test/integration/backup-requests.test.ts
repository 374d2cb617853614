/**
 * Backups and restores that the spec requests, and volumes that grow automatically, against a real API server.
 *
 * @module-tag system
 */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminStatus, FederationDocument } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("requests");
const BACKUP = "2026-12-20T02:30:00Z";
const GIB = 1024 ** 3;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
let podUid: string | undefined;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  const growing = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: NAMESPACE },
    provisioner: "example.test/volumes",
    allowVolumeExpansion: true,
  };
  await put(world.admin, growing, world.signal);
  const stringData = {
    endpoint: "https://s3.example.org",
    bucket: "b",
    "access-key-id": "a",
    "secret-access-key": "s",
  };
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name: "bucket" }, stringData };
  await put(world.admin, secret as KubeObject, world.signal);
  operator = await world.startOperator();
  await world.create("alpha", {
    storage: { size: "2Gi", className: NAMESPACE, autoGrow: { limit: "4Gi" } },
    backup: { destinationRef: { name: "bucket" } },
  });
  await world.ready("alpha");
  podUid = (await world.get("Pod", "alpha-0"))?.metadata.uid;
});
afterAll(() => cleanUp.disposeAsync());

const status = async () => (await world.node("alpha"))?.status;
const reports = (say: (document: FederationDocument) => Partial<AdminStatus>) =>
  operator.standIn.overrides.set("alpha-0", say);

async function requests(): Promise<FederationDocument["requests"]> {
  const map = await world.get<KubeObject & { data: Record<string, string> }>("ConfigMap", "alpha-federation");
  return (JSON.parse(map?.data["federation.json"] ?? "{}") as FederationDocument).requests;
}

async function expectAtRest(): Promise<void> {
  await world.ready("alpha");
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
  expect((await world.get("Pod", "alpha-0"))?.metadata.uid).toBe(podUid);
}

/** Has the pods polled without waiting for the usual minute. */
function polled(what: string, holds: () => Promise<boolean>): Promise<unknown> {
  const check = () => {
    operator.skip(60_000);
    return holds();
  };
  return waitUntil(what, check, WAIT);
}

test("a requested backup and restore reach the running pod once, and their results stay in the status", async () => {
  const progress = { request: "undo", backup: BACKUP, missing: 100, withdrawn: 2, failed: 0 };
  const requested = { request: "before-upgrade", state: "Succeeded", backup: BACKUP } as const;
  reports((document) => ({
    ...(document.requests?.backup === requested.request && { backup: { available: [BACKUP], requested } }),
    ...(document.requests?.restore?.backup === BACKUP && { restore: { ...progress, state: "Running", added: 37 } }),
  }));
  const backup = { request: requested.request, restore: { request: "undo", backup: BACKUP } };
  await world.edit("ArchiveNode", "alpha", { spec: { backup } });
  await world.reason("alpha", "BackupRestored", "Running");
  expect((await world.condition("alpha", "BackupRestored"))?.message).toBe("request undo: 30 of 100 files added");

  const restore = { ...progress, state: "Succeeded", added: 100 } as const;
  reports(() => ({ restore }));
  await world.until("alpha", "BackupRestored", "True");
  await waitUntil("the requests to leave the document", async () => (await requests()) === undefined, WAIT);
  // Like a promoted primary, which knows nothing of them.
  reports(() => ({}));
  await operator.restart();
  await expectAtRest();
  expect((await status())?.backup).toEqual({ available: [BACKUP], requested, restore });
  expect(await requests()).toBeUndefined();
});

test("a nearly full volume grows step by step up to the limit, and the spec stays as it is", async () => {
  const { generation } = (await world.node("alpha"))?.metadata ?? {};
  reports(() => ({ lowVolumeBytes: Math.round(1.95 * GIB) }));
  await polled("the first step", async () => (await status())?.storage?.capacity === "3Gi");
  // The report from before the growth causes no second step.
  await expectAtRest();
  expect((await status())?.storage).toEqual({ requested: "2Gi", capacity: "3Gi", resizing: false });

  reports(() => ({ lowVolumeBytes: Math.round(2.9 * GIB) }));
  await polled("the second step", async () => (await status())?.storage?.capacity === "4Gi");
  reports(() => ({ lowVolumeBytes: Math.round(3.9 * GIB) }));
  await polled("the limit", async () => (await world.condition("alpha", "StorageReady"))?.reason === "LimitReached");
  await expectAtRest();
  expect((await world.node("alpha"))?.metadata.generation).toBe(generation);
  expect(JSON.stringify(await world.get("StatefulSet", "alpha"))).toContain('"storage":"4Gi"');
});
