/**
 * What an adoption must not claim, conceal or disclose.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { adopt, confirm, place, untilCopies, withdraw } from "../../testkit/federation/adoption-steps.ts";
import { formGroup, GROUP, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";

const [news, name] = [sampleFile({ name: "news", pages: 2 }), GROUP];

async function groupIn(stack: AsyncDisposableStack, choices: { readonly space?: number } = {}) {
  const all = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([all.city, all.town, all.museum], choices);
  return all;
}

test.each(["stopped", "cut off"])(
  "an adopter does not count the copy of an owner that was just %s",
  async (how) => {
    await using stack = new AsyncDisposableStack();
    const { town, city, museum } = await groupIn(stack);
    const local = await place(town, "news", "Public", news);
    await world.pass("5s");
    if (how === "stopped") await town.stop();
    else world.partition([town.place], [city.place, museum.place]);
    stack.defer(() => world.heal());
    await adopt(city, town.id);
    const counts: number[] = [];
    for (let step = 0; step < 40; step += 1) {
      const { collections } = await city.place.ask("group-show", { name });
      counts.push(collections.find(({ owner }) => owner === city.id)?.verifiedCopies ?? 0);
      await world.pass("0.2s");
    }
    expect(Math.max(...counts), counts.join()).toBeLessThanOrEqual(1);
    await confirm(museum, town.id, city);
    await untilCopies(city, local, 2);
  },
  300_000,
);

test("an adopter reports the files that no remaining member has", async () => {
  await using stack = new AsyncDisposableStack();
  const files = Array.from({ length: 8 }, (_, at) => sampleFile({ name: `part${at}`, pages: 1 }));
  const space = Math.floor(0.9 * files.reduce((sum, file) => sum + file.bytes.length, 0));
  const { town, city, museum } = await groupIn(stack, { space });
  await town.place.ask("collection-add", { name: "films", access: "Private" });
  await town.upload("films", ...files);
  await town.place.ask("collection-set", { name: "films", fields: { group: name, minCopies: "2" } });
  await untilGroup(town, { collections: [{ isDivided: true, verifiedCopies: 2 }] });
  await world.pass("5s");
  for (const at of [town, museum]) await at.stop();
  await adopt(city, town.id);
  const lost = (await Promise.all(files.map((file) => city.stores(file)))).filter((isStored) => !isStored);
  const notice = `adopted without ${lost.length} of its files`;
  const warns = async () => JSON.stringify((await city.place.ask("status", {})).problems).includes(notice);
  await world.pass("10s");
  expect(await warns()).toBe(false);

  await city.place.ask("group-remove-member", { name, member: museum.id });
  await city.until("the warning", warns);
  await world.skip("31d");
  await city.until("the end of the warning", async () => !(await warns()));
  const { changes } = await city.place.ask("audit-list", {});
  expect(changes.filter((change) => JSON.stringify(change).includes(notice))).toHaveLength(1);
}, 300_000);

test("a holder that has missed the takedowns of a lost adopter does not adopt next", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum, school } = await MirrorArchive.startApart(stack, ["town", "city", "museum", "school"]);
  await formGroup([museum, town, city, school]);
  const local = await place(town, "news", "Public", news);
  await town.place.ask("collection-set", { name: "news", fields: { minCopies: "4" } });
  await untilCopies(town, "news", 4);
  await town.stop();
  await adopt(city, town.id);
  await confirm(museum, town.id, city);
  await museum.untilMirror(local, { peer: city.id, state: "Following" });
  await withdraw(city, local, news.urls[0]);
  await world.pass("10s");
  await city.stop();
  await untilMember(school, city, { health: "away" });
  await expect(adopt(school, town.id)).rejects.toThrow("has followed an earlier adopter");
  await adopt(museum, city.id);
  await confirm(school, town.id, museum);
  await school.untilMirror(local, { peer: museum.id, state: "Following" });
  expect(await Promise.all(news.urls.map((url) => school.shows(local, url)))).toEqual([false, true]);
}, 300_000);
