import { expect, test } from "vitest";
import { condition, nodeFacts, statusOf } from "../../../../../test/testkit/archive-node-status.ts";

const spec = { backup: { destinationRef: { name: "bucket" } } };
const lastSuccess = "2026-11-23T00:00:00Z";

const lost = { backup: "2026-11-22T00:00:00Z", archive: "a".repeat(64), files: 558 };

test.each([
  [{ problem: "wrong key" }, "False", "BucketUnusable"],
  [{ begun: lastSuccess, result: "Succeeded", lastSuccess, problem: "wrong key" }, "False", "BucketUnusable"],
  [{}, "Unknown", "NeverRan"],
  [{ begun: lastSuccess, result: "Succeeded", lastSuccess }, "True", "Succeeded"],
  [{ begun: lastSuccess, result: "Succeeded", lastSuccess, message: "2 files are damaged" }, "False", "Incomplete"],
  [{ begun: lastSuccess, result: "Failed", message: "no such bucket" }, "False", "Failed"],
] as const)("a pod's backup report becomes a condition: %j", (backup, status, reason) => {
  const found = condition(statusOf({ spec, observed: { facts: nodeFacts({ backup }) } }), "BackupHealthy");
  expect(found).toMatchObject({ status, reason });
});

test("the last success is kept while no pod reports", () => {
  const observed = { facts: nodeFacts({ backup: { begun: lastSuccess, result: "Succeeded", lastSuccess } }) };
  const stored = statusOf({ spec, observed });
  expect(stored.backup).toEqual({ lastResult: "Succeeded", lastSuccessTime: lastSuccess });
  expect(statusOf({ spec, status: stored, observed: { facts: { pods: new Map() } } })).toEqual(stored);
  expect(statusOf({ status: stored }).backup).toBeUndefined();
});

test("a backup that the archive does not continue is reported until the pod has read the bucket again", () => {
  const succeeded = { begun: lastSuccess, result: "Succeeded", lastSuccess } as const;
  const observed = (found: object) => ({ facts: nodeFacts({ backup: { ...succeeded, ...found } }) });
  const status = statusOf({ spec, observed: observed({ backups: [], uncontinued: [lost] }) });
  const message = expect.stringContaining(`${lost.backup} (558 files)`) as string;
  expect(condition(status, "BackupHealthy")).toMatchObject({ status: "False", reason: "NotContinued", message });
  expect(status.backup?.uncontinued).toEqual([lost]);
  expect(statusOf({ spec, status, observed: observed({}) })).toEqual(status);
  const continued = statusOf({ spec, status, observed: observed({ backups: [lost] }) });
  expect(condition(continued, "BackupHealthy")?.status).toBe("True");
  expect(continued.backup).toEqual({ backups: [lost], lastResult: "Succeeded", lastSuccessTime: lastSuccess });
});
