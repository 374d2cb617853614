/**
 * A failure in one group does not stop the copies for the others.
 *
 * @module-tag system
 */
import { expect, test, vi } from "vitest";
import { PlacedMirrors } from "../../../node/src/federation/mirrors/follow/placed-mirrors.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a member that cannot store its plan for one group reports that, and copies for the other", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startApart(stack, ["owner", "holder"]);
  const files = { broken: sampleFile({ name: "broken", pages: 1 }), sound: sampleFile({ name: "sound", pages: 1 }) };
  for (const name of Object.keys(files)) await formGroup([owner, holder], { name });
  // No fault of a volume affects only one group.
  const save = Reflect.get(PlacedMirrors.prototype, "save");
  using fault = vi.spyOn(PlacedMirrors.prototype, "save").mockImplementation(function (this: PlacedMirrors, changes) {
    const fails = changes.some(([, copy]) => copy?.group === "broken");
    return fails ? Promise.reject(new Error("injected fault")) : save.call(this, changes);
  });
  for (const [name, file] of Object.entries(files)) {
    await owner.place.ask("collection-add", { name, access: "Public" });
    await owner.upload(name, file);
    await owner.place.ask("collection-set", { name, fields: { group: name, minCopies: "2" } });
  }
  await holder.until("the copy for the other group", () => holder.stores(files.sound));
  expect((await (await holder.user()).get("/state")).text).toContain("injected fault");
  fault.mockRestore();
  await holder.until("the copy after the fault", () => holder.stores(files.broken));
});
