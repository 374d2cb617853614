/**
 * An owner gets back from its mirrors what it deleted by mistake, and nothing else.
 *
 * @module-tag system
 * @module-tag gate
 */
import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import {
  collection,
  entryOf,
  mirrored,
  pageText,
  recover,
  refusal,
  remove,
  sample,
  untilReported,
  untilStored,
  withdraw,
} from "./recovery-steps.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
let custodian: MirrorArchive;

beforeAll(async () => {
  ({ owner, holder, custodian } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "custodian"));
});
afterAll(() => cleanUp.disposeAsync());

test("a deleted collection comes back when it is named, without what was withdrawn, also a second time", async () => {
  const [kept, illegal] = [sample("kept"), sample("illegal")];
  await mirrored(owner, holder, "news", kept, illegal);
  await owner.saveCollection("news", { title: "Town news", exclude: kept.urls[1] ?? "" });
  const tags = { collection: "news", url: kept.urls[0] ?? "", tags: "election" };
  expect(await (await owner.user()).send("/collection", "/tags", tags)).toBe(303);
  await owner.api.send("POST", "/api/v1/collections/news/withdrawn-pages", { address: kept.urls[2], reason: "asked" });
  await withdraw(owner, "news", illegal);
  await remove(owner, "news", kept);
  await holder.untilMirror("news", { state: "Closed", message: expect.stringContaining("collection recover news") });
  expect(await pageText(holder, "/mirror?name=news")).toContain("may be the last one");

  expect(await refusal(owner, "restore", holder.node.url)).toMatch(/nothing was restored.*collection recover news/);
  expect(await entryOf(owner, "news")).toBeUndefined();
  expect((await collection(owner, "recoverable")).stdout).toMatch(/news +the whole collection/);
  await untilReported(owner, "news", 1);
  expect(await recover(owner, "news")).toContain("stay withdrawn: 1");
  const shown = (at: MirrorArchive) => Promise.all([...kept.urls, illegal.urls[0]].map((url) => at.shows("news", url)));
  expect(await shown(owner)).toEqual([true, false, false, false]);
  expect(await entryOf(owner, "news")).toMatchObject({ access: "Public" });
  expect(await pageText(owner, "/news/")).toContain("Town news");
  expect(await pageText(owner, "/tags?collection=news")).toContain("election");
  const opening = await holder.untilPending("news", { kind: "opening" });
  expect(await holder.shows("news", kept.urls[0])).toBe(false);
  await holder.consent("news", opening);
  expect(await shown(holder)).toEqual([true, false, false, false]);
  expect(await refusal(owner, "recover", "news")).toContain("name the files");

  await owner.place.ask("collection-remove", { name: "news", trash: true });
  await holder.untilMirror("news", { state: "Closed" });
  await remove(owner, "news", kept);
  expect(await pageText(owner, "/restore")).toContain("Deleted collection news");
  expect(await (await owner.user()).send("/restore", "/restore/recover", { name: "news" })).toBe(303);
  await owner.untilShown("news", kept.urls[0]);
  expect(await owner.stores(illegal)).toBe(false);
  expect(await shown(owner)).toEqual([true, false, false, false]);
});

test("a withdrawn file comes back without the holder's help, unless that has erased it", async () => {
  const [mistaken, erased] = [sample("mistaken"), sample("erased")];
  await mirrored(owner, holder, "files", mistaken, erased);
  await withdraw(owner, "files", erased);
  await holder.consent("files", await holder.untilPending("files", { kind: "deletions" }));
  await withdraw(owner, "files", mistaken);
  await holder.untilPending("files", { kind: "deletions" });
  expect(await pageText(holder, "/mirror?name=files")).toContain("may be the last one");
  expect(await pageText(owner, "/restore")).toContain("mistaken.warc.gz");

  const recovery = await owner.api.send("POST", "/api/v1/collections/files/recovery", { files: [mistaken.sha256] });
  expect(recovery.status).toBe(202);
  await owner.untilShown("files", mistaken.urls[0]);
  await holder.consent("files", await holder.untilPending("files", { kind: "opening" }));
  expect(await holder.shows("files", mistaken.urls[0])).toBe(true);

  expect(await refusal(owner, "recover", "files", "--file", "0".repeat(64))).toContain("has ever been offered");
  expect(await refusal(owner, "recover", "files", "--file", erased.sha256)).toContain("no holder has sent");
  await holder.untilPending("files", { kind: "opening" });
  await owner.place.command("collection", "end-restore", "files");
  await holder.untilMirror("files", { pending: [] });
  expect((await collection(owner, "recoverable")).stdout).toContain(erased.sha256);
});

test("a private collection comes back private, after a change of keys and across a restart", async () => {
  const file = sample("secret");
  await owner.place.ask("collection-add", { name: "secret", access: "Private" });
  await owner.saveCollection("secret", { access: "Private", exclude: file.urls[1] ?? "", custodian: custodian.id });
  await owner.upload("secret", file);
  await custodian.addMirror("secret", owner);
  await untilStored(custodian, file);
  const before = await entryOf(owner, "secret");
  await remove(owner, "secret", file);
  await custodian.untilPending("secret", { kind: "deletions" });
  await owner.restart(() => owner.place.command("identity", "rotate"));

  await owner.until("the recovery to begin", () => owner.place.ask("collection-recover", { name: "secret" }));
  await owner.restart();
  expect(await entryOf(owner, "secret")).toEqual(before);
  await owner.untilShown("secret", file.urls[0]);
  expect(await owner.shows("secret", file.urls[1])).toBe(false);
  await custodian.untilMirror("secret", { state: "Following", pending: [] });
});

test("a recovery says what it cannot bring back, and a holder that had erased its copy gets it again", async () => {
  const [first, late] = [sample("first"), sample("late")];
  await mirrored(owner, holder, "parts", first);
  await owner.saveCollection("parts", { custodian: custodian.id });
  await custodian.addMirror("parts", owner, { consent: { deletions: true } });
  await untilStored(custodian, first);
  await holder.stop();
  await owner.upload("parts", late);
  await remove(owner, "parts", first, late);
  await untilStored(custodian, first, false);
  await untilReported(owner, "parts", 0);
  expect(await refusal(owner, "recover", "parts")).toContain("report none of its files");

  await holder.start();
  await holder.untilMirror("parts", { state: "Closed" });
  await owner.configure({
    collections: [
      { name: "default", access: "Public" },
      { name: "parts", access: "Public" },
    ],
  });
  await owner.restart();
  expect(await refusal(owner, "recover", "parts")).toContain("has its name now");
  await owner.configure({ collections: [{ name: "default", access: "Public" }] });
  await owner.restart();

  await untilReported(owner, "parts", 1);
  expect(await refusal(owner, "recover", "parts")).toContain(`not back, such as ${late.sha256}`);
  expect(await owner.shows("parts", first.urls[0])).toBe(true);
  await custodian.consent("parts", await custodian.untilPending("parts", { kind: "opening" }));
  await custodian.untilShown("parts", first.urls[0]);
});

test("a rebuilt archive keeps its deletions, also where a new collection has the name", async () => {
  await using stack = new AsyncDisposableStack();
  const { lost, keeper } = await MirrorArchive.startAll(stack, "lost", "keeper");
  const [gone, reused] = [sample("gone"), sample("reused")];
  const rollBack = await lost.snapshot();
  await mirrored(lost, keeper, "gone", gone);
  await mirrored(lost, keeper, "reused", reused);
  for (const name of ["gone", "reused"]) {
    await remove(lost, name);
    await keeper.untilMirror(name, { state: "Closed" });
  }
  await keeper.stop();
  await rollBack();
  await lost.place.ask("collection-add", { name: "reused", access: "Public" });
  await keeper.start();
  await lost.until("the deletions to be known", async () => {
    const [status] = await lost.place.ask("collection-restores", {});
    return status?.isClosed === true && status.totalFiles === 1;
  });
  expect(await refusal(lost, "restore", keeper.node.url)).toContain("collection recover gone");
  expect([await entryOf(lost, "gone"), await lost.stores(gone), await lost.stores(reused)]).toEqual([
    undefined,
    false,
    false,
  ]);

  await untilReported(lost, "gone", 1);
  await recover(lost, "gone");
  expect(await entryOf(lost, "gone"), "its last rules are unknown").toMatchObject({ access: "Private" });
  expect(await lost.shows("gone", gone.urls[0])).toBe(true);
  await lost.place.command("collection", "reopen", "reused");
  await keeper.untilPending("reused", { kind: "deletions", files: 1 });
  await recover(lost, "reused", "--file", reused.sha256);
  expect(await lost.shows("reused", reused.urls[0])).toBe(true);
});

test("a lost deletion or move to the trash makes no holder erase by itself", async () => {
  await using stack = new AsyncDisposableStack();
  const { lost, eager, keeper } = await MirrorArchive.startAll(stack, "lost", "eager", "keeper");
  const files = { binned: sample("binned"), erased: sample("erased") };
  for (const name of Object.keys(files)) await lost.place.ask("collection-add", { name, access: "Public" });
  const rollBack = await lost.snapshot();
  await lost.saveCollection("erased", { custodian: keeper.id });
  await keeper.addMirror("erased", lost);
  for (const [name, file] of Object.entries(files)) {
    await lost.upload(name, file);
    await eager.addMirror(name, lost, { consent: { deletions: true } });
    await untilStored(eager, file);
    await lost.place.ask("collection-remove", { name, trash: name === "binned", erase: name !== "binned" });
    await eager.untilMirror(name, { state: "Closed" });
  }
  await keeper.untilMirror("erased", { state: "Closed" });
  await rollBack();

  await untilStored(lost, files.binned);
  expect(await lost.shows("binned", files.binned.urls[0])).toBe(false);
  await lost.until("the deletion to wait for a decision", async () =>
    (await lost.place.ask("collection-restores", {})).some(({ problem }) => problem?.includes("it was deleted in")),
  );
  await lost.place.ask("collection-recover", { name: "erased", files: [files.erased.sha256] });
  await untilStored(lost, files.erased);
  expect([await eager.stores(files.binned), await eager.stores(files.erased)]).toEqual([true, true]);
  await lost.place.command("collection", "reopen", "erased");
  expect(await lost.place.ask("collection-restores", {})).not.toContainEqual(
    expect.objectContaining({ isClosed: true }),
  );
});

test("a collection whose deletion was lost is private, with the last exclusions and no embargo", async () => {
  await using stack = new AsyncDisposableStack();
  const { lost, keeper } = await MirrorArchive.startAll(stack, "lost", "keeper");
  await mirrored(lost, keeper, "gone", sample("gone"));
  await lost.saveCollection("gone", { custodian: keeper.id });
  const rollBack = await lost.snapshot();
  await lost.saveCollection("gone", { exclude: "https://example.com/later" });
  await lost.place.ask("collection-remove", { name: "gone", erase: true });
  await keeper.untilMirror("gone", { state: "Closed" });
  await rollBack();

  await lost.until("the last exclusion", async () => (await entryOf(lost, "gone"))?.exclude.length === 1);
  expect(await entryOf(lost, "gone")).toMatchObject({ access: "Private", embargoSeconds: 0 });
});

test("an owner that has lost a recovery does not sign the deletion again with a new key", async () => {
  await using stack = new AsyncDisposableStack();
  const { lost, keeper } = await MirrorArchive.startAll(stack, "lost", "keeper");
  const file = sample("again");
  await mirrored(lost, keeper, "news", file);
  await remove(lost, "news", file);
  await keeper.untilMirror("news", { state: "Closed" });
  const rollBack = await lost.snapshot();
  await lost.until("the recovery to begin", () => lost.place.ask("collection-recover", { name: "news" }));
  await keeper.consent("news", await keeper.untilPending("news", { kind: "opening" }));
  await keeper.untilShown("news", file.urls[0]);
  await rollBack();
  const journal = () => readFile(dataFiles(lost.place.dataDir).journal, "utf8");
  await lost.until("the later record to be noticed", async () => (await journal()).includes('"isSettled":false'));
  const signed = async () => (await journal()).split('"kind":"collection-record",').length;
  const before = await signed();
  await lost.restart(() => lost.place.command("identity", "rotate"));
  await keeper.restart();
  await keeper.untilMirror("news", { state: "Refused", pending: [] });
  expect([before > 1, await signed(), await keeper.stores(file)]).toEqual([true, before, true]);
  await lost.until("the second recovery", () => lost.place.ask("collection-recover", { name: "news" }));
  await lost.untilShown("news", file.urls[0]);
});

test("a holder that missed a deletion closes, although the new key cannot repeat that deletion", async () => {
  await using stack = new AsyncDisposableStack();
  const { lost, keeper, absent } = await MirrorArchive.startAll(stack, "lost", "keeper", "absent");
  const file = sample("missed");
  await mirrored(lost, keeper, "news", file);
  await absent.addMirror("news", lost);
  await absent.untilShown("news", file.urls[0]);
  await absent.stop();
  await remove(lost, "news", file);
  await keeper.untilMirror("news", { state: "Closed" });
  const rollBack = await lost.snapshot();
  await lost.until("the recovery to begin", () => lost.place.ask("collection-recover", { name: "news" }));
  await keeper.untilPending("news", { kind: "opening" });
  await rollBack();
  const journal = () => readFile(dataFiles(lost.place.dataDir).journal, "utf8");
  await lost.until("the later record to be noticed", async () => (await journal()).includes('"isSettled":false'));
  await lost.restart(() => lost.place.command("identity", "rotate"));
  await absent.start();
  await absent.untilShown("news", file.urls[0], false);
  await absent.untilMirror("news", { state: "Refused", pending: [] });

  await lost.until("the second recovery", () => lost.place.ask("collection-recover", { name: "news" }));
  await lost.untilShown("news", file.urls[0]);
  expect(await lost.place.ask("collection-restores", {})).toMatchObject([{ collection: "news", isClosed: true }]);
  await lost.place.command("collection", "restore", keeper.place.node.url);
  await lost.saveCollection("news", { access: "Public" });
  await absent.consent("news", await absent.untilPending("news", { kind: "opening" }));
  await absent.untilShown("news", file.urls[0]);
});

test("a recovery outlasts a restore, and giving it up withdraws only what was withdrawn", async () => {
  const [kept, missed, late] = [sample("there"), sample("missed"), sample("unsent")];
  await mirrored(owner, holder, "halves", kept);
  await holder.stop();
  await owner.upload("halves", missed, late);
  await remove(owner, "halves", kept, missed, late);
  await holder.start();
  await untilReported(owner, "halves", 1);
  await owner.place.ask("collection-recover", { name: "halves" });
  await untilStored(owner, kept);
  await owner.place.ask("collection-recover", { name: "halves", files: [missed.sha256] });
  await collection(owner, "restore", holder.node.url);
  const problem = await owner.until("a problem", async () =>
    (await owner.place.ask("status", {})).problems.find(({ message }) => message.includes("do not come back")),
  );
  expect(problem.message, "a condition shows it, so it must not change").not.toMatch(/\d/);
  await owner.place.command("collection", "end-restore", "halves");
  const { withdrawnFiles } = await owner.place.ask("collection-recover", { name: "halves", files: [late.sha256] });
  expect(withdrawnFiles).toBe(0);

  await withdraw(owner, "halves", late);
  await owner.until("the recovery to count as given up", async () =>
    (await owner.place.ask("collection-recoverable", {})).some((one) => one.collection === "halves" && one.isGivenUp),
  );
});
