/**
 * Damaged and lost index files are detected, reported with a remedy, and rebuilt from the stored files and the journal.
 *
 * @module-tag system
 */
import {
  appendFile,
  cp,
  open as openFile,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  truncate,
  writeFile,
} from "node:fs/promises";
import { join, resolve } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { exitCodeOf, messageOf } from "../../../node/src/cli/exit-code.ts";
import { EXIT_CODES } from "../../../node/src/contract/config/exit-codes.ts";
import { runCommandInProcess, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, nothingIncoming, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { openFolder } from "../../testkit/components/archive-in-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PAGE = 4096;
const DEADLINE_MS = 60_000;
const open = "open";
const secret = "secret";
const FILES = ["one", "two", "three"].map((name) => sampleFile({ name, pages: 30 }));

async function withArchive<T>(dataDir: string, use: (archive: NodeArchive) => Promise<T>): Promise<T> {
  await using archive = await openFolder(dataDir);
  return await use(archive);
}

/** How `serve` exits on a folder that it rejects. */
async function refusalOf(dataDir: string): Promise<{ readonly exitCode: number; readonly message: string }> {
  const error: unknown = await withArchive(dataDir, async () => undefined).catch((reason: unknown) => reason);
  return { exitCode: exitCodeOf(error), message: messageOf(error) };
}

const rebuild = (dataDir: string) => runCommandInProcess("rebuild", "--data", dataDir);

/** Everything that the indexes return about the files. */
async function answersOf(archive: NodeArchive, files: readonly SampleFile[]) {
  for (const file of files) await archive.searchable(file.sha256);
  const cdx = (await archive.get("/default/cdx?url=example.org&matchType=domain")).text;
  for (const url of files.flatMap((file) => file.urls)) expect(cdx).toContain(`"url": "${url}"`);
  // On a busy machine, a node's first search may time out.
  const search = async (word: string) => {
    const urls = await archive.search(word);
    return urls.length > 0 && urls.toSorted();
  };
  const found = await Promise.all(
    files.map(({ word }) => waitUntil(`${word} to be found`, () => search(word), { deadlineMs: 60_000 })),
  );
  return { cdx, found, hashes: (await archive.hashes()).toSorted() };
}

let sample: TempDir;
let before: Awaited<ReturnType<typeof answersOf>>;
beforeAll(async () => {
  sample = await tempDir("filled");
  before = await withArchive(sample.path, async (archive) => {
    for (const file of FILES) {
      expect((await archive.upload(file.bytes, "default", `?filename=${file.word}.warc.gz`)).status).toBe(201);
    }
    return answersOf(archive, FILES);
  });
});
afterAll(() => sample.remove());

/** A folder with three files; `before` holds the original responses. */
async function filled(): Promise<TempDir> {
  const dir = await tempDir("rebuild");
  await cp(sample.path, dir.path, { recursive: true });
  return dir;
}

async function overwritePages(file: string, from: number): Promise<void> {
  await using handle = await openFile(file, "r+");
  const { size } = await handle.stat();
  for (let at = from * PAGE; at < size; at += PAGE) await handle.write(Buffer.alloc(PAGE, 0xaa), 0, PAGE, at);
}

test.each([
  ["its first page", 0],
  ["all pages but the first", 1],
])("a catalog damaged in %s prevents startup with a reason; rebuild gives the same responses", async (_name, page) => {
  await using dir = await filled();
  await overwritePages(join(dir.path, "catalog.db"), page);
  const refused = await refusalOf(dir.path);
  expect(refused.exitCode, refused.message).toBe(EXIT_CODES.indexDamaged);
  expect(refused.message).toContain("catalog.db is damaged");
  expect(refused.message).toContain("archive-node rebuild --data DIR");
  const rebuilt = await rebuild(dir.path);
  expect(rebuilt.exitCode, rebuilt.stderr).toBe(0);
  expect(rebuilt.stdout).toContain("3 files, 90 captures; 0 files were not in the journal");
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
});

test("damage detected at run time degrades the node and stops uploads", async () => {
  await using dir = await filled();
  await using node = await startTestNode({ dataDir: dir.path });
  await using archive = new NodeArchive(node);
  await overwritePages(join(dir.path, "catalog.db"), 1);
  const seen = async () => {
    await archive.cdx(FILES[0]?.urls[0] ?? "").catch(() => undefined);
    return ((await archive.get("/readyz")).json as { phase: string }).phase === "Degraded";
  };
  await waitUntil("the node to be degraded", seen, { deadlineMs: DEADLINE_MS });
  const refused = await archive.upload(sampleFile({ name: "more", pages: 1 }).bytes);
  expect(refused).toMatchObject({ status: 503, json: { code: "storage-unavailable" } });
  expect(refused.text).toContain("archive-node rebuild");
});

test("a lost journal prevents startup; rebuild uses the old catalog and gives the same responses", async () => {
  await using dir = await filled();
  await rm(join(dir.path, "journal.ndjson"));
  const refused = await runNodeCommand("serve", "--data", dir.path, "--listen", "127.0.0.1:0");
  expect([refused.exitCode, refused.stderr]).toEqual([
    EXIT_CODES.indexDamaged,
    expect.stringContaining("journal.ndjson is damaged") as string,
  ]);
  expect((await rebuild(dir.path)).stdout).toContain("3 files were not in the journal");
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
});

test("files keep their collections through a rebuild without the journal and without --config", async () => {
  await using dir = await tempDir("collections");
  const collections = [open, secret].map((name) => ({
    name,
    access: name === secret ? ("Private" as const) : ("Public" as const),
    embargoSeconds: 0,
    exclude: [],
  }));
  await using settings = await configuredNode({ dataDir: dir.path, collections });
  const [first, second] = FILES;
  const configured = async (check: (archive: NodeArchive) => Promise<void>) => {
    await using archive = await openFolder(dir.path, collections);
    await check(archive);
  };
  const { bytes, sha256 } = first ?? sampleFile({ name: "none", pages: 1 });
  await configured(async (archive) => {
    expect((await archive.upload(bytes, secret)).status).toBe(201);
    expect((await archive.upload(second?.bytes ?? bytes, open)).status).toBe(201);
    expect((await archive.upload(second?.bytes ?? bytes, secret)).status).toBe(201);
  });
  const expectCollections = () =>
    configured(async (archive) => {
      expect(await archive.hashes(open)).toEqual([second?.sha256]);
      expect(new Set(await archive.hashes(secret))).toEqual(new Set([sha256, second?.sha256]));
    });
  await rm(join(dir.path, "journal.ndjson"));
  expect((await rebuild(dir.path)).stdout).toContain("3 files were not in the journal");
  await expectCollections();
  // With neither journal nor catalog nothing is guessed.
  await rm(join(dir.path, "journal.ndjson"));
  await rm(join(dir.path, "catalog.db"));
  const left = await rebuild(dir.path);
  expect([left.exitCode, left.stderr]).toEqual([1, expect.stringContaining("2 files are in no collection") as string]);
  await configured(async (archive) =>
    expect([await archive.hashes(open), await archive.hashes(secret)]).toEqual([[], []]),
  );
  const wrong = await runCommandInProcess("rebuild", "--data", dir.path, "--adopt", secret);
  expect([wrong.exitCode, wrong.stderr]).toEqual([2, expect.stringContaining("only default") as string]);
  expect((await runCommandInProcess("rebuild", "--config", settings.configFile, "--adopt", secret)).exitCode).toBe(0);
  await configured(async (archive) => {
    expect(await archive.hashes(open)).toEqual([]);
    expect(await archive.hashes(secret)).toHaveLength(2);
  });
});

test("an interrupted rebuild keeps the old catalog for the next one", async () => {
  await using dir = await filled();
  await rm(join(dir.path, "journal.ndjson"));
  for (const suffix of ["", "-wal", "-shm"]) {
    await rename(join(dir.path, `catalog.db${suffix}`), join(dir.path, `catalog.db.old${suffix}`)).catch(
      () => undefined,
    );
  }
  await writeFile(join(dir.path, "catalog.db"), "");
  expect((await rebuild(dir.path)).stdout).toContain("3 files were not in the journal");
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
});

test("a rebuild also salvages what the node stored after an interrupted one", async () => {
  await using dir = await filled();
  const later = sampleFile({ name: "later", pages: 1 });
  await cp(join(dir.path, "catalog.db"), join(dir.path, "catalog.db.old"));
  await withArchive(dir.path, (archive) => archive.upload(later.bytes));
  await rm(join(dir.path, "journal.ndjson"));
  expect((await rebuild(dir.path)).stdout).toContain("4 files, 91 captures; 4 files were not in the journal");
  expect((await readdir(dir.path)).filter((name) => name.includes(".old"))).toEqual([]);
});

test("an incomplete line after a crash is truncated; a damaged line is recovered from the catalog after a review", async () => {
  await using dir = await filled();
  const journal = join(dir.path, "journal.ndjson");
  const { size } = await stat(journal);
  await appendFile(journal, '{"collection":"default","ha');
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
  expect((await stat(journal)).size).toBe(size);
  const [first = "", second = "", ...rest] = (await readFile(journal, "utf8")).split("\n");
  await writeFile(journal, [first, "x".repeat(second.length), ...rest].join("\n"));
  expect((await rebuild(dir.path)).stderr).toContain("run archive-node journal repair");
  const review = await runCommandInProcess("journal", "repair", "--data", dir.path);
  const [, id = ""] = /journal accept (\w+)/.exec(review.stdout) ?? [];
  const accepted = await runCommandInProcess("journal", "accept", id, "--data", dir.path);
  expect(accepted.stdout).toContain("written again from the catalog: 1");
  const rebuilt = await runNodeCommand("rebuild", "--data", dir.path);
  expect(rebuilt.stderr).toContain("a line of the journal cannot be read");
  expect(rebuilt.stdout).toContain("3 files, 90 captures; 0 files were not in the journal");
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
});

test("a missing stored file is reported, and the others are kept", async () => {
  await using dir = await filled();
  const [gone, ...kept] = FILES;
  const { sha256 = "", urls = [] } = gone ?? {};
  await rm(join(dir.path, "blobs/sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256));
  await withArchive(dir.path, async (archive) => {
    const answer = await archive.get(`/default/2026id_/${urls[0] ?? ""}`);
    expect(answer).toMatchObject({ status: 503, json: { code: "storage-unavailable" } });
    expect(answer.text).toContain(sha256);
    expect((await archive.content(sha256)).status).toBe(503);
  });
  const rebuilt = await runNodeCommand("rebuild", "--data", dir.path);
  const named = expect.stringContaining(`1 files are lost or cannot be read, such as ${sha256}`) as string;
  expect([rebuilt.exitCode, rebuilt.stderr]).toEqual([EXIT_CODES.damaged, named]);
  await withArchive(dir.path, async (archive) => {
    expect((await archive.hashes()).toSorted()).toEqual(kept.map((file) => file.sha256).toSorted());
    expect(await archive.cdx(urls[0] ?? "")).toEqual([]);
  });
});

test("a stored file that was damaged on the volume is reported with the offset", async () => {
  await using dir = await filled();
  const { sha256 = "", urls = [] } = FILES[0] ?? {};
  const place = join(dir.path, "blobs/sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256);
  const { size } = await stat(place);
  await truncate(place, size - 100);
  await withArchive(dir.path, async (archive) => {
    const offset = Number((await archive.cdx(urls.at(-1) ?? ""))[0]?.match(/"offset": "(\d+)"/)?.[1]);
    const answer = await archive.get(`/default/2026id_/${urls.at(-1) ?? ""}`);
    expect(answer).toMatchObject({ status: 503, json: { code: "storage-unavailable" } });
    expect(answer.text).toContain(`${sha256} is damaged at byte ${offset}`);
    expect((await archive.get(`/default/2026id_/${urls[0] ?? ""}`)).status).toBe(200);
  });
});

test("stored files that are missing, truncated, or lost with their folders are restored by uploading them again", async () => {
  await using dir = await filled();
  const losses = [
    (file: string) => rm(file),
    (file: string) => truncate(file, 100),
    (file: string) => rm(resolve(file, "../../.."), { recursive: true }),
  ];
  const lost = FILES.map(({ bytes, sha256, urls }, at) => {
    const place = join(dir.path, "blobs/sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256);
    return { bytes, sha256, place, url: urls[0] ?? "", lose: losses[at] ?? rm };
  });
  for (const { place, lose } of lost) await lose(place);
  await withArchive(dir.path, async (archive) => {
    for (const { bytes, sha256, place, url } of lost) {
      expect(await archive.upload(bytes)).toMatchObject({ status: 200, json: { hash: sha256, captures: 30 } });
      expect(await readFile(place)).toEqual(bytes);
      expect((await archive.content(sha256)).status).toBe(200);
      expect((await archive.get(`/default/2026id_/${url}`)).status).toBe(200);
    }
    await nothingIncoming(dir.path);
  });
  expect((await rebuild(dir.path)).exitCode).toBe(0);
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
});

test("a catalog of a later version is rejected with a remedy, and rebuild creates one of this version", async () => {
  await using dir = await filled();
  {
    using database = new DatabaseSync(join(dir.path, "catalog.db"));
    database.exec("PRAGMA user_version = 99");
  }
  const refused = await refusalOf(dir.path);
  expect([refused.exitCode, refused.message]).toEqual([
    EXIT_CODES.dataUnusable,
    expect.stringMatching(/catalog\.db was written by a later version of archive-node \(schema 99.*rebuild/) as string,
  ]);
  expect((await rebuild(dir.path)).stdout).toContain("3 files, 90 captures");
});

test("a missing catalog is recreated at startup", async () => {
  await using dir = await filled();
  for (const suffix of ["", "-wal", "-shm"]) await rm(join(dir.path, `catalog.db${suffix}`), { force: true });
  await withArchive(dir.path, async (archive) => expect(await answersOf(archive, FILES)).toEqual(before));
});
