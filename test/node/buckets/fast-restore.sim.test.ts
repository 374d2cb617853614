/**
 * An archive with its files in a bucket loses its volume. Its index snapshot may be older or newer than the backup.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { cp, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucketOfSecret } from "../../../node/src/archive/bucket/open-bucket.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { bucketProxy } from "../../testkit/networks/bucket-proxy.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const { signal } = new AbortController();
/** Larger than the blocks that the list of sites reads for its titles. */
const sample = (name: string) => sampleFile({ name, pages: 2, padding: randomBytes(700_000) });
const [fern, moss, late, secret] = [sample("fern"), sample("moss"), sample("late"), sample("secret")];

async function backedUp(stack: AsyncDisposableStack) {
  const { endpoint, name, secrets } = stack.use(await simulatedBucket());
  const proxy = stack.use(await bucketProxy(endpoint));
  const bucket = stack.use(await openBucketOfSecret(secrets.all, FULL_ACCESS));
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const { place } = archive;
  const objectStore = { endpoint: proxy.endpoint, bucket: name, credentials: secrets.all, freePercent: 1 };
  const backup = { destination: secrets.all, schedule: "0 0 1 7 *" };
  await archive.restart(() => archive.configure({ objectStore, backup }));
  const upload = async (...files: SampleFile[]) => {
    await archive.upload("default", ...files);
    await world.pass("10s");
  };
  const backUp = async () => {
    await place.ask("backup-start", {});
    await world.pass("10s");
  };
  await upload(fern);
  await upload(moss);
  await backUp();
  const hidePage = ({ urls: [address = ""] }: SampleFile) =>
    place.ask("withdraw-page", { collection: "default", address, reason: "court order" });
  await hidePage(fern);
  const keys = async (part: string) =>
    (await Readable.from(bucket.list("", signal)).toArray()).flatMap(({ key }: { key: string }) =>
      key.includes(part) ? key : [],
    );
  return {
    ...{ archive, place, proxy, upload, backUp, hidePage, keys },
    put: (key: string, bytes: Uint8Array) => bucket.write(key, Readable.from([bytes]), signal),
    remove: async (part: string) => Promise.all((await keys(part)).map((key) => bucket.delete(key, signal))),
    unknown: async () => (await place.ask("unknown-files", {})).map(({ hash }) => hash),
    problems: async () => (await place.ask("status", {})).problems.map(({ code }) => code),
    lose: async ({ kept = "keys", config = {}, meanwhile = async (): Promise<unknown> => undefined } = {}) => {
      await world.pass("20s");
      await archive.restart(async () => {
        for (const entry of await readdir(place.dataDir))
          if (entry !== kept) await rm(join(place.dataDir, entry), { recursive: true });
        await meanwhile();
        await archive.configure({ restoreFrom: secrets.all, ...config });
        proxy.reset();
      });
    },
    expectShown: async (file: SampleFile, urls = file.urls) => {
      expect((await archive.api.search(file.word)).toSorted()).toEqual(urls);
      for (const url of file.urls)
        expect((await archive.api.get(`/default/2026id_/${url}`)).status === 200).toBe(urls.includes(url));
    },
  };
}

test("replay works before the text index is there, whose download survives a restart and a takedown", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, place, proxy, lose, expectShown, problems } = await backedUp(stack);
  const release = proxy.hold("fulltext.db");
  await lose();
  expect(await archive.shows("default", moss.urls[0])).toBe(true);
  expect(await archive.shows("default", fern.urls[0])).toBe(false);
  await expect(archive.api.search(moss.word)).rejects.toThrow(/being restored/);
  expect(await problems()).toContain("text-restoring");
  for (const path of ["/", "/manage"]) expect((await (await archive.user()).get(path)).status).toBe(200);
  await archive.restart();
  await place.ask("withdraw", { collection: "default", hash: moss.sha256, erase: true });
  release();
  await world.pass("10s");
  expect(proxy.bytes(fern.sha256)).toBeLessThan(fern.bytes.length);
  expect(await problems()).not.toContain("text-restoring");
  await expectShown(moss, []);
  await expectShown(fern, fern.urls.slice(1));
});

test("a snapshot that is newer than the backup adds nothing, and later files can be imported unless they were taken down", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, place, proxy, lose, expectShown, unknown, problems, ...steps } = await backedUp(stack);
  await steps.upload(late, secret);
  await steps.hidePage(late);
  for (const { sha256: hash } of [secret, moss])
    await place.ask("withdraw", { collection: "default", hash, erase: true });
  const key = `warcs/${archive.id}/${secret.sha256}`;
  await lose({ meanwhile: () => steps.put(key, secret.bytes) });
  expect(await unknown()).toEqual([late.sha256]);
  await world.pass("10s");
  expect(proxy.bytes(fern.sha256)).toBeLessThan(fern.bytes.length);
  for (const file of [late, secret, moss]) await expectShown(file, []);
  await expectShown(fern, fern.urls.slice(1));

  await archive.restart();
  expect(await problems()).toContain("files-unknown");
  expect((await archive.place.ask("decision-list", {})).decisions.map(({ kind }) => kind)).toContain("unknown-files");
  const user = await archive.user();
  const importInto = (collection: string) => user.send("/unknown-files", "/unknown-files", { collection });
  for (const refused of ["default", "No name!", "api"]) expect(await importInto(refused), refused).toBe(400);
  expect(await importInto("found-files")).toBe(200);
  expect(await problems()).not.toContain("files-unknown");
  // It does not count as withdrawn from its former collection.
  expect((await archive.api.upload(late.bytes)).status).toBe(201);
  await world.pass("10s");
  await steps.backUp();
  await lose();
  await world.pass("10s");
  expect(proxy.bytes(late.sha256)).toBeLessThan(late.bytes.length);
  expect(await archive.api.search(late.word, "found-files")).toEqual(late.urls.slice(1));
  await expectShown(late, late.urls.slice(1));
});

test.each(["index-snapshot.json", "marks.ndjson", "catalog.db", "fulltext.db"])(
  "with a damaged %s, and files that are missing or changed in the bucket, no file needs the volume",
  async (part) => {
    await using stack = new AsyncDisposableStack();
    const { archive, place, lose, expectShown, keys, put, remove } = await backedUp(stack);
    const folder = `warcs/${archive.id}/`;
    const meanwhile = async () => {
      expect(await keys(part)).toHaveLength(1);
      for (const key of await keys(part)) await put(key, randomBytes(100));
      await remove(folder + fern.sha256);
      await put(folder + moss.sha256, Buffer.alloc(moss.bytes.length));
    };
    await lose({ meanwhile });
    await world.pass("10s");
    await expectShown(moss);
    await expectShown(fern, fern.urls.slice(1));
    expect([fern, moss].filter((file) => isOnVolume(place.dataDir, file))).toEqual([]);
  },
);

test("another identity copies the files into its own folder, and reports one that is nowhere", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, place, lose, expectShown, keys, remove, upload, unknown, problems } = await backedUp(stack);
  const former = `warcs/${archive.id}/`;
  await upload(late);
  await lose({ kept: "", meanwhile: () => remove(moss.sha256) });
  await world.pass("10s");
  expect(await keys(`${former}snapshots/`)).toHaveLength(4);
  expect(await problems()).toContain("files-lost");
  await remove(former);
  await expectShown(fern, fern.urls.slice(1));
  await expectShown(moss, []);
  expect(await place.ask("unknown-files-import", {})).toMatchObject({ imported: 0, failed: [late.sha256] });
  expect(await place.ask("unknown-files-dismiss", {})).toEqual({ dismissed: 1 });
  await archive.restart();
  expect(await unknown()).toEqual([]);
});

test("an empty start keeps the snapshot, and a restore into the running archive lists later files", async () => {
  await using stack = new AsyncDisposableStack();
  const { place, lose, keys, upload, unknown } = await backedUp(stack);
  await upload(late);
  await lose({ config: { restoreFrom: undefined } });
  await world.pass("10s");
  expect(await keys("/snapshots/")).toHaveLength(4);
  await place.ask("restore-start", {});
  await world.pass("10s");
  expect(await unknown()).toEqual([late.sha256]);
});

test("an older backup uses the snapshot of a newer one, and keeps the trash", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, place, proxy, lose, upload, backUp, unknown, expectShown } = await backedUp(stack);
  const [older] = await place.ask("backup-list", {});
  await upload(late);
  await place.ask("withdraw", { trash: true, collection: "default", hash: moss.sha256 });
  await backUp();
  await lose({ config: { restoreBackup: older?.backup } });
  await world.pass("10s");
  expect(proxy.bytes(fern.sha256)).toBeLessThan(fern.bytes.length);
  expect(await unknown()).toEqual([late.sha256]);
  for (const file of [late, moss]) await expectShown(file, []);
  await place.ask("trash-restore-file", { collection: "default", hash: moss.sha256 });
  await archive.api.searchable(moss.sha256);
  await expectShown(moss);
});

test("a takedown deletes the snapshot also after backups were switched off", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, place, keys } = await backedUp(stack);
  await archive.restart(() => archive.configure({ backup: undefined }));
  await place.ask("withdraw", { collection: "default", hash: moss.sha256, erase: true });
  await world.pass("20s");
  expect(await keys("/snapshots/")).toEqual([]);
});

test("a file that grows costs no snapshot, and the download of the text outlasts an outage", async () => {
  await using stack = new AsyncDisposableStack();
  const folder = stack.use(await sourceFolder(late));
  const { archive, proxy, keys, backUp, lose, expectShown, unknown } = await backedUp(stack);
  await archive.configure({ sources: [{ ...folder.source, inPlace: false }] });
  await archive.untilShown("default", late.urls[0]);
  await world.pass("10s");
  await backUp();
  const before = await keys("/snapshots/");
  const longer = grown(late, "more");
  await folder.put(longer);
  await archive.place.ask("source-check", { name: folder.source.name });
  await archive.untilShown("default", longer.urls.at(-1));
  await world.pass("70s");
  expect(await keys(`warcs/${archive.id}/${late.sha256}`)).toEqual([]);
  expect(await keys("/snapshots/")).toEqual(before);

  proxy.fail("fulltext.db");
  await lose({ config: { sources: [] } });
  await world.pass("180s");
  proxy.fail(undefined);
  await world.pass("60s");
  expect(archive.node.log()).toContain("restored the full-text index from the snapshot");
  expect(proxy.bytes(fern.sha256)).toBeLessThan(fern.bytes.length);
  await expectShown(late);
  await expectShown(fern, fern.urls.slice(1));
  expect(await unknown()).toEqual([longer.sha256]);
});

test.each(["an empty volume", "the running archive"])(
  "a restore into %s keeps and lists deleted files that were uploaded again",
  async (target) => {
    await using stack = new AsyncDisposableStack();
    const { archive, place, lose, keys, backUp, unknown } = await backedUp(stack);
    await archive.declare({ name: "letters", access: "Private" });
    const erase = async ({ sha256: hash }: SampleFile) => {
      await place.ask("withdraw", { trash: true, collection: "default", hash });
      await place.ask("trash-erase-file", { collection: "default", hash });
    };
    await erase(fern);
    await backUp();
    await erase(moss);
    await archive.upload("letters", fern, moss);
    const isRunning = target === "the running archive";
    await lose({ config: isRunning ? { restoreFrom: undefined } : {} });
    if (isRunning) await place.ask("restore-start", {});
    await world.pass("70s");
    await archive.restart();
    const objects = async () => (await keys(`warcs/${archive.id}/`)).filter((key) => !key.includes("snapshot"));
    expect((await unknown()).sort()).toEqual([fern.sha256, moss.sha256].sort());
    expect(await objects()).toHaveLength(2);

    await place.ask(isRunning ? "unknown-files-dismiss" : "unknown-files-import", {});
    await world.pass("70s");
    expect(await unknown()).toEqual([]);
    expect(await objects()).toHaveLength(isRunning ? 0 : 2);
    if (!isRunning) expect(await archive.api.search(fern.word, "found-files")).toEqual(fern.urls.slice(1));
  },
);

test("a rollback of the volume keeps the objects of erased files until a person decides", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, place, lose, keys, unknown } = await backedUp(stack);
  await archive.declare({ name: "letters", access: "Private" });
  const copy = `${place.dataDir}-copy`;
  stack.defer(() => rm(copy, { recursive: true }));
  await archive.restart(() => cp(place.dataDir, copy, { recursive: true }));
  await place.ask("withdraw", { collection: "default", hash: fern.sha256, erase: true });
  await place.ask("withdraw", { trash: true, collection: "default", hash: moss.sha256 });
  await place.ask("trash-erase-file", { collection: "default", hash: moss.sha256 });
  await archive.upload("letters", moss);
  await lose({ config: { restoreFrom: undefined }, meanwhile: () => cp(copy, place.dataDir, { recursive: true }) });
  await world.pass("70s");
  expect(await archive.shows("default", moss.urls[0])).toBe(false);
  const inReview = (await place.ask("trash-list", {})).filter(({ isUnreviewed }) => isUnreviewed);
  expect([new Set(inReview.map(({ hash }) => hash)), await unknown()]).toEqual([
    new Set([fern.sha256, moss.sha256]),
    [],
  ]);
  await place.ask("trash-erase-file", { collection: "default", hash: fern.sha256 });
  await place.ask("trash-restore-file", { collection: "default", hash: moss.sha256 });
  await world.pass("70s");
  expect(await keys(`warcs/${archive.id}/${fern.sha256}`)).toEqual([]);
  expect(await keys(`warcs/${archive.id}/${moss.sha256}`)).toHaveLength(1);
  expect(await archive.shows("default", moss.urls[0])).toBe(true);
});
