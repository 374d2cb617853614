/**
 * Restrictions that were made after the last backup survive the loss of the volume.
 *
 * @module-tag system
 */
import { cp, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fileKey, restrictionsKey, secretsKey } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { RETURNED_EDITS_PATH } from "../../../node/src/contract/admin/primary-assignment.ts";
import { sendAsMember } from "../../testkit/clients/as-member.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { type S3Proxy, s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const [BLOCKED, DELETED, JUST_DELETED] = ["a".repeat(64), "b".repeat(64), "c".repeat(64)];
const file = (name: string) => sampleFile({ name, pages: 1 });
const [kept, withdrawn, later] = [file("kept"), file("withdrawn"), file("later")];

let s3: S3Bucket;
beforeEach(async () => {
  s3 = await s3Bucket();
});
afterEach(() => s3[Symbol.asyncDispose]());

function newArchive(members: number, restores = true) {
  const backup = { destination: s3.secrets.all, schedule: "0 0 29 2 *", copies: 1 };
  return operatedArchive(members, { backup, ...(restores && { restoreFrom: s3.secrets.all, restoreIfPresent: true }) });
}

/** @returns the key of the object with the restrictions, once it has the block */
async function block({ place }: OperatedMember, nodeId = BLOCKED): Promise<string> {
  await place.ask("peer-block", { nodeId });
  const [newest] = await place.ask("backup-list", {});
  const key = restrictionsKey(place.node.nodeId, newest?.backup ?? "");
  await waitUntil("the block in the bucket", async () => (await s3.get(key)).includes(nodeId), SOON);
  return key;
}

async function loseVolume({ place }: OperatedMember): Promise<void> {
  await place.kill();
  await rm(place.dataDir, { recursive: true });
}

async function isBlocked({ place }: OperatedMember): Promise<boolean> {
  return (await peersOf(place.node)).some((peer) => peer.node_id === BLOCKED && peer.admission === "blocked");
}

test("a restore has the withdrawals and blocks that came after the backup", async () => {
  await using archive = await newArchive(1);
  const [member] = archive.members as [OperatedMember];
  const api = await member.start();
  for (const { bytes } of [kept, withdrawn]) await api.upload(bytes);
  await member.place.command("backup");
  await api.withdraw(withdrawn.sha256);
  const removal = (key: string, agoMs: number) => {
    return { kind: "peer-object", key, value: null, author: "", editedAt: new Date(Date.now() - agoMs).toISOString() };
  };
  await sendAsMember(member.place.node, "POST", RETURNED_EDITS_PATH, [
    removal(DELETED, 60_000),
    removal(JUST_DELETED, 0),
  ]);
  const key = await block(member);
  const sent = await s3.get(key);
  expect([DELETED, JUST_DELETED].filter((id) => sent.includes(id))).toEqual([DELETED]);

  await loseVolume(member);
  expect(await (await member.start()).hashes()).toEqual([kept.sha256]);
  expect(await isBlocked(member)).toBe(true);
  await member.place.command("backup");
  await expect(s3.get(key)).rejects.toThrow("404");
});

test("an archive that starts empty cannot lift the restrictions of its backup", async () => {
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  await (await member.start()).upload(kept.bytes);
  await member.place.command("backup");
  await block(member);
  await loseVolume(member);
  const api = await member.start();
  for (const command of ["peer-block", "peer-unblock"] as const) await member.place.ask(command, { nodeId: BLOCKED });
  await api.upload(later.bytes);
  await waitUntil("the block to return", () => isBlocked(member), SOON);
});

test("a collection that an archive deletes after it has lost its volume keeps its files in the backup", async () => {
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  const addCollection = () => member.place.ask("collection-add", { name: "news", access: "Public" });
  const first = await member.start();
  await addCollection();
  await first.upload(kept.bytes, "news");
  await member.place.command("backup");
  await loseVolume(member);
  const api = await member.start();
  await addCollection();
  const person = await logIn({ ...member.place.node, webUrl: member.webUrl });
  expect(
    await person.send("/collection", "/collection/delete", { name: "news", confirm: "news", trash: "false" }),
  ).toBe(303);
  await api.upload(later.bytes);
  await block(member);

  await loseVolume(member);
  const restored = await member.start();
  await member.place.command("restore");
  const collections = await member.place.ask("collection-list", {});
  expect(collections.find(({ key }) => key === "news")?.value.access).toBe("Private");
  expect((await restored.content(kept.sha256, "news")).status).toBe(200);
});

const addNews = ({ place }: OperatedMember) => place.ask("collection-add", { name: "news", access: "Public" });
const backUpUncontinued = ({ place }: OperatedMember) => expect(place.command("backup")).rejects.toThrow("--supersede");

/** Backs up a file in the collection "news", loses the volume, and adds that collection again. */
async function lostNews(member: OperatedMember) {
  const first = await member.start();
  await addNews(member);
  await first.upload(kept.bytes, "news");
  await member.place.command("backup");
  await loseVolume(member);
  const api = await member.start();
  await addNews(member);
  return api;
}

async function startRestoring({ place, start }: OperatedMember) {
  const path = `${place.dataDir}.json`;
  const config = JSON.parse(await readFile(path, "utf8")) as object;
  await writeFile(path, JSON.stringify({ ...config, restoreFrom: s3.secrets.all }));
  return start();
}

async function accessOfNews({ place }: OperatedMember): Promise<string | undefined> {
  return (await place.ask("collection-list", {})).find(({ key }) => key === "news")?.value.access;
}

test.each([
  { trash: false, isLive: false },
  { trash: true, isLive: true },
])("a deletion in the backups of a lost volume only closes the collection: %j", async ({ trash, isLive }) => {
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const api = await lostNews(member);
  await backUpUncontinued(member);
  await place.ask("collection-remove", { name: "news", trash, erase: !trash });
  await api.upload(later.bytes);
  await block(member);
  if (isLive) await backUpUncontinued(member);
  await loseVolume(member);
  const restored = await (isLive ? member.start() : startRestoring(member));
  if (isLive) await place.command("restore");
  expect(await accessOfNews(member)).toBe("Private");
  expect((await restored.content(kept.sha256, "news")).status).toBe(200);

  await place.ask("collection-set", { name: "news", access: "Public" });
  await place.kill();
  await member.start();
  expect(await accessOfNews(member)).toBe("Public");
});

test("a deletion on the empty volume that a restore fills only closes the collection", async () => {
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  await lostNews(member);
  await member.place.ask("collection-remove", { name: "news", erase: true });
  await member.place.kill();
  const restored = await startRestoring(member);
  expect(await accessOfNews(member)).toBe("Private");
  expect((await restored.content(kept.sha256, "news")).status).toBe(200);
});

test("a collection that a lost archive had in the trash gets its files once it is out, and stays out", async () => {
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  await (await lostNews(member)).upload(later.bytes);
  await place.ask("collection-remove", { name: "news", trash: true });
  await block(member);
  await expect.soft(place.command("restore")).rejects.toThrow("is in the trash: take it out");
  await place.ask("trash-restore-collection", { collection: "news" });
  await place.command("restore");
  await block(member, DELETED);
  await place.kill();
  await member.start();
  await block(member, JUST_DELETED);
  await loseVolume(member);
  const restored = await startRestoring(member);
  expect(await place.ask("trash-list", {})).toEqual([]);
  expect((await restored.content(kept.sha256, "news")).status).toBe(200);
});

test("the restrictions that were added to a backup outlast later backups of a lost volume", async () => {
  const [address = ""] = kept.urls;
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  const first = await member.start();
  await first.upload(kept.bytes);
  await member.place.command("backup");
  await first.send("POST", "/api/v1/collections/default/withdrawn-pages", { address, reason: "personal data" });
  await block(member);
  await loseVolume(member);
  await member.start();
  await backUpUncontinued(member);
  await member.place.kill();
  const api = await member.start();
  await api.upload(kept.bytes);
  await member.place.command("backup");
  expect.soft([await isBlocked(member), await api.cdx(address)]).toEqual([true, []]);

  // With a new identity, it gets them only by a restore.
  await block(member, DELETED);
  await member.place.kill();
  await using successor = await newArchive(1, false);
  const [next] = successor.members as [OperatedMember];
  const nextApi = await next.start();
  await nextApi.upload(kept.bytes);
  await nextApi.send("POST", "/api/v1/collections/default/withdrawn-pages", { address, reason: "personal data" });
  await next.place.ask("peer-block", { nodeId: BLOCKED });
  await backUpUncontinued(next);
  await next.place.ask("peer-block", { nodeId: DELETED });
  await next.place.command("backup");
});

async function proxied(): Promise<S3Proxy> {
  const proxy = await s3Proxy(s3.endpoint);
  await writeFile(join(s3.secrets.all, "endpoint"), proxy.endpoint);
  return proxy;
}

/** Starts a backup that hangs when it sends the file `later`. */
async function hangingBackup({ place }: OperatedMember, proxy: S3Proxy): Promise<void> {
  proxy.fault = (request) => (request.includes(later.sha256) ? "hang" : undefined);
  await place.ask("backup-start", {});
  await waitUntil("the backup to hang", () => proxy.held.length > 0, SOON);
}

test("a backup has the files that enter or leave the trash while it runs", async () => {
  await using proxy = await proxied();
  await using archive = await newArchive(1);
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const api = await member.start();
  for (const { bytes } of [kept, withdrawn]) await api.upload(bytes);
  await place.ask("withdraw", { collection: "default", hash: kept.sha256, trash: true });
  await place.command("backup");
  await api.upload(later.bytes);
  await hangingBackup(member, proxy);
  await place.ask("trash-restore-file", { collection: "default", hash: kept.sha256 });
  await place.ask("withdraw", { collection: "default", hash: withdrawn.sha256, trash: true });
  proxy.release();
  await waitUntil("the backup", async () => (await place.ask("backup-status", {})).ended === 2, SOON);
  expect(await s3.get(fileKey(place.node.nodeId, kept.sha256))).toEqual(kept.bytes);
  await loseVolume(member);
  expect(await (await member.start()).hashes()).toEqual([kept.sha256, later.sha256]);
  expect(await place.ask("trash-list", {})).toMatchObject([{ hash: withdrawn.sha256 }]);
});

test("a backup has the longer file if a source replaces one before it is copied", async () => {
  await using proxy = await proxied();
  await using folder = await sourceFolder(later);
  const backup = { destination: s3.secrets.all, schedule: "0 0 29 2 *" };
  const sources = [{ ...folder.source, inPlace: false }];
  await using archive = await operatedArchive(1, {
    backup,
    sources,
    restoreFrom: s3.secrets.all,
    restoreIfPresent: true,
  });
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const api = await member.start();
  const holds = (hash: string) => waitUntil(hash, async () => String(await api.hashes()) === hash, SOON);
  await holds(later.sha256);
  const { ended } = await place.ask("backup-status", {});
  // The backup lists the files in the bucket after it has noted the end of the journal.
  proxy.fault = (request) => (request.includes(`prefix=files/${place.node.nodeId}`) ? "hang" : undefined);
  await place.ask("backup-start", {});
  await waitUntil("the backup to hang", () => proxy.held.length > 0, SOON);
  const longer = grown(later, "longer");
  await folder.put(longer);
  await place.ask("source-check", { name: "old" });
  await holds(longer.sha256);
  proxy.release();
  await waitUntil("the backup", async () => (await place.ask("backup-status", {})).ended > ended, SOON);
  await loseVolume(member);
  await rm(folder.pathOf(longer));
  expect(await (await member.start()).hashes()).toEqual([longer.sha256]);
});

test("a restore into a running archive puts the longer version of a withdrawn file into the trash", async () => {
  const longer = grown(later, "longer");
  await using folder = await sourceFolder(later);
  const backup = { destination: s3.secrets.all, schedule: "0 0 29 2 *" };
  await using first = await operatedArchive(1, { backup, sources: [{ ...folder.source, inPlace: false }] });
  await using second = await operatedArchive(1, { backup });
  const [from, to] = [...first.members, ...second.members] as [OperatedMember, OperatedMember];
  const [target, source] = [await to.start(), await from.start()];
  for (const version of [later, longer]) {
    await folder.put(version);
    await from.place.ask("source-check", { name: "old" });
    await waitUntil("the import", async () => String(await source.hashes()) === version.sha256, SOON);
  }
  await from.place.command("backup");
  await target.upload(later.bytes);
  await target.withdraw(later.sha256);
  await to.place.ask("restore-start", { archive: from.place.node.nodeId });
  const report = () => to.place.ask("restore-status", {});
  await waitUntil("the restore", async () => (await report())?.state !== "Running", SOON);
  const codes = (await to.place.ask("status", {})).problems.map(({ code }) => code);
  expect(codes, JSON.stringify(await report())).toContain("trash-unreviewed");
  expect(await to.place.ask("trash-list", {})).toMatchObject([{ hash: longer.sha256 }]);
  expect(await target.hashes()).toEqual([]);
});

test("a backup that is cancelled after the bucket has stored it gets the later restrictions", async () => {
  await using proxy = await proxied();
  await using archive = await newArchive(1);
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const api = await member.start();
  await api.upload(kept.bytes);
  await place.command("backup");
  await api.upload(later.bytes);
  await hangingBackup(member, proxy);
  await block(member);
  proxy.release();
  proxy.fault = (request) => (/^PUT .*journal\.ndjson/.test(request) ? "mute" : undefined);
  await waitUntil("the journal in the bucket", () => proxy.held.length > 0, SOON);
  expect(await place.ask("backup-cancel", {})).toEqual({ ending: "cancelled" });
  const [newest] = await place.ask("backup-list", {});
  expect(newest?.files).toBe(2);
  const key = restrictionsKey(place.node.nodeId, newest?.backup ?? "");
  await waitUntil("the block in that backup", async () => (await s3.get(key)).includes(BLOCKED), {
    deadlineMs: 20_000,
  });
});

test("a restore that waits for a backup can be cancelled, unless the operator has requested it", async () => {
  await using proxy = await proxied();
  await using archive = await newArchive(1);
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  await (await member.start()).upload(later.bytes);
  await hangingBackup(member, proxy);
  await place.ask("restore-start", {});
  await place.command("restore", "cancel");
  expect(await place.ask("restore-status", {})).toMatchObject({ message: "the restore was cancelled" });
  await archive.publish({ requests: { restore: { request: "incident" } } });
  await member.until("the requested restore", ({ restore }) => restore?.state === "Running");
  await expect(place.command("restore", "cancel")).rejects.toThrow("requested in spec.backup.restore");
});

test("a restored primary still recovers the later files from its replica", async () => {
  await using archive = await newArchive(2);
  const [primary, replica] = archive.members as [OperatedMember, OperatedMember];
  const api = await primary.start();
  await api.upload(kept.bytes);
  await primary.place.command("backup");
  await api.upload(later.bytes);
  await block(primary);
  await replica.start();
  await loseVolume(primary);
  expect(await (await primary.start()).hashes()).toEqual([later.sha256, kept.sha256]);
  expect(await isBlocked(primary)).toBe(true);
});

/** Stops the member. @returns a function that stops it again and puts the present data folder back */
async function snapshot(member: OperatedMember, folder: string): Promise<() => Promise<void>> {
  const { place } = member;
  await place.kill();
  await cp(place.dataDir, folder, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  return async () => {
    await loseVolume(member);
    await cp(folder, place.dataDir, { recursive: true });
  };
}

test("a volume that was rolled back gets the later restrictions, which can then be lifted", async () => {
  await using archive = await newArchive(1, false);
  await using folder = await tempDir("snapshot");
  const [member] = archive.members as [OperatedMember];
  const api = await member.start();
  for (const { bytes } of [kept, withdrawn]) await api.upload(bytes);
  await member.place.command("backup");
  const rollBack = await snapshot(member, folder.path);
  await (await member.start()).withdraw(withdrawn.sha256);
  const key = await block(member);
  const sent = String(await s3.get(key));
  await rollBack();
  expect(await (await member.start()).hashes()).toEqual([kept.sha256]);
  expect(await isBlocked(member)).toBe(true);

  await member.place.command("peer", "unblock", BLOCKED);
  await member.place.kill();
  await member.start();
  expect(await isBlocked(member)).toBe(false);
  expect(String(await s3.get(key))).toContain(sent);
});

test("a restored primary has the restrictions that its replica lacks", async () => {
  await using archive = await newArchive(2);
  const [primary, replica] = archive.members as [OperatedMember, OperatedMember];
  const api = await primary.start();
  await api.upload(withdrawn.bytes);
  await primary.place.command("backup");
  await api.upload(later.bytes);
  await replica.start();
  await replica.place.kill();
  await api.withdraw(withdrawn.sha256);
  await block(primary);
  await loseVolume(primary);
  await replica.start();
  expect(await (await primary.start()).hashes()).toEqual([later.sha256]);
  expect(await isBlocked(primary)).toBe(true);
});

test("both kinds of restore report a damaged file of secrets", async () => {
  await using archive = await newArchive(1);
  const [member] = archive.members as [OperatedMember];
  await (await member.start()).upload(kept.bytes);
  await member.place.command("backup");
  const [newest] = await member.place.ask("backup-list", {});
  await s3.put(secretsKey(member.place.node.nodeId, newest?.backup ?? ""), Buffer.from("[{"));
  await expect(member.place.command("restore")).rejects.toThrow(/secrets\.json of the backup \S+ is damaged/);
  await loseVolume(member);
  await member.start();
  await member.until("the report", ({ message }) => message.includes("the file of secrets was damaged"));
});

test("an archive without files is restored with its blocks, and only once", async () => {
  await using archive = await newArchive(1);
  const [member] = archive.members as [OperatedMember];
  await member.start();
  await member.place.ask("peer-block", { nodeId: BLOCKED });
  await member.place.command("backup");
  await loseVolume(member);
  await member.start();
  expect(await isBlocked(member)).toBe(true);
  await member.place.command("peer", "unblock", BLOCKED);
  await member.place.kill();
  await member.start();
  expect(await isBlocked(member)).toBe(false);
});

test("an archive that lacks a block does not continue its backup until it has restored it", async () => {
  await using archive = await newArchive(1, false);
  const [member] = archive.members as [OperatedMember];
  await member.start();
  await member.place.ask("peer-block", { nodeId: BLOCKED });
  await member.place.command("backup");
  await loseVolume(member);
  await member.start();
  await member.until("the report", ({ backup }) => backup?.uncontinued !== undefined);
  await member.place.command("restore");
  expect(await isBlocked(member)).toBe(true);
  await member.until("the report to end", ({ backup }) => backup?.uncontinued === undefined);
});
