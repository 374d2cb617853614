/**
 * An owner places its collections in a group of real archives, and follows what becomes of them and of the members.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { GroupCollection } from "../../../node/src/contract/reports/group-view.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, joinGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let archives: Readonly<Record<"owner" | "large" | "medium" | "small", MirrorArchive>>;

beforeAll(async () => {
  archives = await MirrorArchive.startApart(cleanUp, ["owner", "large", "medium", "small"]);
  const { owner, large, medium, small } = archives;
  await formGroup([owner]);
  const members = [large, medium, small];
  for (const [at, member] of members.entries()) {
    const space = 2 ** (26 - at);
    await joinGroup(member, owner, { space });
    for (const earlier of members.slice(0, at)) {
      await untilMember(earlier, member, { health: "connected" });
      await earlier.place.ask("group-approve", { name: GROUP, member: member.id });
    }
    await untilMember(owner, member, { space });
  }
}, 120_000);
afterAll(() => cleanUp.disposeAsync());

async function collectionWithFile(name: string, access: "Public" | "Private") {
  const file = sampleFile({ name, pages: 1 });
  await archives.owner.place.ask("collection-add", { name, access });
  await archives.owner.upload(name, file);
  return file;
}

const set = (name: string, fields: Readonly<Record<string, string>>) =>
  archives.owner.place.ask("collection-set", { name, fields });

const complete = (...holders: readonly MirrorArchive[]) => holders.map(({ id }) => ({ nodeId: id, state: "complete" }));

function untilPlaced(name: string, members: Partial<Record<keyof GroupCollection, unknown>>) {
  const { owner } = archives;
  return owner.until(`the placement of ${name}`, async () => {
    const { collections } = await owner.place.ask("group-show", { name: GROUP });
    const found = collections.find(({ collection }) => collection === name);
    expect(found, JSON.stringify([members, found])).toMatchObject(members);
    return true;
  });
}

function untilMap(at: MirrorArchive, name: string, holders: readonly MirrorArchive[]) {
  return at.until(`the copy map of ${name}`, async () => {
    const summaries = await at.place.ask("copies-summaries", {});
    const summary = summaries.find(({ collection }) => collection.startsWith(name));
    const map = await at.place.ask("copies-show", { collection: summary?.collection ?? name });
    const states = Object.fromEntries(map.holders.map(({ nodeId, state }) => [nodeId, state]));
    expect(states, JSON.stringify(map)).toEqual(Object.fromEntries(holders.map(({ id }) => [id, "current"])));
    expect(summary).toMatchObject({ state: "Enough", fewestCopies: holders.length });
    return true;
  });
}

async function custodiansOf(name: string): Promise<readonly string[]> {
  const entries = await archives.owner.place.ask("collection-list", {});
  return entries.find(({ key }) => key === name)?.value.custodians ?? [];
}

test("a private collection is placed, survives the trash and a restart, loses a copy, and is taken out", async () => {
  const { owner, large, medium, small } = archives;
  const file = await collectionWithFile("papers", "Private");
  await expect(set("papers", { group: "unknown" })).rejects.toThrow("no group of this name");
  await set("papers", { group: GROUP });
  const placed = { copies: 3, verifiedCopies: 3, holders: complete(large, medium), substitutes: [small.id] };
  await untilPlaced("papers", placed);
  await untilMap(owner, "papers", [owner, large, medium]);
  expect(await small.stores(file)).toBe(false);

  await owner.place.ask("collection-save", { name: "papers", fullText: false });
  const settings = await owner.place.ask("collection-show", { name: "papers" });
  expect([settings.group, settings.custodians, settings.copies]).toEqual([GROUP, [], {}]);
  await owner.place.ask("collection-remove", { name: "papers", trash: true });
  await owner.restart();
  await owner.place.ask("trash-restore-collection", { collection: "papers" });
  await untilPlaced("papers", placed);

  const user = await owner.user();
  const form = { name: "papers", group: GROUP, copies: "2" };
  expect(await user.send("/collection?name=papers", "/collection/custody/review", form)).toBe(200);
  expect(await user.send("/collection?name=papers", "/collection/custody", form)).toBe(303);
  await untilPlaced("papers", { copies: 2, holders: complete(large) });
  expect(await medium.stores(file)).toBe(true);

  await set("papers", { group: "" });
  expect(await custodiansOf("papers")).toEqual([]);
  await owner.untilHolder("papers", large, { role: "not-admitted" });
}, 240_000);

test("copies at an unapproved member count until the collection is restricted", async () => {
  const { owner, large, medium, small } = archives;
  await owner.place.ask("group-unapprove", { name: GROUP, member: small.id });
  await large.place.ask("group-unapprove", { name: GROUP, member: small.id });
  await collectionWithFile("news", "Public");
  await set("news", { group: GROUP, minCopies: "4" });
  await untilPlaced("news", { verifiedCopies: 4, holders: complete(large, medium, small) });
  await untilMap(large, "news", [owner, large, medium, small]);
  await owner.untilHolder("news", small, { role: "holder", state: "confirmed" });
  expect(await custodiansOf("news")).toEqual([large.id, medium.id].toSorted());

  await owner.place.ask("collection-set", { name: "news", access: "Private" });
  await untilPlaced("news", { verifiedCopies: 3, holders: complete(large, medium), missingBytes: 0 });
  await owner.untilHolder("news", small, { role: "not-admitted" });
  const { missingApprovals } = await owner.place.ask("group-show", { name: GROUP });
  expect(missingApprovals).toContainEqual(expect.objectContaining({ by: owner.id, of: small.id }));
  await owner.place.ask("group-approve", { name: GROUP, member: small.id });
  await large.place.ask("group-approve", { name: GROUP, member: small.id });
  await untilPlaced("news", { verifiedCopies: 4, holders: complete(large, medium, small) });
}, 240_000);

test("an owner that is put back to an older state takes the placement from the later record", async () => {
  const { owner, large, medium } = archives;
  await collectionWithFile("maps", "Private");
  await set("maps", { group: GROUP, minCopies: "2" });
  await untilPlaced("maps", { verifiedCopies: 2, holders: complete(large) });
  const rollBack = await owner.snapshot();
  await set("maps", { minCopies: "3" });
  await untilPlaced("maps", { verifiedCopies: 3, holders: complete(large, medium) });
  await rollBack();
  await untilPlaced("maps", { copies: 3, verifiedCopies: 3, holders: complete(large, medium) });
  expect(await owner.place.ask("collection-show", { name: "maps" })).toMatchObject({ group: GROUP, custodians: [] });
}, 240_000);

test("a mirror that a member has added by hand is preferred", async () => {
  const { owner, small } = archives;
  await collectionWithFile("letters", "Public");
  await small.addMirror("letters", owner);
  await set("letters", { minCopies: "2" });
  await untilMap(owner, "letters", [owner, small]);
  await set("letters", { group: GROUP });
  await untilPlaced("letters", { verifiedCopies: 2, holders: complete(small) });
}, 240_000);

test("a blocked holder is dropped once its replacement is verified", async () => {
  const { owner, large, medium, small } = archives;
  await collectionWithFile("photos", "Public");
  await set("photos", { group: GROUP });
  await untilPlaced("photos", { verifiedCopies: 3, holders: complete(large, medium) });
  await owner.place.ask("peer-block", { nodeId: large.id });
  await untilPlaced("photos", { verifiedCopies: 3, holders: complete(medium, small), substitutes: [] });
}, 240_000);

test("a collection that outgrows its holder is divided, and one that has no place waits for space", async () => {
  await using stack = new AsyncDisposableStack();
  const group = await MirrorArchive.startApart(stack, ["owner", "large", "medium", "small"]);
  archives = group;
  const { owner, large, medium, small } = group;
  const files = Array.from({ length: 12 }, (_, at) => sampleFile({ name: `part${at}`, pages: 1 }));
  const bytes = files.reduce((sum, file) => sum + file.bytes.length, 0);
  await formGroup([owner, large, medium, small], { space: 0 });
  await owner.place.ask("collection-add", { name: "films", access: "Public" });
  await owner.upload("films", ...files.slice(0, 1));
  await set("films", { group: GROUP, minCopies: "2" });
  await untilPlaced("films", { holders: [], missingBytes: files[0]?.bytes.length });
  const space = Math.floor(0.9 * bytes);
  await large.place.ask("group-set", { name: GROUP, space });
  await untilPlaced("films", { holders: complete(large), missingBytes: 0, verifiedCopies: 2 });
  for (const member of [medium, small]) await member.place.ask("group-set", { name: GROUP, space });
  await owner.upload("films", ...files.slice(1));
  await untilPlaced("films", { isDivided: true, bytes, missingBytes: 0, verifiedCopies: 2 });
}, 300_000);
