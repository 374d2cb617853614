/**
 * A record that names its page only by the id of a record in another file is hidden and erased with the page.
 *
 * @module-tag system
 */

import { rmSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { expect, test, vi } from "vitest";
import { ArchiveParser } from "../../../node/src/archive/ingest/archive-parser.ts";
import type { ErasureStatus } from "../../../node/src/model/takedowns/page-erasure.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "./erasure-steps.ts";

const [ANN, BOB] = ["https://example.org/ann", "https://example.org/bob"];
const [collection, SECRET, KEPT, REVISIT] = ["town", "zqxjkvw", "wvkjxqz", "jxqzwvk"];
const NOTE = { type: "metadata", contentType: "application/warc-fields" };

const id = (name: string) => `<urn:test:${name}>`;
const response = (uri: string, name: string) =>
  warcRecord({ uri, block: httpResponse({ body: name }), fields: { "WARC-Record-ID": id(name) } });
const pages = gzipEach([response(ANN, "ann"), response(BOB, "bob")]);

const referring = (name: string, word: string) => [
  warcRecord({
    type: "resource",
    uri: `file:///${name}.png`,
    block: word,
    fields: { "WARC-Record-ID": id(`${name}-shot`), "WARC-Concurrent-To": id(name) },
  }),
  warcRecord({ ...NOTE, block: `title: ${word}\r\n`, fields: { "WARC-Refers-To": id(name) } }),
  warcRecord({
    type: "conversion",
    uri: `https://example.org/${name}.txt`,
    block: word,
    fields: { "WARC-Refers-To": id(name) },
  }),
];
const revisit = warcRecord({
  type: "revisit",
  uri: `${BOB}/same`,
  block: httpResponse({ body: REVISIT }),
  fields: { "WARC-Refers-To": id("ann") },
});
const meta = gzipEach([...referring("ann", SECRET), ...referring("bob", KEPT), revisit]);
/** Names a record that itself only names the page. */
const chained = gzipEach([
  warcRecord({ ...NOTE, block: `ocr: ${SECRET}\r\n`, fields: { "WARC-Refers-To": id("ann-shot") } }),
]);

const read = ({ node }: MirrorArchive, path: string) => fetch(`${node.webUrl}${path}`);
const ADDRESSES = ["ann", "bob"].flatMap((name) => [`file:///${name}.png`, `https://example.org/${name}.txt`]);
async function listed(archive: MirrorArchive): Promise<string> {
  const lines = async (url: string) =>
    (await read(archive, `/town/cdx?output=json&url=${encodeURIComponent(url)}`)).text();
  const answers = await Promise.all(ADDRESSES.map(lines));
  return answers.map((text) => Number(text.includes('"digest"'))).join("");
}
const [ALL, WITHOUT_ANN] = ["1111", "0011"];
const untilListed = (archive: MirrorArchive, expected: string) =>
  archive.until(`the records ${expected}`, async () => (await listed(archive)) === expected);
const scan = (word: string, ...archives: MirrorArchive[]) =>
  filesWithWord(
    archives.map(({ place }) => place.dataDir),
    word,
  );

async function start(stack: AsyncDisposableStack, ...files: Buffer[]): Promise<MirrorArchive> {
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  for (const file of files) await owner.api.upload(file, collection);
  return owner;
}

/** Repeats the request, once it has named this many files. */
async function confirm(owner: MirrorArchive, erasure: ErasureStatus, files: number) {
  const kinds = Array.from({ length: files }, () => "unconfirmed");
  await untilErasure(owner, erasure, "incomplete", ...kinds);
  return erase(owner, ANN, { collection });
}

const rebuild = (archive: MirrorArchive) =>
  archive.restart(async () => {
    for (const suffix of ["", "-wal", "-shm"])
      rmSync(`${dataFiles(archive.place.dataDir).catalog}${suffix}`, { force: true });
    await archive.place.command("rebuild");
  });

test("the owner and a holder hide such records, and the holder verifies the copies without them", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  for (const file of [chained, meta, pages]) await owner.api.upload(file, collection);
  await holder.addMirror(collection, owner);
  await untilListed(holder, ALL);
  await holder.untilShown(collection, ANN);

  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  for (const archive of [owner, holder]) {
    await untilListed(archive, WITHOUT_ANN);
    await world.pass("10s");
    for (const file of [meta, chained])
      expect((await read(archive, `/api/v1/collections/town/warcs/${sha256Of(file)}/content`)).status).toBe(401);
  }

  await untilErasure(owner, await confirm(owner, await erase(owner, ANN, { collection }), 2), "complete");
  await world.pass("2m");
  const pending = await holder.untilPending(collection, { kind: "deletions" });
  // The third file had no other record, and so has no copy.
  const addresses = [`file:///ann.png (${ANN})`, ANN, `${ANN}.txt (${ANN})`];
  expect(pending).toMatchObject({ files: 3, replacement: { files: 2, keptCaptures: 4, addresses } });
  await holder.consent(collection, pending);
  await world.pass("2m");
  expect([await listed(owner), await listed(holder)]).toEqual([WITHOUT_ANN, WITHOUT_ANN]);
  expect(scan(SECRET, owner, holder)).toEqual([]);
  for (const word of [KEPT, REVISIT]) expect(scan(word, holder)).not.toEqual([]);
});

test("a holder confirms a withdrawal only when they are hidden", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  for (const file of [meta, pages]) await owner.api.upload(file, collection);
  await holder.addMirror(collection, owner);
  await untilListed(holder, ALL);
  await holder.untilShown(collection, ANN);
  const { version } = await holder.mirror(collection);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await holder.until("the withdrawal", async () => (await holder.mirror(collection)).version !== version);
  expect(await listed(holder)).toBe(WITHOUT_ANN);
});

test("a withdrawal hides them in a later file and after a rebuild, until it is lifted", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages);
  const page = await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.api.upload(meta, collection);
  await untilListed(owner, WITHOUT_ANN);
  await rebuild(owner);
  await untilListed(owner, WITHOUT_ANN);
  await owner.place.ask("withdrawn-page-restore", { collection, id: page?.id ?? "" });
  expect(await listed(owner)).toBe(ALL);
});

test.for([
  ["they arrive after the erasure", [pages], [meta, chained], false],
  ["they arrive after the erasure and a rebuild", [pages], [meta, chained], true],
  ["the page arrives after the erasure", [meta, chained], [pages], false],
] as const)("they are erased if %s", async ([, before, after, isRebuilt]) => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, ...before);
  const erasure = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  if (isRebuilt) await rebuild(owner);
  for (const file of after) await owner.api.upload(file, collection);
  await world.pass("2m");
  expect(await listed(owner)).toBe(WITHOUT_ANN);
  await untilErasure(owner, await confirm(owner, erasure, 2), "complete");
  expect(await listed(owner)).toBe(WITHOUT_ANN);
  expect(scan(SECRET, owner)).toEqual([]);
  expect(scan(KEPT, owner)).not.toEqual([]);
});

test("crawl metadata with the page's address is erased from the file after that of its response", async () => {
  await using stack = new AsyncDisposableStack();
  const note = warcRecord({
    ...NOTE,
    uri: ANN,
    block: `outlink: ${SECRET}\r\n`,
    fields: { "WARC-Concurrent-To": id("ann") },
  });
  const owner = await start(stack, pages, gzipEach([note, response(`${BOB}/next`, KEPT)]));
  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  expect(scan(SECRET, owner)).toEqual([]);
  expect(scan(KEPT, owner)).not.toEqual([]);
});

test.for([
  ["", false],
  [", also after a rebuild", true],
] as const)("an erasure names the files whose records it cannot attribute%s", async ([, isRebuilt]) => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages, meta);
  await owner.place.command("withdraw", sha256Of(pages), "--erase", "--collection", collection);
  if (isRebuilt) await rebuild(owner);
  const status = await untilErasure(owner, await erase(owner, ANN, { collection }), "incomplete", "unattributed");
  expect(status.obstacles).toMatchObject([{ hash: sha256Of(meta) }]);
  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
});

test("an erasure waits for such records in the trash", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages, meta);
  await owner.place.command("withdraw", sha256Of(meta), "--collection", collection, "--trash");
  const status = await untilErasure(owner, await erase(owner, ANN, { collection }), "incomplete", "trash");
  expect(status.obstacles).toMatchObject([{ hash: sha256Of(meta) }]);
});

function slowReads(delayMs: number) {
  const findIds = Reflect.get(ArchiveParser.prototype, "findIds");
  return vi.spyOn(ArchiveParser.prototype, "findIds").mockImplementation(async function (this: unknown, ...input) {
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    return findIds.apply(this, input);
  });
}
const download = async (archive: MirrorArchive, file: Buffer) =>
  (await read(archive, `/api/v1/collections/town/warcs/${sha256Of(file)}/content`)).status;
const NONE = "0000";

test.for([
  ["their file arrives later", [pages], [meta]],
  ["the read outlasts the withdrawal", [pages, meta], []],
] as const)("all such records are hidden until the page's file is read, if %s", async ([, before, after]) => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, ...before);
  using _reads = slowReads(60_000);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  for (const file of after) await owner.api.upload(file, collection);
  expect([await listed(owner), await download(owner, meta)]).toEqual([NONE, 401]);
  await world.pass("2m");
  expect(await listed(owner)).toBe(WITHOUT_ANN);
});

test("those of other pages are shown again, and hidden while the file of a second withdrawn page is read", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, meta, gzipEach([response(ANN, "ann")]), gzipEach([response(`${BOB}/cv`, "cv")]));
  await owner.place.ask("withdraw-page", { collection, address: `${BOB}/cv`, reason: "asked" });
  expect([await listed(owner), await download(owner, meta)]).toEqual([ALL, 200]);
  using _reads = slowReads(60_000);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  expect(await listed(owner)).toBe(NONE);
  await world.pass("2m");
  expect(await listed(owner)).toBe(WITHOUT_ANN);
});

test("an exclusion hides them too, also while the file of another collection is read", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: "annex" }, { name: collection, exclude: [`${BOB}/cv`] });
  for (const name of ["annex", collection]) for (const file of [pages, meta]) await owner.api.upload(file, name);
  await world.pass("10s");
  expect(await listed(owner)).toBe(ALL);
  using _reads = slowReads(60_000);
  await owner.declare({ name: "annex", exclude: [BOB] });
  await world.pass("10s");
  await owner.declare({ name: collection, exclude: [ANN] });
  await world.pass("10s");
  expect(await listed(owner)).toBe(NONE);
  await world.pass("3m");
  expect(await listed(owner)).toBe(WITHOUT_ANN);
});

test("a mirror of other sites does not copy their file", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.declare({ name: collection });
  const wanted = gzipEach([response("https://other.example/", "other")]);
  for (const file of [meta, wanted]) await owner.api.upload(file, collection);
  await holder.addMirror(collection, owner, { sites: ["other.example"] });
  await holder.untilShown(collection, "https://other.example/");
  await world.pass("1m");
  expect(await download(holder, meta)).toBe(404);
});

test("a holder that never had the page's file hides them", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(chained, collection);
  await holder.addMirror(collection, owner);
  await holder.until("the file", async () => (await download(holder, chained)) === 200);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.api.upload(gzipEach([response(ANN, "ann"), ...referring("ann", SECRET)]), collection);
  await world.pass("2m");
  expect(await download(holder, chained)).toBe(401);
  expect((await holder.api.get("/api/v1/status")).text).toContain("records-in-doubt");
});

test("a complete mirror shows those of other pages, until its owner has a file that it may not copy", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await owner.declare({ name: collection });
  for (const file of [meta, gzipEach([response(`${BOB}/cv`, "cv")])]) await owner.api.upload(file, collection);
  await holder.addMirror(collection, owner);
  await holder.untilShown(collection, `${BOB}/cv`);
  await owner.place.ask("withdraw-page", { collection, address: `${BOB}/cv`, reason: "asked" });
  await world.pass("1m");
  expect([await listed(holder), await download(holder, meta)]).toEqual([ALL, 200]);
  expect((await holder.api.get("/api/v1/status")).text).not.toContain("records-in-doubt");

  await owner.api.upload(gzipEach([response(`${BOB}/cv`, "ann")]), collection);
  await world.pass("1m");
  expect([(await listed(holder)).slice(0, 2), await download(holder, meta)]).toEqual(["00", 401]);
});

const conversion = (uri: string, name: string) =>
  warcRecord({ type: "conversion", uri, block: name, fields: { "WARC-Refers-To": id(name) } });

test("an exclusion hides a conversion at another host, also at an incomplete mirror", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const texts = ["ann", "bob"].map((name) => conversion(`https://texts.example/${name}`, name));
  const shown = async (archive: MirrorArchive) => [
    ...new Set((await (await read(archive, "/town/cdx?url=texts.example/*")).text()).match(/(?<=example\/)\w+/g)),
  ];
  await owner.declare({ name: collection });
  await owner.api.upload(gzipEach(texts), collection);
  await holder.addMirror(collection, owner);
  await holder.until("the texts", async () => (await shown(holder)).length === 2);
  using _reads = slowReads(60_000);
  await owner.declare({ name: collection, exclude: [ANN] });
  await owner.api.upload(pages, collection);
  await world.pass("10s");
  expect(await shown(owner)).toEqual([]);
  await world.pass("2m");
  expect([await shown(owner), await shown(holder)]).toEqual([["bob"], []]);
});

const found = async (archive: MirrorArchive, word: string) =>
  (await (await read(archive, `/api/v1/search?q=${word}`)).text()).includes("texts.example/");
const inCalendar = async (archive: MirrorArchive, name: string) =>
  (await read(archive, `/town/*/https://texts.example/${name}`)).status === 200;
const text = (name: string, word: string, fields: Record<string, string>) =>
  warcRecord({
    type: "conversion",
    uri: `https://texts.example/${name}`,
    contentType: "text/plain",
    block: word,
    fields,
  });

test.for([
  ["an id", { "WARC-Refers-To": id("ann") }],
  ["its address", { "WARC-Refers-To-Target-URI": ANN }],
] as const)("a conversion that names its page by %s leaves the search and the calendar with it", async ([, fields]) => {
  await using stack = new AsyncDisposableStack();
  const texts = gzipEach([text("ann", SECRET, fields), text("bob", KEPT, { "WARC-Refers-To": id("bob") })]);
  const owner = await start(stack, pages, texts);
  const shown = async () => [await found(owner, SECRET), await inCalendar(owner, "ann"), await found(owner, KEPT)];
  await world.pass("10s");
  expect(await shown()).toEqual([true, true, true]);
  using reads = slowReads(60_000);
  const page = await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  expect((await shown()).slice(0, 2)).toEqual([false, false]);
  await world.pass("2m");
  reads.mockRestore();
  await owner.restart();
  expect(await shown()).toEqual([false, false, true]);
  await owner.place.ask("withdrawn-page-restore", { collection, id: page?.id ?? "" });
  expect(await shown()).toEqual([true, true, true]);
});

test("such a conversion leaves the results of a peer too", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, peer } = await MirrorArchive.startAll(stack, "owner", "peer");
  await owner.declare({ name: collection });
  for (const file of [pages, text("ann", SECRET, { "WARC-Refers-To": id("ann") })])
    await owner.api.upload(file, collection);
  const isFound = async () => (await peer.api.get(`/api/v1/search?q=${SECRET}`)).text.includes("texts.example/");
  await peer.until("the text", isFound);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  expect(await isFound()).toBe(false);
});

test("such a conversion is hidden when its upload is acknowledged", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.api.upload(gzipEach([text("ann", SECRET, { "WARC-Refers-To-Target-URI": ANN })]), collection);
  expect([await found(owner, SECRET), await inCalendar(owner, "ann")]).toEqual([false, false]);
});

test("a page stays while a conversion at its address is in doubt", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages, gzipEach([conversion(BOB, "bob")]));
  using _reads = slowReads(60_000);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  expect((await read(owner, `/town/2024id_/${BOB}`)).status).toBe(200);
});

test("an erased file without a hidden page casts no doubt after a rebuild", async () => {
  await using stack = new AsyncDisposableStack();
  const other = gzipEach([response(`${BOB}/cv`, "cv")]);
  const owner = await start(stack, pages, meta, other);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.place.command("withdraw", sha256Of(other), "--erase", "--collection", collection);
  await rebuild(owner);
  await untilListed(owner, WITHOUT_ANN);
});

test.for(["withdrawn", "excluded"])(
  "they stay hidden after a rebuild if the file of their %s page is erased",
  async (how) => {
    await using stack = new AsyncDisposableStack();
    const { owner } = await MirrorArchive.startAll(stack, "owner");
    await owner.declare({ name: collection, ...(how === "excluded" && { exclude: [ANN] }) });
    const [ann, bob] = [gzipEach([response(ANN, "ann")]), gzipEach([response(BOB, "bob")])];
    for (const file of [ann, bob, meta]) await owner.api.upload(file, collection);
    if (how === "withdrawn") await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
    await owner.place.command("withdraw", sha256Of(ann), "--erase", "--collection", collection);
    await untilListed(owner, WITHOUT_ANN);
    await rebuild(owner);
    expect((await listed(owner)).slice(0, 2)).toBe("00");
    await world.pass("1m");
    expect(await listed(owner)).toBe(WITHOUT_ANN);
    expect((await owner.api.get("/api/v1/status")).text).toContain("records-in-doubt");
  },
);

test("the doubt that an erased file casts after a rebuild ends when the other files are read", async () => {
  await using stack = new AsyncDisposableStack();
  const [cv, other] = [gzipEach([response(`${BOB}/cv`, "cv")]), gzipEach([response(`${BOB}/old`, "old")])];
  const owner = await start(stack, pages, meta, cv, other);
  await owner.place.ask("withdraw-page", { collection, address: `${BOB}/cv`, reason: "asked" });
  await owner.place.command("withdraw", sha256Of(other), "--erase", "--collection", collection);
  await rebuild(owner);
  await world.pass("1m");
  expect([await listed(owner), await download(owner, meta)]).toEqual([ALL, 200]);
  expect((await owner.api.get("/api/v1/status")).text).not.toContain("records-in-doubt");
});

test("a file that could not be read in that search is tried again", async () => {
  await using stack = new AsyncDisposableStack();
  const [cv, other] = [gzipEach([response(`${BOB}/cv`, "cv")]), gzipEach([response(`${BOB}/old`, "old")])];
  const owner = await start(stack, pages, meta, cv, other);
  await owner.place.ask("withdraw-page", { collection, address: `${BOB}/cv`, reason: "asked" });
  await owner.place.command("withdraw", sha256Of(other), "--erase", "--collection", collection);
  const findIds = Reflect.get(ArchiveParser.prototype, "findIds");
  using reads = vi.spyOn(ArchiveParser.prototype, "findIds").mockImplementation(function (this: unknown, ...input) {
    return input[0] === sha256Of(pages) ? Promise.reject(new Error("no answer")) : findIds.apply(this, input);
  });
  await rebuild(owner);
  await world.pass("1m");
  expect(await listed(owner)).toBe(NONE);
  reads.mockRestore();
  await world.pass("12m");
  expect(await listed(owner)).toBe(ALL);
});

test("any number of conversions leave the search while they are in doubt", async () => {
  await using stack = new AsyncDisposableStack();
  const others = Array.from({ length: 10_001 }, (_, at) => text(`a${at}`, "x", { "WARC-Refers-To": id("bob") }));
  const last = [
    text("bob", KEPT, { "WARC-Refers-To": id("bob") }),
    text("zann", SECRET, { "WARC-Refers-To": id("ann") }),
  ];
  const owner = await start(
    stack,
    pages,
    Buffer.concat([...others, ...last]),
    response("https://texts.example/m", "m"),
  );
  await owner.until("the text", () => found(owner, SECRET));
  using _reads = slowReads(60_000);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  expect([await found(owner, SECRET), await inCalendar(owner, "zann")]).toEqual([false, false]);
  expect((await read(owner, "/town/2024id_/https://texts.example/m")).status).toBe(200);
  await world.pass("2m");
  expect([await found(owner, SECRET), await found(owner, KEPT)]).toEqual([false, true]);
});

test("the texts of a WET file stay while the file of an excluded page is read", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  await owner.api.upload(pages, collection);
  await owner.api.upload(
    gzipEach([text("bob", KEPT, { "WARC-Refers-To": id("bob") })]),
    collection,
    "?filename=a.warc.wet.gz",
  );
  using _reads = slowReads(60_000);
  await owner.declare({ name: collection, exclude: [ANN] });
  await world.pass("10s");
  expect([await found(owner, KEPT), await inCalendar(owner, "bob")]).toEqual([true, true]);
});

test("they stay hidden, and are reported, if the page's file was erased before its exclusion", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  for (const file of [pages, meta]) await owner.api.upload(file, collection);
  await owner.place.command("withdraw", sha256Of(pages), "--erase", "--collection", collection);
  await owner.declare({ name: collection, exclude: [ANN] });
  await world.pass("10s");
  expect(await listed(owner)).toBe(NONE);
  expect((await owner.api.get("/api/v1/status")).text).toContain("records-in-doubt");
});

test("a file with an excluded page casts doubt at once, also during the reads of another collection", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: "annex", exclude: [BOB] }, { name: collection, exclude: [ANN] });
  await owner.api.upload(meta, collection);
  await world.pass("5s");
  using _reads = slowReads(60_000);
  for (const file of [meta, pages]) await owner.api.upload(file, "annex");
  await world.pass("5s");
  expect(await listed(owner)).toBe("1011");
  await owner.api.upload(pages, collection);
  await world.pass("5s");
  expect(await listed(owner)).toBe(NONE);
});

test("they are hidden when the withdrawal is acknowledged, and the page's file is read once", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages, meta);
  using reads = slowReads(3_000);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  expect(await listed(owner)).toBe(WITHOUT_ANN);
  expect(reads).toHaveBeenCalledOnce();
});

test("a withdrawal on a stopped archive hides them from its start", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages, meta);
  await owner.restart(async () => {
    await owner.place.command("withdraw-page", ANN, "--collection", collection, "--reason", "asked");
  });
  expect(await listed(owner)).toBe(WITHOUT_ANN);
});

/** Restarts the archive with a catalog like that of an earlier release. */
const asUpgraded = (owner: MirrorArchive) =>
  owner.restart(async () => {
    using catalog = new DatabaseSync(dataFiles(owner.place.dataDir).catalog);
    catalog.exec("DELETE FROM orphans; DELETE FROM attachments; UPDATE blobs SET attached = NULL");
  });
/** A file whose captures do not suggest that it has a record of the page. */
const withNote = (fields: { readonly uri?: string } = {}) =>
  gzipEach([
    warcRecord({ ...NOTE, ...fields, block: `title: ${SECRET}\r\n`, fields: { "WARC-Refers-To": id("ann") } }),
    response(`${BOB}/next`, KEPT),
  ]);

test("an erasure reads each file of its collection that an earlier release has indexed, and counts those left", async () => {
  await using stack = new AsyncDisposableStack();
  const files = [
    pages,
    ...["a", "b", "c", "d"].map((name) => gzipEach([response(`${BOB}/${name}`, name)])),
    withNote(),
  ];
  const owner = await start(stack, ...files);
  await owner.api.upload(gzipEach([response(BOB, "elsewhere")]));
  const findAttached = Reflect.get(ArchiveParser.prototype, "findAttached");
  const finished: string[] = [];
  using _reads = vi.spyOn(ArchiveParser.prototype, "findAttached").mockImplementation(async function (
    this: unknown,
    ...input
  ) {
    await new Promise((resolve) => setTimeout(resolve, 6_000));
    const records = await findAttached.apply(this, input);
    finished.push(input[0]);
    return records;
  });
  await asUpgraded(owner);
  await owner.place.ask("withdraw-page", { collection, address: `${BOB}/a`, reason: "asked" });
  await world.pass("2m");
  expect(finished).toEqual([]);

  const erasure = await untilErasure(owner, await erase(owner, ANN, { collection }), "waiting", "unread");
  expect(erasure.obstacles).toMatchObject([{ subject: "4" }]);
  await owner.restart();
  await untilErasure(owner, await confirm(owner, erasure, 1), "complete");
  expect(finished).toEqual(files.map((file) => sha256Of(file)));
  expect(scan(SECRET, owner)).toEqual([]);
  expect(scan(KEPT, owner)).not.toEqual([]);
});

test.for([{}, { uri: ANN }])("an erasure waits for such a file that went into the trash unread: %o", async (fields) => {
  await using stack = new AsyncDisposableStack();
  const file = withNote(fields);
  const owner = await start(stack, pages, file);
  await asUpgraded(owner);
  await owner.place.command("withdraw", sha256Of(file), "--collection", collection, "--trash");
  await untilErasure(owner, await erase(owner, ANN, { collection }), "incomplete", "trash");
});

test("an erasure names such a file while it cannot be read", async () => {
  await using stack = new AsyncDisposableStack();
  const owner = await start(stack, pages);
  await asUpgraded(owner);
  using reads = vi.spyOn(ArchiveParser.prototype, "findAttached").mockRejectedValue(new Error("no answer"));
  const erasure = await untilErasure(owner, await erase(owner, `${ANN}/cv`, { collection }), "incomplete", "failed");
  expect(erasure.obstacles).toMatchObject([{ hash: sha256Of(pages) }]);
  reads.mockRestore();
  await world.pass("10m");
  await untilErasure(owner, erasure, "complete");
});

test.for([
  ["the same file", [gzipEach([response(BOB, "bob"), response(ANN, "bob")]), meta]],
  ["an earlier file", [gzipEach([response(ANN, "bob")]), gzipEach([response(BOB, "bob")]), meta]],
  ["a later file", [gzipEach([response(BOB, "bob")]), meta, gzipEach([response(ANN, "bob")])]],
] as const)(
  "another page's records are not erased unasked if the erased page reuses its id in %s",
  async ([, files]) => {
    await using stack = new AsyncDisposableStack();
    const owner = await start(stack, ...files);
    await untilErasure(owner, await erase(owner, ANN, { collection }), "incomplete", "unconfirmed");
    await world.pass("2m");
    expect(scan(KEPT, owner)).not.toEqual([]);
  },
);
