/**
 * Real nodes whose files vanish or change on the volume, and whose data folder is put back to an older copy.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { cp, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT_CODES } from "../../../node/src/contract/config/exit-codes.ts";
import { blobPath } from "../../../node/src/platform/config/data-files.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import {
  SYNC_TIMEOUT_MS,
  type SyncNode,
  startNodePair,
  stopNodes,
  untilCopied,
  untilPolicy,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: SYNC_TIMEOUT_MS };
const sample = (name: string, bytes = 100) => sampleFile({ name, pages: 2, padding: randomBytes(bytes) });

function uncompressed(name: string): SampleFile {
  const uri = `https://${name}.example.org/`;
  const bytes = Buffer.from(warcRecord({ uri, block: httpResponse({ body: `<p>${"text ".repeat(200)}</p>` }) }));
  return { bytes, sha256: sha256Of(bytes), urls: [uri], word: name };
}

const FILES = {
  deleted: sample("deleted"),
  truncated: sample("truncated"),
  small: sample("small"),
  large: sample("large", 1024 ** 2),
  replayed: sample("replayed", 5_000),
  plain: uncompressed("plain"),
};
const ALL = Object.values(FILES);

let a: SyncNode;
let b: SyncNode;

beforeAll(async () => {
  ({ a, b } = await startNodePair());
  // Uploaded to both, because a restart would restore recently copied small files from their pack.
  for (const [name, file] of Object.entries(FILES)) await Promise.all([upload(a, file, name), upload(b, file, name)]);
  await b.ask("policy-add", { name: "copies", intervalSeconds: 1 });
  await untilCopied(b, ALL.length);
}, SYNC_TIMEOUT_MS);
afterAll(stopNodes);

const pathOf = (at: SyncNode, { sha256 }: SampleFile) => blobPath(join(at.dataDir, "blobs"), sha256);

function flipByte(at: SyncNode, file: SampleFile): Promise<void> {
  const changed = Buffer.from(file.bytes);
  const offset = changed.length - 60;
  changed.writeUInt8(changed.readUInt8(offset) ^ 1, offset);
  return writeFile(pathOf(at, file), changed);
}

async function faultsAt(at: SyncNode): Promise<Record<string, string>> {
  await using archive = new NodeArchive(at.node);
  const { json } = await archive.get("/api/v1/collections/default/warcs");
  const { blobs } = json as { blobs: { filename: string; fault?: string }[] };
  return Object.fromEntries(blobs.flatMap(({ filename, fault }) => (fault === undefined ? [] : [[filename, fault]])));
}

async function untilIntact(at: SyncNode, files: readonly SampleFile[]): Promise<void> {
  const isIntact = async (file: SampleFile) =>
    (await at.storedFile(file.sha256).catch(() => undefined))?.equals(file.bytes);
  await waitUntil("the files", async () => (await Promise.all(files.map(isIntact))).every(Boolean), WAIT);
  await waitUntil("the end of the warning", async () => (await at.metric("archivestream_damaged_files")) === 0, WAIT);
}

test("lost files are refused, reported and not counted, also after a restart, until the peer is back", async () => {
  await a.kill();
  await rm(pathOf(b, FILES.deleted));
  await truncate(pathOf(b, FILES.truncated), 50);
  for (const file of [FILES.small, FILES.large, FILES.replayed, FILES.plain]) await flipByte(b, file);
  {
    await using archive = new NodeArchive(b.node);
    for (const { sha256 } of [FILES.deleted, FILES.truncated, FILES.small]) {
      expect(await archive.content(sha256)).toMatchObject({ status: 503, json: { code: "storage-unavailable" } });
    }
    await expect(archive.content(FILES.large.sha256)).rejects.toThrow();
    // A client that resumes the download does not get the rest.
    const content = `/api/v1/collections/default/warcs/${FILES.large.sha256}/content`;
    expect((await archive.get(content, { range: "bytes=1000-" })).status).toBe(503);
    expect((await archive.head(content)).status).toBe(503);
    for (const { urls } of [FILES.replayed, FILES.plain]) {
      expect((await archive.get(`/default/2026id_/${urls.at(-1)}`)).status).toBe(503);
    }
    expect((await archive.get(`/default/2026id_/${FILES.replayed.urls[0]}`)).status).toBe(200);
  }
  const faults = { ...Object.fromEntries(Object.keys(FILES).map((name) => [name, "damaged"])), deleted: "missing" };
  await expect.poll(() => faultsAt(b), { timeout: SYNC_TIMEOUT_MS }).toEqual(faults);
  expect(await untilCopied(b, 0)).toMatchObject({ wanted: ALL.length });
  await b.kill();
  await b.start();
  expect(Object.keys(await faultsAt(b))).toHaveLength(ALL.length);
  expect(await b.metric("archivestream_damaged_files")).toBe(ALL.length);
  {
    await using archive = new NodeArchive(b.node);
    expect((await archive.upload(FILES.small.bytes)).status).toBe(200);
    expect((await archive.get("/api/v1/damaged-files")).json).toMatchObject({ count: ALL.length - 1 });
    const { files } = (await archive.get("/wasapi/v1/webdata")).json as { files: { fault?: string }[] };
    expect([files.length, files.filter(({ fault }) => fault !== undefined).length]).toEqual([6, 5]);
    expect((await archive.get("/default/", { accept: "text/html" })).text).toContain("5 files missing or damaged");
    expect((await archive.withToken("none").get("/api/v1/damaged-files")).status).toBe(401);
  }
  const verified = await runNodeCommand("verify", "--data", b.dataDir);
  expect(verified.exitCode).toBe(EXIT_CODES.damaged);
  expect(verified.stdout).toMatch(/^6 files checked, 5 found missing or damaged\nnot repaired yet:\n/);
  expect(verified.stdout).toMatch(new RegExp(`${FILES.deleted.sha256} +missing`));
  await untilCopied(b, 1);
  await a.start();
  await untilIntact(b, ALL);
  expect(await untilCopied(b, ALL.length)).toMatchObject({ wanted: ALL.length });
}, 300_000);

test("a folder that vanished while the node was stopped is filled again, without a policy or a reader", async () => {
  await a.kill();
  await rm(join(a.dataDir, "blobs"), { recursive: true });
  await a.start();
  await untilIntact(a, ALL);
  await flipByte(a, FILES.large);
  await rm(dirname(pathOf(a, FILES.small)), { recursive: true });
  expect(await a.ask("verify", {})).toMatchObject({ checked: ALL.length, found: 2 });
  await untilIntact(a, ALL);
  await expect(readFile(join(a.dataDir, "damaged-files.txt"))).rejects.toThrow("ENOENT");
}, 300_000);

test("files that a peer gets after its folder was put back to an older copy are copied", async () => {
  await using older = await tempDir("older-copy");
  await a.kill();
  await cp(a.dataDir, older.path, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  await a.start();
  const forgotten = [sample("second"), sample("third")];
  for (const file of forgotten) await upload(a, file, file.word);
  await untilCopied(b, ALL.length + 2);
  await a.kill();
  await rm(a.dataDir, { recursive: true });
  await cp(older.path, a.dataDir, { recursive: true });
  // The new files get the numbers of the forgotten ones before the peer can ask.
  await a.start();
  const added = [sample("fourth"), sample("fifth"), sample("sixth")];
  await Promise.all(added.map((file) => upload(a, file, file.word)));
  await untilIntact(b, [...added, ...forgotten]);
  await untilPolicy(b, "the counts", ({ held, wanted }) => held === ALL.length + 3 && wanted === held);
}, 300_000);
