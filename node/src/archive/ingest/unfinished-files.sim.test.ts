import { mkdir, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { expect, test } from "vitest";
import { openIngestingArchive } from "../../../../test/testkit/components/ingesting-archive.ts";
import { pageRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { world } from "../../../../test/testkit/simulation/world.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { UnfinishedFiles } from "./unfinished-files.ts";

const HASH = "a".repeat(64);
const signal = new AbortController().signal;

test("a file that was unavailable is indexed when it is back, unless it was withdrawn meanwhile", async () => {
  await using dir = await tempDir("back");
  await using running = new AsyncDisposableStack();
  const { blobs, index, parser, ingest } = await openIngestingArchive(dir.path);
  running.defer(() => index.close());
  running.defer(() => parser.close());
  const bytes = pageRecord("http://back.example.org/");
  const fileIn = (collection: string) => ({ collection, hash: HASH, size: bytes.length, filename: "back.warc" });
  for (const collection of ["kept", "gone"]) await ingest.restore(fileIn(collection), undefined);
  const outdated = await index.read("blobs", { collection: "gone", before: undefined, limit: 1 });
  await index.withdraw({
    withdrawal: { collection: "gone", hash: HASH, withdrawnAt: "2026-01-01T00:00:00Z" },
    journalEnd: undefined,
  });

  let attempts = 0;
  const isDamaged = () => attempts++ === 0;
  await mkdir(dirname(blobs.pathOf(HASH)), { recursive: true });
  await writeFile(blobs.pathOf(HASH), bytes);
  const unfinished = new UnfinishedFiles({
    index,
    ingest,
    parser,
    isDamaged,
    onAttached: () => {},
    logger: { warn: () => {} },
  });
  await unfinished.start();
  running.defer(() => unfinished.stop());
  const later = async () => {
    await world.pass("1m");
    return index.read("blob", fileIn("kept"));
  };
  await expect
    .poll(later, { timeout: 3_600_000 })
    .toMatchObject({ captures: 1, reason: undefined, filename: "back.warc" });

  expect(await Promise.all(outdated.map((file) => ingest.readAgain(file, signal)))).toEqual([true]);
  expect(await index.read("blob", fileIn("gone"))).toBeUndefined();
});
