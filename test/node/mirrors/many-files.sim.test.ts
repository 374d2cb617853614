/**
 * A mirror of more files than one request may name.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { BLOB_BATCH } from "../../../node/src/protocol/blob-batch.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("all files arrive without a failed request", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const files = Array.from({ length: BLOB_BATCH.files + 1 }, (_, at) => sampleFile({ name: `page${at}`, pages: 1 }));
  await owner.declare({ name: "town" });
  await owner.upload("town", ...files);
  await holder.addMirror("town", owner);
  for (const file of files) await holder.until("a file", () => holder.stores(file));
  expect(holder.node.log()).not.toContain("could not fetch a file");
});
