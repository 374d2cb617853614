/**
 * The erasure of a page waits for the copies, survives faults, and says what is left.
 *
 * @module-tag system
 * @module-tag gate
 */
import { globSync } from "node:fs";
import { mkdir, readdir, rm, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ErasureStatus } from "../../../node/src/model/takedowns/page-erasure.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { gzipEach, httpResponse, pageRecord, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { erase, untilErasure } from "./erasure-steps.ts";

const [ANN, BOB, EVE] = ["https://example.org/ann", "https://example.org/bob", "https://example.org/eve"];
const collection = "default";
const NEVER = "0 0 1 7 *";

function fileOf(...urls: readonly string[]): SampleFile {
  const bytes = gzipEach(urls.map((url) => pageRecord(url)));
  return { bytes, sha256: sha256Of(bytes), urls, word: "people" };
}
const [original, withoutAnn, onlyEve] = [fileOf(ANN, BOB, EVE), fileOf(BOB, EVE), fileOf(EVE)];

const run = ({ place }: MirrorArchive, ...args: readonly string[]) =>
  runCommandInProcess(...args, "--data", place.dataDir);
const problemsOf = async ({ place }: MirrorArchive) => JSON.stringify(await place.ask("status", {}));

async function put(folder: string, { bytes }: SampleFile): Promise<void> {
  const [path, earlier] = [join(folder, "people.warc.gz"), new Date(Date.now() - 3_600_000)];
  await writeFile(path, bytes);
  await utimes(path, earlier, earlier);
}

async function decide({ place }: MirrorArchive, kind: string): Promise<void> {
  const [choice] = (await place.ask("decision-list", {})).decisions.find((one) => one.kind === kind)?.choices ?? [];
  await place.command("call", choice?.operation ?? "", JSON.stringify(choice?.input));
}

test("a file is replaced, keeps its name and tags, and later files follow until the withdrawal is lifted", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.upload(collection, original);
  await owner.place.ask("tag-save", { collection, file: original.sha256, tags: ["gift"] });
  expect((await run(owner, "erase-page", ANN, "--reason", "order", "--dry-run")).stdout).toContain(
    "without the page: 1.",
  );
  expect(await owner.shows(collection, ANN)).toBe(true);
  const { id } = JSON.parse((await run(owner, "erase-page", ANN, "--reason", "order", "--json")).stdout) as {
    id: string;
  };
  expect(await owner.shows(collection, ANN)).toBe(false);
  await untilErasure(owner, { collection, id }, "complete");
  expect((await run(owner, "erasure", "show", collection, id)).stdout).toContain(withoutAnn.sha256);
  expect((await owner.api.get("/api/v1/collections/default/erasures")).json).toMatchObject({ erasures: [{ id }] });
  const { files } = await owner.place.ask("file-list", { collection });
  expect(files).toMatchObject([{ hash: withoutAnn.sha256, filename: "people.warc.gz" }]);
  expect(await owner.place.ask("tag-show", { collection, file: withoutAnn.sha256 })).toEqual({ tags: ["gift"] });
  expect(await owner.stores(original)).toBe(false);

  await owner.upload(collection, original, fileOf(ANN), fileOf(`${ANN}?fbclid=1`));
  await world.pass("20s");
  expect(await owner.api.hashes()).toEqual([withoutAnn.sha256]);

  await owner.place.ask("withdrawn-page-restore", { collection, id });
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "only hidden" });
  await owner.restart();
  await owner.upload(collection, fileOf(ANN));
  await world.pass("20s");
  await untilErasure(owner, { collection, id }, "ended");
  expect(await owner.stores(fileOf(ANN))).toBe(true);
});

test("two erasures from one file wait for an absent holder through a crash, until a person skips that", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, third } = await MirrorArchive.startAll(stack, killable("owner"), "holder", "third");
  await owner.upload(collection, original);
  await holder.addMirror("kept", owner, { collection });
  await holder.untilShown("kept", BOB);
  await world.pass("15s");
  await expect(erase(holder, ANN, { collection: "kept" })).rejects.toThrow("mirror");
  await holder.stop();

  const mistaken = await erase(owner, ANN);
  await untilErasure(owner, mistaken, "waiting", "holder");
  await owner.place.ask("withdrawn-page-restore", { collection, id: mistaken.id });
  await world.pass("10s");
  expect(await owner.api.hashes()).toEqual([original.sha256]);

  const first = await erase(owner, ANN);
  await untilErasure(owner, first, "waiting", "holder");
  const { id } = await erase(owner, EVE);
  await world.pass("30s");
  await owner.place.ask("withdrawn-page-restore", { collection, id });
  await world.pass("10s");
  expect(await owner.api.hashes()).toEqual([withoutAnn.sha256, original.sha256]);
  await owner.place.ask("trash-erase-file", { collection, hash: fileOf(BOB).sha256 });
  const second = await erase(owner, BOB);
  await owner.kill();
  await owner.start();
  await world.pass("30s");
  await untilErasure(owner, second, "waiting", "holder");
  await world.skip("2h");
  await world.pass("70s");
  expect(await problemsOf(owner)).toContain("erasure-stalled");
  expect(await owner.stores(original)).toBe(true);
  await decide(owner, "erasure-holders");
  for (const one of [first, second]) await untilErasure(owner, one, "complete");
  expect(await owner.api.hashes()).toEqual([onlyEve.sha256]);

  await holder.start();
  const deletion = await holder.untilPending("kept", { kind: "deletions" });
  await holder.until("the copy", () => holder.stores(onlyEve));
  expect(await holder.stores(original)).toBe(true);
  await holder.consent("kept", deletion);
  await holder.until("the erasure", async () => !(await holder.stores(original)));
  expect(await holder.api.cdx(EVE, "kept")).toHaveLength(1);

  // The takedown of the original does not hide the captures that only holders have now.
  await third.addMirror("kept", owner, { collection });
  await third.until("the copy", () => third.stores(onlyEve));
  await owner.place.ask("free", { collection, hash: onlyEve.sha256 });
  expect((await owner.api.get(`/memento/2030id_/${EVE}`)).status).toBe(200);
  await expect(erase(owner, EVE)).rejects.toThrow("was freed");
});

test("the preview names a holder that may not get the copy, and the erasure does not wait for it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.upload(collection, original);
  await holder.addMirror("kept", owner, { collection });
  await holder.untilShown("kept", BOB);
  const preview = async () => {
    await world.pass("15s");
    return (await run(owner, "erase-page", ANN, "--reason", "order", "--dry-run")).stdout;
  };
  expect(await preview()).toContain("erases it once its administrators consent");
  await owner.place.ask("withdraw-page", { collection, address: BOB, reason: "asked" });
  expect(await preview()).toContain("loses its copy");
  await untilErasure(owner, await erase(owner, ANN), "complete");
});

test.for(["new", "running"])("the restore of an older backup into a %s archive offers the copy", async (into) => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const backup = { destination: stack.use(await simulatedBucket()).secrets.all, schedule: NEVER };
  await owner.restart(() => owner.configure({ backup }));
  await owner.upload(collection, original, fileOf("https://example.org/other"));
  await owner.place.ask("tag-save", { collection, file: original.sha256, tags: ["gift"] });
  await owner.place.command("backup");
  const first = (await owner.place.ask("backup-list", {}))[0]?.backup ?? "";
  await untilErasure(owner, await erase(owner, ANN), "complete");
  const erasure = await untilErasure(owner, await erase(owner, BOB), "complete");
  await world.pass("10s");
  await owner.restart(async () => {
    await rm(owner.place.dataDir, { recursive: true });
    if (into === "new") await owner.configure({ restoreFrom: backup.destination, restoreBackup: first });
  });
  if (into === "running") await run(owner, "restore", "--backup", first);
  else await untilErasure(owner, erasure, "incomplete", "copy-missing");
  await world.pass("10s");
  expect(await owner.stores(original)).toBe(false);
  expect(await problemsOf(owner)).toContain("erasure-copy-missing");
  await decide(owner, "erasure-copy");
  await world.pass("30s");
  expect(await problemsOf(owner)).not.toContain("erasure-");
  expect(await owner.api.cdx(EVE)).toHaveLength(1);
  expect(await owner.place.ask("tag-show", { collection, file: onlyEve.sha256 })).toEqual({ tags: ["gift"] });

  // The oldest backup has these captures only in the first original.
  await owner.place.ask("withdraw", { collection, hash: onlyEve.sha256, reason: "another order", erase: true });
  for (const id of into === "new" ? [erasure.id, onlyEve.sha256] : [onlyEve.sha256])
    expect((await owner.place.ask("takedown-record", { collection, id })).backups.names).toContain(first);
});

test("an ended erasure stays ended after a restore, and a copy that it trashed is missed once a later one needs it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const backup = { destination: stack.use(await simulatedBucket()).secrets.all, schedule: NEVER };
  const newestBackup = async () => (await owner.place.ask("backup-list", {}))[0]?.backup ?? "";
  const restore = async (restoreBackup: string) => {
    await world.pass("20s");
    await owner.restart(async () => {
      await rm(owner.place.dataDir, { recursive: true });
      await owner.configure({ restoreFrom: backup.destination, restoreBackup });
    });
    await world.pass("20s");
    await owner.place.ask("collection-reopen", { name: collection });
    await world.pass("20s");
  };
  await owner.restart(() => owner.configure({ backup }));
  await owner.upload(collection, original);
  await holder.addMirror("kept", owner, { collection });
  await holder.untilShown("kept", BOB);
  await world.pass("15s");
  await holder.stop();

  const erasure = await untilErasure(owner, await erase(owner, ANN), "waiting", "holder");
  await owner.place.ask("withdrawn-page-restore", { collection, id: erasure.id });
  await restore(await newestBackup());
  await untilErasure(owner, erasure, "ended");
  expect(await owner.api.hashes()).toEqual([original.sha256]);

  await owner.place.command("backup");
  const withCopyInTrash = await newestBackup();
  await untilErasure(owner, await erase(owner, ANN, { skipHolders: true }), "complete");
  await restore(withCopyInTrash);
  expect(await problemsOf(owner)).toContain("erasure-copy-missing");
  await decide(owner, "erasure-copy");
  await untilErasure(owner, erasure, "complete");
  expect(await owner.api.hashes()).toEqual([withoutAnn.sha256]);
});

test("skipping the holders skips neither a failing backup nor a stopped replica", async () => {
  await using folder = await tempDir("backups");
  const backup = { destination: { folder: join(folder.path, "share") }, schedule: NEVER, copies: 3 };
  await using members = await archiveMembers(2, { backup }, { isInProcess: true });
  const [place, replica] = members.places as [SyncNode, SyncNode];
  await using api = new NodeArchive(await place.start());
  await api.upload(original.bytes);
  const erasure = await erase({ place }, ANN, { skipHolders: true });
  await world.pass("20s");
  await untilErasure({ place }, erasure, "waiting", "backup");
  await mkdir(backup.destination.folder);
  await writeFile(join(backup.destination.folder, "archive-folder.txt"), "");
  await place.command("backup");
  await untilErasure({ place }, erasure, "waiting", "replica");
  expect(await api.hashes()).toContain(original.sha256);
  await replica.start();
  await untilErasure({ place }, erasure, "complete");
  expect(await replica.storedFile(withoutAnn.sha256)).toEqual(withoutAnn.bytes);
});

test("after a failover, the page also leaves the file that the former primary brings", async () => {
  await using archive = await operatedArchive(2);
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [before, atReplica] = await Promise.all([zero.start(), one.start()]);
  await before.upload(original.bytes);
  await waitUntil("the replica", () => atReplica.state(original.sha256), { deadlineMs: 60_000 });
  await one.place.kill();
  const erasure = await erase(zero, ANN);
  await untilErasure(zero, erasure, "waiting", "replica");
  await before.upload(fileOf(ANN).bytes);
  await zero.place.kill();

  const api = await one.start();
  await archive.publish({ primary: { term: 1, state: "Starting", name: one.name, url: one.url } });
  await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await zero.start();
  expect((await untilErasure(one, erasure, "complete")).files).toHaveLength(2);
  expect(await api.hashes()).toEqual([withoutAnn.sha256]);
});

test("it is incomplete while the trash, another collection or a crawl has the page", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const links = Array.from({ length: 200 }, (_, at) => `<a href="/${at}">more</a>`).join("");
  const site = stack.use(await startWebsite((path) => (path === "/" ? links : `<p>${path}</p>`)));
  const page = `${site.url}/`;
  const trashed = fileOf(page, BOB);
  await owner.declare({ name: "other" });
  await owner.upload("other", fileOf(page, EVE));
  await owner.upload(collection, trashed, original);
  for (const { sha256: hash } of [trashed, original])
    await owner.place.ask("withdraw", { collection, hash, trash: true });
  // Without an end date, the crawl would skip the page.
  const erasure = await erase(owner, page, { to: "2099" });
  await untilErasure(owner, erasure, "incomplete", "other-collection", "trash");
  const id = await owner.place.ask("crawl-start", { seed: page, collection, scope: "Host", delayMs: 2_000 });
  await owner.until("the crawl", async () => site.asked.includes("/1"));
  await erase(owner, page, { collection: "other" });
  await owner.place.ask("trash-restore-file", { collection, hash: trashed.sha256 });
  await untilErasure(owner, erasure, "incomplete", "crawl");
  await owner.place.ask("crawl-stop", { id });
  expect((await untilErasure(owner, erasure, "complete")).files).toHaveLength(2);
  expect(await owner.api.cdx(`${site.url}/0`)).toHaveLength(1);
});

test("lost revisits need a confirmation, also of a withdrawn page, and a damaged file is refused", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const fields = { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` };
  const reference = { ...fields, "WARC-Refers-To-Target-URI": ANN, "WARC-Refers-To-Date": "2026-01-02T03:04:05Z" };
  const revisit = warcRecord({ type: "revisit", uri: BOB, block: "", fields: reference });
  await owner.api.upload(gzipEach([warcRecord({ uri: ANN, block: httpResponse(), fields }), revisit]));
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await expect(erase(owner, ANN)).rejects.toThrow("--lose-revisits");
  await untilErasure(owner, await erase(owner, ANN, { loseRevisits: true }), "complete");

  await owner.api.upload(fileOf(EVE, BOB).bytes.subarray(0, -40));
  const refused = await owner.api.send("POST", "/api/v1/collections/default/erasures", {
    address: EVE,
    reason: "order",
  });
  expect([refused.status, refused.text]).toEqual([409, expect.stringContaining("is damaged")]);
  expect(await owner.shows(collection, EVE)).toBe(true);
});

test("damage that only the hash of the file shows does not pass into a copy", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const intact = Buffer.concat([
    pageRecord(ANN),
    warcRecord({ uri: BOB, block: httpResponse({ body: "intact" }), digest: false }),
  ]);
  const hash = sha256Of(intact);
  await owner.api.upload(intact);
  await world.pass("10s");
  const [path = ""] = globSync(`${owner.place.dataDir}/**/${hash}*`);
  await writeFile(path, intact.toString("latin1").replace("intact", "rotten"), "latin1");
  const { id } = await erase(owner, ANN);
  await world.pass("1m");
  expect(await owner.place.ask("erasure-show", { collection, id })).toMatchObject({
    obstacles: [{ kind: "damaged", hash }],
  });
  expect(await owner.api.hashes()).toEqual([hash]);
});

test("a file in place and a growing one are refused until that ends, and a shorter version is named", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const [placed, growing] = [stack.use(await tempDir("placed")).path, stack.use(await tempDir("growing")).path];
  await owner.restart(() => owner.configure({ allowInBrowser: { folders: [placed, growing] } }));
  await owner.declare({ name: "other" });
  const inPlace = fileOf(`${ANN}/placed`, EVE);
  await put(placed, inPlace);
  await owner.place.ask("source-add", { name: "placed", collection: "other", inPlace: true, from: { folder: placed } });
  await owner.untilShown("other", EVE);
  await expect(erase(owner, inPlace.urls[0], { collection: "other" })).rejects.toThrow("stays in place");
  await owner.api.upload(inPlace.bytes, "other");
  await untilErasure(owner, await erase(owner, inPlace.urls[0], { collection: "other" }), "complete");

  await owner.upload(collection, fileOf(ANN));
  await put(growing, fileOf(ANN, BOB));
  await owner.place.ask("source-add", { name: "growing", collection, from: { folder: growing } });
  await owner.untilShown(collection, BOB);
  await put(growing, original);
  await owner.place.ask("source-check", { name: "growing" });
  await owner.untilShown(collection, EVE);
  await world.pass("2s");
  await expect(erase(owner, ANN)).rejects.toThrow("still growing");
  await world.skip("25h");
  const erasure = await untilErasure(owner, await erase(owner, ANN), "incomplete", "trash");
  await owner.place.ask("trash-erase-file", { collection, hash: fileOf(ANN).sha256 });
  await untilErasure(owner, erasure, "complete");
  await owner.place.ask("source-check", { name: "growing" });
  await world.pass("10s");
  expect(await owner.api.hashes()).toEqual([withoutAnn.sha256]);
});

test("the copy stays if the page is all that the last version of a file has added", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const folder = stack.use(await tempDir("growing")).path;
  await owner.restart(() => owner.configure({ allowInBrowser: { folders: [folder] } }));
  await put(folder, fileOf(ANN, BOB));
  await owner.place.ask("source-add", { name: "growing", collection, from: { folder } });
  await owner.untilShown(collection, BOB);
  await put(folder, original);
  await owner.place.ask("source-check", { name: "growing" });
  await owner.untilShown(collection, EVE);
  await world.pass("2s");
  await world.skip("25h");
  await untilErasure(owner, await erase(owner, EVE), "complete");
  await owner.place.ask("source-check", { name: "growing" });
  await world.pass("10s");
  expect(await owner.api.cdx(BOB)).toHaveLength(1);
  await untilErasure(owner, await erase(owner, BOB), "complete");
  expect(await owner.shows(collection, ANN)).toBe(true);
});

test("the erasure of a folder leaves the pages whose names only begin like it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const [anna, report] = [`${ANN}a`, fileOf(`${ANN}ual-report`)];
  await owner.upload(collection, report, fileOf(`${ANN}/`, `${ANN}/?page=2`, `${ANN}/cv`, anna));
  await untilErasure(owner, await erase(owner, `${ANN}/*`), "complete");
  expect(await owner.api.hashes()).toEqual([fileOf(anna).sha256, report.sha256]);
});

test("it is not complete while an object store that cannot be used has the original", async () => {
  await using share = await tempDir("files");
  const marker = join(share.path, "archive-folder.txt");
  await writeFile(marker, "");
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.restart(() => owner.configure({ objectStore: { folder: share.path, freePercent: 1 } }));
  const objects = async () => (await readdir(share.path, { recursive: true })).join();
  await owner.upload(collection, original);
  await world.pass("20s");
  await rm(marker);
  const erasure = await untilErasure(owner, await erase(owner, ANN), "waiting", "object-store");
  await world.pass("30s");
  expect(await objects()).toContain(original.sha256);
  const ofFile = async () => (await owner.place.ask("takedown-record", { collection, id: original.sha256 })).items;
  expect(await ofFile()).toMatchObject([{ state: "hidden" }]);
  await writeFile(marker, "");
  await untilErasure(owner, erasure, "complete");
  expect(await objects()).not.toContain(original.sha256);
  expect(await ofFile()).toMatchObject([{ state: "erased" }]);
  await owner.until("the copy", async () => (await objects()).includes(withoutAnn.sha256));
});

test("a page is erased from a file that has no other capture", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.api.upload(gzipEach([warcinfo(), pageRecord(ANN)]));
  expect((await untilErasure(owner, await erase(owner, ANN), "complete")).files).toHaveLength(1);
});

test("the takedown of the original tells readers nothing of a silent page, nor of the pages that stay", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", original);
  await holder.addMirror("town", owner);
  await holder.untilShown("town", BOB);
  const statusAt = async ({ node }: MirrorArchive, url: string) =>
    (await fetch(`${node.webUrl}/town/2030/${url}`, { headers: { accept: "text/html" } })).status;
  await owner.place.ask("withdraw-page", { collection: "town", address: ANN, reason: "asked", tellReaders: false });
  const { stdout } = await run(owner, "erase-page", ANN, "--collection", "town", "--reason", "order", "--json");
  await untilErasure(owner, JSON.parse(stdout) as ErasureStatus, "complete");
  await holder.untilPending("town", { kind: "deletions" });
  expect([await statusAt(owner, ANN), await statusAt(holder, ANN)]).toEqual([404, 404]);

  await owner.saveCollection("town", { embargo: "36500" });
  expect(await statusAt(owner, BOB)).toBe(404);
});

test("revisits, texts and index-only mirrors find the other pages in the copy", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, index } = await MirrorArchive.startAll(stack, "owner", "index");
  const fields = { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` };
  const reference = { ...fields, "WARC-Refers-To-Target-URI": BOB, "WARC-Refers-To-Date": "2026-01-02T03:04:05Z" };
  const note = (uri: string, block: string) => warcRecord({ type: "resource", uri, block, contentType: "text/plain" });
  const files = [
    [pageRecord(ANN, "<p>zqxjkvw"), warcRecord({ uri: BOB, block: httpResponse({ body: "<p>ferns" }), fields })],
    [note(`urn:text:${ANN}`, "zqxjkvw rendered"), note(`urn:text:${BOB}`, "ferns and mosses")],
    [note(`screenshot:${ANN}`, "zqxjkvw"), warcRecord({ type: "revisit", uri: EVE, block: "", fields: reference })],
  ];
  for (const records of files) await owner.api.upload(gzipEach(records));
  await index.addMirror("kept", owner, { collection, indexOnly: true });
  const found = async () => {
    await world.pass("1m");
    const searches = ["ferns", "mosses"].flatMap((word) => [owner.api.search(word), index.api.search(word, "kept")]);
    return [await Promise.all(searches), (await owner.api.get(`/default/2030id_/${EVE}`)).text];
  };
  const before = await found();
  expect(JSON.stringify(before)).toContain(EVE);
  await untilErasure(owner, await erase(owner, ANN), "complete");
  expect(await found()).toEqual(before);
  expect(filesWithWord([owner.place.dataDir, index.place.dataDir], "zqxjkvw")).toEqual([]);
});
