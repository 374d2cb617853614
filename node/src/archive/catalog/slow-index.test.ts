import { execFileSync } from "node:child_process";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { type Commit, catalogFiles } from "./calls.ts";
import { CaptureIndex } from "./capture-index.ts";

const LIMITS = { callMs: 1, commitMs: 20 };
const signal = new AbortController().signal;

test("an index timeout is reported as a failure of the index, not of the query", async () => {
  await using dir = await tempDir("slow");
  const index = new CaptureIndex({ files: catalogFiles(dir.path), readers: 1, limits: LIMITS, onDamage: () => {} });
  await index.open(signal);
  // Its thread takes longer than that to start.
  await expect(index.read("count", undefined as never, signal)).rejects.toMatchObject({ code: "INDEX_SLOW" });
  // A pipe without a writer blocks the thread inside its transaction. Open it read-write: a write-only open waits
  // for a reader, which on a slow machine may be terminated before it opens the pipe.
  const pipe = join(dir.path, "spool");
  execFileSync("mkfifo", [pipe]);
  await using held = await open(pipe, "r+");
  const entry = { collection: "web", hash: "a".repeat(64), filename: undefined, size: 1, receivedAt: "" };
  const reading = { format: "warc", compression: "none", records: 1, damaged: [] } as const;
  const commit: Commit = {
    entry,
    reading: { ...reading, digests: undefined, reason: undefined },
    spool: pipe,
    captures: 0,
    journalEnd: undefined,
  };
  const begunMs = performance.now();
  const failed = expect(index.commit(commit)).rejects.toMatchObject({ code: "INDEX_SLOW" });
  await waitUntil("the limit to pass", () => performance.now() - begunMs > 10 * LIMITS.commitMs, {
    deadlineMs: 20_000,
  });
  await held.close();
  await failed;
  await index.close();
});
