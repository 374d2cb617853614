/**
 * Restore drills, and the record of damage and repairs. The tests build on each other.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../../node/src/archive/bucket/bucket.ts";
import { openBucketOfSecret } from "../../../node/src/archive/bucket/open-bucket.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const cleanUp = new AsyncDisposableStack();
const { signal } = new AbortController();
const file = (name: string) => sampleFile({ name, pages: 2 });
const [fern, moss, erased] = [file("fern"), file("moss"), file("erased")];
let archive: MirrorArchive;
let bucket: Bucket;

const command = (...args: readonly string[]) => runCommandInProcess(...args, "--data", archive.place.dataDir);
const objects = () => Readable.from(bucket.list("", signal)).toArray() as Promise<StoredObject[]>;
const lastDrill = async () => (await archive.place.ask("backup-drill-status", {})).last;
const put = (key: string, content: Buffer) => bucket.write(key, Readable.from([content]), signal);
const statePage = async () => (await (await archive.user()).get("/state")).text;

beforeAll(async () => {
  const destination = cleanUp.use(await simulatedBucket()).secrets.all;
  bucket = cleanUp.use(await openBucketOfSecret(destination, FULL_ACCESS));
  ({ archive } = await MirrorArchive.startAll(cleanUp, "archive"));
  await archive.declare({ name: "diaries", access: "Private" });
  await archive.upload("default", fern, erased);
  await archive.upload("diaries", moss);
  await archive.place.ask("session-save", { name: "club", login: { exported: "id=1", site: "https://example.org/" } });
  await archive.restart(() => archive.configure({ backup: { destination, schedule: "0 0 1 7 *", copies: 2 } }));
});
afterAll(() => cleanUp.disposeAsync());

test("a drill runs monthly, changes nothing, and says what it has sampled", async () => {
  await command("backup");
  await world.pass("2s");
  await command("backup");
  await archive.place.ask("withdraw-page", { collection: "default", address: fern.urls[0]!, reason: "court order" });
  await archive.place.ask("withdraw", { collection: "default", hash: erased.sha256, erase: true });
  await world.pass("20s");
  const before = await objects();
  await world.skip("1h");
  const first = await archive.until("the drill", lastDrill);
  expect(first).toMatchObject({ result: "Succeeded", lastSuccess: { files: 2, secrets: 1, replayedCaptures: 4 } });
  expect(first.lastSuccess?.sample.toSorted()).toEqual([fern.sha256, moss.sha256].sort());
  expect(await objects()).toEqual(before);
  expect(existsSync(dataFiles(archive.place.dataDir).drillScratch)).toBe(false);
  expect(await archive.shows("default", fern.urls[0])).toBe(false);

  await archive.restart();
  await world.skip("29d");
  await world.pass("10s");
  expect(await lastDrill()).toEqual(first);
  await world.skip("1d");
  await archive.until("the next drill", async () => (await lastDrill())?.time !== first.time);
  await archive.restart();
  expect(await statePage()).toContain("Files verified: 2 of 2");
});

const replacing = (text: string, by: string) => (bytes: Buffer) => Buffer.from(bytes.toString().replace(text, by));
const cut = (bytes: Buffer) => bytes.subarray(0, -10);

test.each([
  ["a changed journal", "journal.ndjson", replacing("fern", "fErn"), "journal.ndjson is damaged"],
  [
    "a journal without its end",
    "journal.ndjson",
    (all: Buffer) => all.subarray(0, all.indexOf("\n") + 1),
    "journal.ndjson is damaged",
  ],
  ["a missing journal", "journal.ndjson", undefined, "or its journal is missing"],
  ["a damaged takedown", "restrictions.ndjson", cut, "restrictions.ndjson is damaged"],
  ["a damaged summary", "summary.json", cut, "summary.json is damaged"],
  ["damaged secrets", "secrets.json", cut, "the secrets of"],
  ["missing secrets", "secrets.json", undefined, "the secrets of"],
  ["secrets that no key opens", "secrets.json", replacing('"sealed":"', '"sealed":"AAAA'), "the secrets of"],
  ["a missing file", moss.sha256, undefined, "missing or have the wrong size (1,"],
  ["a short file", moss.sha256, cut, "missing or have the wrong size (1,"],
  ["a changed file", moss.sha256, (bytes: Buffer) => Buffer.alloc(bytes.length), "does not match its hash"],
])("a drill fails for %s", async (_name, ending, change, message) => {
  const object = (await objects()).findLast(({ key }) => key.endsWith(ending))!;
  const intact = await buffer(bucket.read(object, signal));
  await (change ? put(object.key, change(intact)) : bucket.delete(object.key, signal));
  const { exitCode, stderr, stdout } = await command("backup", "drill");
  await put(object.key, intact);
  expect(stderr).toContain(message);
  expect(exitCode).toBe(1);
  expect(stdout).toContain("last successful drill");
});

test.each(["journal.ndjson", "restrictions.ndjson", "summary.json"])("a restore refuses a damaged %s", async (name) => {
  const object = (await objects()).findLast(({ key }) => key.endsWith(name))!;
  const intact = await buffer(bucket.read(object, signal));
  await put(object.key, cut(intact));
  const { exitCode, stderr } = await command("restore");
  await put(object.key, intact);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining(`${name} of the backup is damaged`)]);
  expect((await command("restore")).exitCode).toBe(0);
});

async function drillWithoutMemory() {
  using _limit = vi.spyOn(process, "constrainedMemory").mockReturnValue(1);
  return await command("backup", "drill");
}

test("a failure is a problem until the backup is repaired", async () => {
  await drillWithoutMemory();
  expect(await lastDrill()).toMatchObject({ damagedFile: moss.sha256 });
  expect(await statePage()).toContain('data-problem="backup-drill-failed"');
  await bucket.delete(`files/${archive.id}/${moss.sha256}`, signal);
  expect(await statePage()).toMatch(/data-problem="backup-drill-failed"(?:(?!<\/li>).)*Back up now/s);
  expect(await (await archive.user()).send("/state", "/_backup", {})).toBe(303);
  await world.pass("5s");
  expect(await (await archive.user()).send("/state", "/_drill", {})).toBe(303);
  await archive.until("the drill", async () => (await lastDrill())?.result === "Succeeded");
  expect(await statePage()).not.toContain("backup-drill-failed");
  expect((await command("backup", "drill", "--last")).exitCode).toBe(0);
});

test("a drill that lacks memory only warns that the backup is untested", async () => {
  expect((await drillWithoutMemory()).stderr).toContain("the backup was not tested");
  expect(await statePage()).toContain('data-problem="backup-untested"');
  expect(await statePage()).not.toContain("backup-drill-failed");
  await command("backup", "drill");
  expect(await statePage()).not.toContain("backup-untested");
});

test("plain lists are shared between backups, and expire with the last of them", async () => {
  await command("backup");
  await world.pass("20s");
  const keys = (await objects()).map(({ key }) => key);
  const counts = [/README/, /collections.tsv/, /hidden-/, /sha256$/].map(
    (kind) => keys.filter((key) => kind.test(key)).length,
  );
  expect(counts).toEqual([2, 2, 2, 2]);
});

test("damage and repairs are in the audit log and the signed report, and an erasure is no repair", async () => {
  const { blobs } = dataFiles(archive.place.dataDir);
  await writeFile(blobPath(blobs, fern.sha256), Buffer.alloc(fern.bytes.length));
  await rm(blobPath(blobs, moss.sha256));
  await command("verify");
  await archive.restart();
  await archive.api.upload(fern.bytes);
  await archive.place.ask("withdraw", { collection: "diaries", hash: moss.sha256, erase: true });
  await world.pass("20s");
  const { changes } = await archive.place.ask("audit-list", {});
  const noted = changes.filter(({ action }) => action.startsWith("file-"));
  expect(noted.map(({ action, collection, subject }) => `${action} ${collection} ${subject}`).sort()).toEqual([
    `file-damaged default ${fern.word}.warc.gz (${fern.sha256})`,
    `file-missing diaries ${moss.word}.warc.gz (${moss.sha256})`,
    `file-repaired default ${fern.word}.warc.gz (${fern.sha256})`,
  ]);
  const report = async (format: string) => (await command("copies", "report", "default", "--format", format)).stdout;
  expect((await report("csv")).match(/event=\w+/g)).toEqual(["event=repaired", "event=damaged"]);
  expect(await report("html")).toMatch(/Repaired.*Found damaged/s);
});

test("the drill of an archive without files passes", async () => {
  const destination = cleanUp.use(await simulatedBucket()).secrets.all;
  await archive.restart(async () => {
    await rm(archive.place.dataDir, { recursive: true });
    await archive.configure({ backup: { destination } });
  });
  await world.pass("20s");
  expect(await command("backup", "drill")).toMatchObject({ exitCode: 0, stderr: "" });
  await archive.declare({ name: "letters", access: "Private" });
  await command("backup");
  expect(await command("backup", "drill")).toMatchObject({ exitCode: 0, stderr: "" });
});
