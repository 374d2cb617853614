/**
 * A promoted replica continues the primary's work instead of repeating it. The source's own server counts the downloads.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { startSyncProcess, stopNodes, upload } from "../../testkit/federation/sync-nodes.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const TWO_ROUNDS_MS = 11_000;
const file = (name: string) => sampleFile({ name, pages: 1 });
const [first, second, third] = [file("first"), file("second"), file("third")];

const serves = (member: OperatedMember, role: "primary" | "replica") =>
  member.until(`to serve as ${role}`, (status) => status.member === role && status.phase === "Serving");

async function holds({ place }: OperatedMember, { sha256 }: SampleFile): Promise<boolean> {
  await using api = new NodeArchive(place.node);
  return (await api.hashes()).includes(sha256);
}

async function startPair() {
  const offered: SampleFile[] = [];
  const downloads: string[] = [];
  const server = createServer(({ method, url }, response) => {
    const found = offered.find(({ word }) => url === `/${word}.warc.gz`);
    if (found === undefined) return void response.writeHead(404).end();
    if (method === "GET") downloads.push(found.word);
    response.writeHead(200, { etag: `"${found.sha256}"`, "content-length": found.bytes.length }).end(found.bytes);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const urls = [first, second, third].map(({ word }) => `http://127.0.0.1:${port}/${word}.warc.gz`);
  const archive = await operatedArchive(2, { sources: [{ name: "old", collection: "default", from: { urls } }] });
  onTestFinished(async () => archive[Symbol.asyncDispose]());
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [atZero] = await Promise.all([zero.start(), one.start()]);
  let term = 0;
  const promote = async (to: OperatedMember, isLossless = false) => {
    term += 1;
    const primary = { term, name: to.name, url: to.url, isSwitchover: isLossless };
    await archive.publish({ primary: { ...primary, state: "Starting", isLossless } });
    await serves(to, "primary");
    await archive.publish({ primary: { ...primary, state: "Active" } });
  };
  const switchOver = async (from: OperatedMember, to: OperatedMember) => {
    await archive.publish({ primary: { term, name: from.name, url: from.url, state: "Released", isSwitchover: true } });
    const { role } = await serves(from, "replica");
    await to.until("to have caught up", (status) => status.role?.journalBytes === role?.journalBytes);
    // The operator polls both members first.
    await delay(500);
    await promote(to, true);
    await from.until("to follow", ({ behind, phase }) => behind === 0 && phase === "Serving");
  };
  const imports = async (member: OperatedMember, sample: SampleFile) => {
    offered.push(sample);
    await member.place.ask("source-check", { name: "old" });
    await waitUntil("the import", () => holds(member, sample), SOON);
  };
  return { zero, one, atZero, downloads, promote, switchOver, imports };
}

test("switchovers there and back read no file again, and keep invitations and the expiry of the trash", async () => {
  const { zero, one, atZero, downloads, promote, switchOver, imports } = await startPair();
  const trashed = file("trashed");
  await atZero.upload(trashed.bytes);
  await zero.place.ask("withdraw", { collection: "default", hash: trashed.sha256, trash: true });
  await zero.place.ask("peer-invite", {});
  const stateAt = async ({ place }: OperatedMember) => ({
    invitations: (await place.ask("peer-invitations", {})).map(({ state }) => state),
    holdsTrash: (await place.ask("status", {})).problems.some(({ code }) => code === "trash-overdue"),
  });
  await imports(zero, first);
  await switchOver(zero, one);
  await imports(one, second);
  await switchOver(one, zero);
  await imports(zero, third);
  await delay(TWO_ROUNDS_MS);
  expect(downloads).toEqual([first.word, second.word, third.word]);
  expect(await stateAt(zero)).toEqual({ invitations: ["open"], holdsTrash: false });
  expect((await atZero.get(`${MEMBER_PATHS.progress}/file?path=invitation-epoch`)).status).toBe(401);

  await zero.place.kill();
  await promote(one);
  await delay(TWO_ROUNDS_MS);
  expect(downloads).toHaveLength(3);
  expect(await stateAt(one)).toEqual({ invitations: ["cancelled"], holdsTrash: true });
  await zero.start();
  await switchOver(one, zero);
  expect(await stateAt(zero)).toEqual({ invitations: ["cancelled"], holdsTrash: true });
});

test("after a failover, a source is read for a file that the replica could not copy", async () => {
  const { zero, one, downloads, promote, imports } = await startPair();
  await imports(zero, first);
  await delay(TWO_ROUNDS_MS);
  await one.place.kill();
  await imports(zero, second);
  await writeFile(blobPath(dataFiles(zero.place.dataDir).blobs, second.sha256), Buffer.alloc(second.bytes.length));
  await one.start();
  await delay(3 * TWO_ROUNDS_MS);
  expect(await holds(one, second)).toBe(false);
  await zero.place.kill();
  await promote(one);
  await waitUntil("the second import", () => holds(one, second), SOON);
  expect(downloads).toEqual([first.word, second.word, second.word]);
});

test("a freed copy stays freed and listed, and one that a failover has unlisted is copied back", async () => {
  const { zero, one, promote, switchOver } = await startPair();
  onTestFinished(stopNodes);
  const partner = await startSyncProcess();
  await partner.addPeer(zero.place);
  await zero.place.addPeer(partner);
  for (const sample of [first, second]) await upload(partner, sample, `${sample.word}.warc.gz`);
  const replication = { minCopies: 1, targetCopies: 2, maxCopies: 2 };
  await zero.place.ask("policy-add", { name: "counting", intervalSeconds: 5, replication });
  for (const sample of [first, second]) await waitUntil("the copy", () => holds(one, sample), SOON);
  await zero.place.ask("free", { collection: "default", hash: first.sha256 });
  await switchOver(zero, one);
  await delay(TWO_ROUNDS_MS);
  expect(await one.place.ask("freed", {})).toMatchObject([{ hash: first.sha256, holders: [partner.node.nodeId] }]);
  expect(await one.place.receivedBytes()).toBe(0);

  const { wanted } = dataFiles(zero.place.dataDir);
  const earlier = await readFile(wanted);
  await one.place.ask("free", { collection: "default", hash: second.sha256 });
  await waitUntil("the replica", async () => !(await holds(zero, second)), SOON);
  await one.place.kill();
  await delay(1_000);
  await writeFile(wanted, earlier);
  await promote(zero);
  await waitUntil("the copy", () => holds(zero, second), SOON);
  expect(await holds(zero, first)).toBe(false);
});

test("the warning of a restore in doubt survives a failover, and its dismissal a switchover", async () => {
  const { zero, one, promote, switchOver } = await startPair();
  const warns = async ({ place }: OperatedMember) =>
    (await place.ask("status", {})).problems.some(({ code }) => code === "restore-in-doubt");
  await writeFile(dataFiles(zero.place.dataDir).restoreInDoubt, "a backup is damaged");
  await delay(TWO_ROUNDS_MS);
  await zero.place.kill();
  await promote(one);
  expect(await warns(one)).toBe(true);
  await one.place.ask("warning-dismiss", { code: "restore-in-doubt" });
  await zero.start();
  await switchOver(one, zero);
  expect(await warns(zero)).toBe(false);
});
