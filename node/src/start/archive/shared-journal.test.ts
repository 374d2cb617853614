/**
 * How a read replica takes lines of the primary's journal, into an archive of its own.
 *
 * @module-tag system
 */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleFile } from "../../../../test/testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../../../test/testkit/components/archive-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { FetchFile } from "../../archive/services/journal-service.ts";

const { bytes, sha256: hash } = sampleFile({ name: "page", pages: 1 });
const signal = new AbortController().signal;
const fetchFile: FetchFile = async () =>
  (async function* () {
    yield bytes;
  })();
const noFile: FetchFile = async () => undefined;

const entryOf = (filename: string) => ({
  ...{ collection: "web", hash, filename, size: bytes.length, receivedAt: "2026-01-02T03:04:05Z" },
});
const linesOf = (...lines: readonly object[]) => Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));

async function opened(dataDir: string, reserveBytes = 0) {
  const config = configOf(dataDir, [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = await startedArchive({ ...config, limits: { ...config.limits, reserveBytes } });
  const nameOf = async () => (await archive.services.blobs.blob("web", hash, signal))?.filename;
  return { archive, journal: archive.services.journal, nameOf, [Symbol.asyncDispose]: () => archive.stop(signal) };
}

test("lines that did not get into the catalog are finished before others follow them", async () => {
  await using dir = await tempDir("journal");
  await using archive = await opened(dir.path);
  const { journal, nameOf } = archive;
  const first = linesOf(entryOf("first"));
  const second = linesOf(entryOf("second"));
  // The line is in the journal when its way into the catalog begins, which fails.
  const cut = AbortSignal.abort(new Error("cut"));
  await expect(journal.take({ start: 0, lines: first }, noFile, cut)).rejects.toThrow("cut");
  const { bytes: start } = await journal.place(signal);
  expect(start).toBe(first.length);
  await journal.take({ start, lines: second }, fetchFile, signal);
  expect(await nameOf()).toBe("second");
});

test("a file that came again after it was withdrawn is taken later when it could not be had", async () => {
  await using dir = await tempDir("journal");
  await using archive = await opened(dir.path);
  const { journal, nameOf } = archive;
  const withdrawn = { collection: "web", hash, withdrawnAt: "2026-01-02T03:04:06Z" };
  const lines = linesOf(entryOf("first"), withdrawn, entryOf("again"));
  await journal.take({ start: 0, lines }, noFile, signal);
  expect(await nameOf()).toBeUndefined();
  await journal.ingestMissing(entryOf("again"), fetchFile, signal);
  expect(await nameOf()).toBe("again");
});

test("files of the primary leave the room free that is kept in reserve", async () => {
  await using dir = await tempDir("journal");
  await using archive = await opened(dir.path, Number.MAX_SAFE_INTEGER);
  const { journal, nameOf } = archive;
  const lines = linesOf(entryOf("first"));
  await expect(journal.take({ start: 0, lines }, fetchFile, signal)).rejects.toMatchObject({ code: "DISK_FULL" });
  expect(await nameOf()).toBeUndefined();
});

test("a primary that lost its volume goes on with the data folder of a replica, and other replicas follow it", async () => {
  await using dir = await tempDir("journal");
  const former = join(dir.path, "replica");
  const folder = join(dir.path, "primary");
  const lines = linesOf(entryOf("first"));
  const place = await (async () => {
    await using replica = await opened(former);
    await replica.journal.take({ start: 0, lines }, fetchFile, signal);
    return await replica.journal.place(signal);
  })();
  await cp(former, folder, { recursive: true });
  await using primary = await opened(folder);
  expect(await primary.nameOf()).toBe("first");
  expect(await primary.journal.page(place, signal)).toMatchObject({ end: lines.length });
  const next = sampleFile({ name: "next", pages: 1 });
  await storeFile(primary.archive, "web", next.bytes);
  const page = await primary.journal.page(place, signal);
  expect(Buffer.from(page?.lines ?? []).toString()).toContain(next.sha256);
});
