/**
 * Adoptions in which the archives have different records or files, or in which the adopter fails too.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  adopt,
  confirm,
  expectNothingOpen,
  mirrorsAt,
  place,
  untilCopies,
  withdraw,
} from "../../testkit/federation/adoption-steps.ts";
import { formGroup, GROUP, joinGroup, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const [news, papers] = [sampleFile({ name: "news", pages: 3 }), sampleFile({ name: "papers", pages: 1 })];
const [shown = "", first = "", second = ""] = news.urls;
const name = GROUP;

const problemsAt = async (at: MirrorArchive) => JSON.stringify((await at.place.ask("status", {})).problems);

test("a founder without its key gets the restrictions of every holder, whatever it has declared", async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([town, city, museum]);
  const [former, local] = [town.id, `news-${town.id.slice(0, 8)}`];
  const declared = { name: "news", group: name, copies: { minCopies: 3 } };
  await town.declare(declared);
  await town.upload("news", news);
  await untilCopies(town, "news", 3);
  await town.restart(() => town.configure({ backup: { destination } }));
  await world.pass("20s");
  await town.restart(() => town.configure({ backup: undefined }));
  await town.declare({ ...declared, exclude: [first] });
  await city.untilShown(local, first, false);
  await city.stop();
  await withdraw(town, "news", second);
  await museum.untilShown(local, second, false);
  await museum.stop();
  await town.restart(async () => {
    await rm(town.place.dataDir, { recursive: true });
    await town.declare(declared);
    await town.configure({ restoreFrom: destination });
  });
  await city.start();
  await untilMember(city, { id: former }, { health: "away" });
  await city.place.ask("group-coordinator", { name, member: city.id });
  await joinGroup(town, city);
  await untilMember(town, city, { health: "connected" });
  await adopt(town, former);
  await confirm(city, former, town);
  await world.pass("20s");
  await town.place.ask("collection-reopen", { name: "news" });
  await city.untilMirror(local, { peer: town.id, state: "Following", pending: [] });
  expect([await town.shows("news", shown), await town.shows("news", first)]).toEqual([true, false]);

  await museum.start();
  await untilGroup(museum, { successors: [city.id] });
  await museum.place.ask("group-coordinator", { name, member: city.id });
  await untilMember(museum, town, { health: "connected" });
  await museum.place.ask("group-approve", { name, member: town.id });
  await town.place.ask("group-approve", { name, member: museum.id });
  await world.pass("40s");
  await confirm(museum, former, town);
  await museum.untilMirror(local, { peer: town.id, state: "Following" });
  expect(await town.shows("news", second)).toBe(false);
  await city.untilShown(local, second, false);
  await museum.untilMirror(local, { pending: [] });
}, 300_000);

test("a collection that is restored without its key stays closed until every holder has given its record", async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([city, town, museum]);
  const former = town.id;
  await town.declare({ name: "news", group: name, copies: { minCopies: 3 }, access: "Private" });
  await town.upload("news", news);
  await untilCopies(town, "news", 3);
  await town.restart(() => town.configure({ backup: { destination } }));
  await world.pass("20s");
  await town.restart(() => town.configure({ backup: undefined }));
  await city.stop();
  await withdraw(town, "news", second);
  await world.pass("10s");
  await museum.stop();
  await town.restart(async () => {
    await rm(town.place.dataDir, { recursive: true });
    await town.configure({ restoreFrom: destination });
  });
  await city.start();
  await joinGroup(town, city);
  await untilMember(town, city, { health: "connected" });
  await adopt(town, former);
  await confirm(city, former, town);
  await world.pass("20s");

  await museum.start();
  await untilMember(museum, town, { health: "connected" });
  await museum.place.ask("group-approve", { name, member: town.id });
  await town.place.ask("group-approve", { name, member: museum.id });
  await world.pass("90s");
  expect(await problemsAt(town)).toMatch(/it is closed.*wait for \S+ to confirm the adoption/);

  // It has given its record, so it is not awaited again.
  await city.stop();
  await confirm(museum, former, town);
  await world.pass("90s");
  expect(await problemsAt(town)).not.toContain("it is closed");
  await city.start();
  await untilCopies(town, "news", 3);
  expect(JSON.stringify(await town.place.ask("withdrawn-page-list", { collection: "news" }))).toContain(second);
}, 300_000);

test("the adopter of a divided collection reports missing files until it has all", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  const files = Array.from({ length: 8 }, (_, at) => sampleFile({ name: `part${at}`, pages: 1 }));
  const space = Math.floor(0.9 * files.reduce((sum, file) => sum + file.bytes.length, 0));
  await formGroup([city, town, museum], { space });
  await town.place.ask("collection-add", { name: "films", access: "Private" });
  await town.upload("films", ...files);
  await town.place.ask("collection-set", { name: "films", fields: { group: name, minCopies: "2" } });
  await untilGroup(town, { collections: [{ isDivided: true, verifiedCopies: 2 }] });
  await world.pass("5s");
  for (const at of [town, museum]) await at.stop();
  const [local = ""] = (await adopt(city, town.id)).collections;
  await city.until("the problem", async () => /lacks \d of its files/.test(await problemsAt(city)));

  await museum.start();
  await confirm(museum, town.id, city);
  await museum.untilMirror(local, { peer: city.id });
  for (const file of files) expect(await city.stores(file)).toBe(true);
  await city.until("the end of the problem", async () => !(await problemsAt(city)).includes("handover-failed"));
  await museum.place.ask("group-set", { name, space: 2 ** 30 });
  await untilCopies(city, local, 2);
}, 300_000);

test("a collection outlives its adopter too, and an owner that gives way lifts no restriction", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum, school } = await MirrorArchive.startApart(stack, ["town", "city", "museum", "school"]);
  await formGroup([museum, town, city, school]);
  await town.place.ask("group-set", { name, consent: { opening: true } });
  const local = await place(town, "news", "Public", news);
  await world.pass("5s");
  // The node ids decide which member is only a substitute. A substitute does not record whose adoption it has confirmed.
  const [holder, third] = (await school.stores(news)) ? [school, museum] : [museum, school];
  await town.stop();
  await adopt(city, town.id);
  for (const at of [museum, school]) await confirm(at, town.id, city);
  await world.pass("10s");
  await withdraw(city, local, first);
  const atSchool = (await mirrorsAt(school))[0]?.split(" ")[0] ?? "";
  await school.untilShown(atSchool, first, false);
  const other = { name, member: town.id, adopter: third.id };
  await expect(holder.place.ask("group-confirm-adoption", other)).rejects.toThrow("must be approved");
  await world.pass("5s");
  await city.stop();
  const [atMuseum = ""] = (await adopt(museum, city.id)).collections;
  await confirm(school, city.id, museum);
  await school.untilMirror(atSchool, { peer: museum.id, state: "Following", pending: [] });
  expect([await museum.shows(atMuseum, shown), await museum.shows(atMuseum, first)]).toEqual([true, false]);

  await town.start();
  await town.place.ask("collection-save", { name: "news", access: "Public", exclude: [second] });
  await confirm(town, town.id, museum);
  await town.untilShown("news", shown);
  await world.pass("5s");
  expect(await town.shows("news", second)).toBe(false);
  await town.untilPending("news", { kind: "opening" });
  await expectNothingOpen(town, museum, school);
}, 300_000);

test("what was handed over is not adopted, and a confirmation ends with its claim", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([city, town, museum]);
  const local = await place(town, "news", "Public", news);
  const dark = await place(town, "papers", "Private", papers);
  await town.place.ask("group-hand-over", { name, collection: "papers", member: museum.id });
  await untilGroup(museum, { handovers: [{ state: "offered" }] });
  await museum.place.ask("group-accept", { name, mirror: dark });
  await city.untilPending(dark, { kind: "handover" });
  await world.pass("5s");
  await town.stop();
  expect(await adopt(city, town.id)).toEqual({ collections: [local] });

  await untilGroup(museum, { lostMembers: [{ collections: [{ adopters: [city.id] }] }] });
  await city.stop();
  await confirm(museum, town.id, city);
  await museum.stop();
  await city.start();
  await city.place.ask("collection-set", { name: local, fields: { group: "" } });
  await world.pass("5s");
  await museum.start();
  await world.pass("20s");
  await museum.untilMirror(local, { peer: town.id });
  await expect(museum.place.ask("group-confirm-adoption", { name, member: town.id })).rejects.toThrow("approved");
}, 300_000);
