/**
 * Pulling files from another archive and from servers that violate the protocol.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { localView } from "../../../node/src/archive/services/view.ts";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import type { PolicyLine } from "../../../node/src/federation/sync/report.ts";
import { sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  eventually,
  holder,
  missingFor,
  oneFileListing,
  PEER,
  PUBLIC,
  puller,
  scriptedServer,
  stopArchives,
  UNRESTRICTED,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

/** For a signal that all calls of a test share. */
const WHOLE_TEST_MS = 4 * DEADLINE_MS;

const MAX_BYTES = 65_536;

afterEach(stopArchives);

test("files arrive with their names and are indexed, and nothing is written when nothing changes", async () => {
  const a = await holder();
  const files = ["one", "two", "three"].map((name) => sampleFile({ name, pages: 2 }));
  for (const [at, file] of files.entries()) await storeFile(a.archive, "default", file.bytes, `${at}.warc.gz`);
  const b = await puller({ address: () => a.url });
  const held = files[0] as (typeof files)[number];
  await storeFile(b.archive, "default", held.bytes, "own.warc.gz");
  expect(await untilPolicyLine(b, (one) => one.held === 3)).toEqual({
    name: "copies",
    peer: PEER,
    collection: "default",
    wanted: 3,
    held: 3,
    missing: [],
  });
  const signal = AbortSignal.timeout(WHOLE_TEST_MS);
  const copy = await b.archive.services.blobs.blob("default", files[1]?.sha256 ?? "", signal);
  expect(copy).toMatchObject({ filename: "1.warc.gz", captures: 2 });
  const params = new URLSearchParams({ url: files[2]?.urls[0] ?? "" });
  const { lines } = await b.archive.services.cdx.query(localView("default"), params, signal);
  let found = "";
  for await (const text of lines) found += text;
  expect(found).toContain(files[2]?.urls[0]);
  await b.archive.searchable(signal);
  expect(b.sync.policies()).toEqual({
    policies: [
      { name: "copies", targets: [{ peer: PEER, collection: "default", state: "Synced" }], targetsOmitted: 0 },
    ],
  });
  expect(await readdir(join(b.dir, "transfers"))).toEqual([]);
  const metrics = await b.registry.metrics();
  expect(metrics).toMatch(/archivestream_sync_files_total\{direction="received"\} [23]\n/);
  // Files that are added later arrive too.
  const later = sampleFile({ name: "later", pages: 1 });
  await storeFile(a.archive, "default", later.bytes);
  await untilPolicyLine(b, (one) => one.held === 4);
  const wal = await stat(join(b.dir, "sync.db-wal"));
  const before = b.calls.made.length;
  await eventually("three more looks", () => b.calls.made.length >= before + 6);
  expect((await stat(join(b.dir, "sync.db-wal"))).mtimeMs).toBe(wal.mtimeMs);
});

test("an interrupted transfer resumes with a range request, also after a restart", async () => {
  const { bytes, sha256: hash } = sampleFile({ name: "cut", pages: 3, padding: randomBytes(3_000_000) });
  const ranges: (string | undefined)[] = [];
  let isCut = true;
  const cutAt = 5 * 1024 ** 2;
  const url = await oneFileListing(hash, bytes.length, (response, range) => {
    ranges.push(range);
    const from = Number(/bytes=(\d+)-/.exec(range ?? "")?.[1] ?? 0);
    const head = { "content-length": String(bytes.length - from), etag: `"${hash}"` };
    const part = { ...head, "content-range": `bytes ${from}-${bytes.length - 1}/${bytes.length}` };
    response.writeHead(range === undefined ? 200 : 206, range === undefined ? head : part);
    if (!isCut) return response.end(bytes.subarray(from));
    response.write(bytes.subarray(from, cutAt), () => response.destroy());
    return undefined;
  });
  const first = await puller({ address: () => url });
  await untilPolicyLine(first, missingFor("holder-offline"));
  const part = join(first.dir, "transfers", `${hash}.part`);
  const { size } = await stat(part);
  expect(size).toBeGreaterThan(0);
  isCut = false;
  const second = await first.again();
  await untilPolicyLine(second, (one) => one.held === 1);
  expect([ranges[0], ranges.at(-1)]).toEqual([undefined, `bytes=${size}-`]);
  expect(await second.archive.services.blobs.blob("default", hash, AbortSignal.timeout(DEADLINE_MS))).toBeDefined();
});

const sample = sampleFile({ name: "sample", pages: 1 });

test.each([
  { name: "other bytes", reason: "corrupt", listed: sample.bytes.length, body: Buffer.alloc(sample.bytes.length, 7) },
  { name: "more than listed", reason: "corrupt", listed: 10, body: sample.bytes },
  { name: "less than listed", reason: "corrupt", listed: 1_000_000, body: sample.bytes },
  { name: "more than is taken", reason: "too-large", listed: 200_000_000, body: sample.bytes },
])("a peer that sends $name: $reason, and nothing of it is kept", async ({ reason, listed, body }) => {
  const url = await oneFileListing(sample.sha256, listed, (response) => {
    response.writeHead(200, { "content-length": String(body.length) }).end(body);
  });
  const b = await puller({ address: () => url, limits: { uploadBytes: 100_000_000 } });
  expect(await untilPolicyLine(b, missingFor(reason))).toMatchObject({
    wanted: 1,
    held: 0,
    missing: [{ hash: sample.sha256, reason }],
  });
  expect(b.sync.policies().policies[0]?.targets[0]).toMatchObject({ state: "Incomplete", reason });
  expect(await readdir(join(b.dir, "transfers"))).toEqual([]);
  expect(await b.registry.metrics()).toContain(`archivestream_sync_missing_files{reason="${reason}"} 1`);
});

test("a file that is not an archive is reported once and not fetched again", async () => {
  const bytes = Buffer.from("no archive at all ".repeat(100));
  const hash = sha256Of(bytes);
  let asked = 0;
  const url = await oneFileListing(hash, bytes.length, (response) => {
    asked += 1;
    response.writeHead(200, { "content-length": String(bytes.length) }).end(bytes);
  });
  const b = await puller({ address: () => url });
  await untilPolicyLine(b, missingFor("not-an-archive"));
  const before = b.calls.made.length;
  await eventually("more looks", () => b.calls.made.length >= before + 4);
  expect(asked).toBe(1);
});

test.each([
  [404, "no-holder"],
  [403, "refused"],
  [500, "failed"],
] as const)("a peer that returns %i for a file that it lists: %s", async (status, reason) => {
  const url = await oneFileListing(sample.sha256, sample.bytes.length, (response) => response.writeHead(status).end());
  expect((await untilPolicyLine(await puller({ address: () => url }), missingFor(reason))).missing).toHaveLength(1);
});

test("no copy lands in a collection with wider access than the peer's", async () => {
  const a = await holder([
    { name: "default", access: "Federation", ...UNRESTRICTED },
    { name: "hidden", access: "Private", ...UNRESTRICTED },
    { name: "narrow", access: "Public", ...UNRESTRICTED },
  ]);
  for (const name of ["default", "hidden", "narrow"]) await storeFile(a.archive, name, sample.bytes);
  const b = await puller({
    address: () => a.url,
    collections: [
      ...PUBLIC,
      { name: "hidden", access: "Public", ...UNRESTRICTED },
      { name: "narrow", access: "Private", ...UNRESTRICTED },
    ],
  });
  const held = (one: PolicyLine) => one.collection === "narrow" && one.held === 1;
  await untilPolicyLine(b, held);
  await untilPolicyLine(b, missingFor("access-wider"));
  // A policy for shared collections ignores those that the peer does not list.
  expect((await b.sync.list()).map(({ collection }) => collection)).toEqual(["default", "narrow"]);
  expect(b.calls.made.filter((call) => call.startsWith("GET /blob"))).toHaveLength(1);
  // Once it is here by another way, it is no longer reported as missing.
  await storeFile(b.archive, "default", sample.bytes);
  const line = await untilPolicyLine(b, ({ collection, held }) => collection === "default" && held === 1);
  expect(line.missing).toEqual([]);
});

test.each([
  ["in a batch", {}],
  ["one by one", { sameName: "KeepLocal" }],
] as const)("files that another collection restricts or withdrew are not copied %s", async (_, options) => {
  const policy = { name: "copies", intervalSeconds: 1, ...options };
  const signal = AbortSignal.timeout(WHOLE_TEST_MS);
  const open = { access: "Public", ...UNRESTRICTED } as const;
  const others = [
    { ...open, name: "private", access: "Private" },
    { ...open, name: "embargoed", embargoSeconds: 60 },
    { ...open, name: "excluding", exclude: ["example.org/"] },
    { ...open, name: "file-withdrawn" },
    { ...open, name: "page-withdrawn" },
    { ...open, name: "open" },
  ] satisfies CollectionConfig[];
  const fileOf = (name: string) => sampleFile({ name, pages: 1 });
  const files = new Map(others.map(({ name }) => [name, fileOf(name)]));
  const a = await holder();
  let address: string | undefined;
  const b = await puller({ address: () => address, collections: [...PUBLIC, ...others], policies: [policy] });
  const { withdrawals, withdrawnPages, blobs } = b.archive.services;
  for (const [name, { bytes, sha256, urls }] of files) {
    await storeFile(a.archive, "default", bytes);
    await storeFile(b.archive, name, bytes);
    if (name === "file-withdrawn") await withdrawals.withdraw(name, sha256, signal, { cause: "takedown" });
    if (name === "page-withdrawn")
      await withdrawnPages.withdraw(name, { address: urls[0] ?? "", reason: "asked", tellReaders: true }, "");
  }
  // Private here, too, but the archive already shows it.
  await storeFile(b.archive, "private", files.get("open")?.bytes ?? Buffer.alloc(0));
  address = a.url;
  const isSettled = ({ collection, held, missing }: PolicyLine) =>
    collection === "default" && (held ?? 0) + missing.filter(({ reason }) => reason === "access-wider").length === 6;
  expect(await untilPolicyLine(b, isSettled)).toMatchObject({ wanted: 6, held: 1 });
  for (const [name, { sha256 }] of files) {
    expect((await blobs.blob("default", sha256, signal)) !== undefined, name).toBe(name === "open");
  }
});

test("an unreachable peer is retried, and a rebuilt list is read from the beginning", async () => {
  let address: string | undefined;
  const b = await puller({ address: () => address });
  await eventually("the failure", () => b.sync.policies().policies[0]?.targets[0]?.state === "Failed");
  expect(await b.sync.list()).toMatchObject([{ wanted: null, held: null, missing: [] }]);
  const a = await holder();
  await storeFile(a.archive, "default", sample.bytes);
  address = a.url;
  await untilPolicyLine(b, (one) => one.held === 1);
  const other = await holder();
  const more = sampleFile({ name: "more", pages: 1 });
  for (const { bytes } of [sample, more]) await storeFile(other.archive, "default", bytes);
  address = other.url;
  expect(await untilPolicyLine(b, (one) => one.held === 2)).toMatchObject({ wanted: 2, missing: [] });
});

test("a file withdrawn here is not copied again, and one that a peer withdrew is no longer wanted", async () => {
  const signal = AbortSignal.timeout(WHOLE_TEST_MS);
  const here = sampleFile({ name: "here", pages: 1 });
  const there = sampleFile({ name: "there", pages: 1 });
  const a = await holder();
  for (const { bytes } of [sample, here]) await storeFile(a.archive, "default", bytes);
  let address: string | undefined = a.url;
  const b = await puller({ address: () => address, limits: { uploadBytes: MAX_BYTES } });
  await untilPolicyLine(b, (one) => one.held === 2);
  expect(
    await b.archive.services.withdrawals.withdraw("default", here.sha256, signal, { cause: "takedown" }),
  ).toMatchObject({
    isTextOut: true,
  });
  expect(await untilPolicyLine(b, (one) => one.held === 1)).toMatchObject({ wanted: 1, missing: [] });
  // A list that is read from its beginning names it again.
  const other = await holder();
  for (const { bytes } of [here, sample, there]) await storeFile(other.archive, "default", bytes);
  address = other.url;
  // The counts are the same before and after, so they do not show whether the new list was read.
  await eventually("the new file", () => b.archive.services.blobs.blob("default", there.sha256, signal));
  expect(await untilPolicyLine(b, (one) => one.held === 2)).toMatchObject({ wanted: 2, missing: [] });
  expect(await b.archive.services.blobs.blob("default", here.sha256, signal)).toBeUndefined();
  expect(await readdir(join(b.dir, "transfers"))).toEqual([]);
  // A file that this archive does not accept.
  const large = sampleFile({ name: "large", pages: 1, padding: randomBytes(MAX_BYTES) });
  await storeFile(other.archive, "default", large.bytes);
  await untilPolicyLine(b, missingFor("too-large"));
  for (const { sha256 } of [large, there]) {
    await other.archive.services.withdrawals.withdraw("default", sha256, signal, { cause: "takedown" });
  }
  await untilPolicyLine(b, (one) => one.missing.length === 0);
  // A peer's withdrawal does not remove local files.
  expect(await b.archive.services.blobs.blob("default", there.sha256, signal)).toMatchObject({ hash: there.sha256 });
});

test("a policy follows a collection that is created too wide, restricted, declared wider again and removed", async () => {
  const rules = { name: "town", access: "Federation", ...UNRESTRICTED } satisfies CollectionConfig;
  const a = await holder([...PUBLIC, rules]);
  await storeFile(a.archive, "town", sample.bytes);
  const b = await puller({
    address: () => a.url,
    policies: [{ name: "copies", include: ["town"], intervalSeconds: 1 }],
  });
  const { settings } = b.archive.services;
  const reported = () => b.sync.policies().policies[0];
  await expect.poll(reported, { timeout: DEADLINE_MS }).toMatchObject({ targets: [], missingCollections: ["town"] });
  settings.declare("operator", { collections: [{ ...rules, access: "Public" }] });
  await untilPolicyLine(b, missingFor("access-wider"));
  expect(reported()?.missingCollections).toEqual([]);
  settings.declare("operator", { collections: [rules] });
  await untilPolicyLine(b, (one) => one.held === 1);
  // The restricted copy now keeps the collection at its level.
  settings.declare("operator", { collections: [{ ...rules, access: "Public" }] });
  await storeFile(a.archive, "town", sampleFile({ name: "later", pages: 1 }).bytes);
  await untilPolicyLine(b, (one) => one.held === 2);
  expect(b.archive.services.collectionList.all().find(({ name }) => name === "town")?.access).toBe("Federation");
  settings.declare("operator", { collections: [] });
  await expect.poll(reported, { timeout: DEADLINE_MS }).toMatchObject({ targets: [], missingCollections: ["town"] });
});

test("a withdrawal appears in the list in order, unless the file was added again", async () => {
  const signal = AbortSignal.timeout(WHOLE_TEST_MS);
  const { archive } = await holder();
  const files = ["a", "b", "c"].map((name) => sampleFile({ name, pages: 1 }));
  for (const { bytes } of files) await storeFile(archive, "default", bytes);
  const { withdrawals, holdings } = archive.services;
  const [first = "", second = "", third = ""] = files.map(({ sha256 }) => sha256);
  for (const hash of [third, first]) await withdrawals.withdraw("default", hash, signal, { cause: "takedown" });
  const told = async (after: number, limit: number) => {
    const page = await holdings.changes("default", { after, limit }, signal);
    if (page.blobs === undefined) return undefined;
    const lines = [...page.blobs, ...page.withdrawn].map(({ sequence, hash }) => [sequence, hash]);
    return [lines, page.next, page.more];
  };
  expect(await told(0, 10)).toEqual([
    [
      [2, second],
      [4, third],
      [5, first],
    ],
    5,
    false,
  ]);
  expect(await told(0, 2)).toEqual([
    [
      [2, second],
      [4, third],
    ],
    4,
    true,
  ]);
  expect(await told(4, 2)).toEqual([[[5, first]], 5, false]);
  // A reader's cursor stays valid although the last files are gone.
  expect(await told(5, 2)).toEqual([[], 5, false]);
  expect(await told(6, 2)).toBeUndefined();
  await storeFile(archive, "default", files[0]?.bytes ?? Buffer.alloc(0), undefined, { again: true });
  expect(await told(4, 2)).toEqual([[[6, first]], 6, false]);
});

test("a peer without lists offers hashes; they are fetched only where a policy names it", async () => {
  const url = await scriptedServer((path, response) => {
    if (path === `/blob/${sample.sha256}`) response.writeHead(200).end(sample.bytes);
    else response.writeHead(404).end();
  });
  const b = await puller({ address: () => url });
  const signal = AbortSignal.timeout(WHOLE_TEST_MS);
  await eventually("the target", () => b.sync.policies().policies[0]?.targets[0]?.state === "Synced");
  const offer = (peer: string) => b.sync.offered(peer, { collection: "default", hashes: [sample.sha256] }, signal);
  expect(await offer("c".repeat(64))).toEqual([]);
  expect(await offer(PEER)).toEqual([sample.sha256]);
  await untilPolicyLine(b, (one) => one.held === 1);
  expect(await offer(PEER)).toEqual([]);
});

test.each(["not a schedule", "0 0 30 2 *"])(
  "a policy that never runs reports that, and accepts no offer: %s",
  async (schedule) => {
    const b = await puller({ address: () => undefined, policies: [{ name: "copies", schedule }] });
    await eventually("the target", () => b.sync.policies().policies[0]?.targets[0]?.state === "Failed");
    expect(b.sync.policies().policies[0]?.targets).toEqual([
      { peer: PEER, collection: "default", state: "Failed", reason: "bad-schedule" },
    ]);
    const offer = { collection: "default", hashes: [sample.sha256] };
    expect(await b.sync.offered(PEER, offer, AbortSignal.timeout(DEADLINE_MS))).toEqual([]);
    expect(b.calls.made).toEqual([]);
  },
);

test("without a policy there is no thread, no file and no call", async () => {
  const b = await puller({ address: () => undefined, policies: [] });
  expect([b.calls.made, await readdir(b.dir)]).toEqual([[], expect.not.arrayContaining(["sync.db", "transfers"])]);
  expect([b.sync.policies(), await b.sync.list()]).toEqual([{ policies: [] }, []]);
});

test("a file is disputed while peers list it with different sizes and send others", async () => {
  const { sha256 } = sampleFile({ name: "disputed", pages: 1 });
  const peerOf = (size: number) =>
    oneFileListing(sha256, size, (response) => response.writeHead(200).end(Buffer.alloc(size)));
  const urls = new Map([
    [PEER, await peerOf(700)],
    ["c".repeat(64), await peerOf(900)],
  ]);
  const b = await puller({ address: (id) => urls.get(id), peers: [...urls.keys()] });
  await untilPolicyLine(b, missingFor("disputed"));
});
