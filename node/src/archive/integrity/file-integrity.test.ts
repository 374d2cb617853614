import { hash as digestOf, randomBytes } from "node:crypto";
import fs, { mkdir, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, expect, test, vi } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { FileLocations } from "../locations/file-locations.ts";
import { writeMarker } from "../locations/folders/object-calls.ts";
import { replaceByMark } from "../locations/offload-mark.ts";
import { createFileBlobStore } from "../storage/file-blob-store.ts";
import { DamagedFiles } from "./damaged-files.ts";
import { FileIntegrity } from "./file-integrity.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const MIB = 1024 ** 2;

/** A file that was stored before the start. */
async function storedFile({ isDamaged, size = 4 * MIB }: { readonly isDamaged: boolean; readonly size?: number }) {
  const dir = await tempDir("integrity");
  const bytes = randomBytes(size);
  const file = { hash: digestOf("sha256", bytes), size: bytes.length };
  if (isDamaged) bytes.writeUInt8(bytes.readUInt8(9) ^ 1, 9);
  const folder = join(dir.path, "share");
  const locations = new FileLocations({ blobs: dataFiles(dir.path).blobs, objectStore: { folder } });
  const blobs = createFileBlobStore({ dataDir: dir.path, reserveBytes: 0, locations });
  const path = blobs.pathOf(file.hash);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, bytes);
  const open = vi.fn(blobs.open.bind(blobs));
  const integrity = new FileIntegrity({
    blobs: { ...blobs, open },
    damaged: new DamagedFiles(join(dir.path, "damaged.txt"), () => 0, vi.fn()),
    sizeOf: async () => file.size,
    monotonicMs: () => 0,
    logger: { error: vi.fn(), info: vi.fn() },
  });
  const range = async (start: number, length: number): Promise<Buffer> => {
    const chunks = await integrity.read(file, { range: { start, end: start + length - 1 }, isReused: false });
    return Buffer.concat(await Readable.from(chunks).toArray());
  };
  const dispose = async () => {
    await integrity.stop();
    await locations[Symbol.asyncDispose]();
    await dir.remove();
  };
  return { file, bytes, path, folder, integrity, open, range, [Symbol.asyncDispose]: dispose };
}

test.each([false, true])("a routine check reads all of a file on a share (damaged: %s)", async (isDamaged) => {
  await using stored = await storedFile({ isDamaged });
  const { hash, size } = stored.file;
  await mkdir(stored.folder);
  writeMarker(stored.folder);
  const { mtimeMs } = await fs.stat(stored.path);
  await fs.rename(stored.path, join(stored.folder, hash));
  await replaceByMark(stored.path, { key: hash, size, etag: `"${size}@${mtimeMs}"` });
  expect(await stored.integrity.check(hash)).toBe(!isDamaged);
});

test("a damaged file cannot be downloaded completely in ranges", async () => {
  await using stored = await storedFile({ isDamaged: true });
  const download = async () => {
    for (const part of [3, 0, 1, 2]) await stored.range(part * MIB, MIB);
  };
  await expect(download()).rejects.toMatchObject({ code: "BLOB_CORRUPT" });
  expect(stored.integrity.damaged.has(stored.file.hash)).toBe(true);
});

test("a download of a damaged file cannot be completed by resuming it", async () => {
  await using stored = await storedFile({ isDamaged: true });
  let received = 0;
  for await (const chunk of await stored.integrity.read(stored.file, { isReused: false })) {
    received += chunk.length;
    if (received >= 3 * MIB) break;
  }
  await expect(stored.range(received, stored.file.size - received)).rejects.toMatchObject({ code: "BLOB_CORRUPT" });
});

test.each([false, true])("a small file is read once for a copy, and verified (damaged: %s)", async (isDamaged) => {
  await using stored = await storedFile({ isDamaged, size: 1_000 });
  const chunks: Buffer[] = [];
  const copy = async () => {
    for await (const chunk of await stored.integrity.read(stored.file, { isReused: true, memory: Buffer.alloc(600) }))
      chunks.push(Buffer.from(chunk));
  };
  if (isDamaged) await expect(copy()).rejects.toMatchObject({ code: "BLOB_CORRUPT" });
  else await copy();
  expect(Buffer.concat(chunks)).toEqual(stored.bytes.subarray(0, isDamaged ? 900 : 1_000));
  expect(stored.integrity.damaged.has(stored.file.hash)).toBe(isDamaged);
  expect(stored.open).toHaveBeenCalledTimes(1);
});

test("small ranges cause no verification, and many ranges cause one", async () => {
  await using stored = await storedFile({ isDamaged: false });
  await stored.range(0, 100);
  await stored.range(stored.file.size - 100, 100);
  expect(stored.open).toHaveBeenCalledTimes(2);
  for (let at = 0; at < 12; at += 1) {
    const start = (at % 4) * MIB;
    expect((await stored.range(start, MIB)).equals(stored.bytes.subarray(start, start + MIB))).toBe(true);
  }
  expect(stored.open).toHaveBeenCalledTimes(2 + 12 + 1);
});

test.each(["EIO", "EACCES"])("%s is the fault of a file only if the rest of the volume works", async (code) => {
  await using stored = await storedFile({ isDamaged: false });
  const { integrity, file } = stored;
  const error = Object.assign(new Error(code), { code });
  const folder = await fs.stat(dirname(stored.path));
  // Unlike `vi.mock`, this also reaches modules that an earlier test file has loaded.
  const stat = vi.spyOn(fs, "stat").mockRejectedValue(error);
  syncBuiltinESMExports();
  await expect(integrity.checkPresence(file)).rejects.toThrow("volume");
  await expect(integrity.check(file.hash)).rejects.toThrow("volume");
  await expect(stored.range(0, 10)).rejects.toThrow("volume");
  expect(integrity.damaged.size).toBe(0);

  stat.mockImplementation((path) => (path === stored.path ? Promise.reject(error) : Promise.resolve(folder)));
  await integrity.checkPresence(file);
  expect(integrity.damaged.size).toBe(1);
});

test("only a check counts as a verification, because readers may get their bytes from a cache", async () => {
  await using stored = await storedFile({ isDamaged: false });
  const { integrity, file, bytes } = stored;
  const verified: string[] = [];
  integrity.onVerified((hash) => verified.push(hash));
  await stored.range(0, file.size);
  expect(verified).toEqual([]);
  expect(await integrity.check(file.hash)).toBe(true);
  expect(verified).toEqual([file.hash]);

  const range = { start: MIB + 7, end: file.size - 9 };
  const parts: Buffer[] = [];
  for await (const chunk of await integrity.read(file, { range, isReused: true, isUncached: true }))
    parts.push(Buffer.from(chunk));
  expect(Buffer.concat(parts).equals(bytes.subarray(range.start, range.end + 1))).toBe(true);
});
