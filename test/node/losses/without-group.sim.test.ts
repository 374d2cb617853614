/**
 * Losses of an owner without backups whose holders have added their mirrors by hand.
 *
 * @module-tag system
 */
import { stat } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, sample, untilStored } from "../mirrors/recovery-steps.ts";
import { KEPT, KEPT_PAGE, PAGE, RESTRICTED, servedPaths } from "./readers.ts";

const takeDown = (owner: MirrorArchive, address: string) =>
  owner.place.ask("withdraw-page", { collection: "town", address, reason: "asked" });

/** `other` is down while `holder` gets the takedown. Then both are. @returns rolls the owner back to before it */
async function takenDown(stack: AsyncDisposableStack) {
  const { owner, holder, other } = await MirrorArchive.startAll(stack, "owner", "holder", "other");
  await mirrored(owner, holder, "town", RESTRICTED, KEPT);
  await other.addMirror("town", owner);
  await other.untilShown("town", PAGE);
  await holder.place.ask("mirror-set", {
    name: "town",
    peer: owner.id,
    collection: "town",
    consent: { opening: true },
  });
  await world.pass("5s");
  const rollBack = await owner.snapshot();
  await other.stop();
  await takeDown(owner, PAGE);
  await holder.untilShown("town", PAGE, false);
  await holder.stop();
  return { owner, holder, other, rollBack };
}

test.each(["the owner", "another holder"])("a takedown survives several later records from %s", async (source) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, other, rollBack } = await takenDown(stack);
  await rollBack();
  await other.start();
  await owner.place.ask("collection-reopen", { name: "town" });
  const later = [sample("one"), sample("two"), sample("three")];
  for (const file of later) {
    await owner.upload("town", file);
    await takeDown(owner, file.urls[0] ?? "");
    await world.pass("5s");
  }
  const last = sample("last");
  await owner.upload("town", last);
  await untilStored(other, last);
  await (source === "the owner" ? other : owner).stop();
  await holder.start();
  await holder.untilShown("town", last.urls[0]);
  expect(await holder.shows("town", PAGE), "despite its consent in advance").toBe(false);

  await (source === "the owner" ? other : owner).start();
  await world.pass("30s");
  for (const archive of [owner, holder, other]) {
    for (const page of [KEPT_PAGE, last.urls[0]]) await archive.untilShown("town", page);
    for (const page of [PAGE, ...later.map(({ urls }) => urls[0])])
      expect(await archive.shows("town", page)).toBe(false);
  }
  expect((await owner.place.ask("collection-restores", {})).filter(({ isClosed }) => isClosed)).toEqual([]);
});

test("an adopter that was away gets the takedown from another holder", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, other } = await takenDown(stack);
  await owner.stop();
  await other.start();
  // By then it asks the other holder only rarely.
  await world.pass("10m");
  await holder.start();
  await other.place.ask("mirror-adopt", { name: "town" });
  await other.untilShown("town", KEPT_PAGE);
  expect(await servedPaths(other, "town")).toEqual([]);
});

test("an adopter gets the takedown from a holder that was unreachable during the adoption", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, other } = await takenDown(stack);
  await owner.stop();
  await other.start();
  await other.place.ask("mirror-adopt", { name: "town" });
  await other.untilShown("town", PAGE);
  await holder.start();
  await other.untilShown("town", PAGE, false);
  expect(await servedPaths(other, "town")).toEqual([]);
  await other.untilShown("town", KEPT_PAGE);

  const [{ id } = expect.unreachable()] = await other.place.ask("withdrawn-page-list", { collection: "town" });
  await other.place.ask("withdrawn-page-restore", { collection: "town", id });
  for (const archive of [other, holder]) await archive.restart();
  await world.pass("15m");
  expect(await other.shows("town", PAGE), "after a person has lifted it").toBe(true);
});

test("holders keep each other's takedowns while the owner that has lost one stays away", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, other, rollBack } = await takenDown(stack);
  await rollBack();
  await other.start();
  await owner.place.ask("collection-reopen", { name: "town" });
  const later = sample("later");
  await owner.upload("town", later);
  await untilStored(other, later);
  await owner.stop();
  await holder.start();
  await other.untilShown("town", PAGE, false);
  await holder.untilShown("town", later.urls[0]);
  for (const archive of [holder, other]) {
    await archive.restart();
    await world.pass("10s");
    expect(await servedPaths(archive, "town")).toEqual([]);
    const [{ status } = expect.unreachable()] = await archive.place.ask("mirror-list", {});
    expect(status.pending).toMatchObject([{ kind: "opening", mayBeLost: true, pages: 1 }]);
  }

  await owner.start();
  await owner.untilShown("town", PAGE, false);
  for (const archive of [holder, other]) await archive.untilMirror("town", { state: "Following", pending: [] });
  const [{ id } = expect.unreachable()] = await owner.place.ask("withdrawn-page-list", { collection: "town" });
  await owner.place.ask("withdrawn-page-restore", { collection: "town", id });
  // This one has consented in advance, and the owner now knows what it ends.
  await holder.untilShown("town", PAGE);
  await other.untilMirror("town", { pending: [expect.not.objectContaining({ mayBeLost: true })] });
});

/** `other` adopts the collection without the takedown, and is down again while the owner returns and signs a change. */
async function adoptedBeforeReturn(stack: AsyncDisposableStack, change: (owner: MirrorArchive) => Promise<unknown>) {
  const { owner, holder, other } = await takenDown(stack);
  const outdateHolder = await holder.start().then(() => holder.snapshot());
  await Promise.all([owner.stop(), holder.stop()]);
  await other.start();
  await other.place.ask("mirror-adopt", { name: "town" });
  await other.untilShown("town", PAGE);
  await other.stop();
  await Promise.all([owner.start(), holder.start()]);
  await change(owner);
  await world.pass("10s");
  await owner.stop();
  await other.start();
  await holder.restart();
  await world.pass("30s");
  return { other, outdateHolder };
}

test("an adopter gets the takedown although the former owner has added a file since", async () => {
  await using stack = new AsyncDisposableStack();
  const later = sample("later");
  const { other } = await adoptedBeforeReturn(stack, (owner) => owner.upload("town", later));
  expect(await servedPaths(other, "town")).toEqual([]);
  expect([await other.shows("town", KEPT_PAGE), await other.stores(later)]).toEqual([true, false]);
});

test("a later decision of the former owner neither applies at the adopter nor masks an earlier one", async () => {
  await using stack = new AsyncDisposableStack();
  const { other, outdateHolder } = await adoptedBeforeReturn(stack, (owner) => takeDown(owner, KEPT_PAGE));
  await outdateHolder();
  await world.pass("30s");
  expect(await servedPaths(other, "town")).toEqual([]);
  expect(await other.shows("town", KEPT_PAGE)).toBe(true);
});

test("a holder with two lost records writes nothing while the owner stays away", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, ...named } = await MirrorArchive.startAll(stack, "owner", "first", "second", "third");
  const { first, second, third } = named;
  await mirrored(owner, first, "town", RESTRICTED, KEPT);
  for (const holder of [second, third]) await holder.addMirror("town", owner);
  await world.pass("10s");
  for (const holder of [first, second, third]) await holder.stop();
  // Each holder gets the same takedown from another history of the owner.
  for (const holder of [first, second, third]) {
    const rollBack = await owner.snapshot();
    await holder.start();
    await owner.place.ask("collection-reopen", { name: "town" }).catch(() => undefined);
    await takeDown(owner, PAGE);
    await holder.untilShown("town", PAGE, false);
    await holder.stop();
    await rollBack();
  }
  await owner.stop();
  for (const holder of [third, second, first]) await holder.start().then(() => world.pass("1m"));
  const journalBytes = async () => (await stat(dataFiles(third.place.dataDir).journal)).size;
  const before = await journalBytes();
  await third.restart();
  await world.pass("10m");
  expect(await journalBytes()).toBe(before);
});
