/**
 * The erasure of a page is complete only when no file in the bucket has the page, also during a failover.
 *
 * @module-tag system
 * @module-tag gate
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";
import { copied, failoverStage, file, freed, type Stage, start, startWithStock, until } from "./failover-stage.ts";

const [stock, ann, bob, kept, added] = [file("stock"), file("ann"), file("bob"), file("kept"), file("added")];

function joined(first: SampleFile, second: SampleFile): SampleFile {
  const bytes = Buffer.concat([first.bytes, second.bytes]);
  return { ...first, bytes, sha256: sha256Of(bytes) };
}

const storedWith = async (stage: Stage, { word }: SampleFile) =>
  (await stage.objectsWith(word)).filter((key) => !key.includes("/snapshots/"));

test("an erasure waits for the former primary, and then the page leaves all members and the bucket", async () => {
  await using stage = await failoverStage(await simulatedBucket(), { hasReader: true });
  const { zero, one, readers } = stage;
  const members = [zero, one, ...readers];
  await startWithStock(stage, stock, ann, joined(kept, bob));
  for (const reader of readers) await start(reader);
  world.partition(
    [zero.place],
    [one, ...readers].map(({ place }) => place),
  );
  const byFormer = joined(added, ann);
  await stage.upload(zero, byFormer);
  await freed(zero, byFormer);
  await zero.place.kill();
  world.heal();

  await stage.failOver(zero, one);
  await stage.remove(one, ann);
  const [ofAnn, ofBob] = [await erase(one, ann.urls[0]), await erase(one, bob.urls[0])];
  await untilErasure(one, ofAnn, "waiting", "unmerged");
  await untilErasure(one, ofBob, "waiting", "replica");
  expect(await storedWith(stage, ann)).toHaveLength(2);
  for (const { api } of readers)
    await until("the page to be hidden", async () => (await api.search(bob.word)).length === 0);

  await stage.merge(zero, start);
  await untilErasure(one, ofAnn, "complete");
  expect(await storedWith(stage, ann)).toEqual([]);
  await untilErasure(one, ofBob, "complete");
  expect(await storedWith(stage, bob)).toEqual([]);
  await until("the pages to be gone everywhere", async () => {
    const folders = members.map(({ place }) => place.dataDir);
    for (const { word } of [ann, bob])
      expect([
        ...(await stage.objectsWith(word)),
        ...filesWithWord(folders, word, { inCompressedRows: false }),
      ]).toEqual([]);
    for (const { api } of members)
      for (const { word, urls } of [stock, kept, added]) expect(await api.search(word)).toEqual(urls);
    return true;
  });
});

test.for(["imported", "dismissed"])("erasures wait until the files of a lost primary are %s", async (choice) => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  await startWithStock(stage, stock, ann, bob);
  const earlier = await erase(zero, bob.urls[0]);
  const { completedAt } = await untilErasure(zero, earlier, "complete");
  await world.pass("5s");
  world.partition([zero.place], [one.place]);
  const byFormer = joined(added, ann);
  await stage.upload(zero, byFormer);
  await freed(zero, byFormer);
  await zero.place.kill();
  await stage.failOver(zero, one);
  await stage.remove(one, ann);
  const erasure = await erase(one, ann.urls[0]);
  await untilErasure(one, erasure, "waiting", "unmerged");

  await stage.giveUpFormer();
  await until("the deletion", async () => !(await stage.hasObject(ann)));
  await world.pass("70s");
  for (const each of [erasure, earlier]) await untilErasure(one, each, "waiting", "unknown-files");
  expect(await storedWith(stage, ann)).toHaveLength(1);
  if (choice === "imported") {
    await one.place.ask("unknown-files-import", { collection: "found" });
    await untilErasure(one, erasure, "incomplete", "other-collection");
    await one.api.withdraw(byFormer.sha256, "found");
  } else await one.place.ask("unknown-files-dismiss", {});
  // Its volume has the page until it returns with a new one.
  await untilErasure(one, erasure, "waiting", "replica");
  await rm(zero.place.dataDir, { recursive: true });
  world.heal();
  await start(zero);
  await untilErasure(one, erasure, "complete");
  expect(await storedWith(stage, ann)).toHaveLength(choice === "imported" ? 0 : 1);
  expect(await untilErasure(one, earlier, "complete")).toMatchObject({ completedAt });
});

test("a complete erasure waits for the deletion of a file that only the former primary had", async () => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  await startWithStock(stage, stock, bob);
  const erasure = await erase(zero, bob.urls[0]);
  const { completedAt } = await untilErasure(zero, erasure, "complete");
  await world.pass("5s");
  world.partition([zero.place], [one.place]);
  await stage.upload(zero, added);
  await freed(zero, added);
  await stage.remove(zero, added);
  await zero.place.kill();
  world.heal();
  await stage.failOver(zero, one);
  await untilErasure(one, erasure, "waiting", "unmerged");

  one.proxy.fault = (line) => (line.startsWith("DELETE") && line.includes(added.sha256) ? "reject" : undefined);
  await stage.merge(zero, start);
  await untilErasure(one, erasure, "waiting", "deletions");
  await one.place.end();
  await start(one);
  await world.pass("20s");
  await untilErasure(one, erasure, "waiting", "deletions");
  zero.proxy.fault = one.proxy.fault;
  await stage.switchOver(one, zero);
  await world.pass("60s");
  await untilErasure(zero, erasure, "waiting", "deletions");
  expect(await stage.hasObject(added)).toBe(true);
  zero.proxy.release();
  expect(await untilErasure(zero, erasure, "complete")).toMatchObject({ completedAt });
  expect(await stage.hasObject(added)).toBe(false);
});

test("the files of a lost primary are also listed if a switchover comes first", async () => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  await startWithStock(stage, stock);
  await stage.leaveObject(zero, ann);
  await zero.place.kill();
  await stage.failOver(zero, one);
  one.proxy.fault = () => "reject";
  await stage.merge(zero, start);
  await world.pass("10s");
  await stage.switchOver(one, zero);
  await until("the listing", async () => (await zero.place.ask("unknown-files", {})).length > 0);
  expect(await zero.place.ask("unknown-files", {})).toMatchObject([{ hash: ann.sha256 }]);
});

test.for(["successor", "bucket"])("an erasure waits for an earlier deletion while the %s is down", async (down) => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  await startWithStock(stage, stock, ann);
  await copied(one, ann);
  if (down === "successor") await one.place.kill();
  else zero.proxy.fault = (line) => (line.startsWith("DELETE") ? "reject" : undefined);
  await stage.remove(zero, ann);
  const erasure = await erase(zero, ann.urls[0]);
  await untilErasure(zero, erasure, "waiting", "deletions");
  expect(await stage.hasObject(ann)).toBe(true);
  if (down === "successor") await start(one);
  else zero.proxy.release();
  await untilErasure(zero, erasure, "complete");
  expect(await storedWith(stage, ann)).toEqual([]);
});
