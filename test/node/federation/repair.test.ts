/**
 * Files that are corrupted on the volume are detected and repaired from a peer, piece by piece.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { open, readFile, stat, truncate, writeFile } from "node:fs/promises";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import { eventually, holder, puller, stopArchives, untilPolicyLine } from "../../testkit/components/pulling-archive.ts";
import { failingVolume } from "../../testkit/volumes/failing-volume.ts";
import { runsWithoutError } from "../../testkit/volumes/no-hard-links.ts";

const MIB = 1024 ** 2;

const VOLUME_BYTES = 256 * MIB;
const onFailingDisk = test.skipIf(!runsWithoutError(() => failingVolume(VOLUME_BYTES)[Symbol.dispose]()));

afterEach(stopArchives);

onFailingDisk("unreadable sectors are fetched from a peer, into a new file", async () => {
  using volume = failingVolume(VOLUME_BYTES);
  const a = await holder();
  const { bytes, sha256: hash } = sampleFile({ name: "unreadable", pages: 1, padding: randomBytes(5 * MIB) });
  await storeFile(a.archive, "default", bytes);
  const options = {
    address: () => a.url,
    dataDir: volume.path,
    policies: [{ name: "copies", intervalSeconds: 3_600 }],
  };
  const b = await puller({ ...options, checksEveryMs: 100 });
  await untilPolicyLine(b, ({ held }) => held === 1);
  const path = b.archive.services.stored.pathOf(hash);
  const before = await stat(path);
  volume.breakFile(path, 2 * MIB);
  // Synchronous, so that the repair cannot come first.
  expect(() => readFileSync(path)).toThrow("EIO");
  await eventually("a new file", async () => (await stat(path)).ino !== before.ino);
  expect((await readFile(path)).equals(bytes)).toBe(true);
  expect(b.calls.made).not.toContain(`GET /blob/${hash} bytes=0-${MIB - 1}`);
  await stopArchives();
});

test("repair fetches one piece for a changed byte and the tail for a truncated file, and restores the hash", async () => {
  const a = await holder();
  const { bytes, sha256: hash } = sampleFile({ name: "precious", pages: 1, padding: randomBytes(5 * MIB) });
  await storeFile(a.archive, "default", bytes);
  const b = await puller({ address: () => a.url, checksEveryMs: 100 });
  await untilPolicyLine(b, ({ held }) => held === 1);
  const path = b.archive.services.stored.pathOf(hash);
  const isWhole = async () => (await readFile(path)).equals(bytes);
  const rangesOf = () => b.calls.made.filter((call) => call.includes(`${hash} bytes=`));
  {
    await using file = await open(path, "r+");
    await file.write(Uint8Array.of((bytes[3 * MIB] ?? 0) ^ 1), 0, 1, 3 * MIB);
  }
  await eventually("the piece", isWhole);
  expect(rangesOf()).toEqual([`GET /blob/${hash} bytes=${3 * MIB}-${4 * MIB - 1}`]);
  await truncate(path, 5 * MIB);
  await eventually("the end", isWhole);
  expect(rangesOf().at(-1)).toBe(`GET /blob/${hash} bytes=${5 * MIB}-${bytes.length - 1}`);
  // A file is counted after it was put in its place.
  await eventually("the count", async () => /damaged_total\{outcome="mended"\} 2/.test(await b.registry.metrics()));
});

test("a peer with a different copy changes nothing here, and the damage is reported", async () => {
  const a = await holder();
  const { bytes, sha256: hash } = sampleFile({ name: "both", pages: 1, padding: randomBytes(MIB) });
  await storeFile(a.archive, "default", bytes);
  const b = await puller({ address: () => a.url, checksEveryMs: 100 });
  await untilPolicyLine(b, ({ held }) => held === 1);
  for (const [{ archive }, value] of [
    [a, 1],
    [b, 2],
  ] as const) {
    await using file = await open(archive.services.stored.pathOf(hash), "r+");
    await file.write(Uint8Array.of((bytes[100] ?? 0) ^ value), 0, 1, 100);
  }
  await eventually("the finding", async () =>
    /damaged_total\{outcome="damaged"\} [1-9]/.test(await b.registry.metrics()),
  );
  expect((await readFile(b.archive.services.stored.pathOf(hash)))[100]).toBe((bytes[100] ?? 0) ^ 2);
  const damaged = { damaged: { files: 1, example: hash } };
  await eventually("the status", () => b.sync.damaged.status.damaged !== undefined);
  expect(b.sync.damaged.status).toEqual(damaged);
  const again = await b.again();
  expect(again.sync.damaged.status).toEqual(damaged);
  // The peer's file is restored.
  await writeFile(a.archive.services.stored.pathOf(hash), bytes);
  await eventually("the file", async () => (await readFile(again.archive.services.stored.pathOf(hash))).equals(bytes));
  await eventually("the end of the warning", () => again.sync.damaged.status.damaged === undefined);
});
