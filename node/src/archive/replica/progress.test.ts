import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import { lastLines } from "./line-groups.ts";
import { ReplicaProgress } from "./progress.ts";

const [one, other] = ["a", "b"].map((digit) => ({
  collection: "web",
  hash: digit.repeat(64),
  filename: "first",
  size: 1,
  receivedAt: "2026-01-02T03:04:05Z",
})) as [JournalEntry, JournalEntry];
const withdrawn = { collection: "web", hash: one.hash, withdrawnAt: "2026-01-02T03:04:06Z" };

const lastOf = (...lines: readonly object[]) =>
  lastLines({ start: 0, lines: Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join("")) });

test("the last line of a missing file applies, however often its lines are retried", async () => {
  await using dir = await tempDir("memory");
  const memory = new ReplicaProgress(join(dir.path, "replica.json"));
  const again = { ...one, filename: "again" };
  expect(lastOf(one, withdrawn, other, again)).toEqual([again, other]);
  for (let tries = 0; tries < 3; tries += 1) await memory.follow(lastOf(one, other), [one, other]);
  expect(memory.missing).toEqual([one, other]);
  await memory.follow(lastOf(again), [again]);
  expect(memory.missing).toEqual([other, again]);
  await memory.follow(lastOf(withdrawn), []);
  const restarted = new ReplicaProgress(join(dir.path, "replica.json"));
  await restarted.load();
  expect(restarted.missing).toEqual([other]);
});
