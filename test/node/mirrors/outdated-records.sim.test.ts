/**
 * A record that lacks the owner's last decisions makes nobody erase, adopt or show more than the owner wanted.
 *
 * @module-tag system
 * @module-tag gate
 */
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const [first, second] = [sampleFile({ name: "first", pages: 2 }), sampleFile({ name: "second", pages: 2 })];

async function mirrored(owner: MirrorArchive, holders: readonly MirrorArchive[], ...files: readonly SampleFile[]) {
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", ...files);
  for (const holder of holders) {
    await holder.addMirror("news", owner, { consent: { opening: true } });
    for (const { urls } of files) await holder.untilShown("news", urls[0]);
  }
}

test("a rebuilt owner does not repeat a withdrawal that the first holder believes to be in force", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, stale, current } = await MirrorArchive.startAll(cleanUp, "owner", "stale", "current");
  const lose = await owner.snapshot();
  await mirrored(owner, [stale, current], first, second);
  await owner.api.withdraw(first.sha256, "news");
  await stale.consent("news", await stale.untilPending("news", { kind: "deletions" }));
  await current.untilPending("news", { kind: "deletions" });
  await stale.stop();
  await owner.place.ask("collection-recover", { name: "news", files: [first.sha256] });
  for (const archive of [owner, current]) await archive.untilShown("news", first.urls[0]);
  const mirror = { name: "news", peer: owner.id, collection: "news", consent: { deletions: true } };
  await current.place.ask("mirror-set", mirror);
  await current.stop();
  await lose();
  await stale.start();
  await owner.untilShown("news", second.urls[0]);

  await current.start();
  const isWaiting = async () =>
    (await owner.place.ask("collection-restores", {})).some(({ problem }) => problem?.includes("recoverable"));
  await owner.until("the later record", async () => (await isWaiting()) || !(await current.stores(first)));
  expect(await current.stores(first)).toBe(true);
  await owner.restart();
  expect(await owner.place.ask("collection-recoverable", {})).toMatchObject([{ files: [{ hash: first.sha256 }] }]);
  const dryRun = async () =>
    (await runCommandInProcess("collection", "reopen", "news", "--dry-run", "--data", owner.place.dataDir)).stdout;
  expect(await dryRun()).toMatch(/withdrawn at the mirrors too: 1\..*erases it/s);
  await owner.place.ask("collection-recover", { name: "news", files: [first.sha256] });
  expect(await dryRun()).toMatch(
    /^This makes \d+ captures? of news visible to everyone.*^The present settings of news(?!.*erases it)/ms,
  );
  await owner.place.command("collection", "reopen", "news");
  for (const archive of [owner, stale, current]) await archive.untilShown("news", first.urls[0]);
});

test("a consent in advance does not erase a file whose withdrawal a rebuilt owner repeats", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, stale, current } = await MirrorArchive.startAll(cleanUp, "owner", "stale", "current");
  const third = sampleFile({ name: "third", pages: 2 });
  const lose = await owner.snapshot();
  await mirrored(owner, [stale, current], first, second);
  const withdrawAndRecover = async ({ sha256, urls }: SampleFile, meanwhile?: () => Promise<void>) => {
    await owner.api.withdraw(sha256, "news");
    for (const holder of [stale, current]) await holder.untilShown("news", urls[0], false);
    await meanwhile?.();
    await owner.place.ask("collection-recover", { name: "news", files: [sha256] });
    for (const archive of [owner, current]) await archive.untilShown("news", urls[0]);
  };
  await withdrawAndRecover(second);
  await stale.untilShown("news", second.urls[0]);
  await withdrawAndRecover(first, () => stale.stop());
  const mirror = { name: "news", peer: owner.id, collection: "news", consent: { deletions: true } };
  await current.place.ask("mirror-set", mirror);
  await current.stop();
  await lose();
  await stale.start();
  await owner.untilShown("news", second.urls[0]);
  await owner.upload("news", third);
  await stale.untilShown("news", third.urls[0]);
  await stale.place.ask("mirror-set", mirror);
  await owner.api.withdraw(second.sha256, "news");
  await stale.until("an intended withdrawal to be erased", async () => !(await stale.stores(second)));
  await stale.consent("news", await stale.untilPending("news", { kind: "deletions", files: 1 }));
  expect(await stale.stores(first)).toBe(false);
  await owner.stop();

  await current.start();
  await current.untilShown("news", third.urls[0]);
  expect([await current.shows("news", first.urls[0]), await current.stores(first)]).toEqual([false, true]);
  await owner.start();
  // The holder has kept the record that brought the file back, so a person decides.
  await owner.until("the dispute", async () =>
    (await owner.place.ask("collection-restores", {})).some(({ problem }) => problem?.includes("were brought back")),
  );
  await owner.place.ask("collection-recover", { name: "news", files: [first.sha256] });
  await owner.until("the file", () => owner.stores(first));
  await owner.place.ask("collection-reopen", { name: "news" });
  await owner.untilShown("news", first.urls[0]);
  expect([await owner.shows("news", second.urls[0]), await current.stores(first)]).toEqual([false, true]);
});

test.each([true, false])("a recovery hides what was withdrawn elsewhere meanwhile (trash: %s)", async (trash) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, [holder], first, second);
  await owner.upload("default", first, second);
  await owner.place.ask("collection-remove", { name: "news", trash, erase: !trash });
  await owner.api.withdraw(first.sha256);
  for (const address of [second.urls[0] ?? "", "http://example.org/never"])
    await owner.place.ask("withdraw-page", { collection: "default", address, reason: "privacy" });
  // Times of withdrawals are whole seconds.
  const withdrawnMs = Date.now();
  await owner.until("the next second", async () => Date.now() > withdrawnMs + 1_000);
  if (trash) await owner.place.ask("trash-erase-collection", { collection: "news" });
  await owner.until("the erasure", async () => !(await owner.stores(first)));

  const recovery = await owner.until("the recovery", () => owner.place.ask("collection-recover", { name: "news" }));
  expect(recovery).toEqual({ withdrawnFiles: 1 });
  await owner.untilShown("news", second.urls[1]);
  expect([await owner.stores(first), await owner.shows("news", second.urls[0])]).toEqual([false, false]);
  expect((await owner.api.get("/api/v1/collections/news/withdrawn-pages")).text).not.toMatch(/never|privacy/);
  await owner.place.ask("collection-recover", { name: "news", files: [first.sha256] });
  await owner.untilShown("news", first.urls[0]);
  // It is no error that the file is back already.
  await owner.place.command("collection", "recover", "news", "--file", first.sha256);
});

test("an erasure removes the records of sites, and a recovery brings their public fields back", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, [holder], first);
  const sites = ["town.example", "town.example/choir/"].map((address) => ({ address, creator: address }));
  await owner.place.ask("site-record-change", {
    collection: "news",
    sites: sites.map((site) => ({ ...site, privateNote: "asked" })),
  });
  await owner.upload("news", second);
  await holder.untilShown("news", second.urls[0]);
  await owner.place.ask("collection-remove", { name: "news", erase: true });
  await owner.until(
    "the erasure",
    async () => !(await owner.place.ask("settings-list", {})).some(({ kind }) => kind.startsWith("site")),
  );

  await owner.until("the recovery", () => owner.place.ask("collection-recover", { name: "news" }));
  await owner.untilShown("news", first.urls[0]);
  expect(await owner.place.ask("site-record-list", { collection: "news" })).toMatchObject(sites);
});

test("a consent in advance does not erase a collection whose undone deletion is signed again with a new key", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, [holder], first);
  await owner.place.ask("collection-set", { name: "news", fields: { custodians: [holder.id] } });
  const recover = async () => {
    await owner.until("the erasure", async () => !(await owner.stores(first)));
    await owner.until("the recovery", () => owner.place.ask("collection-recover", { name: "news" }));
    // After the rollback, it comes back private.
    await owner.place.ask("collection-save", { name: "news", access: "Public" });
    for (const archive of [owner, holder]) await archive.untilShown("news", first.urls[0]);
  };
  await owner.place.ask("collection-remove", { name: "news", erase: true });
  await holder.untilPending("news", { kind: "deletions" });
  const lose = await owner.snapshot();
  await recover();
  const consent = { opening: true, deletions: true };
  await holder.place.ask("mirror-set", { name: "news", peer: owner.id, collection: "news", consent });
  await holder.stop();
  await lose();
  await owner.restart(() => owner.place.command("identity", "rotate"));
  await holder.start();
  await holder.untilPending("news", { kind: "deletions", files: 1 });
  expect(await holder.stores(first)).toBe(true);

  await recover();
  await owner.place.ask("collection-remove", { name: "news", trash: true });
  await holder.untilShown("news", first.urls[0], false);
  await owner.place.ask("trash-erase-collection", { collection: "news" });
  await holder.until("an intended deletion to be erased", async () => !(await holder.stores(first)));
});

test("a recovered file hides the pages that it would hide if it had never been deleted", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, [holder], first, second);
  await owner.upload("default", first, second);
  await owner.api.withdraw(first.sha256, "news");
  for (const { urls } of [first, second]) {
    const page = { collection: "default", reason: "privacy" };
    await owner.place.ask("withdraw-page", { ...page, address: urls[0] ?? "" });
    await holder.place.ask("withdraw-page", { ...page, address: urls[1] ?? "", askPeers: true });
  }
  const requests = () => owner.place.ask("withdrawal-request-list", {});
  await owner.until("the requests", async () => (await requests()).length === 2);
  for (const { request } of await requests())
    await owner.place.ask("withdrawal-request-decide", { peer: request.from, id: request.id, decision: "accept" });

  await owner.place.ask("collection-recover", { name: "news", files: [first.sha256] });
  await owner.untilShown("news", first.urls[0]);
  for (const { urls } of [first, second])
    expect(await Promise.all(urls.map((url) => owner.shows("news", url)))).toEqual([true, false]);
});

test("a collection in its owner's trash cannot be adopted until it is erased", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, custodian } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "custodian");
  await mirrored(owner, [holder, custodian], first);
  await owner.place.ask("collection-set", { name: "news", fields: { custodians: [custodian.id] } });
  await owner.place.ask("collection-remove", { name: "news", trash: true });
  for (const archive of [holder, custodian]) {
    await archive.untilMirror("news", { state: "Closed" });
    await expect(archive.place.ask("mirror-adopt", { name: "news" })).rejects.toThrow("trash");
  }
  await owner.place.ask("trash-erase-collection", { collection: "news" });
  for (const archive of [holder, custodian]) await archive.place.ask("mirror-adopt", { name: "news" });
});

test("the last record of an expired collection withdraws what was erased while it was in the trash", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const lose = await owner.snapshot();
  await mirrored(owner, [holder], first, second);
  await owner.place.ask("collection-set", { name: "news", fields: { custodians: [holder.id] } });
  await owner.place.ask("collection-remove", { name: "news", trash: true });
  await holder.untilShown("news", first.urls[0], false);
  await holder.stop();
  await owner.restart();
  await owner.place.ask("trash-erase-file", { collection: "news", hash: first.sha256 });
  for (let days = 0; days < 32; days += 2) await world.skip("2d");
  await waitUntil("the erasure", async () => !(await owner.stores(second)), SOON);
  await holder.start();
  const isDeleted = async () => (await holder.mirror("news")).pending.some(({ kind }) => kind === "deletions");
  await waitUntil("the last record", isDeleted, SOON);
  await lose();
  const recovery = () => owner.place.ask("collection-recover", { name: "news" });
  expect(await waitUntil("the recovery", recovery, SOON)).toMatchObject({ withdrawnFiles: 1 });
});

test("a recovered collection has the settings that its last record lacks", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, [holder], first);
  await holder.stop();
  // Nothing is signed until the holder has responded.
  await (await owner.snapshot())();
  const fields = { exclude: [first.urls[1] ?? ""], fullText: false, description: { isFeatured: true } };
  await owner.place.ask("collection-save", { name: "news", ...fields });
  await owner.place.ask("collection-remove", { name: "news", trash: true });
  await owner.place.ask("trash-erase-collection", { collection: "news" });
  await owner.until("the erasure", async () => !(await owner.stores(first)));
  await holder.start();
  await owner.until("the recovery", () => owner.place.ask("collection-recover", { name: "news" }));
  expect((await owner.api.get("/api/v1/collections/news")).json).toMatchObject(fields);
});
