/**
 * Files that leave one collection and arrive in another.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { MirrorSetting } from "../../../node/src/contract/settings/mirrors.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
const IN_ADVANCE = { consent: { opening: true } };

beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
  for (const name of ["wrong", "right"]) await mirrored(name, IN_ADVANCE);
  await mirrored("index", { ...IN_ADVANCE, indexOnly: true });
  await owner.declare({ name: "dark", access: "Private", custodians: [holder.id] });
  await holder.addMirror("dark", owner);
});
afterAll(() => cleanUp.disposeAsync());

async function mirrored(name: string, more: Partial<MirrorSetting> = {}): Promise<void> {
  await owner.place.ask("collection-save", { name, access: "Public" });
  await holder.addMirror(name, owner, more);
}

async function copied(collection: string, name: string): Promise<SampleFile> {
  const file = sampleFile({ name, pages: 1 });
  await owner.upload(collection, file);
  await holder.until(`the copy of ${name}`, () => holder.stores(file));
  return file;
}

async function remove(collection: string, file: SampleFile, how: "trash" | "takedown"): Promise<void> {
  await (how === "trash" ? owner.api.trash(file.sha256, collection) : owner.api.withdraw(file.sha256, collection));
  await owner.untilHolder(collection, holder, { state: "confirmed" });
  await holder.untilShown(collection, file.urls[0], false);
}

async function expectCopied(collection: string, file: SampleFile): Promise<void> {
  await owner.upload(collection, file);
  await holder.untilShown(collection, file.urls[0]);
}

async function expectHeldBack(collection: string, file: SampleFile) {
  await owner.upload(collection, file);
  const change = await holder.untilPending(collection, { kind: "opening", files: 1, restrictedFiles: 1 });
  expect(await holder.shows(collection, file.urls[0])).toBe(false);
  return change;
}

async function expectConsentNeeded(collection: string, file: SampleFile): Promise<void> {
  await holder.consent(collection, await expectHeldBack(collection, file));
  await holder.untilShown(collection, file.urls[0]);
}

/** A reader without a token replays the page, and finds it in a joint search. */
async function expectReadable(collection: string, { urls, word }: SampleFile): Promise<void> {
  await using reader = nodeClient(holder.node.url, { ca: holder.node.caPem });
  await holder.until("the replay", async () =>
    (await reader.call(`/${collection}/2030id_/${urls[0]}`)).text.includes(word),
  );
  await holder.until("the hit", async () =>
    (await reader.call(`/api/v1/search?q=${word}`)).text.includes(`"${urls[0]}"`),
  );
}

test("a trashed file is copied into another mirror, and back", async () => {
  const file = await copied("wrong", "minutes");
  await remove("wrong", file, "trash");
  await expectCopied("right", file);
  await expectReadable("right", file);
  expect(await holder.shows("wrong", file.urls[0])).toBe(false);
  await holder.consent("wrong", await holder.untilPending("wrong", { kind: "deletions" }));
  expect(await holder.stores(file)).toBe(true);
  await remove("right", file, "trash");
  await expectCopied("wrong", file);
});

test("a takedown of a file in the trash reaches the holder, whose question survives a restart", async () => {
  const file = await copied("wrong", "libel");
  await remove("wrong", file, "trash");
  await remove("wrong", file, "takedown");
  const change = await expectHeldBack("right", file);
  expect(change).toMatchObject({ examples: [`${file.word}.warc.gz (wrong)`] });
  const { stdout } = await runCommandInProcess("mirror", "show", "right", "--data", holder.place.dataDir);
  expect(stdout).toContain(`${file.word}.warc.gz (wrong)`);
  await holder.restart();
  await holder.consent("right", change);
  await expectReadable("right", file);
});

test("a private file is not published by a move, a withdrawal that ends, or a restriction that is lifted", async () => {
  const file = await copied("dark", "diary");
  await remove("dark", file, "trash");
  await expectHeldBack("right", file);
  await remove("right", file, "trash");
  await expectConsentNeeded("right", file);
  await owner.declare({ name: "decoy", access: "Private", custodians: [holder.id] });
  await holder.addMirror("decoy", owner, IN_ADVANCE);
  await expectHeldBack("decoy", await copied("dark", "letters"));
});

test("only the files with a withdrawn page wait, and only while it is withdrawn", async () => {
  const [hidden, other] = [await copied("wrong", "address"), await copied("wrong", "agenda")];
  const page = { collection: "wrong", address: hidden.urls[0] ?? "", reason: "asked", tellReaders: true };
  const { id } = await owner.place.ask("withdraw-page", page);
  for (const file of [hidden, other]) await remove("wrong", file, "trash");
  await expectCopied("right", other);
  // The withdrawal follows the file. The holder also remembers it when the owner lifts that one.
  await owner.upload("right", hidden);
  expect(await owner.shows("right", hidden.urls[0])).toBe(false);
  await owner.place.ask("withdrawn-page-restore", { collection: "right", id });
  await holder.untilPending("right", { kind: "opening", files: 1, restrictedFiles: 1 });
  expect(await holder.shows("right", hidden.urls[0])).toBe(false);
  await owner.place.ask("withdrawn-page-restore", { collection: "wrong", id });
  await holder.untilShown("right", hidden.urls[0]);
});

test("an index-only mirror follows the same rules, and replays a moved file from its owner", async () => {
  const [open, secret] = [await copied("wrong", "poster"), await copied("dark", "salary")];
  await remove("wrong", open, "trash");
  await expectCopied("index", open);
  await expectReadable("index", open);
  await expectConsentNeeded("index", secret);
  await expectReadable("index", secret);
  await remove("index", open, "trash");
  await expectCopied("right", open);
});

test("a joint search finds a moved file that the second mirror does not copy, unless it was restricted", async () => {
  await mirrored("limited", { sites: ["elsewhere.example"] });
  const [open, secret] = [await copied("wrong", "timetable"), await copied("dark", "verdict")];
  await remove("dark", secret, "trash");
  await remove("wrong", open, "trash");
  await owner.upload("limited", secret, open);
  const isFound = async ({ word, urls }: SampleFile) =>
    (await holder.api.get(`/api/v1/search?q=${word}`)).text.includes(`"${urls[0]}"`);
  await holder.until("the owner's hit", () => isFound(open));
  expect(await isFound(secret)).toBe(false);
});

test("a collection that its owner has deleted counts with its last rules", async () => {
  await mirrored("draft");
  const [first, second] = [await copied("draft", "first"), await copied("draft", "second")];
  await owner.place.ask("collection-remove", { name: "draft", erase: true });
  await holder.untilMirror("draft", { state: "Closed" });
  await expectCopied("right", first);
  await holder.place.ask("mirror-remove", { name: "draft", files: "delete" });
  await holder.until("the erasure", async () => !(await holder.stores(second)));
  await expectCopied("right", second);
});

test.each([
  ["Public", expectCopied],
  ["Private", expectConsentNeeded],
] as const)("a %s collection that the holder has deleted counts with its last rules", async (access, expectation) => {
  const name = access.toLowerCase();
  const file = sampleFile({ name, pages: 1 });
  await holder.place.ask("collection-save", { name, access });
  await holder.upload(name, file);
  await holder.place.ask("collection-remove", { name, erase: true });
  await holder.until("the erasure", async () => !(await holder.stores(file)));
  await expectation("right", file);
});

test("a policy copies a file that is in the trash of another collection", async () => {
  const file = sampleFile({ name: "leaflet", pages: 1 });
  await holder.upload("default", file);
  await holder.api.trash(file.sha256, "default");
  for (const archive of [owner, holder]) await archive.declare({ name: "copies" });
  await holder.place.ask("policy-add", { name: "copies", include: ["copies"], intervalSeconds: 1 });
  await expectCopied("copies", file);
});

test.each([
  ["Public", expectCopied],
  ["Private", expectConsentNeeded],
] as const)(
  "a file that a take-over has moved out of a %s collection keeps those rules",
  async (access, expectation) => {
    const name = `taken-${access.toLowerCase()}`;
    const file = sampleFile({ name: `own${access.toLowerCase()}`, pages: 1 });
    await holder.place.ask("collection-save", { name, access });
    await holder.upload(name, file);
    await mirrored(name, { ...(access === "Private" && IN_ADVANCE), takeOver: true });
    await holder.untilMirror(name, { state: "Following", ownFilesIn: `${name}-own` });
    await expectation(name, file);
  },
);

test("an opening names a file that came from another private mirror, and is not accepted in advance", async () => {
  const name = "vault";
  await owner.declare({ name, access: "Private", custodians: [holder.id] });
  await holder.addMirror(name, owner);
  const file = await copied("dark", "testament");
  await remove("dark", file, "trash");
  await holder.consent("dark", await holder.untilPending("dark", { kind: "deletions" }));
  await holder.until("the erasure", async () => !(await holder.stores(file)));
  await owner.upload(name, file);
  await holder.until("the copy", () => holder.stores(file));
  await holder.place.ask("mirror-save", { name, peer: owner.id, collection: name, ...IN_ADVANCE });
  await holder.restart();
  await owner.declare({ name, access: "Public", custodians: [holder.id] });
  const change = await holder.untilPending(name, { kind: "opening", restrictedFiles: 1 });
  expect(change).toMatchObject({ from: { access: "Private" }, examples: [`${file.word}.warc.gz (dark)`] });
  expect(await holder.shows(name, file.urls[0])).toBe(false);
  await holder.consent(name, change);
  await expectReadable(name, file);
  await owner.declare({ name, access: "Private", custodians: [holder.id] });
  await holder.untilShown(name, file.urls[0], false);
  await owner.declare({ name, access: "Public", custodians: [holder.id] });
  await holder.untilShown(name, file.urls[0]);
});

test("the opening that follows a take-over names an own file that the owner adds meanwhile", async () => {
  const [name, file] = ["merged", sampleFile({ name: "memoir", pages: 1 })];
  await holder.place.ask("collection-save", { name, access: "Private" });
  await holder.upload(name, file);
  await mirrored(name, { takeOver: true });
  const earlier = await holder.untilPending(name, { kind: "opening", files: 0 });
  const change = await expectHeldBack(name, file);
  await expect(holder.consent(name, earlier)).rejects.toThrow();
  await holder.consent(name, change);
  await expectReadable(name, file);
});
