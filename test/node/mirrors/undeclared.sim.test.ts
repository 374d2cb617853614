/**
 * What happens at a holder when a collection is no longer declared, as after the deletion of an ArchiveCollection.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a holder that consents to deletions keeps the files, and follows again when the collection returns", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const file = sampleFile({ name: "news", pages: 1 });
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  await holder.addMirror("news", owner, { consent: { deletions: true, fewerCopies: true } });
  await holder.untilShown("news", file.urls[0]);

  await owner.configure({ collections: [] });
  await owner.untilShown("news", file.urls[0], false);
  await holder.restart();
  await holder.untilMirror("news", { state: "Refused", pending: [] });
  expect([await owner.stores(file), await holder.stores(file)]).toEqual([true, true]);
  expect(await holder.shows("news", file.urls[0])).toBe(true);

  await owner.configure({ collections: [{ name: "news", access: "Public" }] });
  await owner.untilShown("news", file.urls[0]);
  await holder.restart();
  await holder.untilMirror("news", { state: "Following", pending: [] });
});
