/**
 * The owner has gone back in time, and the only holder with its latest restriction lacks the signed record of it. An earlier
 * release leaves a holder so when it restores an older backup.
 *
 * @module-tag system
 */
import { appendFile, readFile } from "node:fs/promises";
import { expect, test, vi } from "vitest";
import { ClosingMarks } from "../../../node/src/archive/lifecycle/closing-marks.ts";
import { CollectionRestorer } from "../../../node/src/federation/mirrors/recovery/collection-restorer.ts";
import { RollbackCheck } from "../../../node/src/federation/mirrors/recovery/rollback-check.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { entryOf } from "./recovery-steps.ts";

const file = sampleFile({ name: "town", pages: 1 });
const [page = ""] = file.urls;

const RESTRICTIONS = {
  takedown: (owner: MirrorArchive) =>
    owner.place.ask("withdraw", { collection: "town", hash: file.sha256, erase: true }),
  exclusion: (owner: MirrorArchive) => owner.saveCollection("town", { exclude: page }),
};

async function mirroredTown(owner: MirrorArchive, ...holders: readonly MirrorArchive[]): Promise<void> {
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", file);
  for (const holder of holders) await holder.addMirror("town", owner).then(() => holder.untilShown("town", page));
}

/** @returns a function that waits for the restriction, stops the holder, and gives it its present record back */
async function noteRecord(holder: MirrorArchive): Promise<() => Promise<void>> {
  const { journal } = dataFiles(holder.place.dataDir);
  await world.pass("5s");
  const lines = (await readFile(journal, "utf8")).split(/(?<=\n)/);
  return async () => {
    await holder.untilShown("town", page, false);
    await world.pass("5s");
    await holder.stop();
    await appendFile(journal, lines.filter((line) => line.startsWith('{"kind":"collection-record",')).join(""));
  };
}

/** Leaves the holder stopped. @param loses - whether the owner loses only the restriction, or the whole collection */
async function goBack(
  stack: AsyncDisposableStack,
  restriction: keyof typeof RESTRICTIONS,
  loses: "restriction" | "collection" = "restriction",
) {
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const empty = loses === "collection" ? await owner.snapshot() : undefined;
  await mirroredTown(owner, holder);
  const rollBack = empty ?? (await owner.snapshot());
  const loseRecord = await noteRecord(holder);
  await RESTRICTIONS[restriction](owner);
  await loseRecord();
  await rollBack();
  return { owner, holder };
}

async function expectLostRecord(owner: MirrorArchive): Promise<void> {
  await world.pass("30s");
  const problem = expect.stringContaining("has lost a later version") as unknown;
  expect(await owner.place.ask("collection-restores", {})).toMatchObject([
    { collection: "town", isClosed: true, problem },
  ]);
  expect(await entryOf(owner, "town")).toMatchObject({ access: "Private" });
}

test("the owner closes a collection whose lost takedown a restored holder still applies", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await goBack(stack, "takedown");
  await holder.start();
  await expectLostRecord(owner);

  await owner.place.ask("collection-reopen", { name: "town" });
  await owner.untilHolder("town", holder, { state: "confirmed", pending: ["opening"] });
  expect(await holder.shows("town", page)).toBe(false);
});

test("it does not open if the holder responds before it has sent its own report", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await goBack(stack, "takedown");
  using _noReport = vi.spyOn(RollbackCheck.prototype, "noteReport").mockResolvedValue();
  await holder.start();
  await expectLostRecord(owner);
});

test("after a further restart, it still believes the report of a holder that it cannot call", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await goBack(stack, "exclusion");
  using _noRoute = vi.spyOn(CollectionRestorer.prototype, "checkHolder").mockRejectedValue(new Error("no route"));
  await owner.restart();
  await holder.start();
  await expectLostRecord(owner);
});

test("a collection that is rebuilt from that holder stays closed until an administrator reopens it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await goBack(stack, "exclusion", "collection");
  await holder.start();
  await expectLostRecord(owner);

  await RESTRICTIONS.exclusion(owner);
  await owner.place.ask("collection-reopen", { name: "town" });
  await owner.untilHolder("town", holder, { state: "confirmed", pending: [] });
  expect(await owner.place.ask("collection-restores", {})).toEqual([]);
  expect([await owner.stores(file), await owner.shows("town", page)]).toEqual([true, false]);
});

test.each([
  ["29d", "Private"],
  ["31d", "Public"],
] as const)("if that holder returns %s after a rebuild from another, the collection is %s", async (absence, access) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, other } = await MirrorArchive.startAll(stack, "owner", "holder", "other");
  const lose = await owner.snapshot();
  await mirroredTown(owner, holder, other);
  const loseRecord = await noteRecord(holder);
  await other.stop();
  await RESTRICTIONS.exclusion(owner);
  await loseRecord();
  await lose();
  await other.start();
  await owner.untilShown("town", page);
  await world.pass("30s");
  expect(await entryOf(owner, "town")).toMatchObject({ access: "Public" });

  await other.stop();
  await owner.restart(() => world.skip(absence));
  await holder.start();
  await world.pass("60s");
  expect(await entryOf(owner, "town")).toMatchObject({ access });
  expect(await holder.shows("town", page)).toBe(false);
});

test.each(["present", "former"])("a known notice of the %s key does not hide a later applied version", async (key) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const admit = (...holders: string[]) => owner.place.ask("collection-set", { name: "town", fields: { holders } });
  await mirroredTown(owner, holder);
  await admit();
  await holder.untilShown("town", page, false);
  const loseRecord = await noteRecord(holder);
  if (key === "former") await owner.restart(() => owner.place.command("identity", "rotate"));
  await admit(holder.id);
  await holder.consent("town", await holder.untilPending("town", { kind: "opening" }));
  await holder.untilShown("town", page);
  const rollBack = await owner.snapshot();
  await RESTRICTIONS.exclusion(owner);
  await loseRecord();
  await owner.stop();
  await holder.start();
  await world.pass("20s");
  using _noRoute = vi.spyOn(CollectionRestorer.prototype, "checkHolder").mockRejectedValue(new Error("no route"));
  using opened = vi.spyOn(ClosingMarks.prototype, "stopAwaitingHolders");
  await rollBack();
  await expectLostRecord(owner);
  expect(opened).not.toHaveBeenCalled();
});
