/**
 * An owner publishes and counts without polling. The copies are read from a metric, because opening the map is an event.
 *
 * @module-tag system
 */
import { afterEach, expect, test, vi } from "vitest";
import { ReconcileQueue, useDroppedWakeups } from "../../../node/src/platform/scheduling/reconcile-queue.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { sample } from "./recovery-steps.ts";

const file = sample("fern");

afterEach(() => {
  useDroppedWakeups(() => false);
  vi.restoreAllMocks();
});

const copiesAt = ({ place }: MirrorArchive) =>
  place.metric('archivestream_node_collection_copies_min{collection="news"}');

async function start(stack: AsyncDisposableStack) {
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.declare({ name: "news", copies: { minCopies: 2 } });
  await owner.upload("news", file);
  await holder.addMirror("copy", owner, { collection: "news" });
  await world.pass("20s");
  expect(await copiesAt(owner)).toBe(2);
  return { owner, holder };
}

test("an idle collection does not run, and a holder that is cut off stops counting until it returns", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await start(stack);
  await world.pass("1m");
  const runs = vi.spyOn(ReconcileQueue.prototype, "run");
  await world.pass("1m");
  expect(runs.mock.calls.map(([key]) => key).filter((key) => key !== "peers")).toEqual([]);

  world.partition([owner.place], [holder.place]);
  await world.pass("90s");
  expect(await copiesAt(owner)).toBe(1);
  world.heal();
  await world.pass("1m");
  expect(await copiesAt(owner)).toBe(2);
});

test("a restriction whose events are all missed is only delayed", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await start(stack);
  useDroppedWakeups(() => true);
  await owner.declare({ name: "news", copies: { minCopies: 2 }, access: "Private" });
  await world.pass("5s");
  useDroppedWakeups(() => false);
  expect(await holder.shows("copy", file.urls[0])).toBe(true);
  await world.skip("10m");
  await holder.untilShown("copy", file.urls[0], false);
});
