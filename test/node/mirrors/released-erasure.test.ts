/**
 * Erasures, and the reports about them, between this program and a released one.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const [ANN, BOB] = ["https://town.example/ann", "https://town.example/bob"];

test("a released holder keeps the other captures, and is not listed as having erased", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const released = killable("holder", await releasedProgram("f827afeb"));
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", released);
  const collection = "town";
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(gzipEach([pageRecord(ANN), pageRecord(BOB)]), collection);
  await holder.addMirror(collection, owner);
  await holder.untilShown(collection, ANN);

  const { id } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await holder.consent(collection, await holder.untilPending(collection, { kind: "deletions" }));
  await owner.untilHolder(collection, holder, { state: "confirmed", pending: [] });
  expect(await holder.shows(collection, ANN)).toBe(false);
  expect(await holder.api.cdx(BOB, collection)).toHaveLength(1);
  expect((await owner.place.ask("takedown-record", { collection, id })).holders).toMatchObject([{ state: "hidden" }]);

  // As an owner, the release accepts the report with `counting`.
  await holder.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.addMirror("news", holder);
  await holder.untilHolder("news", owner, { state: "confirmed" });
});
