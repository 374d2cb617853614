/**
 * An owner is lost, a member adopts its collections, and the holders follow.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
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

const fileOf = (name: string) => sampleFile({ name, pages: 4 });
const [news, papers, late, gone] = [fileOf("news"), fileOf("papers"), fileOf("late"), fileOf("gone")];
const [shown = "", first = "", second = "", third = ""] = news.urls;

test("adopted collections stay in the group, and an owner that returns gets one back", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum, school } = await MirrorArchive.startApart(stack, ["town", "city", "museum", "school"]);
  await formGroup([city, town, museum, school]);
  const open = await place(town, "news", "Public", news, gone);
  const dark = await place(town, "papers", "Private", papers);
  await withdraw(town, "news", first);
  await museum.place.ask("group-set", { name: GROUP, consent: { handovers: true } });
  await expect(adopt(city, town.id)).rejects.toThrow("still responds");
  await world.pass("5s");
  await town.stop();
  await untilMember(city, town, { health: "away" });
  await world.skip("8d");
  for (const at of [city, museum, school]) await at.untilShown(open, shown);

  expect(await adopt(city, town.id)).toEqual({ collections: [open, dark] });
  await withdraw(city, open, second);
  await world.pass("10s");
  const copiesOf = (owner: MirrorArchive) => [open, dark].map((name) => `${name} ${owner.id}`);
  expect(await mirrorsAt(museum)).toEqual(copiesOf(town));
  expect(await museum.shows(open, second)).toBe(true);
  for (const at of [museum, school]) await confirm(at, town.id, city);
  for (const name of [open, dark]) await untilCopies(city, name, 3);
  for (const at of [city, museum, school])
    expect(await Promise.all([shown, first, second].map((url) => at.shows(open, url)))).toEqual([true, false, false]);
  expect(await city.shows("news", shown)).toBe(true);
  expect(JSON.stringify(await city.place.ask("collection-show", { name: dark }))).toContain("Town papers");
  await museum.untilMirror(dark, { dark: true, pending: [] });
  await expectNothingOpen(city, museum, school);

  await town.start();
  await withdraw(town, "papers", papers.urls[0]);
  await town.api.withdraw(gone.sha256, "news");
  const requests = await city.until("the requests", async () => {
    const all = await city.place.ask("withdrawal-request-list", {});
    return all.length >= 2 && all.map(({ request }) => request.file ?? request.address ?? "");
  });
  expect(requests.toSorted()).toEqual([gone.sha256, papers.urls[0]]);
  expect([await mirrorsAt(museum), await mirrorsAt(town), await mirrorsAt(city)]).toEqual([copiesOf(city), [], []]);
  await confirm(town, town.id, city);
  for (const name of ["news", "papers"]) await town.untilMirror(name, { peer: city.id, state: "Following" });
  expect([await town.shows("news", shown), await town.shows("news", second)]).toEqual([true, false]);
  for (const { request } of await city.place.ask("withdrawal-request-list", {}))
    await city.place.ask("withdrawal-request-decide", { peer: town.id, id: request.id, decision: "accept" });

  await city.place.ask("group-hand-over", { name: GROUP, collection: open, member: town.id });
  await untilGroup(town, { handovers: [{ local: "news", state: "offered" }] });
  await town.place.ask("group-accept", { name: GROUP, mirror: "news" });
  await school.consent(open, await school.untilPending(open, { kind: "handover" }));
  await withdraw(town, "news", third);
  for (const at of [city, museum, school]) {
    await at.untilMirror(open, { peer: town.id, state: "Following" });
    await at.untilShown(open, third, false);
  }
  await expectNothingOpen(town, city, museum, school);
}, 300_000);

test("of two adopters a holder chooses an approved one, also after the removal, and nothing opens", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, ...others } = await MirrorArchive.startApart(stack, ["town", "city", "museum", "school"]);
  const { city, museum, school } = others;
  await formGroup([city, town, museum, school]);
  await city.place.ask("group-set", { name: GROUP, space: 2 ** 24 });
  await untilMember(town, city, { space: 2 ** 24 });
  const local = await place(town, "news", "Public", news);
  await withdraw(town, "news", first);
  await school.place.ask("group-set", { name: GROUP, consent: { opening: true } });
  await world.pass("5s");
  await town.stop();
  expect(await city.stores(news)).toBe(false);
  await city.place.ask("mirror-adopt", { name: local });
  await city.untilShown(local, shown);
  for (const at of [city, museum, school]) {
    if (at !== city) await untilMember(at, town, { departure: "removed" });
    await at.place.ask("group-remove-member", { name: GROUP, member: town.id });
  }
  await school.untilShown(local, shown, false);
  await adopt(museum, town.id);
  await untilGroup(school, { lostMembers: [{ collections: [{ adopters: [expect.anything(), expect.anything()] }] }] });
  const choice = { name: GROUP, member: town.id };
  await expect(school.place.ask("group-confirm-adoption", choice)).rejects.toThrow("several members");
  await school.place.ask("group-unapprove", { name: GROUP, member: museum.id });
  const unapproved = school.place.ask("group-confirm-adoption", { ...choice, adopter: museum.id });
  await expect(unapproved).rejects.toThrow("must be approved");

  const [page] = await city.place.ask("withdrawn-page-list", { collection: local });
  await city.place.ask("withdrawn-page-restore", { collection: local, id: page?.id ?? "" });
  await confirm(school, town.id, city);
  await school.untilPending(local, { kind: "opening" });
  await confirm(museum, museum.id, city);
  await untilCopies(city, local, 3);
  for (const at of [museum, school]) {
    expect(await mirrorsAt(at)).toEqual([`${local} ${city.id}`]);
    expect([await at.shows(local, shown), await at.shows(local, first)]).toEqual([true, false]);
  }
  await expectNothingOpen(city, museum, school);
}, 300_000);

test("a holder that was away brings the files and takedowns that the adopter has missed", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([city, town, museum]);
  const local = await place(town, "news", "Public", news, gone);
  await city.stop();
  await withdraw(town, "news", first);
  await town.api.withdraw(gone.sha256, "news");
  await town.upload("news", late);
  await museum.untilShown(local, late.urls[0]);
  for (const at of [town, museum]) await at.stop();
  await city.start();
  await adopt(city, town.id);
  await untilCopies(city, local, 1);
  await city.restart();

  await museum.start();
  await confirm(museum, town.id, city);
  await museum.untilMirror(local, { peer: city.id, state: "Following", files: 2, pending: [] });
  const urls = [late.urls[0], first, gone.urls[0]];
  expect(await Promise.all(urls.map((url) => city.shows(local, url)))).toEqual([true, false, false]);
  expect(await city.stores(gone)).toBe(true);
  await city.place.ask("trash-erase-file", { collection: local, hash: gone.sha256 });
  await museum.untilPending(local, { kind: "deletions" });

  // Unlike a restore without the key, a change of the key needs no adoption.
  await city.restart(() => city.place.command("identity", "rotate"));
  await untilCopies(city, local, 2);
  await expectNothingOpen(city, museum);
}, 300_000);

test("an archive that is restored without its key adopts its former collections", async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([city, town, museum]);
  const open = await place(town, "news", "Public", news);
  const dark = await place(town, "papers", "Private", papers);
  await town.restart(() => town.configure({ backup: { destination } }));
  await world.pass("20s");
  await town.restart(() => town.configure({ backup: undefined }));
  await withdraw(town, "news", first);
  await town.place.ask("collection-save", { name: "news", access: "Public", exclude: [second] });
  await town.upload("papers", late);
  for (const at of [city, museum]) await at.until("the late file", () => at.stores(late));
  const former = town.id;
  await town.restart(async () => {
    await rm(town.place.dataDir, { recursive: true });
    await town.configure({ restoreFrom: destination });
  });
  await world.pass("20s");

  await joinGroup(town, city);
  await untilMember(museum, town, { health: "connected" });
  await museum.place.ask("group-approve", { name: GROUP, member: town.id });
  await world.pass("30s");
  const isClosed = async () => (await town.place.ask("collection-show", { name: "news" })).isClosed === true;
  expect(await isClosed()).toBe(true);
  expect(await adopt(town, former)).toEqual({ collections: ["news", "papers"] });
  await world.pass("20s");
  expect(await town.stores(late)).toBe(false);
  expect(await isClosed()).toBe(true);
  for (const at of [city, museum]) await confirm(at, former, town);
  for (const at of [city, museum]) {
    await at.untilMirror(open, { peer: town.id, state: "Following", files: 1, pending: [] });
    await at.untilMirror(dark, { peer: town.id, state: "Following", files: 2, pending: [], dark: true });
    expect(await mirrorsAt(at)).toHaveLength(2);
  }
  expect(await town.stores(late)).toBe(true);
  await town.until("the reopening", async () => !(await isClosed()));
  expect(await Promise.all([shown, first, second].map((url) => town.shows("news", url)))).toEqual([true, false, false]);
  await withdraw(town, "news", third);
  await museum.untilShown(open, third, false);
  await expectNothingOpen(town, city, museum);
}, 300_000);

test("a removed owner learns of the adoption, and passes its takedowns on when it has joined again", async () => {
  await using stack = new AsyncDisposableStack();
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", "museum"]);
  await formGroup([city, town, museum]);
  const dark = await place(town, "papers", "Private", papers);
  await world.pass("5s");
  await town.stop();
  await adopt(city, town.id);
  await confirm(museum, town.id, city);
  await museum.untilMirror(dark, { peer: city.id });
  for (const at of [city, museum]) {
    if (at !== city) await untilMember(at, town, { departure: "removed" });
    await at.place.ask("group-remove-member", { name: GROUP, member: town.id });
  }

  await town.start();
  const { members } = await untilGroup(town, { state: "Removed" });
  const adopter = members.find(({ nodeId }) => nodeId === city.id)?.name;
  await untilGroup(town, { message: expect.stringContaining(`members; ${adopter} has adopted papers; ask`) });
  const takedown = ["withdraw-page", papers.urls[0] ?? "", "--collection", "papers", "--reason", "a request"];
  const { stdout: preview } = await runCommandInProcess(...takedown, "--dry-run", "--data", town.place.dataDir);
  expect(preview).toContain("unknown");
  expect(preview).not.toContain("hides it too");
  await withdraw(town, "papers", papers.urls[0]);
  await world.skip("8d");
  await world.pass("20s");
  expect(await city.place.ask("withdrawal-request-list", {})).toEqual([]);
  await joinGroup(town, city);
  const { request } = await city.until(
    "the request",
    async () => (await city.place.ask("withdrawal-request-list", {}))[0],
  );
  expect(request.address).toBe(papers.urls[0]);
  await confirm(town, town.id, city);
  await town.untilMirror("papers", { peer: city.id, state: "Following" });
}, 300_000);
