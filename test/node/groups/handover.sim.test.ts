/**
 * Owners hand collections to other members of a group of real archives, and the holders follow.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let archives: Readonly<Record<"first" | "second" | "holder", MirrorArchive>>;

async function startGroup(): Promise<void> {
  archives = await MirrorArchive.startApart(cleanUp, ["first", "second", "holder"]);
  await formGroup([archives.holder, archives.first, archives.second]);
}
beforeAll(startGroup, 120_000);
afterAll(() => cleanUp.disposeAsync());

const mirrorOf = (collection: string): string => `${collection}-${archives.first.id.slice(0, 8)}`;

async function place(name: string, access: "Public" | "Private", minCopies: string) {
  const { first } = archives;
  const file = sampleFile({ name, pages: 3 });
  await first.place.ask("collection-add", { name, access });
  await first.upload(name, file);
  await first.place.ask("collection-set", { name, fields: { group: GROUP, minCopies } });
  return file;
}

const offer = (from: MirrorArchive, collection: string, to: MirrorArchive) =>
  from.place.ask("group-hand-over", { name: GROUP, collection, member: to.id });

async function accept(at: MirrorArchive, mirror: string): Promise<string> {
  await untilGroup(at, { handovers: [{ local: mirror, state: "offered" }] });
  return (await at.place.ask("group-accept", { name: GROUP, mirror })).collection;
}

function untilCopies(owner: MirrorArchive, name: string, verifiedCopies: number) {
  return owner.until(`${verifiedCopies} copies of ${name}`, async () => {
    const { collections } = await owner.place.ask("group-show", { name: GROUP });
    const found = collections.find((one) => one.collection === name && one.owner === owner.id);
    expect(found, JSON.stringify(collections)).toMatchObject({ verifiedCopies });
    return found;
  });
}

async function showsVisitors({ node }: MirrorArchive, collection: string, url: string): Promise<boolean> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const { status, text } = await client.call(`/${collection}/cdx?url=${encodeURIComponent(url)}`);
  return status === 200 && text.includes("text/html");
}

test("a collection goes to another member with its restrictions, and back", async () => {
  const { first, second, holder } = archives;
  const local = mirrorOf("news");
  const { urls } = await place("news", "Public", "3");
  const [shown = "", withdrawn = "", later = ""] = urls;
  const [gone, late] = [sampleFile({ name: "gone", pages: 1 }), sampleFile({ name: "late", pages: 1 })];
  await first.upload("news", gone);
  await first.place.ask("withdraw-page", { collection: "news", address: withdrawn, reason: "a request" });
  await first.place.ask("tag-save", { collection: "news", url: shown, tags: ["kept"] });
  await untilCopies(first, "news", 3);
  await first.api.withdraw(gone.sha256, "news");

  await offer(first, "news", holder);
  await untilGroup(holder, { handovers: [{ local, state: "offered" }] });
  await first.place.ask("group-cancel-handover", { name: GROUP, collection: "news" });
  await untilGroup(holder, { handovers: [] });
  await expect(holder.place.ask("group-accept", { name: GROUP, mirror: local })).rejects.toThrow(
    "is offered to this archive",
  );

  const form = { name: GROUP, offered: "news", newOwner: second.id };
  const user = await first.user();
  expect(await user.send(`/_group?name=${GROUP}`, "/_group/hand-over/review", form)).toBe(200);
  expect(await user.send(`/_group?name=${GROUP}`, "/_group/hand-over", form)).toBe(303);
  await first.upload("news", late);
  expect(await accept(second, local)).toBe("news");
  await first.untilMirror("news", { peer: second.id, state: "Following", files: 2, pending: [] });
  for (const archive of [first, second]) {
    for (const url of [shown, late.urls[0]]) await archive.untilShown("news", url);
    for (const url of [withdrawn, gone.urls[0]]) expect(await archive.shows("news", url)).toBe(false);
  }
  expect(await second.place.ask("tag-show", { collection: "news", url: shown })).toEqual({ tags: ["kept"] });
  expect(await second.collections()).not.toContain(local);

  // A restriction of the new owner does not wait for the holder's consent.
  const change = await holder.untilPending(local, { kind: "handover", peer: second.id, collection: "news" });
  await second.place.ask("withdraw-page", { collection: "news", address: later, reason: "a request" });
  await holder.untilShown(local, later, false);
  await holder.untilShown(local, shown);
  expect((await holder.place.ask("mirror-list", {})).map(({ status }) => status.name)).toEqual([local]);
  await holder.consent(local, change);
  await holder.untilMirror(local, { peer: second.id, state: "Following", files: 2, pending: [] });
  const [{ hash = "" } = {}] = await second.place.ask("trash-list", {});
  await second.place.ask("trash-erase-file", { collection: "news", hash });
  await holder.untilPending(local, { kind: "deletions" });
  expect(await holder.shows(local, withdrawn)).toBe(false);
  await untilCopies(second, "news", 3);

  await holder.place.ask("group-set", { name: GROUP, consent: { handovers: true } });
  await offer(second, "news", first);
  expect(await accept(first, "news")).toBe("news");
  await holder.untilMirror(local, { peer: first.id, state: "Following", files: 2 });
  await second.untilMirror("news", { peer: first.id, state: "Following" });
  await untilCopies(first, "news", 3);
  for (const url of [withdrawn, later]) expect(await first.shows("news", url)).toBe(false);
  expect(await second.stores(late)).toBe(true);
  // The record has a target and a maximum too, which must not have become settings.
  await first.place.ask("collection-set", { name: "news", fields: { minCopies: "4" } });
  await first.place.ask("collection-set", { name: "news", fields: { group: "" } });
  await holder.place.ask("group-set", { name: GROUP, consent: {} });
}, 240_000);

test("a mirror of an administrator follows too, and a former owner that deletes its copy deletes no other", async () => {
  const { first, second, holder } = archives;
  const file = await place("maps", "Public", "1");
  const sites = [{ address: "town.example/maps/", title: "Maps" }];
  await first.place.ask("site-record-change", { collection: "maps", sites });
  await holder.addMirror("maps", first);
  await holder.untilShown("maps", file.urls[0]);
  await offer(first, "maps", second);
  await untilGroup(second, { handovers: [{ local: mirrorOf("maps") }] });
  const acceptance = { name: GROUP, mirror: mirrorOf("maps") };
  await expect(second.place.ask("group-accept", { ...acceptance, as: "default" })).rejects.toThrow("in use");
  await second.place.ask("group-accept", { ...acceptance, as: "town-maps" });
  const change = await holder.untilPending("maps", { kind: "handover", collection: "town-maps" });
  expect(await second.place.ask("site-record-list", { collection: "town-maps" })).toMatchObject(sites);
  await holder.place.ask("mirror-decline", { name: "maps", id: change.id });
  await first.untilMirror("maps", { peer: second.id, state: "Following" });
  await expect(first.place.ask("group-cancel-handover", { name: GROUP, collection: "maps" })).rejects.toThrow("signed");
  await first.place.ask("mirror-remove", { name: "maps", files: "delete" });
  await holder.untilMirror("maps", { state: "Refused", pending: [{ kind: "custodians" }], files: 1 });
  await holder.consent("maps", change);
  await holder.untilMirror("maps", { peer: second.id, collection: "town-maps", state: "Following", pending: [] });
  expect(await holder.shows("maps", file.urls[0])).toBe(true);
}, 240_000);

test("a handover names the site records that it cannot pass on, and the former owner keeps them", async () => {
  const { first, second } = archives;
  await place("clubs", "Public", "1");
  const args = ["collection", "hand-over", "clubs", "--to", second.id, "--dry-run", "--data", first.place.dataDir];
  const preview = async () => (await runCommandInProcess(...args)).stdout;
  expect(await preview()).not.toContain("list of sites");
  const fields = { description: "a".repeat(2_000), privateNote: "asked" };
  const sites = Array.from({ length: 300 }, (_site, at) => ({ address: `town.example/${at}/`, ...fields }));
  await first.place.ask("site-record-change", { collection: "clubs", sites });
  expect(await preview()).toMatch(/no longer be crawled.*The new owner lacks the rest/s);
  expect((await runCommandInProcess(...args)).stderr).toContain("site export --collection clubs");
  const exported = async ({ place }: MirrorArchive, name: string) =>
    (await runCommandInProcess("site", "export", "--collection", name, "--data", place.dataDir)).stdout;
  const before = await exported(first, "clubs");
  expect(before.match(/asked/g)).toHaveLength(300);
  await offer(first, "clubs", second);
  await untilGroup(second, { handovers: [{ local: mirrorOf("clubs"), state: "offered" }] });
  expect(await exported(second, mirrorOf("clubs"))).not.toContain("town.example");
  await accept(second, mirrorOf("clubs"));
  await first.untilMirror("clubs", { peer: second.id, state: "Following" });
  expect(await exported(first, "clubs")).toBe(before);
  await second.place.ask("collection-set", { name: "clubs", fields: { group: "" } });
});

test("an owner that leaves hands a private collection over while its holder is away", async () => {
  const { first, second, holder } = archives;
  const local = mirrorOf("papers");
  await second.place.ask("group-set", { name: GROUP, space: 2 ** 24 });
  await untilMember(first, second, { space: 2 ** 24 });
  const file = await place("papers", "Private", "2");
  await holder.until("the file", () => holder.stores(file));
  await untilCopies(first, "papers", 2);
  await holder.stop();

  await first.place.ask("group-leave", { name: GROUP, collections: "HandOver", to: second.id });
  await untilGroup(first, { state: "Leaving", leaving: { remaining: 1 }, handovers: [{ state: "offered" }] });
  await accept(second, local);
  await second.restart();
  await first.untilMirror("papers", { peer: second.id, state: "Following", dark: true });
  await untilGroup(first, { state: "Leaving", leaving: { remaining: 1 }, handovers: [] });
  await first.stop();

  await holder.start();
  const change = await holder.untilPending(local, { kind: "handover", peer: second.id });
  await second.place.ask("collection-save", { name: "papers", access: "Public" });
  await holder.consent(local, change);
  await holder.untilPending(local, { kind: "opening" });
  expect(await holder.shows(local, file.urls[0])).toBe(false);
  const names = (await holder.place.ask("mirror-list", {})).map(({ status }) => status.name);
  expect(names.filter((name) => name.startsWith("papers"))).toEqual([local]);
  await first.start();
  await untilGroup(first, { state: "Left" });
}, 240_000);

test("a former owner that is restored from before its handovers shows nothing that the new owner hides", async () => {
  await Promise.all(Object.values(archives).map((archive) => archive.stop()));
  await startGroup();
  const { first, second, holder } = archives;
  // The holder follows the first to its new owner, and not the second. The third is not in the group yet.
  const names = ["followed", "relayed", "unplaced"];
  const files = [await place("followed", "Public", "3"), await place("relayed", "Public", "3")];
  for (const name of names.slice(0, 2)) await untilCopies(first, name, 3);
  files.push(sampleFile({ name: "unplaced", pages: 3 }));
  await first.place.ask("collection-add", { name: "unplaced", access: "Public" });
  await first.upload("unplaced", ...files.slice(2));
  const urlOf = (name: string, page: number) => files[names.indexOf(name)]?.urls[page] ?? "";
  const withdraw = (collection: string, page: number) =>
    second.place.ask("withdraw-page", { collection, address: urlOf(collection, page), reason: "a request" });
  const restore = await first.snapshot();
  expect(await showsVisitors(first, "followed", urlOf("followed", 0))).toBe(true);
  await first.place.ask("collection-set", { name: "unplaced", fields: { group: GROUP, minCopies: "3" } });
  for (const name of names) {
    await offer(first, name, second);
    await accept(second, mirrorOf(name));
    await first.untilMirror(name, { peer: second.id, state: "Following" });
    await withdraw(name, 0);
  }
  await holder.consent(mirrorOf("followed"), await holder.untilPending(mirrorOf("followed"), { kind: "handover" }));
  // Only the holder can pass this withdrawal on while the new owner is stopped.
  await holder.untilShown(mirrorOf("followed"), urlOf("followed", 0), false);

  await second.stop();
  await restore();
  // Until the holder has responded, both are private collections of the former owner, which its token can read.
  for (const name of names.slice(0, 2)) expect(await showsVisitors(first, name, urlOf(name, 0))).toBe(false);
  for (const name of names.slice(0, 2)) {
    await first.untilMirror(name, { peer: second.id });
    expect(await first.shows(name, urlOf(name, 0))).toBe(false);
  }
  await second.start();
  for (const name of names) {
    await first.untilMirror(name, { peer: second.id, state: "Following", files: 1 });
    await first.untilShown(name, urlOf(name, 1));
    expect(await first.shows(name, urlOf(name, 0))).toBe(false);
  }
  await withdraw("relayed", 1);
  await holder.untilShown(mirrorOf("relayed"), urlOf("relayed", 1), false);
  await holder.untilShown(mirrorOf("relayed"), urlOf("relayed", 2));
}, 300_000);
