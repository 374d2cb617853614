/**
 * A holder's dates last as long as its own journal, and it attests no date of another archive's.
 *
 * @module-tag system
 */
import { cp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readEvidence } from "../../../node/src/cli/read-evidence.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { aboutCapture, evidenceOf } from "../../testkit/clients/about-capture.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, joinGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { addPagesToErase } from "../../testkit/samples/pages-to-erase.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const SLOW = { timeout: 300_000 };
const file = sampleFile({ name: "fern", pages: 2 });
const [url = "", erased = ""] = file.urls;
const today = () => new Date().toISOString().slice(0, 10);

async function nextDay(): Promise<void> {
  await world.skip("1d");
  await world.pass("40s");
}

/** The day that a holder attests to the owner. */
function attestedDay(owner: MirrorArchive, holder: { readonly id: string }): Promise<string> {
  return owner.until("an attestation", async () => {
    const { holders } = await owner.place.ask("evidence-show", { url });
    return holders.find(({ nodeId }) => nodeId === holder.id)?.since?.slice(0, 10);
  });
}

async function backupFolder(stack: AsyncDisposableStack) {
  const folder = stack.use(await tempDir("backups")).path;
  await writeFile(join(folder, "archive-folder.txt"), "");
  return { folder };
}

test("dates survive a new catalog, a restore and a new key, but not the restore by another archive", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const [destination, saved] = [await backupFolder(stack), stack.use(await tempDir("keys")).path];
  const { dataDir } = holder.place;
  await holder.restart(() =>
    holder.configure({ backup: { destination }, restoreFrom: destination, restoreIfPresent: true }),
  );
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  await holder.addMirror("news", owner);
  await holder.untilShown("news", url);
  const first = today();
  const lose = async (hasKey: boolean) => {
    await holder.place.command("backup");
    await nextDay();
    await holder.restart(async () => {
      await cp(join(dataDir, "keys"), saved, { recursive: true });
      await rm(dataDir, { recursive: true });
      if (hasKey) await cp(saved, join(dataDir, "keys"), { recursive: true });
    });
  };

  await nextDay();
  await holder.restart(async () => {
    for (const suffix of ["", "-wal", "-shm"]) await rm(dataFiles(dataDir).catalog + suffix, { force: true });
  });
  expect(await attestedDay(owner, holder)).toBe(first);
  await lose(true);
  expect(await attestedDay(owner, holder)).toBe(first);
  await holder.restart(() => holder.place.command("identity", "rotate"));
  await nextDay();
  expect(await attestedDay(owner, holder)).toBe(first);
  await lose(true);
  expect(await attestedDay(owner, holder)).toBe(first);

  await lose(false);
  const restored = today();
  await owner.place.addPeer(holder.place);
  expect(await attestedDay(owner, holder)).toBe(restored);
  expect(await holder.place.ask("evidence-show", { url })).toMatchObject({ arrival: "restore" });
  await lose(true);
  expect(await attestedDay(owner, holder)).toBe(restored);
});

test("a copied data folder has no dates for its new identity, and has them again with its key", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startApart(stack, ["archive"]);
  const [keys, saved] = [join(archive.place.dataDir, "keys"), stack.use(await tempDir("keys")).path];
  const since = async () => (await archive.place.ask("evidence-show", { url })).since.slice(0, 10);
  await archive.upload("default", file);
  await cp(keys, saved, { recursive: true });
  const first = today();
  await nextDay();
  await archive.restart(() => rm(keys, { recursive: true }));
  const copied = today();
  await nextDay();
  await archive.restart();
  expect(await since()).toBe(copied);
  await archive.restart(() => rm(keys, { recursive: true }).then(() => cp(saved, keys, { recursive: true })));
  expect(await since()).toBe(first);
});

test("readers learn neither the name nor the id of a holder that takes no part in searches", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, vault } = await MirrorArchive.startAll(stack, "owner", "vault");
  await vault.restart(() => vault.configure({ capabilities: ["store"], appearance: { name: "Dark Vault" } }));
  await owner.declare({ name: "news" });
  const crawled = await addPagesToErase(owner, "news");
  await owner.upload("news", file);
  await vault.addMirror("news", owner);
  await attestedDay(owner, vault);
  const asked = { collection: "news", url, time: "20260102030405" };
  const { page, text } = await aboutCapture(owner, asked);
  expect(text).toContain("1 other archive has held this same content");
  const folder = stack.use(await tempDir("evidence")).path;
  await writeFile(join(folder, "evidence.zip"), (await evidenceOf(owner, asked)).bytes);
  const { list } = await readEvidence(join(folder, "evidence.zip"), new AbortController().signal);
  for (const shown of [page, String(list)]) expect(shown).not.toMatch(new RegExp(`Vault|${vault.id.slice(0, 8)}`));
  const own = crawled.find((one) => one.url.includes("127.0.0."))?.url ?? "";
  expect(await owner.place.ask("evidence-show", { url: own })).toMatchObject({ arrival: "crawl" });
});

test("a file from another archive's backup is not presented as this archive's own", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { former, heir } = await MirrorArchive.startApart(stack, ["former", "heir"]);
  const destination = await backupFolder(stack);
  await former.restart(() => former.configure({ backup: { destination } }));
  await former.upload("default", file);
  await former.place.command("backup");
  await nextDay();
  await heir.place.command("restore", "--from-folder", destination.folder, "--archive", former.id);
  const facts = await heir.place.ask("evidence-show", { url });
  expect([facts.arrival, facts.since.slice(0, 10)]).toEqual(["restore", today()]);
});

test("dates survive the failover of a holder", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startApart(stack, ["owner"]);
  const archive = stack.use(await operatedArchive(2));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [, atOne] = await Promise.all([zero.start(), one.start()]);
  const holder = { id: zero.place.node.nodeId };
  const peers = [{ nodeID: owner.id, name: "owner", endpoints: [`${owner.node.url}/api/v1/federation`] }];
  await archive.trust([owner.id]);
  await archive.publish({ peers });
  await addPeer(owner.place, { url: zero.url, nodeId: holder.id });
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  await zero.place.ask("mirror-add", { name: "news", peer: owner.id, collection: "news" });
  await waitUntil("the replica's copy", async () => (await atOne.hashes("news")).length === 1, { deadlineMs: 120_000 });
  const first = await attestedDay(owner, holder);
  await nextDay();
  await zero.place.kill();
  await archive.publish({ peers, primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await owner.place.ask("peer-set", { nodeId: holder.id, fields: { address: one.url } });
  expect(await attestedDay(owner, holder)).toBe(first);
});

test("erasing a page keeps the dates of the other captures, as the preview says", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  await holder.addMirror("news", owner);
  await holder.untilShown("news", url);
  const first = today();
  await nextDay();
  const preview = await runCommandInProcess(
    ...["erase-page", erased, "--collection", "news", "--reason", "order", "--dry-run", "--data", owner.place.dataDir],
  );
  expect(preview.stdout).toContain("The captures of other pages keep their attested dates");
  await untilErasure(owner, await erase(owner, erased, { collection: "news" }), "complete");
  await world.pass("1m");
  expect(await attestedDay(owner, holder)).toBe(first);
  expect((await owner.place.ask("evidence-show", { url })).since).toContain(first);
});

test("an index-only mirror attests nothing, and offers no evidence", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, index } = await MirrorArchive.startAll(stack, "owner", "index");
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  await index.addMirror("news", owner, { indexOnly: true });
  await index.untilShown("news", url);
  await world.pass("30s");
  const asked = { collection: "news", url, time: "20260102030405" };
  expect((await aboutCapture(owner, asked)).text).toContain("No other archive attests this content.");
  expect((await aboutCapture(index, asked)).text).toContain("This archive has no copy of the capture");
  expect((await evidenceOf(index, asked)).status).toBe(404);
});

test("a member that keeps a copy is asked only once it is approved", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { coordinator, owner, newcomer } = await MirrorArchive.startApart(stack, ["coordinator", "owner", "newcomer"]);
  await formGroup([coordinator, owner]);
  await joinGroup(newcomer, coordinator);
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.place.ask("collection-set", { name: "news", fields: { group: GROUP, minCopies: "3" } });
  await owner.upload("news", file);
  await newcomer.until("the copy", () => newcomer.stores(file));
  await attestedDay(owner, coordinator);
  expect((await owner.place.ask("evidence-show", { url })).holders).toHaveLength(1);
  await owner.place.ask("group-approve", { name: GROUP, member: newcomer.id });
  expect(await attestedDay(owner, newcomer)).toBe(today());
});
