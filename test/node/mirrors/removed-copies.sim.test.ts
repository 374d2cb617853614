/** Whoever removes promised or last copies is told which ones, and so is the archive that relied on them. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, untilGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const SLOW = { timeout: 180_000 };
const [freed, kept] = [sampleFile({ name: "freed", pages: 1 }), sampleFile({ name: "kept", pages: 1 })];
const REMOVE = ["mirror", "remove", "news", "--delete-files"];
const PROMISED = { hash: freed.sha256, promisedUntil: expect.any(String) as string };

const run = (at: MirrorArchive, ...args: readonly string[]) => runCommandInProcess(...args, "--data", at.node.dataDir);

async function removedBy(at: MirrorArchive, ...args: readonly string[]): Promise<unknown> {
  const { exitCode, stdout, stderr } = await run(at, ...args, "--json");
  expect(exitCode, stderr).toBe(0);
  return (JSON.parse(stdout) as { readonly removedCopies?: unknown }).removedCopies;
}

const untilCopies = (at: MirrorArchive, copies: number, collection = "news") =>
  at.until(
    `${copies} copies`,
    async () => (await at.place.ask("copies-show", { collection })).summary.fewestCopies === copies,
  );
const free = (at: MirrorArchive) => at.place.ask("free", { collection: "news", hash: freed.sha256 });
const logOf = async (at: MirrorArchive) => (await at.api.get("/api/v1/audit-log")).text;

test("two holders remove a file that its owner has freed", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, first, second } = await MirrorArchive.startAll(cleanUp, "owner", "first", "second");
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", freed, kept);
  for (const holder of [first, second]) await holder.addMirror("news", owner);
  for (const one of [owner, first, second]) await untilCopies(one, 3);
  expect(await removedBy(first, ...REMOVE, "--dry-run")).toBeUndefined();
  await free(owner);
  expect((await run(first, "free", freed.sha256, "--collection", "news", "--dry-run")).stderr).toContain("promised");
  expect(await removedBy(first, "mirror", "remove", "news", "--dry-run")).toBeUndefined();
  await world.pass("20s");

  expect(await removedBy(first, ...REMOVE)).toMatchObject({ promised: 1, last: 0, files: [PROMISED] });
  const last = { promised: 1, last: 1, isCut: false, files: [{ ...PROMISED, isLast: true }] };
  expect(await removedBy(second, ...REMOVE, "--dry-run")).toMatchObject(last);
  await world.pass("5s");
  expect(await logOf(owner)).toContain("Other holders still list copies");

  const deletions = [
    ["withdraw", kept.sha256, "--erase", "--collection", "news"],
    ["collection", "remove", "news", "--erase"],
  ];
  for (const args of deletions)
    expect((await run(owner, ...args, "--dry-run")).stdout).toContain("mirrors can give it back");

  const { stderr } = await run(second, ...REMOVE);
  expect(stderr).toMatch(new RegExp(`last known copy of 1 file.*${freed.sha256}.*promised until`, "s"));
  await world.pass("5s");
  expect(await logOf(owner)).toContain("No known copy is left of 1 file");
  expect((await owner.api.get("/api/v1/status")).text).toContain("copies-too-few");
  for (const args of deletions) {
    const { stdout } = await run(owner, ...args, "--dry-run");
    expect(stdout).toContain("This cannot be undone.");
    expect(stdout).not.toMatch(/erases it|keeps the files/);
  }
  for (const args of [
    ["collection", "set", "news", "--access", "Private"],
    ["peer", "block", first.id],
  ]) {
    const { stdout, stderr } = await run(owner, ...args, "--dry-run");
    expect(stdout, stderr).toContain("unknown");
    expect(stdout).not.toMatch(/hides it too|keeps the files/);
  }
});

test.for(["mirror", "file", "collection"] as const)("two holders remove a %s at once", SLOW, async (kind) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, first, second } = await MirrorArchive.startAll(cleanUp, "owner", "first", "second");
  await owner.declare({ name: "news" });
  await owner.upload("news", freed);
  for (const [holder, other] of [
    [first, second],
    [second, first],
  ] as const) {
    if (kind === "mirror") await holder.addMirror("news", owner);
    else {
      await holder.place.ask("collection-add", { name: "news", access: "Public" });
      await holder.place.command(
        "policy",
        "add",
        "all",
        "--collection",
        "news",
        "--peer",
        owner.id,
        "--peer",
        other.id,
      );
    }
  }
  for (const one of [first, second]) await untilCopies(one, 3);
  await free(owner);
  for (const one of [first, second]) await untilCopies(one, 2);
  const args = {
    mirror: REMOVE,
    file: ["withdraw", freed.sha256, "--erase", "--collection", "news"],
    collection: ["collection", "remove", "news", "--erase"],
  }[kind];
  const results = await Promise.all([first, second].map((holder) => removedBy(holder, ...args)));
  expect(results).toContainEqual(expect.objectContaining({ last: 1, isCut: false }));
});

test("the owner is notified once despite restarts, and the trash names the copy when it expires", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const received: string[] = [];
  let isUp = false;
  const webhook = createServer((request, response) => {
    void text(request).then((body) => {
      if (isUp && body.includes("copies-removed")) received.push(body);
      return response.writeHead(isUp ? 204 : 500).end();
    });
  }).listen(0, "127.0.0.1");
  await once(cleanUp.use(webhook), "listening");
  const { owner, peer } = await MirrorArchive.startAll(cleanUp, "owner", "peer");
  const webhookFile = join(cleanUp.use(await tempDir()).path, "webhook");
  await writeFile(webhookFile, `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`);
  await owner.declare({ name: "news", copies: { minCopies: 1 } });
  await owner.configure({ notifications: { webhookFile } });
  await owner.upload("news", freed);
  await peer.place.ask("collection-add", { name: "news", access: "Public" });
  await peer.place.command("policy", "add", "all", "--collection", "news", "--peer", owner.id);
  for (const one of [peer, owner]) await untilCopies(one, 2);
  await free(owner);
  await removedBy(peer, "withdraw", freed.sha256, "--collection", "news", "--trash");
  await world.pass("40s");
  for (let restarts = 0; restarts < 2; restarts += 1) {
    await owner.restart();
    isUp = true;
    await world.pass("70s");
    expect(received).toEqual([expect.stringContaining("No known copy is left of 1 file")]);
  }

  await owner.stop();
  for (let days = 0; days < 32; days += 2) await world.skip("2d");
  const entry = `(after 30 days). No other archive is known to have 1 file: ${freed.sha256}`;
  await peer.until("the audit entry", async () => (await logOf(peer)).includes(entry));
});

test("a consent, and a dark copy whose owner has just failed", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.declare({ name: "news", access: "Private", custodians: [holder.id] });
  await owner.upload("news", freed, kept);
  await holder.addMirror("news", owner);
  await untilCopies(holder, 2);
  expect(await removedBy(owner, "withdraw", freed.sha256, "--erase", "--collection", "news")).toBeUndefined();
  const { id } = await holder.untilPending("news", { kind: "deletions" });
  const only = (hash: string) => ({
    promised: 0,
    last: 1,
    isCut: false,
    files: [{ collection: "news", hash, isLast: true }],
  });
  expect(await removedBy(holder, "mirror", "set", "news", "--consent", "deletions", "--dry-run")).toEqual(
    only(freed.sha256),
  );
  expect(await removedBy(holder, "mirror", "consent", "news", id)).toEqual(only(freed.sha256));

  expect(await removedBy(holder, ...REMOVE, "--dry-run")).toBeUndefined();
  await owner.stop();
  expect(await removedBy(holder, ...REMOVE, "--dry-run")).toEqual(only(kept.sha256));
  const form = { name: "news", deleteFiles: "true" };
  // The page with the result takes the place of the redirect.
  expect(await (await holder.user()).send("/peers", "/mirror/remove", form)).toBe(200);
});

test("a promise does not delay a withdrawal from an own collection", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, peer } = await MirrorArchive.startAll(cleanUp, "owner", "peer");
  await owner.declare({ name: "news", copies: { minCopies: 1 } });
  await owner.upload("news", freed);
  await peer.place.ask("collection-add", { name: "news", access: "Public" });
  await peer.place.command("policy", "add", "all", "--collection", "news", "--peer", owner.id);
  for (const one of [peer, owner]) await untilCopies(one, 2);
  await free(owner);
  await untilCopies(peer, 1);
  const last = { promised: 1, last: 1, files: [PROMISED] };
  expect(await removedBy(peer, "collection", "remove", "news", "--erase", "--dry-run")).toMatchObject(last);
  expect(await removedBy(peer, "withdraw", freed.sha256, "--collection", "news", "--trash")).toMatchObject(last);
  expect(await peer.shows("news", freed.urls[0])).toBe(false);
  expect(await removedBy(peer, "trash", "erase", "news", "--file", freed.sha256)).toMatchObject(last);
  await world.pass("5s");
  expect(await logOf(owner)).toContain("No known copy is left of 1 file");
});

/** @returns the name of the mirror */
async function sparePromisedCopy(owner: MirrorArchive, holder: MirrorArchive): Promise<string> {
  await formGroup([owner, holder], { graceSeconds: 365 * 86_400 });
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", freed);
  await owner.place.command("collection", "set", "news", "--group", GROUP, "--min-copies", "1", "--target-copies", "2");
  await untilCopies(owner, 2);
  await free(owner);
  await world.pass("10s");
  const { collections } = await owner.place.ask("group-what-if", { name: GROUP, member: holder.id });
  expect(collections).toMatchObject([{ outcome: "lost" }]);

  await owner.upload("news", freed);
  await owner.place.command("collection", "set", "news", "--target-copies", "1");
  const mirror = `news-${owner.id.slice(0, 8)}`;
  await holder.consent(mirror, await holder.untilPending(mirror, { kind: "fewerCopies" }));
  await holder.until(
    "a spare copy",
    async () => (await holder.place.ask("group-show", { name: GROUP })).released[0]?.isSpare,
  );
  return mirror;
}

test("a member of a group frees no copy until its promise has ended", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startApart(cleanUp, ["owner", "holder"]);
  const mirror = await sparePromisedCopy(owner, holder);
  const freeAll = () => holder.place.ask("group-free", { name: GROUP, mirror });
  await expect(freeAll()).rejects.toThrow(`promised a peer to keep the file ${freed.sha256}`);
  await world.skip("32d");
  await holder.until("the copy to be freed", () => freeAll().then(() => true));
});

test.for([true, false])("a departure waits for a promise only if it deletes: %s", SLOW, async (deleteCopies) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startApart(cleanUp, ["owner", "holder"]);
  const mirror = await sparePromisedCopy(owner, holder);
  const preview = await run(holder, "group", "leave", GROUP, "--delete-copies", "--dry-run");
  expect(preview.stdout).toContain(`promised to keep files of ${mirror}`);
  await holder.place.ask("group-leave", { name: GROUP, collections: "Keep", deleteCopies });
  if (deleteCopies) {
    await world.pass("60s");
    const { state, message } = await holder.place.ask("group-show", { name: GROUP });
    expect([state, await holder.stores(freed)]).toEqual(["Leaving", true]);
    expect(message).toMatch(/promised a peer to keep files until \d{4}-/);
    await world.skip("32d");
  }
  await untilGroup(holder, { state: "Left" });
  await holder.until("the outcome", async () => (await holder.stores(freed)) !== deleteCopies);
});

test("removals without a preview: a consent in advance, and a stopped node", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.declare({ name: "news", copies: { minCopies: 1 } });
  await owner.upload("news", freed, kept);
  await holder.addMirror("news", owner);
  await holder.place.command("mirror", "set", "news", "--consent", "deletions");
  await untilCopies(owner, 2);
  await free(owner);
  await owner.place.ask("withdraw", { collection: "news", hash: freed.sha256, erase: true });
  const entry = `no known copy at another archive: ${freed.sha256}. Promised to a peer: ${freed.sha256}`;
  await holder.until("the audit entry", async () => (await logOf(holder)).includes(entry));

  const { dataDir } = owner.node;
  await owner.stop();
  const { stderr } = await runCommandInProcess(
    "withdraw",
    kept.sha256,
    "--erase",
    "--collection",
    "news",
    "--data",
    dataDir,
  );
  expect(stderr).toContain("promised and last copies were not checked");
});
