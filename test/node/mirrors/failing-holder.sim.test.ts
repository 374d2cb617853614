/**
 * A holder shows a restored owner its later record, and fails before it has sent all of it.
 *
 * @module-tag system
 */
import { afterEach, expect, test, vi } from "vitest";
import { RecordCalls } from "../../../node/src/federation/mirrors/records/record-calls.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { entryOf, mirrored, sample } from "./recovery-steps.ts";

const file = sample("town");
const [hidden = "", kept = "", hiddenLater = ""] = file.urls;

type Failure = (holder: MirrorArchive, owner: MirrorArchive) => Promise<unknown>;
const stop: Failure = (holder) => holder.stop();
const FAILURES: readonly (readonly [string, Failure])[] = [
  ["stops", stop],
  ["blocks the owner", (holder, owner) => holder.place.ask("peer-block", { nodeId: owner.id })],
  ["removes its mirror", (holder) => holder.place.ask("mirror-remove", { name: "town", files: "delete" })],
  ["cannot read the feed", () => Promise.resolve()],
];

afterEach(() => vi.restoreAllMocks());

/** The owner loses an exclusion, and learns of it from `first` while `second` is stopped. */
async function failedRestore(cleanUp: AsyncDisposableStack, fail: Failure, { secondHasRecord = true } = {}) {
  const { owner, first, second } = await MirrorArchive.startAll(cleanUp, "owner", "first", "second");
  await mirrored(owner, first, "town", file);
  await second.addMirror("town", owner);
  await second.untilShown("town", hidden);
  await owner.untilHolder("town", second, { state: "confirmed", pending: [] });
  const restore = await owner.snapshot();
  if (!secondHasRecord) await second.stop();
  await owner.saveCollection("town", { exclude: hidden });
  await first.untilShown("town", hidden, false);
  if (secondHasRecord) await second.untilShown("town", hidden, false).then(() => second.stop());

  const fetchBlocks = Reflect.get(RecordCalls.prototype, "fetchBlocks");
  const firstId = first.id;
  vi.spyOn(RecordCalls.prototype, "fetchBlocks").mockImplementation(function (this: RecordCalls, ...args) {
    return args[0] === firstId ? Promise.reject(new Error("the feed was cut off")) : fetchBlocks.apply(this, args);
  });
  await restore();
  const blocked = await owner.until("the restore to fail", async () => {
    const [town] = await owner.place.ask("collection-restores", {});
    return town?.problem?.includes("the feed was cut off") === true && town;
  });
  expect(blocked).toMatchObject({
    isClosed: true,
    problem: expect.stringContaining(`:${new URL(first.place.node.url).port}: `) as unknown,
  });
  await fail(first, owner);
  return { owner, first, second };
}

test.each(FAILURES)("the record comes from another holder if the first one %s", async (_what, fail) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, second } = await failedRestore(cleanUp, fail);
  await second.start();
  await owner.until("the collection to open", async () => (await entryOf(owner, "town"))?.access === "Public");
  expect([await owner.shows("town", hidden), await owner.shows("town", kept)]).toEqual([false, true]);
});

test.each(FAILURES)("a reopened owner publishes again if the only holder %s", async (_what, fail) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, first, second } = await failedRestore(cleanUp, fail, { secondHasRecord: false });
  await second.start();
  await owner.place.command("collection", "reopen", "town");
  await owner.saveCollection("town", { exclude: hiddenLater });
  await second.untilShown("town", hiddenLater, false);
  // The holder reports its version again when it starts, unless it has blocked the owner or has no mirror.
  await (fail === stop ? first.start() : first.restart());
  await world.pass("20s");
  await owner.saveCollection("town", { exclude: `${hiddenLater}\n${kept}` });
  await second.untilShown("town", kept, false);
});
