/** The usual adoption, for `npm test`. Its variants and faults are in the system tests `adoption*.sim.test.ts`. */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { confirm, expectNothingOpen, place, withdraw } from "../../testkit/federation/adoption-steps.ts";
import { formGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a member adopts the collection of a lost owner, and the other holder applies the takedowns of both", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([city, town, museum]);
  const file = sampleFile({ name: "news", pages: 3 });
  const [, byOwner = "", byAdopter = ""] = file.urls;
  const name = await place(town, "news", "Public", file);
  await withdraw(town, "news", byOwner);
  await city.untilShown(name, byOwner, false);
  await town.stop();

  await city.place.ask("mirror-adopt", { name });
  await confirm(museum, town.id, city);
  await museum.untilMirror(name, { peer: city.id, state: "Following" });
  await withdraw(city, name, byAdopter);
  await museum.untilShown(name, byAdopter, false);
  for (const at of [city, museum])
    expect(await Promise.all(file.urls.map((url) => at.shows(name, url)))).toEqual([true, false, false]);
  await expectNothingOpen(city, museum);
});
