/**
 * Read replicas read files that stay in place at their source, like the primary. The tests build on each other.
 *
 * @module-tag system
 */
import { readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { type NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const file = (name: string) => sampleFile({ name, pages: 2 });
const [kept, moved, secret, late] = [file("kept"), file("moved"), file("secret"), file("late")];
const cleanUp = new AsyncDisposableStack();
let folder: Awaited<ReturnType<typeof sourceFolder>>;
let archive: OperatedArchive;
let zero: OperatedMember;
let one: OperatedMember;
let atZero: NodeArchive;
let atOne: NodeArchive;

const replays = (at: NodeArchive, { urls: [url], word }: SampleFile, status = 200) =>
  waitUntil(`${status} for ${word}`, async () => (await at.get(`/default/2026id_/${url}`)).status === status, SOON);
const hasCopy = ({ place }: OperatedMember, sample: SampleFile) => isOnVolume(place.dataDir, sample);
const check = ({ place }: OperatedMember) => place.ask("source-check", { name: "old" });

beforeAll(async () => {
  folder = cleanUp.use(await sourceFolder(kept, moved, secret));
  archive = cleanUp.use(await operatedArchive(2, { allowInBrowser: { folders: [folder.path] } }));
  [zero, one] = archive.members as [OperatedMember, OperatedMember];
  [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  await zero.place.ask("source-add", folder.source);
});
afterAll(() => cleanUp.disposeAsync());

test("a replica serves and searches them without a copy, and follows moves and withdrawals", async () => {
  for (const sample of [kept, moved, secret]) await replays(atOne, sample);
  await atOne.searchable(kept.sha256);
  expect(await atOne.search(kept.word)).toHaveLength(2);
  expect([hasCopy(zero, kept), hasCopy(one, kept)]).toEqual([false, false]);
  await zero.until("to report its source", ({ sources }) => sources?.[0]?.isKnown === true && sources[0].files === 3);
  // The access token alone does not reveal where they are.
  expect((await atZero.send("POST", MEMBER_PATHS.places, { hashes: [kept.sha256] })).status).toBe(401);
  expect((await atZero.get(`${MEMBER_PATHS.files}/${kept.sha256}?places=true`)).status).toBe(401);

  await rename(folder.pathOf(moved), join(folder.path, "renamed.warc.gz"));
  await check(zero);
  await replays(atOne, moved);
  expect((await atOne.withdraw(secret.sha256)).headers["archive-remains-at"]).toBe("old");
  await replays(atOne, secret, 404);
});

test("a promoted replica goes on with the source, and the former primary follows", async () => {
  const journalOf = ({ place }: OperatedMember) => readFile(dataFiles(place.dataDir).journal, "utf8");
  const before = await journalOf(zero);
  await zero.place.kill();
  await replays(atOne, kept);
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await one.until("to be the primary", ({ member, sources }) => member === "primary" && sources?.[0]?.isKnown === true);
  await rm(folder.pathOf(secret));
  await folder.put({ ...grown(secret, "more"), word: "disguised" });
  await folder.put(late);
  await check(one);
  atZero = await zero.start();
  for (const at of [atOne, atZero]) {
    await replays(at, late);
    await replays(at, secret, 404);
    expect(await at.hashes()).toHaveLength(3);
  }
  expect((await journalOf(one)).slice(before.length)).not.toContain(kept.sha256);
  expect([hasCopy(zero, late), hasCopy(one, late)]).toEqual([false, false]);
});

test("when the primary copies them, so does the replica, and the source can go", async () => {
  await zero.place.ask("collection-copy", { name: "default", copy: true });
  const files = [kept, moved, late];
  await waitUntil("the copies", () => files.every((sample) => hasCopy(zero, sample) && hasCopy(one, sample)), SOON);
  await one.until("to have nothing left", ({ sources }) => sources?.[0]?.files === 0);
  await rm(folder.path, { recursive: true });
  for (const sample of files) for (const at of [atZero, atOne]) await replays(at, sample);
});

test("after a failover, a source that copies replaces a file that has grown, and keeps out a withdrawn one", async () => {
  await using copied = await sourceFolder(kept, secret);
  await using pair = await operatedArchive(2, { sources: [{ ...copied.source, inPlace: false }] });
  const [first, second] = pair.members as [OperatedMember, OperatedMember];
  const [atFirst, atSecond] = await Promise.all([first.start(), second.start()]);
  for (const sample of [kept, secret]) await replays(atSecond, sample);
  await atFirst.withdraw(secret.sha256);
  await replays(atSecond, secret, 404);
  await first.place.kill();
  const longer = grown(kept, "longer");
  await rm(copied.pathOf(secret));
  for (const sample of [longer, { ...grown(secret, "more"), word: "disguised" }]) await copied.put(sample);
  await pair.publish({ primary: { term: 1, state: "Active", name: second.name, url: second.url } });
  const isChecked = async () => (await second.place.ask("source-show", { name: "old" })).problems?.join();
  await waitUntil("the refusal", async () => (await isChecked())?.includes("begins with the withdrawn file"), SOON);
  expect(await atSecond.hashes()).toEqual([longer.sha256]);
});
