/**
 * Which of several files with the same name keeps it, also after a rebuild from the journal.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { type Commit, catalogFiles, type SameName } from "./calls.ts";
import { CaptureIndex } from "./capture-index.ts";

const signal = new AbortController().signal;
const FIRST = "a".repeat(64);
const SECOND = "b".repeat(64);

const commitOf = (hash: string, sameName?: SameName): Commit => ({
  entry: { collection: "web", hash, filename: "crawl.warc.gz", size: 1, receivedAt: "2026-01-02T03:04:05Z" },
  reading: { format: "warc", compression: "none", records: 1, damaged: [], digests: undefined, reason: undefined },
  sameName,
  spool: undefined,
  captures: 0,
  journalEnd: undefined,
});

const opened = async (files: ReturnType<typeof catalogFiles>) => {
  const index = new CaptureIndex({ files, readers: 1, onDamage: () => {} });
  await index.open(signal);
  return index;
};

const namesIn = async (index: CaptureIndex) =>
  Promise.all(
    [FIRST, SECOND].map(async (hash) => (await index.read("blob", { collection: "web", hash }, signal))?.filename),
  );

test.each([
  [undefined, ["crawl.warc.gz", "crawl.warc.gz"]],
  ["KeepLocal", ["crawl.warc.gz", undefined]],
  ["KeepRemote", [undefined, "crawl.warc.gz"]],
] as const)("%s", async (sameName, names) => {
  await using dir = await tempDir("same-name");
  const files = catalogFiles(dir.path);
  const index = await opened(files);
  await index.commit(commitOf(FIRST));
  await index.commit(commitOf(SECOND, sameName));
  expect(await namesIn(index)).toEqual(names);
  await index.close();
  const again = await opened({ ...files, database: join(dir.path, "again.db") });
  for (const { entry, end } of await again.unread(10, signal)) {
    if (entry !== undefined) await again.commit({ ...commitOf(entry.hash), entry, journalEnd: end });
  }
  expect(await namesIn(again)).toEqual(names);
  await again.close();
});

test("files of one name that are committed together do not all keep it", async () => {
  await using dir = await tempDir("same-name");
  const index = await opened(catalogFiles(dir.path));
  const other = { ...commitOf("c".repeat(64)), entry: { ...commitOf("c".repeat(64)).entry, filename: "other" } };
  // The first is committed immediately. The others wait for it and would then form one group.
  await Promise.all(
    [other, commitOf(FIRST, "KeepLocal"), commitOf(SECOND, "KeepLocal")].map((one) => index.commit(one)),
  );
  expect(await namesIn(index)).toEqual(["crawl.warc.gz", undefined]);
  await index.close();
});
