/**
 * A holder compares withdrawn files with their copies without erased pages, and believes only that comparison.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { cp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { ComparedFiles } from "../../../node/src/archive/erasure/compared-files.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { readIfExists } from "../../../node/src/platform/files/durable-file.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const SLOW = { timeout: 300_000 };
const collection = "news";
const WARNING = "may be the last one";
const [ANN, BOB, EVE] = ["https://example.org/ann", "https://example.org/bob", "https://example.org/eve"];
const [info, ann, bob, eve] = [warcinfo(), pageRecord(ANN), pageRecord(BOB), pageRecord(EVE)];
const today = () => new Date().toISOString().slice(0, 10);

/** The holder has had the file since yesterday. It has no name, so only its captures lead to its copy. */
async function mirrored(stack: AsyncDisposableStack, mirror: Parameters<MirrorArchive["addMirror"]>[2] = {}) {
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const upload = async (...records: readonly Buffer[]): Promise<string> => {
    expect((await owner.api.upload(gzipEach(records), collection)).status).toBe(201);
    return sha256Of(gzipEach(records));
  };
  await owner.declare({ name: collection });
  const original = await upload(info, ann, bob, eve);
  await holder.addMirror(collection, owner, mirror);
  await holder.untilShown(collection, EVE);
  const first = today();
  await world.skip("1d");
  return {
    owner,
    holder,
    original,
    first,
    upload,
    since: async (url: string) => (await holder.place.ask("evidence-show", { collection, url })).since.slice(0, 10),
    /** On the list of decisions, and on the mirror's page. */
    pages: async () => {
      const user = await logIn({ ...holder.node, loginLink: undefined });
      return [(await user.get("/_decisions")).text, (await user.get(`/mirror?name=${collection}`)).text].join();
    },
  };
}

test("two erasures are summed up without a warning, and the dates survive a restore", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, first, since, pages } = await mirrored(stack);
  for (const url of [ANN, BOB]) await untilErasure(owner, await erase(owner, url, { collection }), "complete");
  const replacement = { files: 2, keptCaptures: 1, erasedCaptures: 2, addresses: [ANN, BOB] };
  await holder.untilPending(collection, { kind: "deletions", files: 2, replacement });
  const { dataDir } = holder.place;
  expect((await runCommandInProcess("mirror", "show", collection, "--data", dataDir)).stdout).toContain(
    `erases ${BOB}`,
  );
  const shown = await pages();
  for (const text of [
    "1 capture stays unchanged",
    "2 captures of withdrawn pages go:<ul>",
    ANN,
    "The withdrawn files are hidden",
  ])
    expect(shown).toContain(text);
  expect(shown).not.toContain(WARNING);

  const [destination, keys] = [stack.use(await simulatedBucket()).secrets.all, stack.use(await tempDir("keys")).path];
  await holder.restart(async () => {
    for (const suffix of ["", "-wal", "-shm"]) await rm(dataFiles(dataDir).catalog + suffix, { force: true });
    await holder.configure({ backup: { destination }, restoreFrom: destination, restoreIfPresent: true });
  });
  await holder.until("the date", async () => (await since(EVE)) === first);
  await holder.place.command("backup");
  await holder.restart(async () => {
    await cp(join(dataDir, "keys"), keys, { recursive: true });
    await rm(dataDir, { recursive: true });
    await cp(keys, join(dataDir, "keys"), { recursive: true });
  });
  await holder.consent(collection, await holder.untilPending(collection, { kind: "deletions", replacement }));
  expect(await since(EVE)).toBe(first);
});

test.for([
  ["small files, which arrive together", 10],
  ["large files", 1_200_000],
] as const)("a holder never lists a capture twice: %s", SLOW, async ([, bytes]) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.declare({ name: collection });
  const runs = [1, 2].map(() => pageRecord(EVE, randomBytes(bytes).toString("base64")));
  for (const run of runs) await owner.api.upload(gzipEach([ann, run]), collection);
  await holder.addMirror(collection, owner);
  await holder.until("the files", async () => (await holder.api.hashes(collection)).length === 2);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await holder.untilShown(collection, ANN, false);
  for (const run of runs) await owner.api.upload(gzipEach([run]), collection);
  for (let files = 0; files < 4; await world.pass("0.1s")) {
    files = (await holder.api.hashes(collection)).length;
    expect(await holder.api.cdx(EVE, collection)).toHaveLength(2);
  }
});

test("a holder that gets the takedown before the copy warns only until it has the copy", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, first, since, pages } = await mirrored(stack);
  const suspend = (value: boolean) =>
    holder.place.ask("mirror-save", { name: collection, peer: owner.id, collection, suspend: value });
  await suspend(true);
  await untilErasure(owner, await erase(owner, ANN, { collection, skipHolders: true }), "complete");
  expect(await holder.untilPending(collection, { kind: "deletions" })).not.toHaveProperty("replacement");
  expect(await pages()).toContain(WARNING);
  await holder.restart();
  await suspend(false);
  await holder.untilPending(collection, { kind: "deletions", replacement: { files: 1, keptCaptures: 2 } });
  expect(await since(EVE)).toBe(first);
});

test("the warning returns when the replacement is withdrawn too", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, pages } = await mirrored(stack);
  const { files } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  const change = await holder.untilPending(collection, { kind: "deletions", replacement: { files: 1 } });
  const preview = async ({ id }: typeof change) =>
    (await runCommandInProcess("mirror", "consent", collection, id, "--dry-run", "--data", holder.place.dataDir))
      .stdout;
  expect(await preview(change)).toContain("stores a verified replacement: 1.");
  expect(await preview(change)).not.toMatch(/\blast\b/i);
  await owner.place.ask("withdraw", { collection, hash: files[0]?.copy ?? "", erase: true });
  const both = await holder.untilPending(collection, { kind: "deletions", files: 2 });
  expect(both).not.toHaveProperty("replacement");
  expect(await preview(both)).not.toContain("replacement");
  expect(await preview(both)).toMatch(/\blast\b/i);
  expect(await pages()).toContain(WARNING);
  await expect(holder.consent(collection, change)).rejects.toThrow();
});

test("the record of two erased pages keeps the holder's report when one is lifted", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await mirrored(stack, { consent: { deletions: true } });
  const { id } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  const ticked = await erase(owner, BOB, { collection, partOf: `${collection}/${id}` });
  await untilErasure(owner, ticked, "complete");
  await owner.place.ask("withdrawn-page-restore", { collection, id });
  await holder.untilPending(collection, { kind: "opening" });
  await world.pass("1m");
  expect(await owner.place.ask("takedown-record", { collection, id })).toMatchObject({
    items: [{ state: "lifted" }, { state: "erased" }],
    holders: [{ state: "reportedly-erased" }],
  });
});

test("a changed record keeps the warning, and gets no earlier date", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, original, first, upload, since, pages } = await mirrored(stack);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "a pretext" });
  const forged = await upload(info, pageRecord(BOB, "<p>forged</p>"), eve);
  await holder.until("the file", async () => (await holder.api.hashes(collection)).includes(forged));
  await world.pass("5s");
  expect(await holder.api.cdx(BOB, collection)).toHaveLength(2);
  await owner.place.ask("withdraw", { collection, hash: original, erase: true });
  await world.pass("30s");
  expect(await holder.untilPending(collection, { kind: "deletions" })).not.toHaveProperty("replacement");
  expect(await pages()).toContain(WARNING);
  expect([await since(BOB), await since(EVE)]).toEqual([today(), first]);
});

test("files that differ are compared once, and a start searches only after a change", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, original, upload } = await mirrored(stack);
  using compare = vi.spyOn(ComparedFiles.prototype, "compare");
  using search = vi.spyOn(ComparedFiles.prototype, "similarTo");
  const restart = async (meanwhile?: () => Promise<void>) => {
    await world.pass("30s");
    search.mockClear();
    await holder.restart(meanwhile);
    await world.pass("30s");
  };
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await holder.untilShown(collection, ANN, false);
  const copy = await upload(info, eve);
  await holder.until("the file", async () => (await holder.api.hashes(collection)).includes(copy));
  await owner.place.ask("withdraw", { collection, hash: original, erase: true });
  await holder.untilPending(collection, { kind: "deletions" });
  await restart(() => rm(dataFiles(holder.place.dataDir).comparisonProgress));
  expect(search).toHaveBeenCalled();
  await restart();
  expect(search).not.toHaveBeenCalled();
  expect(compare).toHaveBeenCalledOnce();

  await owner.place.ask("withdraw-page", { collection, address: BOB, reason: "asked" });
  await restart();
  await holder.untilPending(collection, { kind: "deletions", replacement: { files: 1, addresses: [ANN, BOB] } });
  expect(compare).toHaveBeenCalledTimes(2);
});

test("a comparison that has failed is made again after a start", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await mirrored(stack);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await holder.untilShown(collection, ANN, false);
  await holder.restart();
  using compare = vi.spyOn(ComparedFiles.prototype, "compare").mockResolvedValue(undefined);
  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await world.pass("30s");
  expect(await holder.untilPending(collection, { kind: "deletions" })).not.toHaveProperty("replacement");
  await holder.restart(async () => compare.mockRestore());
  await holder.untilPending(collection, { kind: "deletions", replacement: { files: 1 } });
});

test("a trashed file that becomes a takedown is compared after a crash", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, original, upload } = await mirrored(stack);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.place.ask("withdraw", { collection, hash: original, trash: true });
  await holder.untilShown(collection, EVE, false);
  await upload(info, bob, eve);
  await holder.untilShown(collection, EVE);
  await holder.restart();
  await world.pass("30s");
  await holder.restart();
  using search = vi.spyOn(ComparedFiles.prototype, "similarTo").mockRejectedValue(new Error("not yet"));
  await owner.place.ask("withdraw", { collection, hash: original, erase: true });
  await holder.until("the takedown", async () => search.mock.calls.length > 0);
  // A crash saves no progress.
  const path = dataFiles(holder.place.dataDir).comparisonProgress;
  const saved = await readIfExists(path);
  await holder.restart(async () => {
    search.mockRestore();
    await (saved === undefined ? rm(path, { force: true }) : writeFile(path, saved));
  });
  await holder.untilPending(collection, { kind: "deletions", replacement: { files: 1 } });
});

test("a copy that arrives before the withdrawal of its page still replaces the original", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, original, upload } = await mirrored(stack);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await holder.untilShown(collection, ANN, false);
  const copy = await upload(info, eve);
  await holder.until("the file", async () => (await holder.api.hashes(collection)).includes(copy));
  await holder.until("the comparison", async () => (await holder.api.cdx(EVE, collection)).length === 1);
  await owner.place.ask("withdraw-page", { collection, address: BOB, reason: "asked" });
  await holder.untilShown(collection, BOB, false);
  await owner.place.ask("withdraw", { collection, hash: original, erase: true });
  await holder.untilPending(collection, { kind: "deletions", replacement: { files: 1, addresses: [ANN, BOB] } });
});

test("readers get the copy's captures if the original is lost during the wait", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, original } = await mirrored(stack);
  await holder.stop();
  await untilErasure(owner, await erase(owner, ANN, { collection }), "waiting", "holder");
  await owner.restart(() =>
    rm(join(owner.place.dataDir, "blobs", "sha256", original.slice(0, 2), original.slice(2, 4), original)),
  );
  await owner.until("the page", async () => (await owner.api.get(`/${collection}/2026id_/${EVE}`)).status === 200);
  expect(await owner.api.cdx(EVE, collection)).toHaveLength(1);
  expect((await owner.api.get(`/${collection}/2026id_/${ANN}`)).status).toBe(404);
});

test("the pages of a copy displace no newer page from the feed of a search", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  const meadow = (url: string) => pageRecord(url, `<p>The meadow of ${url}</p>`);
  await owner.api.upload(
    gzipEach([ann, ...Array.from({ length: 55 }, (_page, at) => meadow(`${BOB}/${at}`))]),
    collection,
  );
  await world.skip("1d");
  await owner.api.upload(gzipEach([meadow(EVE)]), collection);
  const entries = async () => {
    await world.pass("70s");
    const { text } = await owner.api.get(`/_feed?q=meadow&collection=${collection}`);
    return text.match(/<entry>.*?<\/entry>/gs) ?? [];
  };
  const before = await entries();
  expect([before.length, before[0]]).toEqual([50, expect.stringContaining(EVE)]);
  await world.skip("1d");
  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  expect(await entries()).toEqual(before);
});

test("consent in advance keeps the dates, until the copy is added anew", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, original, first, since } = await mirrored(stack, { consent: { deletions: true } });
  const { files } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await holder.until("the deletion", () =>
    holder.place.storedFile(original).then(
      () => false,
      () => true,
    ),
  );
  expect(await since(EVE)).toBe(first);

  const hash = files[0]?.copy ?? "";
  await owner.place.ask("withdraw", { collection, hash, trash: true });
  await holder.untilShown(collection, EVE, false);
  await owner.place.ask("trash-restore-file", { collection, hash });
  await holder.untilShown(collection, EVE);
  expect(await since(EVE)).toBe(today());
});
