/**
 * Copies through what their holder does and suffers: its trash, its overruling, new keys, damage and division.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { rotateIdentityKey } from "../../../node/src/federation/identity/rotate-identity.ts";
import { blobPath } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { localFiles } from "../../testkit/nodes/archive-node-process.ts";
import { world } from "../../testkit/simulation/world.ts";
import { chain, collection, copy, declare, files, isPublic, mayRead, pages, pair, problemsOf, shown } from "./chain.ts";
import { choose, decisionsOf, holderState } from "./steps.ts";

const other = { collection, hash: files.other.sha256 };

test("a takedown reaches a copy in the holder's own trash, and those who have copied it from there", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Public");
  await copy(C, [B], { includeCopies: true });
  await B.place.ask("withdraw", { ...other, trash: true });
  await world.pass("15s");
  expect(await shown(C, pages.other)).toEqual([true]);

  await A.place.ask("withdraw", { ...other, erase: true });
  await world.pass("15s");
  expect(await shown(C, pages.other)).toEqual([false]);
  expect(await holderState(A, { collection, id: other.hash }, B)).toBe("hidden");
  await A.stop();
  await B.place.ask("trash-restore-file", other);
  await world.pass("3s");
  expect(await shown(B, pages.other)).toEqual([false]);
});

test("restoring a restricted file does not publish it, even for a moment", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await chain(cleanUp, "Federation");
  await B.upload(collection, files.late);
  await declare(B, "Public");
  await declare(A, "Private");
  await world.pass("15s");
  expect(await isPublic(B, pages.late)).toBe(true);

  await B.place.ask("trash-restore-file", other);
  expect([await isPublic(B, pages.other), ...(await shown(B, pages.other))]).toEqual([false, true]);
});

test("a wider declaration and shut-out partners are reported, until an administrator overrules the source", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Federation");
  await A.stop();
  await declare(B, "Public");
  await B.restart();
  const reach = async () => [await isPublic(B, pages.other), await mayRead(C, B, pages.other)];
  expect(await reach()).toEqual([false, false]);
  expect(await problemsOf(B)).toEqual(expect.arrayContaining(["copies-limit-access", "copies-limit-peers"]));

  await choose(B, (await decisionsOf(B, "restricted-copies"))[0], "overrule");
  expect(await reach()).toEqual([true, true]);
  expect(await B.place.ask("copy-source-list", {})).toMatchObject([{ source: A.id, overruled: true }]);
  await B.place.ask("copy-source-overrule", { collection, source: A.id, undo: true });
  expect(await reach()).toEqual([false, false]);
});

test("a source that becomes public opens its copies only with consent", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await chain(cleanUp, "Federation");
  await declare(B, "Public");
  await declare(A, "Public");
  await world.pass("15s");
  expect(await isPublic(B, pages.other)).toBe(false);
  await choose(B, (await decisionsOf(B, "consent-opening"))[0], "accept");
  expect(await isPublic(B, pages.other)).toBe(true);
});

test("a file that arrives after its source has become public is offered as public before the consent", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Federation");
  await declare(A, "Public");
  await A.upload(collection, files.late);
  await copy(B, [A]);
  await copy(C, [B], { includeCopies: true });
  expect(await shown(C, pages.other, pages.late)).toEqual([false, true]);

  await declare(A, "Federation");
  await world.pass("15s");
  expect(await shown(C, pages.late)).toEqual([false]);
});

test("a holder with a mirror keeps its copies, so that takedowns reach the mirror", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Public");
  await C.place.ask("mirror-add", { name: "mirrored", peer: B.id, collection });
  await C.until("the mirror", () => C.stores(files.other));
  await expect(B.place.ask("free", other)).rejects.toThrow("learn of its takedowns only while it is here");

  await A.place.ask("withdraw", { ...other, erase: true });
  await world.pass("30s");
  expect(await C.shows("mirrored", pages.other.url)).toBe(false);
});

test("a file that the holder also uploads is its own", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Public");
  expect((await B.api.upload(files.other.bytes, collection)).status).toBe(200);
  await copy(C, [B]);
  expect(await shown(C, pages.other, pages.sibling)).toEqual([true, false]);
  await declare(A, "Private");
  await world.pass("15s");
  expect([...(await shown(B, pages.other, pages.sibling)), ...(await shown(C, pages.other))]).toEqual([
    true,
    false,
    true,
  ]);
});

test("copies follow their source to its next key", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await chain(cleanUp, "Federation");
  await A.restart(() => rotateIdentityKey(localFiles(A.place.dataDir).keys, new Date()).then(() => undefined));
  await A.upload(collection, files.late);
  await world.pass("60s");
  await copy(B, [A]);
  await A.place.ask("withdraw", { ...other, erase: true });
  await world.pass("15s");
  expect(await shown(B, pages.other, pages.late)).toEqual([false, true]);
  expect(await mayRead(A, B, pages.late)).toBe(true);
  expect(await B.place.ask("copy-source-list", {})).toMatchObject([{ source: A.id }]);
});

test("without their source, its partners still divide and repair restricted copies among themselves", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Federation");
  await pair(A, C);
  await world.pass("15s");
  await A.stop();
  await copy(C, [A, B], { replication: { minCopies: 2, targetCopies: 2, maxCopies: 3 } });
  await C.until("the copy", () => C.stores(files.other));

  await writeFile(blobPath(join(C.place.dataDir, "blobs"), other.hash), Buffer.alloc(files.other.bytes.length));
  await C.place.ask("verify", {});
  await C.until("the repair", () => C.stores(files.other));
  expect(await shown(C, pages.other)).toEqual([true]);
});

test("an own file in the trash does not follow the archive from which it was first copied", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await chain(cleanUp, "Public");
  await B.api.upload(files.other.bytes, collection);
  await B.place.ask("withdraw", { ...other, trash: true });
  await A.place.ask("withdraw", { ...other, erase: true });
  await world.pass("15s");
  await B.place.ask("trash-restore-file", other);
  await world.pass("15s");
  expect(await shown(B, pages.other)).toEqual([true]);
});

test("a source learns that a holder has overruled its level, and its takedowns still count as applied", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await chain(cleanUp, "Federation");
  await B.place.ask("copy-source-overrule", { collection, source: A.id });
  await A.place.ask("withdraw", { ...other, erase: true });
  await world.pass("15s");
  expect(await problemsOf(A)).toContain("copies-widened");
  expect(await holderState(A, { collection, id: other.hash }, B)).toBe("hidden");
  await B.restart(() => rotateIdentityKey(localFiles(B.place.dataDir).keys, new Date()).then(() => undefined));
  await world.pass("60s");
  await B.place.ask("copy-source-overrule", { collection, source: A.id, undo: true });
  await world.pass("15s");
  expect(await problemsOf(A)).not.toContain("copies-widened");
});

test("a partner that the source has not named still copies the holder's own files, and nothing is reported as stopped", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { B, C } = await chain(cleanUp, "Federation");
  await B.upload(collection, files.late);
  await copy(C, [B]);
  await copy(C, [B]);
  expect(await shown(C, pages.other, pages.late)).toEqual([false, true]);
  expect([...(await problemsOf(B)), ...(await problemsOf(C))]).not.toContain("copying-stopped");
});

test("a source that has lost the file which a holder asks about first is still followed", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await MirrorArchive.startApart(cleanUp, ["A", "B"], ["--trust", "Public"]);
  await B.place.addPeer(A.place);
  for (const archive of [A, B]) await declare(archive, "Public");
  const restore = await A.snapshot();
  await A.upload(collection, files.other);
  await copy(B, [A]);
  await A.upload(collection, files.late);
  await copy(B, [A]);
  await restore();
  await copy(B, [A]);
  expect(await shown(B, pages.other, pages.late)).toEqual([true, true]);
  await A.upload(collection, files.other);
  await A.place.ask("withdraw", { ...other, erase: true });
  await copy(B, [A]);
  expect(await shown(B, pages.other, pages.late)).toEqual([false, true]);
});
