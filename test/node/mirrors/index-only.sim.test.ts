/** Index-only mirrors answer searches and replay from the holders, but are no copies. The tests share three archives. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CopyMap } from "../../../node/src/contract/reports/copy-map.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let index: MirrorArchive;
let other: MirrorArchive;

const sample = (name: string, pages = 3) => sampleFile({ name, pages });
const news = sample("news");

async function found(at: MirrorArchive, query: string): Promise<readonly string[]> {
  const { json } = await at.api.get(`/api/v1/search?timeout_ms=10000&collapse=none&${query}`);
  return (json as { readonly hits: readonly { readonly url: string }[] }).hits.map(({ url }) => url).sort();
}

const untilFound = (collection: string, { word, urls }: SampleFile, wanted = urls) =>
  index.until(`${word} to be found on ${wanted.length} pages`, async () => {
    expect(await found(index, `scope=local&collection=${collection}&q=${word}`)).toEqual(wanted);
    return true;
  });

const untilReplayed = (at: MirrorArchive, view: string, { urls: [url], word }: SampleFile) =>
  at.until(`${url} to be replayed`, async () => (await at.api.get(`/${view}/2030id_/${url}`)).text.includes(word));

/** All that the index archive has stored of its owners' files, unpacked. */
async function storedText(): Promise<string> {
  const entries = await readdir(join(index.place.dataDir, "blobs"), { recursive: true, withFileTypes: true });
  const files = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFile(join(parentPath, name)));
  return (await Promise.all(files)).map((bytes) => gunzipSync(bytes).toString()).join("");
}

const copyMap = async (at: MirrorArchive, name: string) =>
  (await at.api.get(`/api/v1/collections/${name}/copies`)).json as CopyMap;

beforeAll(async () => {
  ({ owner, index, other } = await MirrorArchive.startAll(
    cleanUp,
    killable("owner"),
    killable("index"),
    killable("other"),
  ));
  await owner.declare({ name: "news", copies: { minCopies: 2 } }, { name: "files" });
  await owner.upload("news", news);
  await index.addMirror("their-news", owner, { collection: "news", indexOnly: true });
});
afterAll(() => cleanUp.disposeAsync());

test("it finds and lists the owner's captures without their bytes, and replays them from the owner", async () => {
  await untilFound("their-news", news);
  const fields = async (at: MirrorArchive, name: string) =>
    (await at.api.get(`/${name}/cdx?url=${news.urls[0]}&fields=urlkey,timestamp,url,mime,status,digest`)).text;
  expect(await fields(index, "their-news")).toBe(await fields(owner, "news"));
  expect(await index.stores(news)).toBe(false);
  expect(await storedText()).not.toContain("<html>");
  await untilReplayed(index, "their-news", news);
  const { json } = await index.api.get(`/api/v1/search?scope=local&q=${news.word}`);
  expect(JSON.stringify(json)).toContain('"title":"news"');

  const long = sample("long", 520);
  await owner.upload("news", long);
  await index.untilShown("their-news", long.urls[519]);
  expect(await index.mirror("their-news")).toMatchObject({ state: "Following", indexOnly: true, files: 2 });
});

test("it is no copy: it serves no files, and copy maps list it apart", async () => {
  const listed = { nodeId: index.id, collection: "their-news", files: 2, missingFiles: 0 };
  for (const [at, name] of [
    [owner, "news"],
    [index, "their-news"],
  ] as const) {
    await at.until("the index in the copy map", async () => {
      expect(await copyMap(at, name)).toMatchObject({
        summary: { state: "Unattainable", holders: 1, files: 2 },
        holders: [{ nodeId: owner.id }],
        indexes: [listed],
      });
      return true;
    });
  }
  expect((await (await owner.user()).get("/copies?collection=news")).text).toContain("do not count as copies");
  const [indexFile = ""] = await index.api.hashes("their-news").catch(() => []);
  for (const path of [
    `blob/${news.sha256}`,
    `blob/${indexFile || news.sha256}`,
    "sync/changes?collection=their-news",
  ]) {
    expect((await index.api.get(`/api/v1/federation/${path}`)).status, path).toBe(404);
  }
  expect(await other.place.ask("mirror-offers", { peer: index.id })).not.toContainEqual(
    expect.objectContaining({ collection: "news" }),
  );
  await expect(index.place.ask("mirror-adopt", { name: "their-news" })).rejects.toThrow("only an index");
  const copying = { name: "their-news", peer: owner.id, collection: "news" };
  await expect(index.place.ask("mirror-set", copying)).rejects.toThrow("cannot change");
});

test("it follows withdrawals of files and pages, and needs consent for their end", async () => {
  const [gone, kept] = [sample("gone"), sample("kept")];
  await owner.upload("files", gone, kept);
  const form = { peer: owner.id, collection: "files", name: "files", indexOnly: "true" };
  expect(await (await index.user()).send(`/mirror/new?peer=${owner.id}&collection=files`, "/mirror/new", form)).toBe(
    303,
  );
  for (const file of [gone, kept]) await untilFound("files", file);

  await owner.api.send("POST", "/api/v1/collections/files/withdrawn-pages", { address: kept.urls[0], reason: "x" });
  await owner.api.withdraw(gone.sha256, "files");
  await untilFound("files", gone, []);
  await untilFound("files", kept, kept.urls.slice(1));
  expect(await storedText()).not.toContain(gone.word);

  await owner.upload("files", gone);
  const change = await index.untilPending("files", { kind: "opening", files: 1 });
  expect(await index.shows("files", gone.urls[0])).toBe(false);
  await index.consent("files", change);
  await untilFound("files", gone);
});

test("even as a custodian it receives no hidden text, and fetches it once that is shown", async () => {
  const [mixed, secret] = [sample("mixed"), sample("secret")];
  const recent = sampleFile({ name: "recent", pages: 1, date: new Date().toISOString() });
  const [excluded = "", ...shown] = mixed.urls;
  const custodians = [index.id];
  await owner.declare(
    { name: "rules", custodians, exclude: [excluded], embargoSeconds: 3_600 },
    { name: "secret", custodians, access: "Private" },
  );
  await owner.upload("rules", mixed, recent);
  await owner.upload("secret", secret);
  await index.addMirror("rules", owner, { indexOnly: true, consent: { opening: true } });
  await index.addMirror("secret", owner, { indexOnly: true });
  await index.untilMirror("rules", { files: 2 });
  await index.untilMirror("secret", { files: 1, dark: false });
  await untilFound("rules", mixed, shown);
  const stored = await storedText();
  expect(stored).toContain(shown[0]);
  for (const hidden of [excluded, recent.word, secret.word]) expect(stored).not.toContain(hidden);

  await owner.declare({ name: "rules", custodians });
  await untilFound("rules", recent);
  await untilFound("rules", mixed);
  await index.untilMirror("rules", { files: 2 });
  await untilFound("rules", mixed);
  await untilReplayed(index, "rules", mixed);
});

test("without the owner, it still answers the searches of peers after a rebuild, and replays from another holder", async () => {
  await other.addMirror("news", owner);
  await other.untilShown("news", news.urls[0]);
  await index.untilMirror("their-news", { holders: { length: 2 } });
  await owner.kill();
  await index.kill();
  await index.place.command("rebuild");
  await index.start();
  await index.place.command("verify");
  await untilFound("their-news", news);
  await untilReplayed(index, "their-news", news);
  await other.until("the index to answer", async () => (await found(other, "q=wordgone")).length === 3);

  await other.kill();
  await index.until("the holders to be missed", async () => {
    const { status, text } = await index.api.get(`/their-news/2030id_/${news.urls[1]}`);
    return status === 503 && text.includes("only the index");
  });
});
