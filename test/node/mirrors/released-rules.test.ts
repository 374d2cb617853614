/**
 * A mirror that was closed under a release without the feature `mirror-rules`.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("after the upgrade, it reopens only by admission", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("9619e632");
  const { owner, holder } = await MirrorArchive.startAll(
    cleanUp,
    killable("owner", program),
    killable("holder", program),
  );
  const name = "town";
  const file = sampleFile({ name, pages: 2 });
  const [hidden = "", kept] = file.urls;
  await owner.place.ask("collection-add", { name, access: "Public" });
  await owner.upload(name, file);
  await holder.addMirror(name, owner);
  await holder.untilShown(name, hidden);
  await owner.saveCollection(name, { exclude: hidden });
  await holder.untilShown(name, kept, false);

  await holder.upgrade();
  await owner.upgrade();
  await owner.untilHolder(name, holder, { role: "not-admitted", state: "closed" });
  await owner.place.ask("collection-admit", { name, peer: holder.id });
  await holder.consent(name, await holder.untilPending(name, { kind: "opening" }));
  expect([await holder.shows(name, hidden), await holder.shows(name, kept)]).toEqual([false, true]);
});
