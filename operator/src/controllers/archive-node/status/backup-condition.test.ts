import type { AdminStatus } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { condition, nodeFacts, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";

const spec = { backup: { destinationRef: { name: "bucket" } } };
const lastSuccess = "2026-11-23T00:00:00Z";

const lost = { backup: "2026-11-22T00:00:00Z", archive: "a".repeat(64), files: 558 };

test.each([
  [{}, "Unknown", "NeverRan"],
  [{ begun: lastSuccess, result: "Succeeded", lastSuccess }, "True", "Succeeded"],
  [{ begun: lastSuccess, result: "Succeeded", lastSuccess, message: "2 files are damaged" }, "False", "Incomplete"],
  [{ begun: lastSuccess, result: "Failed", message: "no such bucket" }, "False", "Failed"],
] as const)("a pod's backup report becomes a condition: %j", (backup, status, reason) => {
  const found = condition(statusOf({ spec, observed: { facts: nodeFacts({ backup }) } }), "BackupHealthy");
  expect(found).toMatchObject({ status, reason });
});

test("a failed drill is reported beside the last one that passed, and does not gate Ready", () => {
  const shown = { time: lastSuccess, backup: lost.backup, files: 9, replayedCaptures: 5 };
  const evidence = { ...shown, secrets: 0, sample: [lost.archive], sampledBytes: 1 };
  const drill = { time: lastSuccess, result: "Failed", message: "a file is missing", lastSuccess: evidence } as const;
  const status = statusOf({
    spec,
    observed: { facts: nodeFacts({ backup: { result: "Succeeded", lastSuccess, drill } }) },
  });
  expect(condition(status, "BackupHealthy")).toMatchObject({ status: "False", reason: "DrillFailed" });
  expect(condition(status, "Ready")?.status).toBe("True");
  expect(status.backup?.lastDrill).toEqual({ ...shown, sampledFiles: 1 });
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
  expect(statusOf({ spec, status, observed: observed({ check: "Pending" }) })).toEqual(status);
  expect(statusOf({ spec, status, observed: observed({ check: "Failed", problem: "timeout" }) })).toEqual(status);
  const continued = statusOf({ spec, status, observed: observed({ backups: [lost] }) });
  expect(condition(continued, "BackupHealthy")?.status).toBe("True");
  expect(continued.backup).toEqual({ backups: [lost], lastResult: "Succeeded", lastSuccessTime: lastSuccess });
});

test("a restored archive without a backup of its own says which backup it has, and how to make one", () => {
  const facts = nodeFacts({ backup: { backups: [] }, restoredFrom: { ...lost, time: lastSuccess } });
  expect(condition(statusOf({ spec, observed: { facts } }), "BackupHealthy")).toMatchObject({
    reason: "NeverRan",
    message: expect.stringMatching(/since the restore of backup 2026-11-22.*spec.backup.request/) as string,
  });
});

test.each(["SecretNotFound", "SecretInvalid"] as const)("%s ends before the pod has read the bucket", (reason) => {
  const backup = { servers: [], problem: undefined, restoreProblem: undefined };
  const status = statusOf({ spec, input: { backup: { ...backup, problem: { reason, message: "create it" } } } });
  for (const facts of [{ pods: new Map() }, nodeFacts({ backup: { lastSuccess, check: "Pending" } })]) {
    const corrected = { spec, input: { backup }, observed: { facts } };
    const next = statusOf({ ...corrected, status });
    expect([condition(next, "BackupHealthy")?.reason, condition(next, "Ready")?.status]).toEqual([
      "Checking",
      "Unknown",
    ]);
    expect(statusOf({ ...corrected, status: next })).toEqual(next);
    const hibernated = statusOf({ ...corrected, spec: { ...spec, replicas: 0 }, status: next });
    expect(condition(hibernated, "BackupHealthy")?.reason).toBe("Pending");
  }
});

test("a Secret that still lacks its keys stays invalid while no pod reports", () => {
  const problem = { reason: "SecretInvalid", message: "no access-key-id" } as const;
  const input = { backup: { servers: [], problem, lacksOnlyKeys: true, restoreProblem: undefined } };
  const status = statusOf({ spec, input, observed: { facts: nodeFacts({ backup: rejected }) } });
  expect(statusOf({ spec, input, status, observed: { facts: { pods: new Map() } } })).toEqual(status);
});

const worked = { begun: lastSuccess, result: "Succeeded", lastSuccess } as const;
const failed = { ...worked, result: "Failed", message: "timeout" } as const;
const [rejected, outage] = [
  { check: "Rejected", problem: "wrong key" },
  { check: "Failed", problem: "timeout" },
] as const;
const missingKey = { archive: lost.archive, backup: lost.backup };
const loss = { backups: [], uncontinued: [lost] };

test.each<[string, NonNullable<AdminStatus["backup"]>, string, string]>([
  ["a new volume before the check", { check: "Pending" }, "Checking", "Unknown Pending"],
  ["a restart before the check", { ...worked, check: "Pending" }, "Pending", "True Ready"],
  ["an empty bucket", { backups: [] }, "NeverRan", "True Ready"],
  ["a released pod", {}, "NeverRan", "True Ready"],
  ["a wrong key", rejected, "BucketUnusable", "False BackupMisconfigured"],
  ["a revoked key", { ...failed, ...rejected }, "BucketUnusable", "False BackupMisconfigured"],
  ["a service that was never reached", outage, "BucketUnusable", "False BackupMisconfigured"],
  ["an outage", { ...worked, ...outage }, "BucketUnavailable", "True Ready"],
  ["a failed backup", { ...failed, ...outage }, "Failed", "True Ready"],
  ["a lost key", { ...worked, backups: [], missingKey }, "IdentityMissing", "True Ready"],
  ["a lost key and volume", { ...loss, missingKey }, "NotContinued", "False RestoreNeeded"],
  ["a lost volume", loss, "NotContinued", "False RestoreNeeded"],
  ["a lost volume after its first backup", { ...worked, ...loss }, "NotContinued", "False RestoreNeeded"],
  ["a lost volume in an outage", { ...failed, ...loss, ...outage }, "NotContinued", "False RestoreNeeded"],
  ["a loss since the upgrade", { ...loss, lastUnchecked: lost.backup }, "NotContinued", "False RestoreNeeded"],
  ["a loss before the upgrade", { ...worked, ...loss, lastUnchecked: lastSuccess }, "EarlierLoss", "True Ready"],
])("Ready with %s", (_name, backup, reason, ready) => {
  const status = statusOf({ spec, observed: { facts: nodeFacts({ backup }) } });
  const [healthy, found] = [condition(status, "BackupHealthy"), condition(status, "Ready")];
  expect([healthy?.reason, `${found?.status} ${found?.reason}`]).toEqual([reason, ready]);
  if (healthy?.status === "False") expect(found?.message).toContain(healthy.message);
  expect(condition(status, "Available")?.status).toBe("True");
});

test.each([
  [false, "True"],
  [true, "False"],
])("an older backup that was selected with ifPresent %s leaves Ready %s", (ifPresent, ready) => {
  const restoreFrom = { backupRef: { name: "bucket" }, backup: "2026-11-01T00:00:00Z", ifPresent };
  const status = statusOf({ spec: { ...spec, restoreFrom }, observed: { facts: nodeFacts({ backup: loss }) } });
  expect(condition(status, "Ready")?.status).toBe(ready);
});

test.each<[NonNullable<AdminStatus["backup"]>, string]>([
  [rejected, "BackupMisconfigured"],
  [{ backups: [] }, "Ready"],
  [{ ...worked, check: "Pending" }, "Ready"],
  [{ ...failed, ...outage }, "Ready"],
])("a Secret without keys is a mistake only if the pod has no role: %j", (backup, reason) => {
  const problem = { reason: "SecretInvalid", message: "no access-key-id" } as const;
  const input = { backup: { servers: [], problem, lacksOnlyKeys: true, restoreProblem: undefined } };
  expect(condition(statusOf({ spec, input, observed: { facts: nodeFacts({ backup }) } }), "Ready")?.reason).toBe(
    reason,
  );
});

test("a drill that lacks memory leaves the backups healthy", () => {
  const drill = { time: lastSuccess, result: "Untested", message: "it was not tested" } as const;
  const facts = nodeFacts({ backup: { result: "Succeeded", lastSuccess, drill } });
  const healthy = condition(statusOf({ spec, observed: { facts } }), "BackupHealthy");
  expect(healthy).toMatchObject({ status: "True", message: "the last backup succeeded; it was not tested" });
});
