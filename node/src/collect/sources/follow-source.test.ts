import { chmod, mkdir, readdir, rm, symlink, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { startWebsite } from "../../../../test/testkit/website.ts";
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

test("files that were stored in part or rejected are reported, also after a restart, until they leave the source", async () => {
  await using folder = await tempDir("flawed-source");
  const offered = join(folder.path, "offered");
  await mkdir(offered);
  for (const name of ["cut", "notes", "withdrawn", "whole"]) await writeSettled(join(offered, `${name}.warc`), name);
  const take = async (_file: unknown, { filename }: { readonly filename: string }): Promise<UploadReceipt> => {
    if (filename === "notes.warc") throw new IngestError("NOT_AN_ARCHIVE", { size: 5 });
    if (filename === "withdrawn.warc")
      throw new IngestError("WITHDRAWN", { hash: "", collection: "", withdrawnAt: "" });
    return { ...RECEIPT, damaged: filename === "cut.warc" ? [{ offset: 7, length: 9, reason: "truncated" }] : [] };
  };
  const noted = async (intake: object) => {
    const ended = new AbortController();
    const { parts } = partsOf(join(folder.path, "data"), intake, () => ended.abort());
    const notes: (string | undefined)[] = [];
    const source = { name: "scans", collection: "default", from: { folder: offered } };
    await followSource(source, { ...parts, note: (text) => void notes.push(text) }, ended.signal);
    return notes[0];
  };
  const note = await noted({ take });
  expect(note).toContain("cut.warc (9 bytes cannot be read, first at 7: truncated)");
  expect(note).toContain("notes.warc (not stored: no WARC or ARC record");
  expect(note).not.toMatch(/withdrawn|whole/);
  expect(await noted({})).toBe(note);
  for (const name of ["cut", "notes"]) await rm(join(offered, `${name}.warc`));
  expect(await noted({})).toBeUndefined();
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

test("folders and files that cannot be read are skipped and reported", async () => {
  await using folder = await tempDir("unreadable-source");
  const offered = join(folder.path, "offered");
  await mkdir(join(offered, "lost+found"), { recursive: true, mode: 0o755 });
  await writeSettled(join(offered, "z.warc"), "readable");
  await symlink("nowhere", join(offered, "link.warc"));
  // Root may read everything, but not a folder whose name it cannot spell.
  await mkdir(Buffer.from(join(offered, "m\xfcller"), "latin1"));
  await chmod(join(offered, "lost+found"), 0);
  const ended = new AbortController();
  const { parts, outcomes } = partsOf(join(folder.path, "data"), { take: async () => RECEIPT }, () => ended.abort());
  const notes: (string | undefined)[] = [];
  const source = { name: "scans", collection: "default", from: { folder: offered } };
  await followSource(source, { ...parts, note: (text) => void notes.push(text) }, ended.signal);
  await chmod(join(offered, "lost+found"), 0o755);
  expect(outcomes).toEqual(["stored"]);
  expect(notes[0]).toContain("link.warc (not a regular file)");
  expect(notes[0]).toContain("ller (its name is not UTF-8)");
  expect(notes[0]?.includes("lost+found (permission denied)")).toBe(process.getuid?.() !== 0);
});

test("the URLs of a source are read like any list of URLs", async () => {
  await using folder = await tempDir("listed-source");
  await using site = await startWebsite({ "/a.warc": "a", "/b.warc": "b", "/c.warc": "c" });
  const ended = new AbortController();
  const { parts, outcomes } = partsOf(folder.path, { take: async () => RECEIPT }, () => ended.abort());
  const urls = [`${site.url}/a.warc, ${site.url}/b.warc`, `${new URL(site.url).host}/c.warc`];
  await followSource({ name: "web", collection: "default", from: { urls } }, parts, ended.signal);
  expect(outcomes).toEqual(["stored", "stored", "stored"]);
});
