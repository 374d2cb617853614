/** What a member does with the collections that it keeps for others: show, restrict, refuse and free them. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const cleanUp = new AsyncDisposableStack();
const [first, second] = [sampleFile({ name: "first", pages: 2 }), sampleFile({ name: "second", pages: 2 })];
let owner: MirrorArchive;
let holder: MirrorArchive;
let spare: MirrorArchive;
let local: string;

const until = (what: string, condition: () => Promise<boolean>) => waitUntil(what, condition, { deadlineMs: 180_000 });
const untilStored = (at: MirrorArchive, file: SampleFile, isStored = true) =>
  until(`${file.word} to be ${isStored ? "stored" : "deleted"}`, async () => (await at.stores(file)) === isStored);
const isListed = async (at: MirrorArchive) =>
  (await at.api.get("/", { accept: "text/html" })).text.includes(`/${local}`);
const setCopies = (copies: string) =>
  owner.place.ask("collection-set", { name: "news", fields: { minCopies: copies, targetCopies: copies } });

beforeAll(async () => {
  ({ owner, holder, spare } = await MirrorArchive.startApart(cleanUp, ["owner", "holder", "spare"]));
  await formGroup([owner, holder, spare], { graceSeconds: 365 * 86_400 });
  await holder.place.ask("group-set", { name: GROUP, space: 2 ** 32 });
  await untilMember(owner, holder, { space: 2 ** 32 });
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", first, second);
  await owner.place.command("collection", "set", "news", "--group", GROUP, "--min-copies", "2");
  local = `news-${owner.id.slice(0, 8)}`;
  await untilStored(holder, second);
}, 180_000);
afterAll(() => cleanUp.disposeAsync());

describe("a kept collection", { shuffle: false }, () => {
  test("can be read but is not listed, unless the member decides otherwise", async () => {
    await holder.untilShown(local, first.urls[0]);
    expect([await isListed(holder), await isListed(spare), await spare.stores(first)]).toEqual([false, false, false]);
    await holder.place.ask("collection-add", { name: "news", access: "Public" });

    await holder.place.ask("group-set", { name: GROUP, show: "Hidden" });
    await holder.untilShown(local, first.urls[0], false);
    await holder.restart();
    expect(await holder.shows(local, first.urls[0])).toBe(false);
    await holder.place.ask("group-set", { name: GROUP, show: "Listed" });
    await until("it to be listed", () => isListed(holder));
  });

  test("can be restricted further by its holder, and changed in no other way", async () => {
    expect((await runCommandInProcess("mirror", "show", local, "--data", holder.node.dataDir)).stdout).toMatch(
      /quota: +\S+, which the group adjusts/,
    );
    await holder.place.command("mirror", "set", local, "--exclude", first.urls[0] ?? "");
    await holder.restart();
    expect([await holder.shows(local, first.urls[0]), await holder.shows(local, first.urls[1])]).toEqual([false, true]);
    await expect(holder.place.command("mirror", "set", local, "--site", "example.org")).rejects.toThrow("group");
  });

  test("loses a withdrawn file 30 days after the withdrawal, if the member has consented in advance", async () => {
    await holder.place.ask("group-set", { name: GROUP, consent: { deletions: true } });
    await owner.place.ask("withdraw", { collection: "news", hash: second.sha256, erase: true });
    await holder.untilPending(local, { kind: "deletions" });
    await world.pass("3s");
    await world.skip("29d");
    await world.pass("3s");
    expect([await holder.stores(second), await holder.shows(local, second.urls[0])]).toEqual([true, false]);
    await world.skip("2d");
    await untilStored(holder, second, false);
  });

  test("goes to a substitute if its holder removes the mirror", async () => {
    await holder.place.ask("mirror-remove", { name: local, files: "delete" });
    await untilStored(spare, first);
    await untilStored(holder, first, false);
  });

  test("is freed only once the owner has released it, and a person has agreed that its copy is enough", async () => {
    const free = () => spare.place.ask("group-free", { name: GROUP, mirror: local });
    await expect(free()).rejects.toThrow("not a copy that the group");
    await setCopies("1");
    await until(
      "the copy to be released",
      async () => (await spare.place.ask("group-show", { name: GROUP })).released.length > 0,
    );
    expect(await spare.stores(first)).toBe(true);
    await spare.untilShown(local, first.urls[0]);
    await spare.place.ask("group-set", { name: GROUP, show: "Hidden" });
    await spare.untilShown(local, first.urls[0], false);

    await spare.place.ask("group-set", { name: GROUP, consent: { fewerCopies: true } });
    const change = await spare.untilPending(local, { kind: "fewerCopies" });
    await world.pass("3s");
    await world.skip("31d");
    await world.pass("10s");
    await expect(free()).rejects.toThrow("wants fewer copies");
    expect(await spare.stores(first)).toBe(true);
    await spare.place.ask("group-set", { name: GROUP, consent: {} });
    await spare.consent(local, change);
    await until("the copy to be freed", () => free().then(() => true));
    await untilStored(spare, first, false);
    expect(await owner.stores(first)).toBe(true);
  });
});
