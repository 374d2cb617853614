/**
 * What is in the trash stays hidden and restorable in backups, in a bucket, and beside the last release.
 *
 * @module-tag system
 */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { restrictionsKey } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { archiveWithBucket, bucketSetup, expectServedIntact } from "../../testkit/nodes/archive-with-bucket.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { grown } from "../../testkit/samples/source-folder.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const fileOf = (name: string) => sampleFile({ name, pages: 1, padding: randomBytes(20_000) });
const [early, late, back, erased, paper] = [
  fileOf("early"),
  fileOf("late"),
  fileOf("back"),
  fileOf("erased"),
  fileOf("paper"),
];
const named = ({ sha256 }: SampleFile, collection = "default") => ({ collection, hash: sha256 });

test.each([true, false])("a restore keeps the trash and its dates; into a new archive: %s", async (isNew) => {
  await using s3 = await s3Bucket();
  const backup = { destination: s3.secrets.all, schedule: "0 0 29 2 *", copies: 1 };
  await using archive = await operatedArchive(1, {
    backup,
    ...(isNew && { restoreFrom: s3.secrets.all, restoreIfPresent: true }),
  });
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const before = await member.start();
  const settings = await place.ask("collection-add", {
    name: "papers",
    access: "Federation",
    exclude: ["example.net"],
  });
  await before.upload(paper.bytes, "papers");
  for (const { bytes } of [early, late, back, erased]) await before.upload(bytes);
  for (const file of [early, back, erased]) await place.ask("withdraw", { ...named(file), trash: true });
  await place.command("backup");
  await place.ask("withdraw", { ...named(late), trash: true });
  const entries = await place.ask("trash-list", {});
  await place.ask("trash-restore-file", named(back));
  await place.ask("trash-erase-file", named(erased));
  await place.ask("collection-remove", { name: "papers", trash: true });
  const [newest] = await place.ask("backup-list", {});
  const key = restrictionsKey(place.node.nodeId, newest?.backup ?? "");
  await waitUntil("the deletions in the bucket", async () => (await s3.get(key)).includes("trashed"), SOON);
  await place.kill();
  await rm(place.dataDir, { recursive: true });

  const api = await member.start();
  if (!isNew) await place.command("restore");
  expect(await api.hashes()).toEqual([]);
  const dates = (items: typeof entries) =>
    items
      .flatMap(({ hash, deletedAt }) => (hash === undefined || hash === erased.sha256 ? [] : `${hash} ${deletedAt}`))
      .sort();
  const restored = await place.ask("trash-list", {});
  expect([restored.length, dates(restored)]).toEqual([4, dates(entries)]);
  for (const file of [early, late, back]) {
    await place.ask("trash-restore-file", named(file));
    expect(await api.cdx(file.urls[0] ?? "")).toHaveLength(1);
  }
  await place.ask("trash-restore-collection", { collection: "papers" });
  expect(await place.ask("collection-show", { name: "papers" })).toEqual(settings);
  expect(await api.cdx(paper.urls[0] ?? "", "papers")).toHaveLength(1);
});

test.each([true, false])("a restore names overlapping files; new archive: %s", { tags: ["full"] }, async (isNew) => {
  await using s3 = await s3Bucket();
  await using archive = await operatedArchive(1, {
    backup: { destination: s3.secrets.all, schedule: "0 0 29 2 *", copies: 1 },
    ...(isNew && { restoreFrom: s3.secrets.all, restoreIfPresent: true }),
  });
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const before = await member.start();
  const [ofErased, ofEarly] = [grown(erased, "more"), grown(early, "further")];
  for (const { bytes } of [erased, early, paper, ofErased, ofEarly]) await before.upload(bytes);
  await place.command("backup");
  await before.upload(late.bytes);
  for (const file of [erased, early, paper, late])
    await place.ask("withdraw", { ...named(file), trash: file === early, erase: file !== early });
  const [newest] = await place.ask("backup-list", {});
  const key = restrictionsKey(place.node.nodeId, newest?.backup ?? "");
  await waitUntil("the withdrawals in the bucket", async () => (await s3.get(key)).includes(late.sha256), SOON);
  await place.kill();
  await rm(place.dataDir, { recursive: true });

  await member.start();
  if (!isNew) await place.command("restore");
  const { changes } = await place.ask("audit-list", {});
  expect(changes.flatMap(({ action, subject }) => (action === "withdraw" ? subject : [])).sort()).toEqual(
    [
      `${erased.sha256}: some captures are still shown by default/${ofErased.sha256}`,
      `${early.sha256}: some captures are still shown by default/${ofEarly.sha256}`,
      `${late.sha256}: not all files were compared`,
    ].sort(),
  );
  await expect(place.storedFile(erased.sha256)).rejects.toThrow();
  expect(await place.ask("withdraw", { ...named(erased), erase: true })).toMatchObject({ areOtherFilesCut: true });
});

test("a file in a bucket stays there until it is erased, and goes into the trash while the bucket is away", async () => {
  await using setup = await bucketSetup();
  await using folder = await archiveWithBucket(setup);
  await using running = await folder.start();
  const { archive } = running;
  const trash = ({ sha256 }: SampleFile) =>
    archive.send("DELETE", `/api/v1/collections/default/warcs/${sha256}?trash=true`);
  for (const { bytes } of [back, erased]) await archive.upload(bytes);
  for (const file of [back, erased]) await folder.offloaded(file);
  setup.away(true);
  for (const file of [back, erased]) expect((await trash(file)).status).toBe(204);
  setup.away(false);
  await archive.send("DELETE", `/api/v1/trash/default/files/${erased.sha256}`);
  const isGone = () =>
    setup.s3.get(running.object(erased)).then(
      () => false,
      () => true,
    );
  await waitUntil("the erasure in the bucket", isGone, { deadlineMs: 120_000 });
  expect((await archive.send("POST", `/api/v1/trash/default/files/${back.sha256}/restore`)).status).toBe(204);
  await expectServedIntact(running, back);
});

test("a replica of the last release hides what is in the trash, and shows it after the restore", async () => {
  await using members = await archiveMembers(2);
  const [primary, replica] = members.places as [SyncNode, SyncNode];
  replica.program = await releasedProgram(LAST_RELEASE);
  await using atPrimary = new NodeArchive(await members.startNewPrimary());
  await primary.ask("collection-add", { name: "papers", access: "Public" });
  await atPrimary.upload(back.bytes);
  await atPrimary.upload(paper.bytes, "papers");
  await using api = new NodeArchive(await replica.start());
  const shown = async () =>
    (await api.cdx(back.urls[0] ?? "")).length + (await api.cdx(paper.urls[0] ?? "", "papers")).length;
  const until = (count: number) => waitUntil("the replica", async () => (await shown()) === count, SOON);
  await until(2);
  await primary.ask("withdraw", { ...named(back), trash: true });
  await primary.ask("collection-remove", { name: "papers", trash: true });
  await until(0);
  await primary.ask("trash-restore-file", named(back));
  await primary.ask("trash-restore-collection", { collection: "papers" });
  await until(2);
});

test("a mirror of the last release hides what is in the trash", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(
    cleanUp,
    "owner",
    killable("holder", await releasedProgram(LAST_RELEASE)),
  );
  await owner.place.ask("collection-add", { name: "papers", access: "Public" });
  await owner.upload("papers", back, paper);
  await holder.addMirror("papers", owner, { consent: { opening: true } });
  for (const { urls } of [back, paper]) await holder.untilShown("papers", urls[0]);
  await owner.place.ask("withdraw", { ...named(back, "papers"), trash: true });
  await holder.untilShown("papers", back.urls[0], false);
  await owner.place.ask("collection-remove", { name: "papers", trash: true });
  await holder.untilShown("papers", paper.urls[0], false);
  await owner.place.ask("trash-restore-collection", { collection: "papers" });
  await owner.place.ask("trash-restore-file", named(back, "papers"));
  for (const { urls } of [back, paper]) await holder.untilShown("papers", urls[0]);
});

test("an unreviewed file stays in the trash through a rollback", { tags: ["full"] }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library } = await MirrorArchive.startAll(cleanUp, killable("library"));
  const { place } = library;
  await place.ask("collection-add", { name: "papers", access: "Public" });
  for (const name of ["default", "papers"]) await library.upload(name, paper);
  await place.ask("collection-remove", { name: "papers", trash: true });
  await place.ask("withdraw", { ...named(paper), erase: true });
  await place.ask("trash-restore-collection", { collection: "papers" });
  const entries = await place.ask("trash-list", {});
  expect(entries).toMatchObject([{ hash: paper.sha256, isUnreviewed: true }]);

  const released = await releasedProgram(LAST_RELEASE);
  const rebuild = async () => void execFileSync(released, ["rebuild", "--data", place.dataDir]);
  for (const [added, whileStopped] of [[early], [late, rebuild]] as const) {
    place.program = released;
    await library.restart(whileStopped);
    for (const name of ["default", "papers", "trash.papers"]) {
      expect(await library.shows(name, paper.urls[0])).toBe(false);
      const { status } = await library.api.get(`/api/v1/collections/${name}/warcs/${paper.sha256}/content`);
      expect([400, 404, 410]).toContain(status);
    }
    expect((await library.api.get(`/search?q=${paper.word}`)).text).not.toContain(paper.urls[0]);
    await library.upload("papers", added);
    place.program = undefined;
    await library.restart();
    expect(await place.ask("trash-list", {})).toEqual(entries);
    expect(await library.shows("papers", paper.urls[0])).toBe(false);
  }
  await place.ask("trash-restore-file", named(paper, "papers"));
  for (const { urls } of [paper, early, late]) expect(await library.shows("papers", urls[0])).toBe(true);
});
