/** Earlier failures do not delay what follows from a change at the owner. The tests share two archives and their clock. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** Mostly skipped time. */
const EVENTUALLY = { deadlineMs: 600_000 };
const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;

beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
});
afterAll(() => cleanUp.disposeAsync());

test("a file that was refused many times is copied when the exclusion is lifted", async () => {
  const file = sampleFile({ name: "town", pages: 1 });
  await owner.saveCollection("town", { new: "true", access: "Public" });
  await holder.addMirror("town", owner);
  await holder.untilMirror("town", { state: "Following" });
  await owner.saveCollection("town", { exclude: file.urls[0] ?? "" });
  await owner.upload("town", file);
  // The next attempt is then at least 80 seconds away.
  const refusals = () => holder.node.log().split("could not fetch a file").length - 1;
  await waitUntil("six refusals", async () => refusals() >= 6, EVENTUALLY);
  await owner.saveCollection("town", { exclude: "" });
  await expect.poll(() => holder.stores(file), { timeout: 70_000 }).toBe(true);
});

test("an adoption asks an owner that is back from an outage, and has blocked the custodian", async () => {
  await owner.declare({ name: "dark", access: "Private", custodians: [holder.id] });
  await holder.addMirror("dark", owner);
  await holder.untilMirror("dark", { state: "Following" });
  await owner.restart(async () => {
    await world.pass("50s");
    await owner.place.command("peer", "block", holder.id);
  });
  await expect(holder.place.ask("mirror-adopt", { name: "dark" })).rejects.toThrow("still responds");
});
