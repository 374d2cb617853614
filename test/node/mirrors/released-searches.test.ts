/**
 * The last release searches a collection whose holder has switched off its full text.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a released caller asks the owner instead of a holder without full text", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const released = killable("reader", await releasedProgram(LAST_RELEASE));
  const { owner, holder, reader } = await MirrorArchive.startAll(cleanUp, "owner", "holder", released);
  const file = sampleFile({ name: "news", pages: 2 });
  await owner.upload("default", file);
  await holder.addMirror("news", owner, { collection: "default" });
  await reader.place.ask("peer-set", { nodeId: holder.id, fields: { index: "true" } });
  const untilCovered = (collections: readonly object[]) =>
    reader.until("the coverage", async () => {
      const { json } = await reader.api.get(`/api/v1/search?q=${file.word}&collapse=none&timeout_ms=10000`);
      const { total, coverage } = json as FederatedResponse;
      expect(total).toBe(2);
      expect(new Set(coverage.collections)).toEqual(new Set(collections));
      return true;
    });
  await untilCovered([
    { node_id: owner.id, name: "default", answered_by: [holder.id] },
    { node_id: holder.id, name: "news", answered_by: [holder.id] },
  ]);

  await holder.place.command("mirror", "set", "news", "--full-text", "off");
  // Its inventory of the holder is now out of date.
  expect((await reader.api.get(`/api/v1/search?q=${file.word}&timeout_ms=10000`)).json).toMatchObject({ total: 2 });
  await untilCovered([{ node_id: owner.id, name: "default", answered_by: [owner.id] }]);
});
