import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { watchThreads } from "../../../../test/testkit/components/watched-threads.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { type Commit, catalogFiles } from "./calls.ts";
import { CaptureIndex } from "./capture-index.ts";

const fileOf = (digit: string): Commit => ({
  entry: {
    collection: "web",
    hash: digit.repeat(64),
    filename: undefined,
    size: 1,
    receivedAt: "2026-01-02T03:04:05Z",
  },
  reading: { format: "warc", compression: "none", records: 1, damaged: [], digests: undefined, reason: undefined },
  rows: [],
  spool: undefined,
  captures: 0,
  journalEnd: undefined,
});

async function idleCatalog(cleanUp: AsyncDisposableStack) {
  const files = catalogFiles(cleanUp.use(await tempDir("idle")).path);
  const threads = cleanUp.use(watchThreads());
  const index = new CaptureIndex({ files, readers: 2, idleMs: 200, onDamage: () => {} });
  cleanUp.defer(() => index.close());
  await index.open(AbortSignal.timeout(60_000));
  await index.commit(fileOf("a"));
  await threads.allExited();
  return { files, threads, index };
}

test("an idle catalog has no threads, keeps its WAL for readers on a full volume, and continues where it was", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { files, threads, index } = await idleCatalog(cleanUp);
  expect(existsSync(`${files.database}-shm`)).toBe(true);
  expect(await index.commit(fileOf("b"))).toEqual({ sequence: 2, created: true });
  expect(await index.read("blobsAfter", { sequence: 0, limit: 5 })).toHaveLength(2);
  await threads.allExited();
  await index.close();
  expect(existsSync(`${files.database}-wal`)).toBe(false);
});

test("a catalog that is deleted or replaced while it is idle is reported as damaged", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { files, index } = await idleCatalog(cleanUp);
  await rm(files.database);
  await expect(index.commit(fileOf("b"))).rejects.toMatchObject({ code: "INDEX_DAMAGED" });
  expect(existsSync(files.database)).toBe(false);
  await writeFile(files.database, "");
  await expect(index.commit(fileOf("b"))).rejects.toMatchObject({ code: "INDEX_DAMAGED" });
  await expect(index.read("holds", "a".repeat(64))).rejects.toMatchObject({ code: "INDEX_DAMAGED" });
});
