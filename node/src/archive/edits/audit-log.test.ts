/** Tests the import of the file to which commands, and earlier versions, write changes. */
import { appendFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { configOf, startedArchive } from "../../../../test/testkit/components/archive-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { AuditLog, recordOfflineChange } from "./audit-log.ts";

test("changes in the file are imported once, without truncated lines", async () => {
  await using folder = await tempDir("change-log");
  const file = join(folder.path, "changes.ndjson");
  const archive = await startedArchive(configOf(folder.path, []));
  await using _stopped = { [Symbol.asyncDispose]: () => archive.stop(AbortSignal.timeout(60_000)) };
  const logOf = async () => {
    const log = new AuditLog({
      edits: archive.services.edits,
      file,
      now: () => new Date("2026-01-03T00:00:00Z"),
      failed: (error) => expect.unreachable(String(error)),
    });
    await log.start();
    return log;
  };
  const first = {
    at: "2026-01-01T00:00:00.000Z",
    author: "Ada",
    action: "upload",
    collection: "web",
    subject: "first",
  };
  await appendFile(file, `${JSON.stringify(first)}\n{"at":"2026-01-01T00:00:00.000Z","auth`);
  await recordOfflineChange(file, {
    at: "2026-01-02T00:00:00.000Z",
    author: "",
    action: "command",
    subject: "peers add",
  });
  const text = await readFile(file);

  await logOf();
  await expect(readFile(file)).rejects.toThrow("ENOENT");
  // As if the node had stopped before it deleted the file.
  await appendFile(file, text);
  const log = await logOf();
  await log.record("Bob", { action: "withdraw", collection: "web", subject: "second" });

  const expected = [
    { at: "2026-01-03T00:00:00.000Z", author: "Bob", action: "withdraw", collection: "web", subject: "second" },
    { at: "2026-01-02T00:00:00.000Z", author: "", action: "command", collection: undefined, subject: "peers add" },
    first,
  ];
  // The second call arrives while the first is still storing the change.
  const answers = await Promise.all([log.latest(), log.latest()]);
  expect(answers).toEqual([expected, expected]);
  const all: unknown[] = [];
  for await (const change of log.all()) all.push(change);
  expect(all).toEqual(expected.toReversed());
});
