/**
 * What a primary does while it is unconfirmed, and after it was replaced while it ran. The tests build on each other.
 *
 * @module-tag system
 * @module-tag gate
 */
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { initializeFolder } from "../../../node/src/archive/bucket/open-bucket.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { type NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const file = (name: string) => sampleFile({ name, pages: 1 });
const town = sampleFile({ name: "town", pages: 4 });
const [kept = "", backedUp = "", byFormer = "", bySuccessor = ""] = town.urls;
const [slow, erased] = [file("slow"), file("erased")];

const cleanUp = new AsyncDisposableStack();
let folder: string;
let archive: OperatedArchive;
let holder: MirrorArchive;
let zero: OperatedMember;
let one: OperatedMember;
let atZero: NodeArchive;
let atOne: NodeArchive;

const takeDown = ({ place }: OperatedMember, address: string) =>
  place.ask("withdraw-page", { collection: "default", address, reason: "asked" });
const problemsOf = async ({ place }: OperatedMember) =>
  (await place.ask("status", {})).problems.map(({ code }) => code);
const fenced = () => {
  const fencing = { choice: 1, successor: { name: one.name, url: one.url } };
  return { term: 0, state: "Active", name: zero.name, url: zero.url, fencing } as const;
};
async function backupFiles(): Promise<readonly string[]> {
  const names = await readdir(folder, { recursive: true });
  return Promise.all(names.sort().map(async (name) => `${name} ${(await stat(join(folder, name))).mtimeMs}`));
}

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("backups")).path;
  await initializeFolder(folder, new AbortController().signal);
  ({ holder } = await MirrorArchive.startAll(cleanUp, "holder"));
  archive = cleanUp.use(
    await operatedArchive(2, { backup: { destination: { folder }, schedule: "0 0 1 7 *", copies: 1 } }),
  );
  [zero, one] = archive.members as [OperatedMember, OperatedMember];
  [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  await archive.publish({ primary: fenced() });
  await zero.place.addPeer(holder.place);
  await holder.place.addPeer(zero.place);
  await holder.place.ask("mirror-add", { name: "town", peer: zero.place.node.nodeId, collection: "default" });
  for (const { bytes } of [town, erased]) await atZero.upload(bytes);
  await holder.untilShown("town", erased.urls[0]);
  await zero.place.command("backup");
});
afterAll(() => cleanUp.disposeAsync());

test("an unconfirmed primary serves readers, changes nothing that others see, and resumes by itself", async () => {
  const before = await problemsOf(zero);
  world.partition([zero.place], [one.place]);
  await world.pass("22s");
  async function* slowly() {
    yield slow.bytes.subarray(0, 100);
    await world.pass("9s");
    yield slow.bytes.subarray(100);
  }
  const stored = await fetch(`${zero.webUrl}/api/v1/collections/default/warcs`, {
    ...{ method: "POST", duplex: "half", body: slowly() },
    headers: { authorization: `Bearer ${zero.place.node.token}`, "content-type": "application/warc" },
  });
  expect([stored.status, stored.headers.get("retry-after")]).toEqual([503, "5"]);
  expect(await stored.json()).toMatchObject({ code: "change-unacknowledged" });
  const untouched = await backupFiles();
  await archive.publish({ primary: fenced(), requests: { backup: "now" } });
  await world.pass("3s");

  const stoppingMs = performance.now();
  await zero.place.end();
  expect(performance.now() - stoppingMs).toBeLessThan(8_000);
  expect(zero.place.node.log()).not.toMatch(/"level":"error"|FenceError/);
  atZero = await zero.start();
  expect((await atZero.upload(file("refused").bytes)).json).toMatchObject({ code: "primary-unconfirmed" });
  expect((await atZero.withToken("wrong").upload(slow.bytes)).status).toBe(401);
  expect((await atZero.withdraw(town.sha256)).text).toContain("is still visible");
  await expect(takeDown(zero, kept)).rejects.toThrow("is still visible");
  const user = await logIn(zero.place.node);
  expect(await user.send("/collection", "/collection", { name: "new", access: "Private" })).toBe(503);
  expect(await user.send("/collection", "/logout", {})).toBe(200);
  await world.pass("10s");
  expect(await atZero.cdx(kept)).toHaveLength(1);
  expect((await holder.api.get(`/api/v1/search?q=${slow.word}`)).text).toContain(slow.urls[0]);
  expect(await holder.shows("town", slow.urls[0])).toBe(false);
  expect(await backupFiles()).toEqual(untouched);
  expect((await problemsOf(zero)).filter((code) => !before.includes(code))).toEqual(["primary-unconfirmed"]);

  world.heal();
  await holder.untilShown("town", slow.urls[0]);
  await zero.until("to make the backup", ({ backup }) => backup?.requested?.state === "Succeeded");
  expect((await atOne.upload(slow.bytes)).status).toBe(200);
  expect(zero.place.node.log()).not.toMatch(/"level":"error"|FenceError/);
  await archive.publish({ primary: fenced() });
  await world.pass("6s");
});

test("nothing that a primary acknowledges after its clocks stood still is lost", async () => {
  const [ofFormer, ofSuccessor] = [file("former"), file("successor")];
  // The successor will not change this collection, so the holder accepts the former primary's record of it.
  await zero.place.ask("collection-add", { name: "quiet", access: "Public" });
  await atZero.upload(town.bytes, "quiet");
  await holder.place.ask("mirror-add", { name: "quiet", peer: zero.place.node.nodeId, collection: "quiet" });
  await holder.untilShown("quiet", kept);
  await world.pass("1s");
  world.partition([zero.place], [one.place]);
  const cutMs = performance.now();
  await takeDown(zero, backedUp);
  await world.pass("3s");
  const wake = world.freeze(zero.place);
  expect((await atOne.upload(ofSuccessor.bytes)).status).toBe(503);
  await one.until("to report its position", ({ role }) => role?.journalBytes !== undefined);
  expect(performance.now() - cutMs).toBeLessThan(25_000);
  expect(await atOne.cdx(backedUp)).toHaveLength(1);

  await world.skip("10m");
  const promoted = { term: 1, name: one.name, url: one.url };
  world.partition([zero.place, holder.place], [one.place]);
  const promotedMs = performance.now();
  await archive.push([one], { primary: { ...promoted, state: "Starting" } });
  await one.until("to serve", ({ member, phase }) => member === "primary" && phase === "Serving");
  expect((await atOne.upload(ofSuccessor.bytes)).status).toBe(201);
  expect(performance.now() - promotedMs).toBeLessThan(5_000);
  expect(await atOne.cdx(backedUp), "only the backup can have told it").toEqual([]);
  await archive.push([one], { primary: { ...promoted, state: "Active" } });
  world.partition([zero.place], [one.place]);
  await takeDown(one, bySuccessor);
  await holder.place.addPeer(one.place);
  await holder.untilShown("town", ofSuccessor.urls[0]);
  await one.place.command("backup");

  await world.pass("5s");

  wake();
  await holder.place.addPeer(zero.place);
  await zero.place.ask("withdraw-page", { collection: "quiet", address: byFormer, reason: "asked" });
  await atZero.upload(ofFormer.bytes, "quiet");
  expect((await atZero.upload(ofFormer.bytes)).status).toBe(201);
  expect((await atZero.withdraw(erased.sha256)).status).toBe(204);
  await takeDown(zero, byFormer);
  const ended = await zero.place.ask("backup-start", {});
  const isBackedUp = async () => (await zero.place.ask("backup-status", {})).ended === ended;
  await holder.restart();
  await holder.untilShown("quiet", byFormer, false);
  await world.pass("30s");
  expect(await isBackedUp(), "the old confirmation completes no backup, and so expires none").toBe(false);
  await zero.place.ask("primary-confirm", {});
  await holder.until("its backup", isBackedUp);
  await holder.place.addPeer(one.place);
  await holder.restart();
  await holder.until("the unknown record to be noticed", async () =>
    (await problemsOf(one)).includes("recovery-blocked"),
  );
  world.heal();
  await archive.publish({ primary: { ...promoted, state: "Active" } });
  await zero.until("to follow", ({ member, phase }) => member === "replica" && phase === "Serving");

  const visible = [kept, ...slow.urls, ...ofFormer.urls, ...ofSuccessor.urls];
  const all = [...visible, backedUp, byFormer, bySuccessor, ...erased.urls];
  const shownAt = async (at: NodeArchive) =>
    (await Promise.all(all.map(async (url) => ((await at.cdx(url)).length > 0 ? url : [])))).flat();
  for (const at of [atOne, atZero]) expect(await shownAt(at)).toEqual(visible);
  for (const url of all) await holder.untilShown("town", url, visible.includes(url));
  await world.pass("15s");
  for (const url of [kept, byFormer, ...ofFormer.urls]) await holder.untilShown("quiet", url, url !== byFormer);
  expect((await problemsOf(one)).filter((code) => /^(backup|recovery|record)-/.test(code))).toEqual([]);
  await holder.restart(async () => {
    await rm(holder.place.dataDir, { recursive: true });
    await holder.configure({ name: "library", restoreFrom: { folder } });
  });
  expect(await shownAt(holder.api), "in the newest backup").toEqual(visible);
});

test("a promoted primary restarts beside a former one that has a longer journal", async () => {
  await using other = await operatedArchive(2);
  const [former, successor] = other.members as [OperatedMember, OperatedMember];
  const [atFormer, atSuccessor] = await Promise.all([former.start(), successor.start()]);
  await other.push([successor], { primary: { term: 1, state: "Active", name: successor.name, url: successor.url } });
  await successor.until("to serve", ({ member, phase }) => member === "primary" && phase === "Serving");
  await atSuccessor.upload(town.bytes);
  for (const { bytes } of [slow, erased]) expect((await atFormer.upload(bytes)).status).toBe(201);
  await successor.place.end();
  expect(await (await successor.start()).hashes()).toEqual([town.sha256]);
});
