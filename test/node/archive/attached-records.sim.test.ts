/**
 * The records that a crawler has stored for a page under other addresses are hidden and erased with it.
 *
 * @module-tag system
 */

import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { PEER_ARCHIVES } from "../../../node/src/contract/collections/replay-path.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { attachedRecords, SCREENSHOT, snapshotOf, videoOf } from "../../testkit/samples/attached-records.ts";
import { gzipEach, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "./erasure-steps.ts";

const [ANN, BOB] = ["https://example.org/ann", "https://example.org/bob"];
const [collection, SECRET] = ["town", "zqxjkvw"];
/** Both screenshots have the same address and the same time. */
const attached = gzipEach([...attachedRecords(ANN, SECRET), ...attachedRecords(BOB, "ferns")]);

const read = async ({ node }: MirrorArchive, path: string) => fetch(`${node.webUrl}${path}`);
async function seenAt(archive: MirrorArchive, view = collection) {
  const listed = async (url: string) => {
    const text = await (await read(archive, `/${view}/cdx?output=json&url=${encodeURIComponent(url)}`)).text();
    return text.match(/"digest"/g)?.length ?? 0;
  };
  return {
    listed: await Promise.all([SCREENSHOT, videoOf(ANN), snapshotOf(ANN), videoOf(BOB)].map(listed)),
    screenshot: await (await read(archive, `/${view}/2030id_/${SCREENSHOT}`)).text(),
  };
}
const ONLY_BOB = { listed: [1, 0, 0, 1], screenshot: expect.stringMatching(/ferns$/) as unknown };
const download = async (archive: MirrorArchive) =>
  (await read(archive, `/api/v1/collections/town/warcs/${sha256Of(attached)}/content`)).status;

async function fill(owner: MirrorArchive): Promise<void> {
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(gzipEach([pageRecord(ANN), pageRecord(BOB)]), collection);
  await owner.api.upload(attached, collection);
}

test("single records are hidden at the owner and the holder, come back, and are erased", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await fill(owner);
  await holder.addMirror(collection, owner);
  await holder.until("the records", async () => (await seenAt(holder)).listed[0] === 2);
  const before = await seenAt(owner);
  expect(before.listed).toEqual([2, 1, 1, 1]);

  const page = await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.untilHolder(collection, holder, { state: "confirmed" });
  for (const archive of [owner, holder]) {
    expect(await seenAt(archive)).toEqual(ONLY_BOB);
    expect(await download(archive)).toBe(401);
  }
  const record = await owner.place.ask("takedown-record", { collection, id: page?.id ?? "" });
  expect(record.holders).toMatchObject([{ state: "hidden" }]);
  const exported = await owner.api.get("/api/v1/collections/town/export?rows=captures");
  expect(exported.text).toContain(videoOf(BOB));
  expect(exported.text).not.toContain(ANN);
  expect(exported.text.split("\n").filter((line) => line.includes(SCREENSHOT))).toHaveLength(1);

  await owner.place.ask("withdrawn-page-restore", { collection, id: page?.id ?? "" });
  expect([await seenAt(owner), await download(owner)]).toEqual([before, 200]);

  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await holder.consent(collection, await holder.untilPending(collection, { kind: "deletions" }));
  await world.pass("2m");
  expect([await seenAt(owner), await seenAt(holder)]).toEqual([ONLY_BOB, ONLY_BOB]);
  expect((await holder.mirror(collection)).pending).toEqual([]);
  expect(filesWithWord([owner.place.dataDir, holder.place.dataDir], SECRET)).toEqual([]);
});

test("a holder is asked about one page when its withdrawal ends, and then shows all its records", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  const variant = `${ANN}?fbclid=1`;
  await owner.api.upload(gzipEach([pageRecord(ANN), pageRecord(variant), ...attachedRecords(ANN, SECRET)]), collection);
  await holder.addMirror(collection, owner);
  await holder.untilShown(collection, ANN);
  const page = await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await holder.untilShown(collection, ANN, false);
  await owner.place.ask("withdrawn-page-restore", { collection, id: page?.id ?? "" });
  const opening = await holder.untilPending(collection, { kind: "opening" });
  expect(opening).toMatchObject({ pages: 1, examples: [ANN] });
  await holder.consent(collection, opening);
  await holder.untilShown(collection, variant);
  expect((await seenAt(holder)).listed).toEqual([1, 1, 1, 0]);
});

test("a peer's copy does not bring a hidden record back", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, peer } = await MirrorArchive.startAll(stack, "owner", "peer");
  await fill(owner);
  await fill(peer);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.until("the peer's records", async () => (await seenAt(owner, PEER_ARCHIVES)).listed[3] === 1);
  expect(await seenAt(owner, PEER_ARCHIVES)).toEqual(ONLY_BOB);
});

test("a custodian gets a file with hidden records, and a file that an earlier program indexed is read again", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await fill(owner);
  await owner.saveCollection(collection, { custodian: holder.id, exclude: ANN });
  await holder.addMirror(collection, owner);
  await holder.until("the records", async () => (await seenAt(holder)).listed[3] === 1);
  await holder.restart(async () => {
    using catalog = new DatabaseSync(dataFiles(holder.place.dataDir).catalog);
    catalog.exec("DELETE FROM attachments; UPDATE blobs SET attached = NULL");
  });
  await holder.until("the other page's records", async () => (await seenAt(holder)).listed[0] === 1);
  expect(await seenAt(holder)).toEqual(ONLY_BOB);
});

test("an erasure that did not cover such records hides them, and erases them once that is confirmed", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  const erasure = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await owner.restart(async () => {
    using catalog = new DatabaseSync(dataFiles(owner.place.dataDir).catalog);
    catalog.exec("UPDATE edits SET value = json_remove(value, '$.withAttached') WHERE kind = 'page-erasure'");
  });
  await owner.api.upload(attached, collection);
  await owner.api.upload(gzipEach([pageRecord(ANN)]), collection);
  await world.pass("1m");
  await untilErasure(owner, erasure, "incomplete", "unconfirmed");
  expect(await seenAt(owner)).toEqual(ONLY_BOB);
  expect(await owner.api.hashes(collection)).toEqual([sha256Of(attached)]);

  const { decisions } = await owner.place.ask("decision-list", {});
  const [choice] = decisions.find(({ kind }) => kind === "erasure-attached")?.choices ?? [];
  await owner.place.command("call", choice?.operation ?? "", JSON.stringify(choice?.input));
  await untilErasure(owner, erasure, "complete");
  expect(await seenAt(owner)).toEqual(ONLY_BOB);
  expect(filesWithWord([owner.place.dataDir], SECRET)).toEqual([]);
});

test("a record that names only a response which an earlier erasure removed is hidden, and erased when asked", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  const note = { type: "metadata", contentType: "application/warc-fields", block: `title: ${SECRET}\r\n` };
  const orphan = warcRecord({ ...note, fields: { "WARC-Refers-To": "<urn:uuid:gone>" } });
  await owner.api.upload(gzipEach([pageRecord(ANN), orphan, pageRecord(BOB), pageRecord(`${BOB}/ferns`)]), collection);
  const erasure = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await owner.restart(async () => {
    using catalog = new DatabaseSync(dataFiles(owner.place.dataDir).catalog);
    catalog.exec("UPDATE edits SET value = json_remove(value, '$.withAttached') WHERE kind = 'page-erasure'");
    catalog.exec("UPDATE blobs SET attached = NULL");
  });
  await untilErasure(owner, erasure, "incomplete", "unconfirmed");
  // The orphan passes into the copy of the copy.
  await untilErasure(owner, await erase(owner, BOB, { collection }), "complete");
  await untilErasure(owner, erasure, "incomplete", "unconfirmed");
  const [copy] = await owner.api.hashes(collection);
  expect((await read(owner, `/api/v1/collections/town/warcs/${copy}/content`)).status).toBe(401);

  await erase(owner, ANN, { collection });
  await untilErasure(owner, erasure, "complete");
  expect((await read(owner, `/town/2030id_/${BOB}/ferns`)).status).toBe(200);
  expect(filesWithWord([owner.place.dataDir], SECRET)).toEqual([]);
});

test("the calendar of a read replica leaves them out", async () => {
  await using members = await archiveMembers(2, {}, { isInProcess: true });
  const [primary, replica] = members.places as [SyncNode, SyncNode];
  await using api = new NodeArchive(await primary.start());
  await using atReplica = new NodeArchive(await replica.start());
  await api.upload(
    gzipEach([...attachedRecords(ANN, SECRET), ...attachedRecords(BOB, "ferns", "2026-01-03T00:00:00Z")]),
  );
  const shownDays = async () => {
    await world.pass("30s");
    const calendar = (await atReplica.get(`/default/*/${SCREENSHOT}`)).text;
    return ["20260102", "20260103"].filter((day) => calendar.includes(day));
  };
  expect(await shownDays()).toEqual(["20260102", "20260103"]);
  await primary.ask("withdraw-page", { collection: "default", address: ANN, reason: "asked" });
  expect(await shownDays()).toEqual(["20260103"]);
});

test("an index-only mirror is not said to hide a record whose address and second another page shares", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, index } = await MirrorArchive.startAll(stack, "owner", "index");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  const screenshots = [ANN, BOB].flatMap((page) => attachedRecords(page, page).slice(0, 1));
  await owner.api.upload(gzipEach([pageRecord(ANN), ...screenshots]), collection);
  await index.addMirror(collection, owner, { indexOnly: true });
  await owner.untilHolder(collection, index, { state: "confirmed" });
  const page = await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  const reported = async () => {
    await owner.untilHolder(collection, index, { state: "confirmed" });
    return (await owner.place.ask("takedown-record", { collection, id: page?.id ?? "" })).holders[0]?.state;
  };
  expect(await reported()).toBe("unknown");
  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  expect(await reported()).toBe("hidden");
});
