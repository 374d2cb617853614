/**
 * The rules of a mirror apply to the files of its collection, wherever they are read from, and to nothing else.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;

const ofOwner = (name: string) => sampleFile({ name, pages: 1, date: "2020-01-01T00:00:00Z" });
/** The same address in another file. */
function ofThird(name: string, year: string): SampleFile {
  const { urls, word } = ofOwner(name);
  const block = httpResponse({ body: `<html><p>${word} as the third archive saw it</p></html>` });
  const bytes = warcRecord({ uri: urls[0] ?? "", date: `${year}-01-01T00:00:00Z`, block });
  return { bytes, sha256: sha256Of(bytes), urls, word };
}

/** The years of the captures that the holder shows from all archives. */
async function shownYears({ urls, word }: SampleFile) {
  const timemap = await holder.api.get(`/timemap/link/${urls[0]}`);
  const search = await holder.api.get(`/api/v1/search?q=${word}&collapse=none&timeout_ms=10000`);
  const { hits } = search.json as { hits: { timestamp: string }[] };
  return {
    listed: [...timemap.text.matchAll(/datetime="[^"]* (\d{4}) /g)].map(([, year]) => year),
    found: hits.map(({ timestamp }) => timestamp.slice(0, 4)),
    replay: (await holder.api.get(`/memento/2020id_/${urls[0]}`)).text.includes("third archive"),
  };
}

const untilOnlyThirds = (file: SampleFile, year: string) =>
  expect
    .poll(() => shownYears(file), { timeout: 60_000, interval: 500 })
    .toEqual({ listed: [year], found: [year], replay: true });

async function withdrawPage(collection: string, { urls }: SampleFile): Promise<void> {
  const path = `/api/v1/collections/${collection}/withdrawn-pages`;
  expect((await owner.api.send("POST", path, { address: urls[0], reason: "asked for" })).status).toBe(200);
}

async function fill(archive: MirrorArchive, files: readonly SampleFile[]): Promise<void> {
  await archive.upload("default", ...files);
  for (const { sha256 } of files) await archive.api.searchable(sha256);
}

beforeAll(async () => {
  const archives = await MirrorArchive.startAll(cleanUp, "owner", "holder", "third", "copier");
  ({ owner, holder } = archives);
  const copied = ["held", "absent", "excluded"];
  await fill(archives.copier, copied.map(ofOwner));
  await fill(archives.third, [...copied.map((name) => ofThird(name, "2021")), ofThird("twin", "2020")]);
  const custodians = [holder.id];
  await owner.declare({ name: "news" }, { name: "ruled", custodians }, { name: "dark", access: "Private", custodians });
  for (const name of ["news", "ruled", "dark"]) await holder.addMirror(name, owner);
});
afterAll(() => cleanUp.disposeAsync());

test("a withdrawn page is hidden in a peer's copy of the file, and not in a third archive's own capture", async () => {
  const file = ofOwner("held");
  await owner.upload("news", file);
  await holder.untilShown("news", file.urls[0]);
  await withdrawPage("news", file);
  await untilOnlyThirds(file, "2021");
});

test("that also holds for a file that the mirror never got", async () => {
  const file = ofOwner("absent");
  await withdrawPage("news", file);
  await owner.upload("news", file);
  await untilOnlyThirds(file, "2021");
  expect(await holder.stores(file)).toBe(false);
});

test("an exclusion has the same reach", async () => {
  const file = ofOwner("excluded");
  await owner.upload("ruled", file);
  await owner.declare({ name: "ruled", custodians: [holder.id], exclude: ["excluded.example.org*"] });
  await untilOnlyThirds(file, "2021");
});

test("a withdrawn file does not hide another file's capture with the same address and time", async () => {
  const file = ofOwner("twin");
  await owner.upload("news", file);
  await holder.untilShown("news", file.urls[0]);
  await owner.api.withdraw(file.sha256, "news");
  await holder.consent("news", await holder.untilPending("news", { kind: "deletions" }));
  await untilOnlyThirds(file, "2020");
});

// The owner must start within the ten seconds for which it is asked.
test("the collection of an owner that is just restarting cannot be adopted", async () => {
  await holder.untilMirror("dark", { state: "Following" });
  await owner.stop();
  await holder.untilMirror("dark", { state: "OwnerUnreachable" });
  const adoption = holder.place.ask("mirror-adopt", { name: "dark" });
  await Promise.all([expect(adoption).rejects.toThrow("still responds"), owner.start()]);
  await holder.untilMirror("dark", { state: "Following" });
});

test("a blocked custodian adopts a running owner's collection only after it has blocked the owner", async () => {
  const file = ofOwner("dark");
  await owner.upload("dark", file);
  await holder.until("the dark copy", () => holder.stores(file));
  await owner.place.ask("peer-block", { nodeId: holder.id });
  await expect(holder.place.ask("mirror-adopt", { name: "dark" })).rejects.toThrow("still responds");
  await holder.place.ask("mirror-remove", { name: "dark", files: "keep" });
  await expect(holder.place.ask("mirror-adopt", { name: "dark" })).rejects.toThrow("still responds");
  expect(await holder.shows("dark", file.urls[0])).toBe(false);

  await holder.place.ask("peer-block", { nodeId: owner.id });
  await holder.place.ask("mirror-adopt", { name: "dark" });
  expect((await (await holder.user()).get("/changes")).text).toContain("without asking it");
});
