/**
 * What was deleted by mistake comes back from the backups, and what was taken down does not.
 *
 * @module-tag system
 * @module-tag gate
 */

import { rm } from "node:fs/promises";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucketOfSecret } from "../../../node/src/archive/bucket/open-bucket.ts";
import { fileKey } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import {
  collection,
  entryOf,
  pageText,
  recover,
  refusal,
  remove,
  sample,
  withdraw,
} from "../mirrors/recovery-steps.ts";

const [kept, illegal, late] = [sample("kept"), sample("illegal"), sample("late")];
const shown = (at: MirrorArchive) => Promise.all([...kept.urls, illegal.urls[0]].map((url) => at.shows("news", url)));
const takeDown = (at: MirrorArchive, address = "", name = "news") =>
  at.place.ask("withdraw-page", { collection: name, address, reason: "court order" });

async function backUp(at: MirrorArchive, times = 1): Promise<void> {
  for (let made = 0; made < times; made += 1) {
    await world.pass("2s");
    await at.place.command("backup");
  }
}

async function backedUpNews(stack: AsyncDisposableStack, owner: MirrorArchive, copies = 14) {
  const bucket = stack.use(await simulatedBucket());
  const backup = { destination: bucket.secrets.all, schedule: "0 0 1 7 *", copies };
  await owner.restart(() => owner.configure({ backup }));
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", kept, illegal);
  await backUp(owner);
  return backup;
}

test("a takedown is not offered as a mistake, and its recovery is previewed with the reason", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await backedUpNews(stack, owner);
  await owner.place.ask("withdraw", { collection: "news", hash: illegal.sha256, reason: "court order", erase: true });
  const page = await pageText(owner, "/restore");
  expect(page).not.toContain("Deleted by mistake?");
  expect(page).toMatch(/Taken down.*action="\/restore\/recover\/review".*court order/s);
  const { stdout } = await collection(owner, "recover", "news", "--file", illegal.sha256, "--dry-run");
  expect(stdout).toMatch(/visible to everyone.*was taken down.*court order/s);
  expect(await owner.stores(illegal)).toBe(false);
  const { stderr } = await collection(owner, "recover", "news", "--file", illegal.sha256);
  expect(stderr).toMatch(/was taken down.*court order/s);
});

test("a collection that was deleted three backups ago comes back with its last rules, also a second time", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await backedUpNews(stack, owner);
  await owner.saveCollection("news", { title: "Town news", exclude: kept.urls[1] ?? "" });
  await (await owner.user()).send("/collection", "/tags", {
    collection: "news",
    url: kept.urls[0] ?? "",
    tags: "vote",
  });
  await takeDown(owner, kept.urls[2]);
  await withdraw(owner, "news", illegal);
  await owner.upload("news", late);
  expect((await collection(owner, "remove", "news", "--erase", "--dry-run")).stdout).toMatch(
    /keep them until about \d{4}-07-01.*undone only from a backup/s,
  );
  await remove(owner, "news", kept, late);
  await backUp(owner, 3);

  expect((await collection(owner, "recoverable")).stdout).toMatch(/news +the whole collection.*backups/);
  expect(JSON.parse(await recover(owner, "news", "--json"))).toEqual({
    collection: "news",
    withdrawnFiles: 1,
    missingFiles: 1,
  });
  await owner.restart();
  expect(await shown(owner)).toEqual([true, false, false, false]);
  expect(await entryOf(owner, "news")).toMatchObject({ access: "Public" });
  expect(await pageText(owner, "/news/")).toContain("Town news");
  expect(await pageText(owner, "/tags?collection=news")).toContain("vote");
  expect(await pageText(owner, "/changes")).toContain("the deleted collection news from its backups");
  expect(await refusal(owner, "recover", "news", "--file", late.sha256)).toContain("no backup has it");
  expect(await pageText(owner, "/restore")).toContain("illegal.warc.gz");
  await recover(owner, "news", "--file", illegal.sha256);
  expect(await shown(owner)).toEqual([true, false, false, true]);

  await owner.place.ask("collection-remove", { name: "news", trash: true });
  expect(await pageText(owner, "/restore")).toContain("In the trash (files: 2)");
  await remove(owner, "news", kept, illegal);
  await owner.upload("default", illegal);
  await withdraw(owner, "default", illegal);
  expect(await (await owner.user()).send("/restore", "/restore/recover", { name: "news" })).toBe(303);
  await owner.untilShown("news", kept.urls[0]);
  await backUp(owner);
  expect(await shown(owner)).toEqual([true, false, false, false]);
});

test.each(["new", "running"])(
  "a restore into a %s archive lists the collection, which comes back private",
  async (into) => {
    await using stack = new AsyncDisposableStack();
    const { owner } = await MirrorArchive.startAll(stack, "owner");
    const backup = await backedUpNews(stack, owner);
    const first = (await owner.place.ask("backup-list", {}))[0]?.backup ?? "";
    await owner.saveCollection("news", { exclude: kept.urls[1] ?? "" });
    await takeDown(owner, kept.urls[2]);
    await withdraw(owner, "news", illegal);
    await owner.upload("news", late);
    await backUp(owner);
    await remove(owner, "news", kept, late);
    await backUp(owner);
    await owner.restart(async () => {
      await rm(owner.place.dataDir, { recursive: true });
      await owner.configure({
        backup,
        ...(into === "new" && { restoreFrom: backup.destination, restoreBackup: first }),
      });
    });
    if (into === "running")
      expect((await runCommandInProcess("restore", "--backup", first, "--data", owner.place.dataDir)).stdout).toContain(
        "the deleted collection news (2 files)",
      );
    expect(await pageText(owner, "/restore")).toMatch(/left out .*news \(files: 2\)/);

    expect(JSON.parse(await recover(owner, "news", "--json"))).toMatchObject({ isInDoubt: true, withdrawnFiles: 1 });
    expect(await entryOf(owner, "news")).toMatchObject({ access: "Private", exclude: [kept.urls[1]] });
    await owner.saveCollection("news", { access: "Public", exclude: kept.urls[1] ?? "" });
    await owner.restart();
    expect(await shown(owner)).toEqual([true, false, false, false]);
    expect(await owner.shows("news", late.urls[0])).toBe(true);
  },
);

test.each([false, true])("a file that was in the trash stays deleted (collection in the trash: %s)", async (trash) => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await backedUpNews(stack, owner);
  await owner.place.ask("withdraw", { collection: "news", hash: illegal.sha256, trash: true });
  await world.pass("5s");
  if (trash) await owner.place.ask("collection-remove", { name: "news", trash, erase: !trash });
  await remove(owner, "news", kept, illegal);
  await recover(owner, "news");
  expect(await shown(owner)).toEqual([true, true, true, false]);
});

test("a recovery takes the takedowns that only later backups know", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await backedUpNews(stack, owner);
  await remove(owner, "news", kept, illegal);
  const rollBack = await owner.snapshot();
  await recover(owner, "news");
  await owner.saveCollection("news", { exclude: kept.urls[1] ?? "" });
  await takeDown(owner, kept.urls[2]);
  await withdraw(owner, "news", illegal);
  await backUp(owner);
  await rollBack();
  await recover(owner, "news");
  expect(await entryOf(owner, "news")).toMatchObject({ access: "Private", exclude: [kept.urls[1]] });
  await owner.saveCollection("news", { access: "Public", exclude: kept.urls[1] ?? "" });
  expect(await shown(owner)).toEqual([true, false, false, false]);
});

test("no backup expires while a recovery waits for a damaged file, also after a restart", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const { destination } = await backedUpNews(stack, owner, 1);
  await using bucket = await openBucketOfSecret(destination, FULL_ACCESS);
  const store = (bytes: Uint8Array) =>
    bucket.write(fileKey(owner.id, kept.sha256), Readable.from([bytes]), new AbortController().signal);
  await remove(owner, "news", kept, illegal);
  await store(late.bytes);
  expect(await refusal(owner, "recover", "news")).toContain(`in the backups: 1, such as ${kept.sha256}`);
  await owner.restart();
  await backUp(owner, 2);
  expect(await owner.place.ask("backup-list", {})).toHaveLength(3);
  await store(kept.bytes);
  await recover(owner, "news");
  expect(await shown(owner)).toEqual([true, true, true, true]);

  await remove(owner, "news", kept, illegal);
  await backUp(owner);
  expect(await owner.place.ask("collection-recoverable", {})).toEqual([]);
  expect(await refusal(owner, "recover", "news")).toContain("no backup has its files");
  await rm(`${destination}/bucket`);
  expect((await collection(owner, "recoverable")).stdout).toContain("could not be searched");
  expect(await refusal(owner, "recover", "news")).toContain("the backups cannot be read");
});

test("holders add what no backup has, and a deleted mirror does not become a collection", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await backedUpNews(stack, owner);
  await owner.upload("news", late);
  await holder.addMirror("news", owner);
  await holder.untilShown("news", late.urls[0]);
  await remove(owner, "news", kept, illegal, late);
  await holder.stop();
  expect(await owner.place.ask("collection-recover", { name: "news" })).toEqual({ withdrawnFiles: 0 });
  await owner.untilShown("news", kept.urls[0]);
  await holder.configure({ backup: { destination: stack.use(await simulatedBucket()).secrets.all } });
  await holder.start();
  await owner.untilShown("news", late.urls[0]);
  await owner.until("the end", async () => (await owner.place.ask("collection-restores", {})).length === 0);

  await backUp(holder);
  await holder.place.ask("mirror-remove", { name: "news", files: "delete" });
  await world.pass("10s");
  expect(await holder.place.ask("collection-recoverable", {})).toEqual([]);
  expect(await refusal(holder, "recover", "news")).toContain("was recovered");
});
