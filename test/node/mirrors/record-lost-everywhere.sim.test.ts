/**
 * The owner and its only holder have both gone back in time. The holder's restore has kept the owner's latest restriction,
 * but not the signed record of it.
 *
 * @module-tag system
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { CollectionRestorer } from "../../../node/src/federation/mirrors/recovery/collection-restorer.ts";
import { RollbackCheck } from "../../../node/src/federation/mirrors/recovery/rollback-check.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { entryOf } from "./recovery-steps.ts";

const file = sampleFile({ name: "town", pages: 1 });
const [page = ""] = file.urls;

const RESTRICTIONS = {
  takedown: (owner: MirrorArchive) => owner.place.ask("withdraw", { collection: "town", hash: file.sha256 }),
  exclusion: (owner: MirrorArchive) => owner.saveCollection("town", { exclude: page }),
};

/** Leaves the holder stopped. @param loses - whether the owner loses only the restriction, or the whole collection */
async function goBack(
  stack: AsyncDisposableStack,
  restriction: keyof typeof RESTRICTIONS,
  loses: "restriction" | "collection" = "restriction",
) {
  const { secrets } = stack.use(await simulatedBucket());
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const backUp = () => holder.place.ask("backup-start", {}).then(() => world.pass("5s"));
  await holder.restart(() => holder.configure({ backup: { destination: secrets.all, schedule: "0 0 1 7 *" } }));
  const empty = loses === "collection" ? await owner.snapshot() : undefined;
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", file);
  await holder.addMirror("town", owner);
  await holder.untilShown("town", page);
  const rollBack = empty ?? (await owner.snapshot());
  await backUp();
  const older = (await holder.place.ask("backup-list", {}))
    .map(({ backup }) => backup)
    .sort()
    .at(-1);
  await RESTRICTIONS[restriction](owner);
  await holder.untilShown("town", page, false);
  await backUp();

  await holder.stop();
  const { dataDir } = holder.place;
  for (const entry of await readdir(dataDir)) if (entry !== "keys") await rm(join(dataDir, entry), { recursive: true });
  await holder.configure({ restoreFrom: secrets.all, restoreBackup: older });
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
