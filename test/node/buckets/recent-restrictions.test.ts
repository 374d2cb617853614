/**
 * Restrictions that were made after the last backup survive the loss of the volume.
 *
 * @module-tag system
 */
import { cp, rm } from "node:fs/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { restrictionsKey, secretsKey } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { RETURNED_EDITS_PATH } from "../../../node/src/contract/primary-assignment.ts";
import { logIn } from "../../testkit/logged-in.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/operated-archive.ts";
import { peersOf } from "../../testkit/running-node.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/s3-bucket.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { sampleFile } from "../../testkit/uploads.ts";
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
async function block({ place }: OperatedMember): Promise<string> {
  await place.ask("peer-block", { nodeId: BLOCKED });
  const [newest] = await place.ask("backup-list", {});
  const key = restrictionsKey(place.node.nodeId, newest?.backup ?? "");
  await waitUntil("the block in the bucket", async () => (await s3.get(key)).includes(BLOCKED), SOON);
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
  await api.send("POST", RETURNED_EDITS_PATH, [removal(DELETED, 60_000), removal(JUST_DELETED, 0)]);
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
  expect(await person.send("/collection", "/collection/delete", { name: "news", confirm: "news" })).toBe(303);
  await api.upload(later.bytes);
  await block(member);

  await loseVolume(member);
  const restored = await member.start();
  await member.place.command("restore");
  const collections = await member.place.ask("collection-list", {});
  expect(collections.find(({ key }) => key === "news")?.value.access).toBe("Private");
  expect((await restored.content(kept.sha256, "news")).status).toBe(200);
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
