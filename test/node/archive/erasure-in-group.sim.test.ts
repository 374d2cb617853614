/**
 * In a group of three with backups, a scan of all bytes judges the erasure of pages.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { addPagesToErase } from "../../testkit/samples/pages-to-erase.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "./erasure-steps.ts";

const collection = "town";

/** Each listed capture of the hosts, with what replay sends for it. */
async function replayed({ api }: MirrorArchive, name: string, hosts: readonly string[]) {
  const captures: { url: string; timestamp: string; status: number; text: string }[] = [];
  for (const host of hosts) {
    const listed = await api.get(`/${name}/cdx?url=${host}/*&output=json`);
    for (const line of listed.status === 200 ? listed.text.split("\n").filter(Boolean) : []) {
      const { url, timestamp } = JSON.parse(line) as { url: string; timestamp: string };
      const { status, text } = await api.get(`/${name}/${timestamp}id_/${url}`);
      captures.push({ url, timestamp, status, text });
    }
  }
  return captures;
}

test("after consent and the expiry of backups, no folder has the words, and all else replays as before", {
  timeout: 600_000,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, museum, society } = await MirrorArchive.startApart(stack, ["owner", "museum", "society"]);
  const all = [owner, museum, society] as const;
  const folders: string[] = [];
  for (const archive of all) {
    const folder = stack.use(await tempDir("backups")).path;
    await writeFile(join(folder, "archive-folder.txt"), "");
    await archive.restart(() =>
      archive.configure({ backup: { destination: { folder }, schedule: "0 0 1 7 *", copies: 1 } }),
    );
    folders.push(folder, archive.place.dataDir);
  }
  const backUpAll = () => Promise.all(all.map(({ place }) => place.command("backup")));
  await formGroup(all);
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.place.ask("collection-set", { name: collection, fields: { group: GROUP, minCopies: "3" } });
  const pages = await addPagesToErase(owner, collection);
  const nameAt = async (archive: MirrorArchive) =>
    (await archive.collections()).find((name) => name.includes(collection)) ?? "";
  const filesAt = async (archive: MirrorArchive) => (await archive.api.hashes(await nameAt(archive))).toSorted().join();
  const untilInStep = (holder: MirrorArchive) =>
    holder.until("the owner's files", async () => (await filesAt(holder)) === (await filesAt(owner)));
  for (const holder of [museum, society]) await untilInStep(holder);
  await world.pass("15s");
  await backUpAll();

  const words = [...new Set(pages.map(({ word }) => word))];
  const hosts = pages.map(({ url }) => new URL(url).host);
  const isErased = (url: string) => pages.some((page) => page.url === url || page.url === `${new URL(url).origin}/*`);
  const others = (await replayed(owner, collection, hosts)).filter(({ url }) => !isErased(url));
  expect(others.filter(({ text }) => text.includes("ferns"))).toHaveLength(4);
  const { link } = await owner.place.ask("cite", { url: "https://heritrix.example.org/bob", collection });
  for (const word of words) expect(filesWithWord(folders.slice(2, 3), word), word).not.toEqual([]);
  for (const archive of all) expect(await archive.api.search(words[0] ?? "", await nameAt(archive))).not.toEqual([]);

  const erasures = await Promise.all(pages.map(({ url }) => erase(owner, url, { collection })));
  for (const erasure of erasures) await untilErasure(owner, erasure, "complete");
  for (const holder of [museum, society]) {
    await untilInStep(holder);
    await world.pass("5s");
    await holder.consent(await nameAt(holder), await holder.untilPending(await nameAt(holder), { kind: "deletions" }));
  }
  await world.pass("2m");
  await backUpAll();

  expect(filesWithWord(folders, words.join("|"))).toEqual([]);
  for (const archive of all) {
    expect(await replayed(archive, await nameAt(archive), hosts)).toEqual(others);
    expect(await archive.api.search("ferns", await nameAt(archive))).toHaveLength(3);
    expect(await archive.place.ask("cite-verify", { link })).toMatchObject({ url: "https://heritrix.example.org/bob" });
  }
});
