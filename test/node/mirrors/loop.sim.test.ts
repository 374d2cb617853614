/**
 * The loop of a mirror waits for no transfer, and needs no event.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { useDroppedWakeups } from "../../../node/src/platform/scheduling/reconcile-queue.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";

const small = sampleFile({ name: "small", pages: 1 });

test.for([false, true])("a takedown overtakes a slow transfer, with indexOnly %s", async (indexOnly) => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum } = await MirrorArchive.startAll(cleanUp, "library", "museum");
  await library.upload("default", small);
  await museum.addMirror("news", library, { collection: "default", bandwidth: 100, indexOnly });
  await museum.untilShown("news", small.urls[0]);
  const large = sampleFile({ name: "large", pages: 400, padding: randomBytes(500) });
  await library.upload("default", large);
  await world.pass("10s");

  await library.api.withdraw(small.sha256);
  await museum.untilShown("news", small.urls[0], false);
  expect(await museum.shows("news", large.urls[0])).toBe(false);
});

test("the periodic run finds a declared mirror whose event was lost", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum } = await MirrorArchive.startAll(cleanUp, "library", "museum");
  useDroppedWakeups(() => true);
  cleanUp.defer(() => useDroppedWakeups(() => false));
  await museum.configure({ mirrors: [{ name: "news", peer: library.id, collection: "default" }] });
  await world.pass("10s");
  expect(await museum.mirror("news")).toMatchObject({ state: "Waiting" });

  await world.skip("11m");
  await museum.untilMirror("news", { state: "Following" });
});
