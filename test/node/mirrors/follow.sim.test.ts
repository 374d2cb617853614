/**
 * Mirrors follow their owner, and wait for consent where a stolen key could do harm. The tests share three archives.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { SiteListing } from "../../../node/src/archive/services/site-list.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
let other: MirrorArchive;

const sample = (name: string) => sampleFile({ name, pages: 3 });
const untilStored = (at: MirrorArchive, file: SampleFile, isStored = true) =>
  at.until(`${file.word} to be ${isStored ? "stored" : "deleted"}`, async () => (await at.stores(file)) === isStored);
const pageText = async (at: MirrorArchive, path: string) => (await (await at.user()).get(path)).text;
const untilText = (at: MirrorArchive, path: string, text: string) =>
  at.until(`${text} on ${path}`, async () => (await pageText(at, path)).includes(text));

async function withdrawPage(collection: string, address: string | undefined): Promise<string> {
  const path = `/api/v1/collections/${collection}/withdrawn-pages`;
  const { json } = await owner.api.send("POST", path, { address, reason: "a confidential note" });
  return `${path}/${(json as { readonly id: string }).id}`;
}

async function tag(collection: string, url = "", tags: string): Promise<void> {
  expect(await (await owner.user()).send("/collection", "/tags", { collection, url, tags })).toBe(303);
}

beforeAll(async () => {
  ({ owner, holder, other } = await MirrorArchive.startAll(cleanUp, killable("owner"), "holder", killable("other")));
  await owner.declare(
    ...["news", "files", "merged", "orphan", "town"].map((name) => ({ name })),
    { name: "rules", custodians: [holder.id] },
    { name: "secret", access: "Private", custodians: [holder.id] },
  );
});
afterAll(() => cleanUp.disposeAsync());

test("a mirror has its own name, and follows description, image, tags and page withdrawals", async () => {
  const file = sample("news");
  await owner.upload("news", file);
  await holder.addMirror("their-news", owner, { collection: "news", rules: { exclude: [file.urls[2] ?? ""] } });
  await holder.untilShown("their-news", file.urls[0]);
  expect(await holder.shows("their-news", file.urls[2])).toBe(false);
  expect((await holder.api.upload(sample("foreign").bytes, "their-news")).status).toBeGreaterThanOrEqual(400);

  await owner.saveCollection("news", { title: "Town <news>", contact: "desk@example.org", licence: "CC BY 4.0" });
  const image = new Blob([Buffer.from(pngImage(4, 4))]);
  expect(await (await owner.user()).send("/collection", "/collection/image?name=news", { image })).toBe(303);
  await tag("news", file.urls[0], "election");
  const withdrawal = await withdrawPage("news", file.urls[1]);
  await holder.untilShown("their-news", file.urls[1], false);
  for (const text of ["Town &lt;news&gt;", "desk@example.org", "CC BY 4.0", "/collection/image?"]) {
    await untilText(holder, "/their-news/", text);
  }
  await untilText(holder, "/tags?collection=their-news", "election");

  expect((await owner.api.send("DELETE", withdrawal)).status).toBe(204);
  const change = await holder.untilPending("their-news", { kind: "opening", pages: 1, examples: [file.urls[1]] });
  expect(await holder.shows("their-news", file.urls[1])).toBe(false);
  expect(await pageText(holder, "/_decisions")).toContain("now shows more of");
  await holder.consent("their-news", change);
  expect(await holder.shows("their-news", file.urls[1])).toBe(true);
  expect(await holder.mirror("their-news")).toMatchObject({ state: "Following", pending: [] });
});

test("a mirror lists sites with the owner's notes and rules, and a dark copy lists none", async () => {
  const page = (host: string) =>
    warcRecord({ uri: `http://${host}/`, block: httpResponse({ body: `<title>${host}</title><p>News` }) });
  const note = (host: string) => `/api/v1/collections/town/sites/${host}/note`;
  const untilListed = (expected: string) =>
    holder.until(`the sites ${expected}`, async () => {
      const { sites } = (await holder.api.get("/api/v1/collections/their-town/sites")).json as Partial<SiteListing>;
      return sites?.map(({ title }) => title).join() === expected;
    });
  await owner.declare({ name: "town", custodians: [holder.id] });
  await owner.api.upload(Buffer.concat(["a.example", "b.example", "c.example"].map(page)), "town");
  await owner.api.send("PUT", note("c.example"), { title: "Choir", featured: true });
  await owner.api.send("PUT", note("b.example"), { unlisted: true });
  await holder.addMirror("their-town", owner, { collection: "town" });
  await untilListed("Choir,a.example");
  const ownNote = await holder.api.send("PUT", "/api/v1/collections/their-town/sites/a.example/note", { title: "A" });
  expect(ownNote.status).toBeGreaterThanOrEqual(400);

  await owner.api.send("DELETE", note("b.example"));
  await untilListed("Choir,a.example,b.example");
  await owner.declare({ name: "town", custodians: [holder.id], exclude: ["c.example"] });
  await untilListed("a.example,b.example");
  await owner.declare({ name: "town", custodians: [holder.id], access: "Private" });
  await holder.untilShown("their-town", "http://a.example/", false);
  for (const path of [
    "/their-town/",
    "/_site?collection=their-town&host=a.example",
    "/_site/notes?collection=their-town",
  ])
    expect(await pageText(holder, path)).not.toMatch(/Choir|[bc]\.example|class="site-timeline/);
  expect((await holder.api.get("/api/v1/collections/their-town/sites")).status).toBeGreaterThanOrEqual(400);
});

test("a mirror gets prefixes but no private field, and both archives say which descriptions it lacks", async () => {
  const collection = "clubs";
  const untilListed = (expected: string) =>
    holder.until(`the sites ${expected}`, async () => {
      const { sites } = (await holder.api.get("/api/v1/collections/clubs/sites")).json as Partial<SiteListing>;
      return sites?.flatMap(({ path, creator }) => (path ? `${path} ${creator}` : [])).join() === expected;
    });
  const page = (club: number) =>
    warcRecord({
      uri: `http://town.example/club${club}/`,
      block: httpResponse({ body: "<title>Club</title><p>News" }),
    });
  const journal = () => readFile(dataFiles(holder.place.dataDir).journal, "utf8");
  await owner.declare({ name: collection });
  await owner.api.upload(Buffer.concat([100, 399].map(page)), collection);
  const addresses = Array.from({ length: 300 }, (_, at) => `town.example/club${at + 100}/`);
  const fields = {
    creator: "Chess club",
    description: "a".repeat(2_000),
    privateNote: "call Ada",
    exclude: ["/diary"],
  };
  const sites = addresses.map((address) => ({ address, ...fields }));
  const { notForMirrors } = await owner.place.ask("site-record-change", { collection, sites });
  await holder.addMirror(collection, owner);
  const lacking = `the descriptions of ${notForMirrors} sites, because`;
  for (const one of [owner, holder])
    await one.until("the notice", async () => (await pageText(one, "/copies?collection=clubs")).includes(lacking));
  await untilListed("/club100/ Chess club");
  expect(await journal()).toContain("Chess club");
  expect(await journal()).not.toMatch(/call Ada|\/diary/);
  await expect(holder.place.ask("site-record-change", { collection, sites })).rejects.toThrow("mirror");

  await owner.place.ask("site-record-remove", { collection, addresses: addresses.slice(0, -1) });
  await untilListed("/club399/ Chess club");
  expect(await pageText(holder, "/copies?collection=clubs")).not.toContain("the descriptions of");
});

test("a withdrawn file is hidden at once, and deleted only with consent to exactly that deletion", async () => {
  const [first, second, third] = [sample("first"), sample("second"), sample("third")];
  await owner.upload("files", first, second, third);
  await holder.addMirror("files", owner);
  for (const file of [first, second, third]) await holder.untilShown("files", file.urls[0]);

  await owner.api.withdraw(first.sha256, "files");
  const shown = await holder.untilPending("files", { kind: "deletions", files: 1, bytes: first.bytes.length });
  expect([await holder.shows("files", first.urls[0]), await holder.stores(first)]).toEqual([false, true]);
  expect((await holder.api.content(first.sha256, "files")).status).toBeGreaterThanOrEqual(400);
  expect(await pageText(holder, "/state")).not.toContain("not in the configuration");
  await owner.api.withdraw(second.sha256, "files");
  await holder.untilPending("files", { kind: "deletions", files: 2 });
  await expect(holder.consent("files", shown)).rejects.toThrow("no longer pending");

  await owner.upload("files", first);
  await holder.consent("files", await holder.untilPending("files", { kind: "deletions", files: 1 }));
  expect([await holder.stores(first), await holder.stores(second)]).toEqual([true, false]);
  await owner.upload("files", second);
  const opening = await holder.untilPending("files", { kind: "opening", files: 2 });
  expect(await holder.shows("files", first.urls[0])).toBe(false);
  await holder.consent("files", opening);
  for (const file of [first, second]) await holder.untilShown("files", file.urls[0]);

  const setting = { name: "files", peer: owner.id, collection: "files", consent: { deletions: true } };
  await holder.place.ask("mirror-set", setting);
  await owner.api.withdraw(third.sha256, "files");
  await untilStored(holder, third, false);
});

test("stricter rules apply at once; opening, custodians and fewer copies wait", async () => {
  const file = sample("rules");
  const [url = "", kept] = file.urls;
  await owner.upload("rules", file);
  await holder.addMirror("rules", owner);
  await other.addMirror("rules", owner);
  for (const at of [holder, other]) await at.untilShown("rules", url);

  await owner.declare({ name: "rules", custodians: [holder.id], exclude: [url], copies: { minCopies: 3 } });
  await holder.untilShown("rules", url, false);
  expect(await holder.shows("rules", kept)).toBe(true);
  await other.untilShown("rules", url, false);
  expect([await other.shows("rules", kept), await other.stores(file)]).toEqual([true, true]);

  await owner.declare({ name: "rules", custodians: [holder.id, other.id], copies: { minCopies: 1 } });
  const changes = [
    await holder.untilPending("rules", { kind: "opening", from: { exclude: [url] }, to: { exclude: [] } }),
    await holder.untilPending("rules", { kind: "custodians", added: [other.id] }),
    await holder.untilPending("rules", { kind: "fewerCopies", from: { minCopies: 3 }, to: { minCopies: 1 } }),
  ];
  expect(await holder.shows("rules", url)).toBe(false);
  expect(await holder.mirror("rules")).toMatchObject({ copies: { minCopies: 3 } });
  for (const change of changes) await holder.consent("rules", change);
  expect(await holder.mirror("rules")).toMatchObject({ pending: [], dark: false, copies: { minCopies: 1 } });
  expect(await holder.shows("rules", url)).toBe(true);
  await other.untilPending("rules", { kind: "opening" });
  expect([await other.shows("rules", url), await other.shows("rules", kept)]).toEqual([false, true]);
});

test("a dark copy stays dark when its entry is removed, renamed or replaced, until it is deleted", async () => {
  const file = sample("secret");
  const entry = { name: "dark", peer: owner.id, collection: "secret" };
  const isDark = async () => !(await holder.shows("dark", file.urls[0])) && (await holder.stores(file));
  await owner.upload("secret", file);
  await expect(other.addMirror("secret", owner)).rejects.toThrow("custodian");
  await holder.configure({ mirrors: [entry] });
  await untilStored(holder, file);
  await owner.declare({ name: "secret", custodians: [holder.id] });
  await holder.untilPending("dark", { kind: "opening", from: { access: "Private" } });
  await expect(holder.place.ask("mirror-remove", { name: "dark", files: "keep" })).rejects.toThrow(
    "configuration file",
  );

  const collections = [
    { name: "default", access: "Public" },
    { name: "dark", access: "Public", mirror: {} },
  ];
  await holder.configure({ mirrors: [{ ...entry, name: "renamed" }], collections });
  await holder.untilMirror("renamed", { state: "Conflict" });
  expect(await holder.mirror("dark")).toMatchObject({ state: "Removed", dark: true });
  expect(await isDark()).toBe(true);
  await expect(holder.addMirror("dark", owner, { collection: "default" })).rejects.toThrow("different mirror");
  await holder.addMirror("dark", owner, { collection: "secret" });
  await holder.untilMirror("dark", { state: "Following", pending: [{ kind: "opening" }] });
  expect(await isDark()).toBe(true);

  await holder.configure({ mirrors: [], collections: collections.slice(0, 1) });
  const names = async () => (await holder.place.ask("mirror-list", {})).map(({ status }) => status.name);
  await holder.until("the entry to go", async () => !(await names()).includes("renamed"));
  await holder.place.ask("mirror-remove", { name: "dark", files: "delete" });
  await untilStored(holder, file, false);
  expect(await holder.collections()).not.toContain("dark");
});

test("a local collection becomes a mirror only if told so, and the files that the owner lacks move out", async () => {
  const [shared, own] = [sample("shared"), sample("own")];
  await owner.upload("merged", shared);
  await holder.saveCollection("merged", { new: "true", access: "Public", exclude: shared.urls[1] ?? "" });
  await holder.upload("merged", shared, own);
  await expect(holder.addMirror("merged", owner)).rejects.toThrow("its own collection");

  const received = await holder.place.receivedBytes();
  await holder.addMirror("merged", owner, { takeOver: true });
  await holder.untilMirror("merged", { state: "Following", ownFilesIn: "merged-own", pending: [{ kind: "opening" }] });
  expect([await holder.shows("merged", shared.urls[0]), await holder.shows("merged", shared.urls[1])]).toEqual([
    true,
    false,
  ]);
  expect([await holder.shows("merged", own.urls[0]), await holder.shows("merged-own", own.urls[0])]).toEqual([
    false,
    true,
  ]);
  expect(await holder.place.receivedBytes()).toBe(received);
});

test("without the owner, record and files come from another holder, and the collection can be adopted", async () => {
  const [old, added, withdrawn] = [sample("old"), sample("added"), sample("withdrawn")];
  await owner.upload("orphan", old, withdrawn);
  for (const at of [holder, other]) {
    await at.addMirror("orphan", owner);
    for (const file of [old, withdrawn]) await at.untilShown("orphan", file.urls[0]);
  }
  await expect(holder.place.ask("mirror-adopt", { name: "orphan" })).rejects.toThrow("still responds");
  await other.kill();
  await owner.api.withdraw(withdrawn.sha256, "orphan");
  const withdrawal = await withdrawPage("orphan", withdrawn.urls[1]);
  await owner.saveCollection("orphan", { title: "Last words" });
  await tag("orphan", old.urls[0], "heritage");
  await owner.upload("orphan", added);
  await holder.untilShown("orphan", added.urls[0]);
  await untilText(holder, "/orphan/", "Last words");
  await untilText(holder, "/tags?collection=orphan", "heritage");
  await owner.kill();

  await other.start();
  await other.untilShown("orphan", added.urls[0]);
  expect(await other.shows("orphan", withdrawn.urls[0])).toBe(false);
  await other.untilMirror("orphan", { state: "OwnerUnreachable", pending: [{ kind: "deletions" }] });

  await holder.place.ask("mirror-adopt", { name: "orphan" });
  await holder.upload("orphan", sample("new"));
  expect(await pageText(holder, "/orphan/")).toContain("Last words");
  expect(await pageText(holder, "/tags?collection=orphan")).toContain("heritage");
  expect(await pageText(holder, "/changes")).toContain("Orphaned collection adopted");
  expect(await holder.place.ask("trash-list", {})).toMatchObject([
    { collection: "orphan", hash: withdrawn.sha256, isUnreviewed: true },
  ]);

  // The feed of the new owner lacks this withdrawal, and has no reversal of it.
  expect((await holder.api.send("DELETE", withdrawal)).status).toBe(204);
  await other.place.ask("mirror-remove", { name: "orphan", files: "keep" });
  await other.addMirror("orphan", holder, { takeOver: true });
  await other.untilShown("orphan", sample("new").urls[0]);
  await other.untilMirror("orphan", { state: "Following", peer: holder.id });
  await other.untilPending("orphan", { kind: "opening", files: 0, pages: 1 });
});
