/**
 * What the word of a source becomes on its way through other holders and their mirrors.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { expect, test, vi } from "vitest";
import { Statements } from "../../../node/src/federation/sync/sources/statements.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { untilErasure } from "../archive/erasure-steps.ts";
import { chain, collection, copy, declare, files, mayRead, pages, pair, shown } from "./chain.ts";
import { sessionOf } from "./judge.ts";
import { choose, decisionsOf } from "./steps.ts";

const withdrawPage = ({ place }: MirrorArchive) =>
  place.ask("withdraw-page", { collection, address: pages.target.url, reason: "order" });

test("a peer that names another source for its file can neither read nor hide that source's other files", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Federation");
  await C.upload(collection, files.late);
  const [lie, everything] = [[files.late.sha256], Object.values(files).map(({ sha256 }) => sha256)];
  const honest = Object.create(Object.prototype, Object.getOwnPropertyDescriptors(Statements.prototype)) as Statements;
  using _sources = vi.spyOn(Statements.prototype, "sourcesOf").mockImplementation(function (
    this: Statements,
    ...asked
  ) {
    if (asked[2].join() !== lie.join()) return honest.sourcesOf.apply(this, asked);
    return Promise.resolve({ sources: [{ node_id: A.id, access: "Federation", hashes: lie }], withheld: [] });
  });
  using _word = vi.spyOn(Statements.prototype, "withheld").mockImplementation(function (this: Statements, ...asked) {
    if (asked[1].source === undefined) return honest.withheld.apply(this, asked);
    const terms = { access: "Federation" as const, partners: [B.id, C.id] };
    return Promise.resolve({ version: "1", newest: "", ...terms, offered: [], partly: [], withheld: everything });
  });
  await copy(B, [A, C]);
  await A.stop();
  await copy(B, [A, C]);

  expect(await B.stores(files.late)).toBe(true);
  expect(await shown(B, pages.other, pages.late)).toEqual([true, false]);
  expect(await mayRead(C, B, pages.other)).toBe(false);
});

test("each relay is asked about its own deliveries", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C, D } = await MirrorArchive.startApart(cleanUp, ["A", "B", "C", "D"]);
  for (const relay of [B, D]) for (const end of [A, C]) await pair(relay, end);
  for (const archive of [A, B, C, D]) await declare(archive, "Public");
  await A.upload(collection, files.other);
  await copy(B, [A]);
  await copy(C, [B], { includeCopies: true });
  await B.place.ask("policy-remove", { name: "copies" });
  await A.upload(collection, files.late);
  await copy(D, [A]);
  await copy(C, [B, D], { includeCopies: true });
  await D.stop();

  await A.place.ask("withdraw", { collection, hash: files.other.sha256, erase: true });
  await world.pass("15s");
  expect(await shown(C, pages.other, pages.late)).toEqual([false, true]);
});

test("a file from which a relay has erased a page still follows its source", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Public");
  await pair(A, C);
  const { id } = await B.place.ask("erase-page", { collection, address: pages.target.url, reason: "order" });
  await untilErasure(B, { collection, id }, "complete");
  await copy(C, [B], { includeCopies: true });
  expect(await shown(C, pages.target, pages.sibling, pages.other)).toEqual([false, true, true]);

  await declare(A, "Private");
  await world.pass("15s");
  expect(await shown(C, pages.sibling, pages.other)).toEqual([false, false]);
});

test("a mirror passes on the restrictions of its owner, and not its own", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await MirrorArchive.startApart(cleanUp, ["A", "B", "C"]);
  await pair(A, B);
  await pair(B, C);
  for (const archive of [A, C]) await declare(archive, "Public");
  await A.upload(collection, files.target, files.other);
  await B.addMirror(collection, A);
  await B.untilShown(collection, pages.other.url);
  await copy(C, [B]);
  expect(await shown(C, pages.other)).toEqual([false]);
  await copy(C, [B], { includeCopies: true });

  await B.place.ask("mirror-save", { name: collection, peer: A.id, collection, rules: { access: "Private" } });
  await withdrawPage(A);
  await world.pass("15s");
  expect(await shown(C, pages.target, pages.other)).toEqual([false, true]);
});

test("the holder's other partners and mirrors learn neither restricted files nor their withdrawn addresses", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Federation");
  await B.upload(collection, files.late);
  await withdrawPage(A);
  await C.addMirror("mirror", B, { collection });
  await world.pass("30s");

  using session = await sessionOf(C, B);
  const { bytes } = await session.send("/sync/withheld", { collection, hashes: ["0".repeat(64), files.target.sha256] });
  expect(bytes.toString()).not.toContain("/ann");
  expect(await readFile(dataFiles(C.place.dataDir).journal, "utf8")).not.toContain("/ann");
  const stored = await Array.fromAsync([files.target, files.other, files.late], (file) => C.stores(file));
  expect(stored).toEqual([false, false, true]);
});

test("an untrusted mirror of the holder hides only the file with a withheld page, until both consent", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await MirrorArchive.startApart(cleanUp, ["A", "B", "C"], ["--trust", "Public"]);
  await pair(A, B);
  await C.place.addPeer(B.place);
  for (const archive of [A, B]) await declare(archive, "Public");
  await A.upload(collection, files.target);
  await B.upload(collection, files.late);
  await copy(B, [A]);
  await C.addMirror(collection, B);
  await C.untilShown(collection, pages.target.url);

  const { id } = await withdrawPage(A);
  await world.pass("30s");
  expect(await shown(B, pages.target, pages.sibling, pages.late)).toEqual([false, true, true]);
  expect(await shown(C, pages.target, pages.sibling, pages.late)).toEqual([false, false, true]);

  await A.place.ask("withdrawn-page-restore", { collection, id });
  await world.pass("15s");
  await choose(B, (await decisionsOf(B, "consent-opening"))[0], "accept");
  await C.consent(collection, await C.untilPending(collection, { kind: "opening" }));
  await C.untilShown(collection, pages.target.url);
});

test("a private collection looks like none to a peer that has no file of it", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B } = await MirrorArchive.startAll(cleanUp, "A", "B");
  await declare(A, "Private");
  await A.upload(collection, files.other);
  using session = await sessionOf(B, A);
  const ask = async (name: string) =>
    (await session.send("/sync/withheld", { collection: name, hashes: [files.late.sha256] })).bytes.toString();
  expect(await ask(collection)).toBe(await ask("none"));
});

test("a holder that returns from a snapshot keeps a file that it has only withdrawn from its mirrors", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Public");
  await C.addMirror("mirror", B, { collection });
  await withdrawPage(A);
  await world.pass("30s");
  const restore = await B.snapshot();
  await B.upload(collection, files.late);
  await C.untilShown("mirror", pages.late.url);
  await restore();
  await world.pass("60s");
  expect(await shown(B, pages.target, pages.sibling, pages.other)).toEqual([false, true, true]);
  expect(await B.place.ask("trash-list", {})).toEqual([]);

  const restoreAgain = await B.snapshot();
  await B.place.ask("withdraw", { collection, hash: files.target.sha256, trash: true });
  await world.pass("30s");
  await restoreAgain();
  await world.pass("60s");
  expect(await shown(B, pages.sibling, pages.other), "its own removal").toEqual([false, true]);
});

test("a relay that has overruled the level of a source does not make others hide their copies", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Federation");
  for (const archive of [B, C]) await declare(archive, "Public");
  await B.place.ask("copy-source-overrule", { collection, source: A.id });
  await copy(C, [B], { includeCopies: true });
  await world.pass("30s");
  expect(await shown(C, pages.other)).toEqual([true]);
});

test("a partner keeps what the source has allowed it, although its public relay has to hide that", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { A, B, C } = await chain(cleanUp, "Public");
  await pair(A, C);
  await declare(C, "Federation");
  await copy(C, [B], { includeCopies: true });
  await declare(A, "Federation");
  await world.pass("15s");
  await A.stop();
  await copy(C, [B], { includeCopies: true });
  expect([...(await shown(B, pages.other)), ...(await shown(C, pages.other))]).toEqual([false, true]);
});
