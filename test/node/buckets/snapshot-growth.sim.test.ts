/**
 * When an archive with cache replicas writes index snapshots, and replicas that start from an old one.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { globSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";

const sample = (name: string) => sampleFile({ name, pages: 2, padding: randomBytes(100_000) });
const [fern, moss, growing] = [sample("fern"), sample("moss"), sample("growing")];
const collection = "default";

async function withCacheReplica(cleanUp: AsyncDisposableStack) {
  const share = cleanUp.use(await tempDir("files"));
  await writeFile(join(share.path, "archive-folder.txt"), "");
  const folder = cleanUp.use(await sourceFolder(growing));
  const sources = [{ ...folder.source, inPlace: false }];
  const settings = { objectStore: { folder: share.path, freePercent: 1 }, sources };
  const members = cleanUp.use(await archiveMembers(3, settings));
  const [primary, first, second] = [members.places[0]!, members.places[1]!, members.places[2]!];
  const api = cleanUp.use(new NodeArchive(await members.startNewPrimary()));
  await world.pass("20s");
  await api.upload(fern.bytes);
  await world.pass("20s");
  await first.start();
  await first.end();
  const snapshots = () => globSync(`${share.path}/warcs/*/snapshots/*/catalog.db.gz`);
  return { share, primary, second, api, folder, snapshots };
}

test("little growth, time and restarts cause no snapshot, and a new replica catches up from the old one", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { primary, second, api, folder, snapshots } = await withCacheReplica(cleanUp);
  const before = snapshots();
  expect(before).toHaveLength(1);
  await api.upload(moss.bytes);
  await primary.ask("withdraw-page", { collection, address: fern.urls[0]!, reason: "order" });
  const longer = grown(growing, "more");
  await folder.put(longer);
  await primary.ask("source-check", { name: folder.source.name });
  await world.skip("7h", "70s");
  await primary.end();
  await primary.start();
  await world.skip("30d", "70s");

  const replica = cleanUp.use(new NodeArchive(await second.start()));
  await world.pass("10s");
  expect(second.node.log()).toContain("index snapshot restored");
  expect(snapshots()).toEqual(before);
  const expectShown = async ({ word, urls }: SampleFile, shown = urls) => {
    expect((await replica.search(word)).toSorted()).toEqual(shown);
    for (const url of urls)
      expect((await replica.get(`/default/2026id_/${url}`)).status === 200, url).toBe(shown.includes(url));
  };
  await expectShown(fern, fern.urls.slice(1));
  await expectShown(moss);
  await expectShown(growing);
  expect((await replica.get(`/default/2026id_/${longer.urls.at(-1)}`)).status).toBe(200);
  const { blobs } = (await replica.get("/api/v1/collections/default/warcs")).json as { blobs: object[] };
  expect(blobs).toMatchObject([longer, moss, fern].map(({ sha256 }) => ({ hash: sha256, state: "searchable" })));
});

test("an erasure replaces the snapshot, and so does the takedown of a file of which it has a shorter version", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { share, primary, api, folder, snapshots } = await withCacheReplica(cleanUp);
  const longer = grown(growing, "more");
  await folder.put(longer);
  await primary.ask("source-check", { name: folder.source.name });
  await world.pass("10s");
  expect(filesWithWord([share.path], growing.word)).toContainEqual(expect.stringContaining("snapshots/"));
  await api.withdraw(longer.sha256);
  await world.pass("30s");
  expect(filesWithWord([share.path], growing.word).filter((path) => path.includes("fulltext"))).toEqual([]);

  const before = snapshots();
  expect(before).toHaveLength(1);
  await primary.command("erase-page", fern.urls[1]!, "--reason", "order");
  await world.pass("70s");
  expect(snapshots()).toHaveLength(1);
  expect(snapshots()).not.toEqual(before);
});

test("many new files cause one snapshot", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { primary, api } = await withCacheReplica(cleanUp);
  const written = () => primary.node.log().split("index snapshot written").length - 1;
  const before = written();
  for (let number = 0; number < 1_050; number += 1)
    await api.upload(sampleFile({ name: `file${number}`, pages: 1 }).bytes);
  await world.pass("2m");
  expect(written() - before).toBe(1);
}, 300_000);
