/**
 * Members that leave together, refuse a copy, or remove the group and join it again.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, joinGroup, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

async function place(owner: MirrorArchive, name: string, access: "Public" | "Private"): Promise<SampleFile> {
  const file = sampleFile({ name, pages: 1 });
  await owner.place.ask("collection-add", { name, access });
  await owner.upload(name, file);
  await owner.place.ask("collection-set", { name, fields: { group: GROUP, minCopies: "2" } });
  return file;
}

const untilStored = (at: MirrorArchive, file: SampleFile, isStored = true) =>
  at.until(`${file.word} to be ${isStored ? "stored" : "deleted"}`, async () => (await at.stores(file)) === isStored);

async function offer(member: MirrorArchive, space: number, owner: MirrorArchive): Promise<void> {
  await member.place.ask("group-set", { name: GROUP, space });
  await untilMember(owner, member, { space });
}

test("two members that keep each other's collections can leave together, and the collections stay", async () => {
  await using stack = new AsyncDisposableStack();
  const { first, second, one, other } = await MirrorArchive.startApart(stack, ["first", "second", "one", "other"]);
  await formGroup([first, second, one, other], { space: 2 ** 24 });
  await offer(one, 2 ** 28, other);
  await offer(other, 2 ** 28, one);
  const [papers, news] = [await place(one, "papers", "Private"), await place(other, "news", "Public")];
  await Promise.all([untilStored(other, papers), untilStored(one, news)]);

  const leave = { name: GROUP, collections: "Keep", deleteCopies: true } as const;
  await Promise.all([one, other].map((member) => member.place.ask("group-leave", leave)));
  for (const member of [one, other]) await untilGroup(member, { state: "Left" });
  await Promise.all([untilStored(other, papers, false), untilStored(one, news, false)]);
  for (const member of [first, second]) {
    for (const file of [papers, news]) await untilStored(member, file);
    const safe = { verifiedCopies: 2, isAtRisk: false };
    await untilGroup(member, { members: [{}, {}], collections: [safe, safe], released: [] });
  }
}, 300_000);

test("a former holder of a private collection verifies the other copies itself before it deletes its own", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, spare } = await MirrorArchive.startApart(stack, ["owner", "holder", "spare"]);
  await formGroup([owner, holder, spare], { space: 2 ** 24 });
  await offer(holder, 2 ** 28, owner);
  await spare.place.ask("group-unapprove", { name: GROUP, member: holder.id });
  const file = await place(owner, "papers", "Private");
  const free = () => holder.place.ask("group-free", { name: GROUP, mirror: `papers-${owner.id.slice(0, 8)}` });
  await untilStored(holder, file);
  await offer(holder, 0, owner);
  await untilGroup(holder, { released: [{ isSpare: false }] });
  await expect(free()).rejects.toThrow("not enough other copies");

  await spare.place.ask("group-approve", { name: GROUP, member: holder.id });
  await untilGroup(holder, { released: [{ isSpare: true }] });
  await free();
  await untilStored(holder, file, false);

  await offer(holder, 2 ** 28, owner);
  await owner.place.ask("collection-set", { name: "papers", fields: { minCopies: "3" } });
  await untilStored(holder, file);
}, 300_000);

test("a released copy does not count for its own deletion, and a refusal lasts", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, spare } = await MirrorArchive.startApart(stack, ["owner", "holder", "spare"]);
  await formGroup([owner, holder, spare], { space: 2 ** 24 });
  await offer(holder, 2 ** 28, owner);
  const file = await place(owner, "news", "Public");
  const mirror = `news-${owner.id.slice(0, 8)}`;
  await untilStored(holder, file);
  await offer(holder, 0, owner);
  await untilGroup(holder, { released: [{ local: mirror }] });

  await spare.place.ask("mirror-remove", { name: mirror, files: "delete" });
  await untilStored(spare, file, false);
  await untilGroup(holder, { collections: [{ holders: [], substitutes: [], verifiedCopies: 2 }] });
  await expect(holder.place.ask("group-free", { name: GROUP, mirror })).rejects.toThrow("not enough other copies");
  await expect(holder.place.command("group", "free", GROUP, mirror, "--dry-run")).rejects.toThrow("not enough other");
  await untilGroup(holder, { released: [] });

  // Another offer makes the owner forget a refusal.
  await offer(spare, 2 ** 30, owner);
  await holder.place.ask("group-remove", { name: GROUP });
  await joinGroup(holder, owner, { space: 2 ** 28 });
  await untilGroup(owner, { collections: [{ holders: [{ nodeId: holder.id, state: "complete" }], substitutes: [] }] });
  expect(await spare.stores(file)).toBe(false);
}, 300_000);

test("a holder decides on fewer copies before it leaves and deletes its own, and keeps it again after it returns", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, spare } = await MirrorArchive.startApart(stack, ["owner", "holder", "spare"]);
  await formGroup([owner, holder, spare]);
  const file = await place(owner, "news", "Public");
  const mirror = `news-${owner.id.slice(0, 8)}`;
  const setCopies = (minCopies: string) => owner.place.ask("collection-set", { name: "news", fields: { minCopies } });
  await setCopies("3");
  for (const member of [holder, spare]) await untilStored(member, file);
  await holder.untilMirror(mirror, { copies: { targetCopies: 3 } });
  await setCopies("2");
  const change = await holder.untilPending(mirror, { kind: "fewerCopies" });
  await untilGroup(holder, { collections: [{ copies: 2 }] });
  const leave = (option: string) => holder.place.command("group", "leave", GROUP, "--delete-copies", option);
  for (const option of ["--dry-run", "--detach"]) await expect(leave(option)).rejects.toThrow("decide on that first");
  await untilGroup(holder, { state: "Member" });

  await holder.consent(mirror, change);
  await leave("--detach");
  await untilGroup(holder, { state: "Left" });
  await untilStored(holder, file, false);
  await holder.place.ask("group-remove", { name: GROUP });
  await joinGroup(holder, owner);
  await setCopies("3");
  await untilStored(holder, file);
}, 300_000);

test("a holder that changes its key while the owner is away keeps its copy, and says why it cannot leave", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startApart(stack, ["owner", "holder"]);
  await formGroup([owner, holder]);
  const file = await place(owner, "news", "Public");
  const mirror = `news-${owner.id.slice(0, 8)}`;
  const untilHolder = () =>
    untilGroup(holder, { collections: [{ holders: [{ nodeId: holder.id, state: "complete" }] }] });
  await untilStored(holder, file);
  await untilHolder();
  await owner.stop();
  await holder.restart(() => holder.place.command("identity", "rotate"));
  await untilHolder();
  expect(await holder.stores(file)).toBe(true);

  await holder.place.ask("group-leave", { name: GROUP, collections: "Keep", deleteCopies: true });
  await untilGroup(holder, {
    state: "Leaving",
    message: expect.stringContaining(`${mirror} (its owner does not respond`),
  });
  expect(await holder.stores(file)).toBe(true);
}, 300_000);
