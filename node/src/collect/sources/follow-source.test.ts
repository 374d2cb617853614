import { mkdir, readdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { UploadReceipt } from "../../archive/archive.ts";
import { IngestError } from "../../archive/ingest/errors.ts";
import type { NodeConfig } from "../../contract/config-schema.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { followSource } from "./follow-source.ts";

const RECEIPT: UploadReceipt = {
  hash: "a".repeat(64),
  size: 1,
  records: 1,
  captures: 1,
  damaged: [],
  digests: undefined,
  created: true,
};

const unasked = () => Promise.reject(new Error("not asked for here"));

/** An empty archive, and a source that is polled until the callback ends the test. */
function partsOf(dataDir: string, intake: object, polled: (source: string, isRead: boolean) => void) {
  const outcomes: string[] = [];
  const parts = {
    config: { dataDir } as NodeConfig,
    intake: {
      checkRoom: async () => undefined,
      take: unasked,
      ingestSmallFiles: unasked,
      ingestWacz: unasked,
      ...intake,
    },
    metrics: { countFile: (_source: string, outcome: string) => void outcomes.push(outcome), polled },
    state: new NodeState(),
    note: () => undefined,
    pause: async () => undefined,
    logger: createLogger("error", "test"),
  };
  return { parts, outcomes };
}

async function writeSettled(path: string, text: string): Promise<void> {
  await writeFile(path, text);
  await utimes(path, 0, 0);
}

test("a WACZ file is detected by its content, and its rejected files are counted", async () => {
  await using folder = await tempDir("package-source");
  await writeSettled(join(folder.path, "crawl.warc"), "PK\u0003\u0004 package");
  const ended = new AbortController();
  const ingestWacz = async () => ({
    hash: RECEIPT.hash,
    size: RECEIPT.size,
    files: [{ ...RECEIPT, filename: "good.warc" }],
    refused: [{ filename: "bad.warc", error: new IngestError("NOT_AN_ARCHIVE", { size: 1 }) }],
  });
  const { parts, outcomes } = partsOf(join(folder.path, "data"), { ingestWacz }, () => ended.abort());
  await followSource({ name: "crawls", collection: "default", from: { folder: folder.path } }, parts, ended.signal);
  expect(outcomes).toEqual(["stored", "refused"]);
});

test("a hundred failing files do not block the others forever", async () => {
  await using folder = await tempDir("failing-source");
  const offered = join(folder.path, "offered");
  await mkdir(offered);
  for (let file = 0; file <= 100; file += 1) await writeSettled(join(offered, `${file}.warc`), String(file));
  const ended = new AbortController();
  const failing = new Set<string>();
  const take = async (_file: unknown, { filename }: { readonly filename: string }) => {
    if (failing.size === 100 && !failing.has(filename)) return RECEIPT;
    failing.add(filename);
    throw new Error("not now");
  };
  let looks = 0;
  const { parts, outcomes } = partsOf(join(folder.path, "data"), { take }, () => {
    looks += 1;
    if (looks === 2) ended.abort();
  });
  await followSource({ name: "crawls", collection: "default", from: { folder: offered } }, parts, ended.signal);
  expect(outcomes).toEqual(["stored"]);
});

test("a partial download is kept while its URL is unreachable", async () => {
  await using folder = await tempDir("silent-source");
  const parts = join(folder.path, "source-parts", "web");
  await mkdir(parts, { recursive: true });
  await writeFile(join(parts, "half"), "half of a file");
  const ended = new AbortController();
  const looks: boolean[] = [];
  const { parts: following } = partsOf(folder.path, {}, (_source, isRead) => {
    looks.push(isRead);
    ended.abort();
  });
  const from = { urls: ["http://127.0.0.1:1/file.warc"] };
  await followSource({ name: "web", collection: "default", from }, following, ended.signal);
  expect(looks).toEqual([false]);
  expect(await readdir(parts)).toContain("half");
});
