import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { DamagedFiles } from "../../archive/integrity/damaged-files.ts";
import { SecretStore } from "../../archive/secrets/secret-store.ts";
import type { AdminBackup } from "../../contract/admin/admin-api.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { BackupPolicy } from "../../contract/documents/settings-document.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { aborted } from "../../platform/lifecycle/unless-aborted.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { WALL_CLOCK } from "../../platform/scheduling/scheduler.ts";
import { type BackupsParts, createBackups, scheduleBackups } from "./backups.ts";

const at = (text: string) => Date.parse(`2026-12-${text}:00Z`);
const STARTED = at("23T12:00");

test.each([
  ["a new archive at once", undefined, {}, STARTED],
  ["a new archive by its schedule", "30 2 * * *", {}, at("24T02:30")],
  ["a day after the last", undefined, { begun: "2026-12-23T02:00:00Z", result: "Succeeded" }, at("24T02:00")],
  ["one that was missed", "30 2 * * *", { begun: "2026-12-20T02:30:00Z", result: "Succeeded" }, at("21T02:30")],
  ["an hour after a failure", "30 2 * * *", { begun: "2026-12-23T02:30:00Z", result: "Failed" }, at("23T03:30")],
  ["one after a backup that a clock ahead dated", undefined, { begun: "2027-12-23T02:00:00Z" }, STARTED],
  ["the same by a schedule", "30 2 * * *", { begun: "2027-12-23T02:00:00Z", result: "Succeeded" }, STARTED],
  ["an invalid schedule", "never", { begun: "2026-12-23T02:00:00Z" }, at("24T02:00")],
] as const)("the next backup: %s", (_name, schedule, last, expected) => {
  const task = { run: async () => undefined, onError: () => undefined };
  expect(scheduleBackups({ schedule }, last, task, { ...WALL_CLOCK, nowMs: () => STARTED }).nextMs).toBe(expected);
});

function backupsIn(dataDir: string, parts: Partial<BackupsParts>) {
  const unexpected = () => Promise.reject(new Error("not asked for here"));
  return createBackups({
    config: { dataDir, backup: { destination: dataDir } } as NodeConfig,
    secrets: new SecretStore(dataDir, () => []),
    survey: undefined as never,
    lastingWarnings: { dismiss: async () => false },
    history: { erasedElsewhere: async () => [] },
    journalFixity: { requireIntact: async () => {}, onIntact: () => {} },
    collectionList: { declared: () => [] },
    stored: {
      damaged: new DamagedFiles(
        "unused",
        () => 0,
        () => {},
      ),
      all: async function* () {},
      inHashOrder: unexpected,
      total: unexpected,
      isSampled: unexpected,
      sourceOf: unexpected,
      placesOf: () => [],
      check: unexpected,
      onVerified: () => {},
      listLocal: async function* () {},
      read: unexpected,
      sizeOf: unexpected,
      pathOf: () => "",
      repair: unexpected,
    },
    metrics: () => ({ sent: () => undefined, ended: () => undefined }),
    nodeId: () => "",
    ownIds: () => [],
    requests: { current: () => undefined, onChange: () => undefined },
    recoverRestrictions: async () => true,
    unlessRead: (deletion) => deletion().then(() => true),
    state: new NodeState(),
    logger: createLogger("error", "test"),
    ...parts,
  });
}

test.each([
  ["a whole backup", {}, true],
  ["one without the damaged files", { message: "2 files of the archive are damaged" }, false],
])("the metric of %s", async (_name, lack, expected) => {
  await using folder = await tempDir("backups");
  const begun = new Date().toISOString();
  await writeFile(join(folder.path, "backup.json"), JSON.stringify({ begun, result: "Succeeded", ...lack }));
  const results: boolean[] = [];
  const backups = backupsIn(folder.path, {
    metrics: () => ({ sent: () => undefined, ended: (isWell) => void results.push(isWell) }),
  });
  await backups.start(new AbortController().signal);
  await backups.stop(new AbortController().signal);
  expect(results).toEqual([expected]);
});

test.each([
  ["Europe/Berlin", at("24T01:30")],
  ["Europe/Berln", at("24T02:00")],
])("the next backup in the time zone %s", (timeZone, expected) => {
  const task = { run: async () => undefined, onError: () => undefined };
  const [last, clock] = [{ begun: "2026-12-23T02:00:00Z" }, { ...WALL_CLOCK, nowMs: () => STARTED }];
  expect(scheduleBackups({ schedule: "30 2 * * *", timeZone }, last, task, clock).nextMs).toBe(expected);
});

test("a changed schedule applies without a restart", async () => {
  await using folder = await tempDir("backups");
  const begun = new Date(Date.now() - 2 * 86_400_000).toISOString();
  await writeFile(join(folder.path, "backup.json"), JSON.stringify({ begun, result: "Succeeded" }));
  let current: BackupPolicy = { schedule: `0 0 1 ${((new Date().getUTCMonth() + 6) % 12) + 1} *` };
  const listeners: (() => void)[] = [];
  const policy = { current: () => current, onChange: (listener: () => void) => void listeners.push(listener) };
  const backups = backupsIn(folder.path, { policy });
  await backups.start(new AbortController().signal);
  expect(backups.status()?.begun).toBe(begun);
  // Without a schedule, the daily backup is overdue.
  current = {};
  for (const listener of listeners) listener();
  await waitUntil("a backup", () => backups.status()?.begun !== begun, { deadlineMs: 60_000 });
  await backups.stop(new AbortController().signal);
});

test.each([
  ["cancelled", undefined, "the backup was cancelled", 24],
  ["failed", new Error("the disk is full"), "the disk is full", 1],
] as const)("a cancellation reports that the backup has ended as %s", async (ending, failure, message, nextHours) => {
  await using folder = await tempDir("backups");
  const backups = backupsIn(folder.path, {
    recoverRestrictions: (signal) => aborted(signal).then(() => Promise.reject(failure ?? (signal.reason as Error))),
  });
  await backups.start(new AbortController().signal);
  await waitUntil("a backup", () => backups.onDemand?.progress().running !== undefined, { deadlineMs: 60_000 });
  expect(await backups.onDemand?.cancel()).toBe(ending);
  const saved = JSON.parse(await readFile(join(folder.path, "backup.json"), "utf8")) as AdminBackup;
  expect(saved).toMatchObject({ result: "Failed", message });
  expect(await backups.onDemand?.cancel()).toBe("idle");
  await backups.stop(new AbortController().signal);
  const afterRestart = scheduleBackups({}, saved, { run: async () => undefined, onError: () => undefined });
  expect(afterRestart.nextMs).toBe(Date.parse(saved.begun ?? "") + nextHours * 3_600_000);
});
