/**
 * A release without the feature `mirror-rules` as a holder and as an owner, and its upgrade.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a released node gets no rules as an ordinary holder, and closed mirrors reopen only by admission", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { current, released } = await MirrorArchive.startAll(
    cleanUp,
    "current",
    killable("released", await releasedProgram("9619e632")),
  );
  const mirrored = async (name: string, owner: MirrorArchive, holder: MirrorArchive) => {
    const file = sampleFile({ name, pages: 2 });
    await owner.place.ask("collection-add", { name, access: "Public" });
    await owner.upload(name, file);
    await holder.addMirror(name, owner);
    await holder.untilShown(name, file.urls[0]);
    return { name, owner, holder, hidden: file.urls[0] ?? "", kept: file.urls[1] };
  };
  const pairs = [await mirrored("ours", current, released), await mirrored("theirs", released, current)];
  const [guarded, lost] = [await mirrored("guarded", current, released), await mirrored("lost", current, released)];

  for (const { name, owner, holder, hidden, kept } of pairs) {
    await owner.saveCollection(name, { exclude: `${hidden}\nsecret-${name}.example` });
    await holder.untilShown(name, kept, false);
    expect(await readFile(join(holder.place.dataDir, "journal.ndjson"), "utf8")).not.toContain(`secret-${name}`);
  }
  await current.untilHolder("ours", released, { role: "not-admitted", state: "not-confirmed" });
  await expect(current.place.ask("collection-admit", { name: "ours", peer: released.id })).rejects.toThrow("upgrade");
  await current.saveCollection("guarded", { exclude: guarded.hidden, custodian: released.id });
  await released.untilShown("guarded", guarded.hidden, false);
  expect(await released.shows("guarded", guarded.kept)).toBe(true);

  const restore = await current.snapshot();
  await current.saveCollection("lost", { access: "Private" });
  await released.untilShown("lost", lost.kept, false);
  await restore();
  await current.until("the restored owner to close", async () =>
    (await current.place.ask("collection-restores", {})).some(
      ({ collection, isClosed }) => collection === "lost" && isClosed,
    ),
  );

  released.place.program = undefined;
  await released.restart();
  for (const { name, owner, holder, hidden, kept } of pairs) {
    await owner.untilHolder(name, holder, { role: "not-admitted", state: "closed" });
    await owner.place.ask("collection-admit", { name, peer: holder.id });
    await holder.consent(name, await holder.untilPending(name, { kind: "opening" }));
    expect([await holder.shows(name, hidden), await holder.shows(name, kept)]).toEqual([false, true]);
  }
});
