/**
 * The buckets that an ArchiveNode names, for backups and for ingest, against a real API server.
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
const NAMESPACE = freshName("backed-up");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

function give(name: string, stringData: Readonly<Record<string, string>>): Promise<void> {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace: NAMESPACE, name }, stringData };
  return put(world.admin, secret as KubeObject, world.signal);
}

const LOGIN = { bucket: "archive", "access-key-id": "archive", "secret-access-key": "secret" };

test("the status reports why backups fail and when the last one succeeded; the NetworkPolicy allows the buckets", async () => {
  const lastSuccess = "2026-12-20T02:30:00Z";
  operator.standIn.backup = { begun: "2026-12-21T02:30:00Z", result: "Failed", message: "no such bucket", lastSuccess };
  await world.create("alpha", {
    backup: { schedule: "30 2 * * *", destinationRef: { name: "bucket" }, retention: { copies: 7 } },
    restoreFrom: { backupRef: { name: "former-bucket" } },
    ingest: [{ name: "crawls", s3: { endpoint: "https://s3.example.org:9002", bucket: "crawls" } }],
  });
  await world.reason("alpha", "BackupHealthy", "SecretNotFound");
  await world.reason("alpha", "Ready", "BackupMisconfigured");
  expect((await world.condition("alpha", "Accepted"))?.reason).toBe("Accepted");
  await give("bucket", { endpoint: "https://s3.example.org:9000", bucket: "archive" });
  await world.reason("alpha", "BackupHealthy", "SecretInvalid");
  await give("bucket", { endpoint: "https://s3.example.org:9000", ...LOGIN });
  await give("former-bucket", { endpoint: "http://s3.former.example:9001", ...LOGIN });
  await world.reason("alpha", "BackupHealthy", "Failed");
  expect((await world.condition("alpha", "BackupHealthy"))?.message).toContain("no such bucket");
  expect((await world.node("alpha"))?.status?.backup).toEqual({ lastResult: "Failed", lastSuccessTime: lastSuccess });
  // A failed backup does not make the archive unready.
  await world.ready("alpha");
  const ports = ["9000", "9001", "9002"];
  const letsOut = async () => {
    const policy = JSON.stringify(await world.get("NetworkPolicy", "alpha"));
    return ports.every((port) => policy.includes(`"port":${port}`));
  };
  await waitUntil("the ports of all buckets in the NetworkPolicy", letsOut, DEADLINE);
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});

test("a pod with a role needs no keys in the Secret, and reports backups that it does not continue", async () => {
  const uncontinued = [{ backup: "2026-12-20T02:30:00Z", archive: "a".repeat(64), files: 558 }];
  operator.standIn.backup = { backups: [], uncontinued };
  await give("keyless", { endpoint: "https://s3.example.org:9000", bucket: "archive" });
  await world.create("beta", { backup: { destinationRef: { name: "keyless" } } });
  await world.reason("beta", "BackupHealthy", "NotContinued");
  await world.reason("beta", "Ready", "RestoreNeeded");
  expect((await world.node("beta"))?.status?.backup).toEqual({ backups: [], uncontinued });
  const restoreFrom = { backupRef: { name: "keyless" }, ifPresent: true };
  await world.edit("ArchiveNode", "beta", { spec: { restoreFrom, backup: { supersede: ["2026-12-20T02:30:00Z"] } } });
  const isSent = async () => JSON.stringify(await world.get("ConfigMap", "beta-federation")).includes("supersede");
  await waitUntil("the decision in the federation document", isSent, DEADLINE);
});

test("the backup status is removed when backups are disabled", async () => {
  await world.edit("ArchiveNode", "alpha", { spec: { backup: null } });
  const isSilent = async () => {
    const { status } = (await world.node("alpha")) ?? {};
    return status?.backup === undefined && (await world.condition("alpha", "BackupHealthy")) === undefined;
  };
  await waitUntil("the status to forget the backups", isSilent, DEADLINE);
});
