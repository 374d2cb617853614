/** Multipart uploads into a real archive whose volume is sometimes full. */
import { randomBytes } from "node:crypto";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { sha256Of } from "../../../../test/testkit/clients/uploads.ts";
import { configOf, startedArchive } from "../../../../test/testkit/components/archive-in-process.ts";
import { pageRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import { AuditLog } from "../edits/audit-log.ts";
import { StorageError } from "../storage/errors.ts";
import { PartialUploads } from "./partial-uploads.ts";

const STOP_MS = 60_000;
const MEGABYTE = 1024 ** 2;
const HOUR_MS = 3_600_000;
const FULL = { code: "DISK_FULL" };
const GIGABYTE = 1024 ** 3;

let dir: TempDir;
let folder: string;
let archive: Awaited<ReturnType<typeof startedArchive>>;
let changes: AuditLog;
let uploads: PartialUploads;
let freeBytes: number;
/** The number of checks that fail regardless of free space. */
let refusals = 0;
let nowMs: number;

beforeEach(async () => {
  dir = await tempDir("partial-uploads");
  folder = join(dir.path, "parts");
  archive = await startedArchive(
    configOf(join(dir.path, "data"), [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]),
  );
  freeBytes = 64 * GIGABYTE;
  nowMs = Date.now();
  changes = new AuditLog({
    edits: archive.services.edits,
    file: join(dir.path, "changes"),
    now: () => new Date(nowMs),
    failed: (error) => expect.unreachable(String(error)),
  });
  uploads = newUploads();
  await uploads.start();
});
afterEach(async () => {
  await uploads.stop();
  await changes.stop();
  await archive.stop(AbortSignal.timeout(STOP_MS));
  await dir.remove();
});

function newUploads(): PartialUploads {
  const { intake } = archive.services;
  const checkRoom = async (bytes: number) => {
    const isRefused = refusals > 0;
    if (isRefused) refusals -= 1;
    if (isRefused || bytes >= freeBytes) throw new StorageError("DISK_FULL", { reason: `${bytes} bytes wanted` });
  };
  return new PartialUploads({ folder, intake: { ...intake, checkRoom }, changes, now: () => nowMs });
}

const begin = (sizeBytes: number) =>
  uploads.create({ author: "Ada", collection: "default", filename: undefined, again: false, sizeBytes });

function send(id: string, file: Uint8Array, offset: number, end = file.length): Promise<number | undefined> {
  const body = async function* () {
    for (let at = offset; at < end; at += MEGABYTE) yield file.subarray(at, Math.min(at + MEGABYTE, end));
  };
  return uploads.append({ collection: "default", id, offset }, body(), AbortSignal.timeout(STOP_MS));
}

async function isInArchive(file: Uint8Array): Promise<boolean> {
  const held = await archive.services.holdings.heldOf("default", [sha256Of(file)], AbortSignal.timeout(STOP_MS));
  return held.size === 1;
}

test("an upload resumes after the volume was full, and its file is stored as it was sent", {
  tags: "system",
}, async () => {
  const file = pageRecord("http://full.example.org/", randomBytes(66 * MEGABYTE));
  const id = await begin(file.length);
  const filling = async function* () {
    refusals = 1;
    // Free space is checked after the first 64 MiB, while more data arrives.
    yield file.subarray(0, 65 * MEGABYTE);
    await vi.waitFor(() => expect(refusals).toBe(0), STOP_MS);
    yield file.subarray(65 * MEGABYTE);
  };
  const upload = { collection: "default", id, offset: 0 };
  await expect(uploads.append(upload, filling(), AbortSignal.timeout(STOP_MS))).rejects.toMatchObject(FULL);
  expect(await uploads.status("default", id)).toMatchObject({ offset: 65 * MEGABYTE });
  freeBytes = 0;
  await expect(send(id, file, 65 * MEGABYTE)).rejects.toMatchObject(FULL);
  freeBytes = GIGABYTE;
  expect(await send(id, file, 65 * MEGABYTE)).toBe(file.length);
  expect(await isInArchive(file)).toBe(true);
});

test("a request that is repeated after the end leaves nothing behind, nor does a crash", async () => {
  const file = pageRecord("http://repeated.example.org/", "a page");
  const id = await begin(file.length);
  expect(await send(id, file, 0)).toBe(file.length);
  await expect(send(id, file, 0)).rejects.toMatchObject({ code: "OFFSET_MISMATCH" });
  expect(await send(id, file, file.length)).toBe(file.length);
  expect(await readdir(folder)).toEqual([]);
  const going = await begin(file.length);
  await send(going, file, 0, 10);
  await uploads.stop();
  await writeFile(join(folder, `${id}.part`), "left over");
  uploads = newUploads();
  await uploads.start();
  expect((await readdir(folder)).sort()).toEqual([`${going}.json`, `${going}.part`]);
  expect(await uploads.status("default", going)).toEqual({ offset: 10, sizeBytes: file.length });
});

test("space is reserved for active uploads, but not for abandoned ones", async () => {
  await begin(60 * GIGABYTE);
  await expect(begin(10 * GIGABYTE)).rejects.toMatchObject(FULL);
  nowMs += HOUR_MS;
  expect(await begin(10 * GIGABYTE)).toBeTypeOf("string");
});
