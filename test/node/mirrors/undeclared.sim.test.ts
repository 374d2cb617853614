/**
 * A collection whose declaration is removed closes at its mirrors, and nothing of it is deleted.
 *
 * @module-tag system
 */
import { cp, rename, rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const collection = "news";
const [file, other] = [sampleFile({ name: "news", pages: 3 }), sampleFile({ name: "other", pages: 1 })];
const CLOSED = { state: "Closed", reason: "undeclared", pending: [] };

async function mirrored(stack: AsyncDisposableStack, deletions = false) {
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.declare({ name: collection });
  await owner.upload(collection, file, other);
  await holder.addMirror(collection, owner, { consent: { deletions, fewerCopies: true } });
  for (const { urls } of [file, other]) await holder.untilShown(collection, urls[0]);
  return { owner, holder };
}

test("a holder that consents to deletions keeps the files, and follows again when the collection returns", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await mirrored(stack, true);
  await owner.undeclare(collection);
  await holder.untilMirror(collection, CLOSED);
  await holder.restart();
  await world.pass("1m");
  await holder.untilMirror(collection, CLOSED);
  expect([await owner.stores(file), await holder.stores(file)]).toEqual([true, true]);
  expect(await holder.shows(collection, file.urls[0])).toBe(false);
  expect((await holder.place.ask("decision-list", {})).decisions).toEqual([]);

  await owner.declare({ name: collection });
  await holder.untilShown(collection, file.urls[0]);
  await holder.untilMirror(collection, { state: "Following", pending: [] });
});

test("takedowns work meanwhile, and a mistyped collection is still refused", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await mirrored(stack);
  await owner.undeclare(collection);
  const body = { address: file.urls[0], reason: "court order" };
  const withdraw = (name: string) => owner.api.send("POST", `/api/v1/collections/${name}/withdrawn-pages`, body);
  expect((await withdraw("nesw")).json).toMatchObject({ code: "collection-unknown" });
  expect((await owner.api.withdraw(other.sha256, "nesw")).json).toMatchObject({ code: "collection-unknown" });
  expect((await withdraw(collection)).status).toBe(200);
  for (const _repeated of [false, true]) expect((await owner.api.withdraw(other.sha256, collection)).status).toBe(204);
  const id = (await owner.place.ask("withdrawn-page-list", { collection }))[0]?.id ?? "";
  expect((await owner.place.ask("takedown-record", { collection, id })).items).toMatchObject([{ state: "hidden" }]);
  await untilErasure(owner, await erase(owner, file.urls[1], { collection }), "complete");
  expect([await owner.stores(file), await owner.stores(other)]).toEqual([false, false]);

  await owner.declare({ name: collection });
  await holder.untilMirror(collection, { state: "Following" });
  await owner.untilShown(collection, file.urls[2]);
  for (const at of [owner, holder])
    for (const url of [file.urls[0], file.urls[1], other.urls[0]]) expect(await at.shows(collection, url)).toBe(false);
});

test("the holder can adopt it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await mirrored(stack);
  await owner.undeclare(collection);
  await holder.untilMirror(collection, CLOSED);
  await owner.stop();
  await holder.place.ask("mirror-adopt", { name: collection });
  expect(await holder.api.hashes(collection)).toHaveLength(2);
});

test("an archive that is restored before its declarations signs nothing", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await mirrored(stack);
  const { version } = await holder.mirror(collection);
  await owner.restart(async () => {
    const { dataDir } = owner.place;
    await cp(dataDir, `${dataDir}.copy`, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    await rm(dataDir, { recursive: true });
    await rename(`${dataDir}.copy`, dataDir);
    await owner.configure({ collections: [] });
  });
  await world.pass("5m");
  expect(version).toBeDefined();
  expect([(await holder.mirror(collection)).version, await holder.shows(collection, file.urls[0])]).toEqual([
    version,
    true,
  ]);
  await owner.configure({ collections: [{ name: collection, access: "Public" }] });
  await owner.untilShown(collection, file.urls[0]);
  await holder.untilMirror(collection, { state: "Following", pending: [] });
});
