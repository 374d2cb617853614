/**
 * After a file is taken down, a scan of all bytes no longer finds its text in any store that had it.
 *
 * @module-tag system
 */

import { existsSync, globSync, mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test, vi } from "vitest";
import { ComparisonStore } from "../../../node/src/features/collect/checks/comparison-store.ts";
import { Indexer } from "../../../node/src/search/index/indexer.ts";
import { NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "./erasure-steps.ts";

const WORD = "zqxjkvw";
const PAGE = `<title>Ann ${WORD}</title><p>The diary of Ann ${WORD}.</p>`;
const [url, date, timestamp] = ["https://ann.example/", "2024-05-06T07:08:00Z", "20240506070800"];
const screenshot = pngImage(64, 40, Buffer.alloc(64 * 40, 100));
const bytes = gzipEach([
  warcRecord({ uri: url, date, block: httpResponse({ body: PAGE }) }),
  warcRecord({ type: "resource", uri: `urn:view:${url}`, date, contentType: "image/png", block: screenshot }),
]);
const erased = { bytes, sha256: sha256Of(bytes), urls: [url], word: "diary" };
const kept = sampleFile({ name: "fern", pages: 1, date });
const STORES = ["blobs", "fulltext.db", "sites.db"];

/** The entries of the folder that have the word. A log counts as its database. */
function storesIn(folder: string): readonly string[] {
  return [...new Set(filesWithWord([folder], WORD).map((path) => relative(folder, path).replace(/-wal$|\/.*/, "")))];
}

test("the text leaves the owner, a holder that consents, and an index-only mirror", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, index } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "index");
  const stores = () => [owner, holder, index].map(({ place }) => storesIn(place.dataDir));
  await owner.declare({ name: "town" });
  await owner.upload("town", erased, kept);
  await holder.addMirror("town", owner);
  await index.addMirror("town", owner, { indexOnly: true });
  await world.pass("30s");
  expect(stores()).toEqual([STORES, [...STORES, "incoming"].sort(), STORES]);

  await owner.place.ask("withdraw-page", { collection: "town", address: url, reason: "court order" });
  await world.pass("30s");
  await owner.api.withdraw(erased.sha256, "town");
  await holder.consent("town", await holder.untilPending("town", { kind: "deletions" }));
  await world.pass("1m");
  expect(stores()).toEqual([[], [], []]);
  for (const { api } of [owner, holder, index])
    expect((await api.get(`/api/v1/search?scope=local&collection=town&q=${kept.word}`)).text).toContain(kept.urls[0]);
});

test("a crawled text leaves the primary and a replica that was stopped, with their crawl folders", async () => {
  const links = "abcdefghijklmnopqrstuvwxy"
    .split("")
    .map((page) => `<a href="/${page}">${page}</a>`)
    .join("");
  await using site = await startWebsite((path) => (path === "/" ? PAGE + links : `<p>Page ${path}</p>`));
  await using members = await archiveMembers(2);
  await using api = new NodeArchive(await members.startNewPrimary());
  const [primary, replica] = [members.places[0]!, members.places[1]!];
  const stores = () => members.places.map(({ dataDir }) => storesIn(dataDir));
  await replica.start();
  await primary.ask("crawl-start", { seed: `${site.url}/`, scope: "Host", delayMs: 1_000 });
  await world.pass("15s");
  for (const { dataDir } of members.places) expect(storesIn(join(dataDir, "crawls"))).toHaveLength(1);
  await world.pass("90s");
  expect(stores()).toEqual([STORES, STORES]);

  await replica.kill();
  // As on a former primary.
  mkdirSync(join(replica.dataDir, "thumbnails"));
  for (const path of filesWithWord([join(primary.dataDir, "blobs")], WORD))
    await api.withdraw(/[\da-f]{64}/.exec(path)![0]);
  await replica.start();
  await world.pass("1m");
  expect(stores()).toEqual([[], []]);
  expect(existsSync(join(replica.dataDir, "thumbnails"))).toBe(false);
});

test("the text leaves the object store, its index snapshot, and a replica that began with that snapshot", async () => {
  await using share = await tempDir("files");
  writeFileSync(join(share.path, "archive-folder.txt"), "");
  await using members = await archiveMembers(2, { objectStore: { folder: share.path, freePercent: 1 } });
  await using api = new NodeArchive(await members.startNewPrimary());
  for (const file of [erased, kept]) await api.upload(file.bytes);
  await world.pass("20s");
  await using replica = new NodeArchive(await members.places[1]!.start());
  await world.pass("20s");
  for (const _read of [1, 2, 3, 4]) expect((await replica.get(`/default/${timestamp}id_/${url}`)).text).toBe(PAGE);
  await world.pass("1m");
  const stores = () => members.places.map(({ dataDir }) => storesIn(dataDir));
  const inSnapshot: unknown = expect.stringMatching(/snapshots\/.*fulltext/);
  expect(stores()).toEqual([STORES, STORES]);
  expect(filesWithWord([share.path], WORD)).toContainEqual(inSnapshot);

  await api.withdraw(erased.sha256);
  await world.pass("1m");
  expect([...stores(), filesWithWord([share.path], WORD)]).toEqual([[], [], []]);
  expect(filesWithWord([share.path], kept.word)).toContainEqual(inSnapshot);
});

test.for(["is held", "was just withdrawn", "arrives again"])(
  "an erasure is complete only once the text has left the members and the snapshot, if its file %s",
  async (history) => {
    await using share = await tempDir("files");
    writeFileSync(join(share.path, "archive-folder.txt"), "");
    await using members = await archiveMembers(2, { objectStore: { folder: share.path, freePercent: 1 } });
    await using api = new NodeArchive(await members.startNewPrimary());
    const primary = { place: members.places[0]! };
    for (const file of [erased, kept]) await api.upload(file.bytes);
    await members.places[1]!.start();
    await world.pass("1m");
    const places = () => [
      ...members.places.flatMap(({ dataDir }) => storesIn(dataDir)),
      ...filesWithWord([share.path], WORD),
    ];
    expect(places()).toEqual(expect.arrayContaining([...STORES, expect.stringMatching(/snapshots\/.*fulltext/)]));

    if (history === "was just withdrawn") await api.withdraw(erased.sha256);
    const erasure = await erase(primary, url);
    if (history === "arrives again") {
      await untilErasure(primary, erasure, "complete");
      await api.upload(gzipEach([warcRecord({ uri: url, date, block: httpResponse({ body: `${PAGE}<p>Again` }) })]));
    }
    await untilErasure(primary, erasure, "waiting", "text");
    await untilErasure(primary, erasure, "complete");
    expect(places()).toEqual([]);
  },
);

test("an erasure is complete only once no member's large index has a fragment of the text", async () => {
  await using members = await archiveMembers(2);
  const [primary, replica] = [members.places[0]!, members.places[1]!];
  await using api = new NodeArchive(await members.startNewPrimary());
  for (const file of [erased, kept]) await api.upload(file.bytes);
  await replica.start();
  await world.pass("30s");
  for (const member of members.places) {
    await member.kill();
    {
      using index = new DatabaseSync(join(member.dataDir, "fulltext.db"));
      index.exec(`PRAGMA secure_delete = OFF; CREATE TABLE ballast (value); CREATE TABLE moved (value);
        INSERT INTO ballast VALUES (zeroblob(34e6));
        INSERT INTO moved VALUES ('a row with ${WORD}'), ('another'); DELETE FROM moved WHERE rowid = 1`);
    }
    await member.start();
  }
  await untilErasure({ place: primary }, await erase({ place: primary }, url), "complete");
  expect(members.places.map(({ dataDir }) => storesIn(dataDir))).toEqual([[], []]);
});

test("searches are refused while the rewrite of the index holds up the takedown of a file", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(cleanUp, "archive");
  await archive.upload("default", erased, kept);
  const search = async () => (await archive.api.get(`/api/v1/search?scope=local&q=${kept.word}`)).text;
  using isRewriting = vi.spyOn(Indexer.prototype, "isRewriting", "get").mockReturnValue(true);
  expect(await search()).toContain(kept.urls[0]);
  await archive.api.withdraw(erased.sha256);
  expect(await search()).not.toContain(kept.urls[0]);
  isRewriting.mockReturnValue(false);
  expect(await search()).toContain(kept.urls[0]);
});

test.for(["file", "page"])(
  "the pictures of an erased %s are deleted although nobody asks for them again",
  async (kind) => {
    await using cleanUp = new AsyncDisposableStack();
    const { archive } = await MirrorArchive.startAll(cleanUp, "archive");
    const { dataDir } = archive.place;
    const pictures = () => ["thumbnails", "comparisons"].map((name) => globSync(`${dataDir}/${name}/**/*.jpg`).length);
    await archive.upload("default", erased, kept);
    // The simulation has no browser that could compare pages.
    await archive.restart(async () => {
      const store = new ComparisonStore(join(dataDir, "comparisons"));
      const result = { collection: "default", timestamp, missing: 0, comparedAt: date };
      for (const page of [url, ...kept.urls]) await store.add({ ...result, url: page }, { preview: screenshot });
    });
    await archive.api.get(`/_thumbnails/default/${timestamp}?url=${url}`);
    expect(pictures()).toEqual([1, 2]);

    if (kind === "file") await archive.api.withdraw(erased.sha256).then(() => world.pass("65s"));
    else await untilErasure(archive, await erase(archive, url, { collection: "default" }), "complete");
    expect(pictures()).toEqual([0, kind === "file" ? 1 : 0]);
    expect(filesWithWord([join(dataDir, "comparisons")], "ann")).toEqual([]);
  },
);
