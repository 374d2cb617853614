/**
 * An archive with its files in a bucket loses no acknowledged file when a person promotes a replica, without an operator.
 *
 * @module-tag system
 * @module-tag gate
 */
import { expect, test } from "vitest";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { failoverStage, file, freed, type Member, type Stage, start, until } from "./failover-stage.ts";

const [stock, again, added] = [file("stock"), file("again"), file("added")];

const unmerged = async ({ place }: Member) =>
  (await place.ask("status", {})).problems.flatMap(({ code, message }) => (code === "primary-unmerged" ? message : []));

/** The replica has the withdrawal of a file, but stops before the primary adds that file again and dies. */
async function addAgainUnseen(stage: Stage, withdraw: Stage["remove"], meanwhile?: () => Promise<void>): Promise<void> {
  const { zero, one } = stage;
  await start(zero);
  await stage.upload(zero, stock, again);
  await freed(zero, stock, again);
  await start(one);
  await withdraw(zero, again);
  await stage.expectAsLogged([zero, one]);
  await one.place.end();
  await meanwhile?.();
  await stage.upload(zero, again, added);
  await freed(zero, added);
  await world.pass("5s");
  await zero.place.kill();
}

test("an earlier takedown does not cost a file that the former primary has added again", async () => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  await addAgainUnseen(stage, stage.takeDown);
  await stage.promoteByHand(one, [zero]);
  await until("the deletion", async () => !(await stage.hasObject(again)));
  await start(zero);
  await stage.expectAsLogged();
});

test("the same holds if the primary has restarted, and heard only of an unlisted cache replica", async () => {
  await using stage = await failoverStage(await simulatedBucket(), { hasReader: true });
  const { zero, one, readers } = stage;
  const primary = { name: zero.name, url: zero.url, replicas: [one.url] };
  await stage.configure(zero, (config) => ({ ...config, primary }));
  await addAgainUnseen(stage, stage.takeDown, async () => {
    await zero.place.end();
    for (const member of [zero, ...readers]) await start(member);
    // After a start, the primary keeps such files for 15 minutes anyway.
    await world.skip("16m");
  });
  expect(isOnVolume(zero.place.dataDir, again)).toBe(true);
});

test.for([
  { list: "names it, but not a cache replica", replicasOf: ({ zero }: Stage) => [zero] },
  { list: "names all", replicasOf: ({ zero, readers }: Stage) => [zero, ...readers] },
  { list: "is absent", replicasOf: () => undefined },
])("deletions wait until the former primary follows if the list of replicas $list", async ({ replicasOf }) => {
  await using stage = await failoverStage(await simulatedBucket(), { hasReader: true });
  const { zero, one, readers } = stage;
  await addAgainUnseen(stage, stage.remove);
  await stage.promoteByHand(one, replicasOf(stage));
  for (const reader of readers) await start(reader);
  await stage.remove(one, stock);
  await world.pass("70s");
  expect(await Promise.all([stock, again].map(stage.hasObject))).toEqual([true, true]);
  expect(await unmerged(one)).toEqual([expect.stringContaining(zero.url)]);
  await start(zero);
  await stage.expectAsLogged();
  expect(await unmerged(one)).toEqual([]);
});

test("a list of replicas without the former primary gives up its volume", async () => {
  await using stage = await failoverStage(await simulatedBucket());
  const { one } = stage;
  await addAgainUnseen(stage, stage.remove);
  await stage.promoteByHand(one);
  await one.place.end();
  await stage.promoteByHand(one, []);
  await stage.remove(one, stock);
  await until("the deletion", async () => !(await stage.hasObject(stock)));
  expect(await unmerged(one)).toEqual([]);
  expect(await one.place.ask("unknown-files", {})).toMatchObject([{ hash: added.sha256 }]);
});
