/**
 * An owner that may have lost its latest rules shows nothing until its holders have responded.
 *
 * @module-tag system
 * @module-tag gate
 */
import { expect, test, vi } from "vitest";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { CollectionRestorer } from "../../../node/src/federation/mirrors/recovery/collection-restorer.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";

const file = sampleFile({ name: "town", pages: 2 });
const [hidden = "", kept = ""] = file.urls;

const isPublic = async (place: SyncNode, name: string): Promise<boolean> =>
  (await place.ask("collection-list", {})).find(({ key }) => key === name)?.value.access === "Public";

/** Of the owner's clock until the restore. Versions stay ahead after its correction. */
const OFFSETS = ["0d", "1d"] as const;

test("a copied data folder waits for every holder, or for an administrator", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, stale, index } = await MirrorArchive.startAll(cleanUp, "owner", "stale", "index");
  for (const name of ["town", "urgent"]) {
    await owner.place.ask("collection-add", { name, access: "Public" });
    await owner.upload(name, file);
    await index.addMirror(name, owner, { indexOnly: true });
    await index.untilShown(name, hidden);
  }
  await stale.addMirror("town", owner);
  await stale.untilShown("town", hidden);
  await stale.place.ask("collection-add", { name: "urgent", access: "Federation" });
  const internal = sampleFile({ name: "internal", pages: 1 });
  await stale.upload("urgent", internal);

  await stale.stop();
  const restore = await owner.snapshot();
  expect(await isPublic(owner.place, "town"), "after an ordinary restart").toBe(true);
  for (const name of ["town", "urgent"]) {
    await owner.saveCollection(name, { exclude: hidden });
    await index.untilShown(name, hidden, false);
  }
  await index.stop();
  await restore();
  expect([await isPublic(owner.place, "town"), await isPublic(owner.place, "default")]).toEqual([false, true]);
  await stale.start();
  await owner.restart();
  await owner.until("only the stopped holder to be awaited", async () => {
    const [town] = await owner.place.ask("collection-restores", {});
    return /wait for [^,]+, or check/.test(town?.problem ?? "");
  });
  expect(await isPublic(owner.place, "town")).toBe(false);

  // A closed collection must not pass for a private one, because it would publish these files later.
  await owner.place.ask("policy-add", { name: "copies", include: ["urgent"], intervalSeconds: 1 });
  await owner.until("the policy to refuse", async () =>
    JSON.stringify(await owner.place.ask("policy-list", {})).includes("access-wider"),
  );
  expect(await owner.stores(internal)).toBe(false);
  await owner.place.command("collection", "reopen", "urgent");
  expect(await isPublic(owner.place, "urgent")).toBe(true);

  await index.start();
  await owner.until("the collection to open", () => isPublic(owner.place, "town"));
  expect([await owner.shows("town", hidden), await owner.shows("town", kept)]).toEqual([false, true]);
  await owner.untilShown("urgent", hidden, false);
  await stale.untilShown("town", hidden, false);
});

test("a lost record of a former key is applied only on request, and the status says so", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", file);
  await holder.addMirror("town", owner);
  await holder.untilShown("town", hidden);
  const restore = await owner.snapshot();
  await owner.saveCollection("town", { exclude: hidden });
  await holder.untilShown("town", hidden, false);
  await holder.stop();
  await restore();
  await owner.restart(() => owner.place.command("identity", "rotate"));
  await holder.start();
  await owner.until("the advice", async () =>
    JSON.stringify(await owner.place.ask("collection-restores", {})).includes("collection restore ADDRESS"),
  );
  expect(await isPublic(owner.place, "town")).toBe(false);

  await owner.place.command("collection", "restore", holder.place.node.url);
  await owner.until("the collection to open", () => isPublic(owner.place, "town"));
  expect([await owner.shows("town", hidden), await owner.shows("town", kept)]).toEqual([false, true]);
  await holder.untilMirror("town", { state: "Following" });
});

test.each(OFFSETS)("a reopened owner keeps the later record of a holder that it cannot call (%s)", async (offset) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await holder.addMirror("town", owner);
  await owner.untilHolder("town", holder, { state: "confirmed" });
  const restore = await owner.snapshot();
  await owner.restart(async () => world.setClockOffset(owner.place, offset));
  await owner.saveCollection("town", { access: "Private" });
  await holder.untilMirror("town", { dark: true });
  await holder.stop();
  world.setClockOffset(owner.place, "0d");
  await restore();
  const endpoint = federationUrl(`https://127.0.0.1:${await freePort()}`) ?? "";
  await owner.place.ask("peer-add", { nodeId: holder.id, endpoint });
  await owner.place.ask("collection-reopen", { name: "town" });
  await owner.saveCollection("town", { title: "Signed after the restore" });

  // The owner would otherwise find another route to the holder.
  using noRoute = vi.spyOn(CollectionRestorer.prototype, "fetch").mockRejectedValue(new Error("no route"));
  await holder.start();
  await owner.until("the collection to close", async () => !(await isPublic(owner.place, "town")));
  noRoute.mockRestore();
  await owner.place.addPeer(holder.place);
  await owner.untilHolder("town", holder, { state: "confirmed", pending: [] });
  expect(await isPublic(owner.place, "town")).toBe(false);
});

test.each(OFFSETS)("the notice that closed an untrusted mirror closes the restored collection (%s)", async (offset) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, stranger } = await MirrorArchive.startPublic(cleanUp, "owner", "stranger");
  await owner.restart(async () => world.setClockOffset(owner.place, offset));
  await owner.place.ask("peer-remove", { nodeId: stranger.id });
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await stranger.addMirror("town", owner);
  await stranger.untilMirror("town", { state: "Following" });
  const restore = await owner.snapshot();
  await owner.saveCollection("town", { access: "Private" });
  await stranger.untilMirror("town", { state: "Refused" });
  world.setClockOffset(owner.place, "0d");
  await restore();
  await owner.until("the collection to close", async () => !(await isPublic(owner.place, "town")));
  expect(await owner.place.ask("collection-restores", {})).toMatchObject([{ collection: "town", isClosed: true }]);
});

test("a failover takes the record of a late holder, and a planned promotion waits for none", {
  tags: "system",
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, absent } = await MirrorArchive.startAll(cleanUp, "holder", "absent");
  const archive = cleanUp.use(await operatedArchive(2));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  await zero.place.ask("collection-add", { name: "town", access: "Public" });
  for (const { place } of [holder, absent]) {
    await zero.place.addPeer(place);
    await place.addPeer(zero.place);
    await place.ask("mirror-add", { name: "town", peer: zero.place.node.nodeId, collection: "town" });
  }
  for (const at of [holder, absent]) await at.untilMirror("town", { state: "Following" });
  await atZero.upload(file.bytes, "town");
  await holder.untilShown("town", hidden);
  await holder.until("the replica", async () => (await atOne.cdx(hidden, "town")).length === 1);
  await Promise.all([one.place.end(), absent.stop()]);
  await zero.place.ask("withdraw-page", { collection: "town", address: hidden, reason: "asked", tellReaders: true });
  await holder.untilShown("town", hidden, false);
  await Promise.all([zero.place.kill(), holder.stop()]);

  const starting = { state: "Starting", name: one.name, url: one.url } as const;
  await archive.publish({ primary: { ...starting, term: 1, isFailover: true } });
  const promoted = await one.start();
  await holder.start();
  await holder.until("the takedown", async () => (await promoted.cdx(hidden, "town")).length === 0);
  await holder.until("the collection to open", () => isPublic(one.place, "town"));
  expect([(await promoted.cdx(hidden, "town")).length, (await promoted.cdx(kept, "town")).length]).toEqual([0, 1]);

  await Promise.all([one.place.end(), holder.stop()]);
  await archive.publish({ primary: { ...starting, term: 2, isLossless: true } });
  await one.start();
  expect(await isPublic(one.place, "town")).toBe(true);
});
