import { expect, test } from "vitest";
import { condition, nodeFacts, statusOf } from "../../../../../test/testkit/archive-node-status.ts";

const spec = { backup: { destinationRef: { name: "bucket" } } };
const lastSuccess = "2026-11-23T00:00:00Z";

test.each([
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
