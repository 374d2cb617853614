/** Whatever happens to the files of earlier runs, each page of a site can be opened as its latest run fetched it. */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";

const HOME = '<title>Choir</title><a href="/a">a</a> <a href="/copy">copy</a> <a href="/last">last</a>';
const PAGES = {
  "/": HOME,
  "/a": "<p>Altos meet on Mondays",
  "/copy": "<p>Altos meet on Mondays",
  "/last": "<p>Basses",
};
type Path = keyof typeof PAGES;
const PATHS = Object.keys(PAGES) as Path[];
const EVERYTHING = ["/", "/a", "/last"];

const untilOver = (archive: MirrorArchive, id: string) =>
  archive.until("the run", async () => (await archive.place.ask("crawl-status", { id })).isOver);

async function repeatChanges(archive: MirrorArchive, id: string): Promise<void> {
  await world.pass("2s");
  expect((await archive.api.send("POST", `/api/v1/crawls/${id}/repeat`, { onlyChanges: true })).status).toBe(200);
  await untilOver(archive, id);
}

/** An archive with the first run of a crawl. */
async function crawled(cleanUp: AsyncDisposableStack) {
  const { archive } = await MirrorArchive.startAll(cleanUp, "archive");
  const hooks = { beforeLast: async (): Promise<unknown> => undefined };
  const site = cleanUp.use(
    await startWebsite({
      ...PAGES,
      "/last": (_request, response) =>
        void hooks
          .beforeLast()
          .then(() => response.writeHead(200, { "content-type": "text/html" }).end(PAGES["/last"])),
    }),
  );
  const ask = archive.place.ask.bind(archive.place);
  const { id } = await ask("crawl-create", { seed: `${site.url}/`, scope: "Host" });
  const ended = () => untilOver(archive, id);
  await ended();
  const [hash = ""] = await archive.api.hashes();
  const latest = async (path: Path) => {
    const { text } = await archive.api.get(`/default/cdx?output=json&url=${site.url}${path}`);
    return JSON.parse(text.trim().split("\n").at(-1) ?? "") as { timestamp: string; mime: string };
  };
  /** Opens the latest capture of each page. @returns the pages that were stored in full */
  const stored = async (paths = PATHS) => {
    await ended();
    const { begunMs = 0 } = await ask("crawl-status", { id });
    const full: Path[] = [];
    for (const path of paths) {
      const { timestamp, mime } = await latest(path);
      expect(timestamp >= new Date(begunMs).toISOString().replace(/\D/g, "").slice(0, 14)).toBe(true);
      const replayed = await archive.api.get(`/default/${timestamp}id_/${site.url}${path}`);
      expect(replayed).toMatchObject({ status: 200, text: PAGES[path] });
      if (mime !== "warc/revisit") full.push(path);
    }
    return full;
  };
  const repeat = async (paths = PATHS) => {
    await repeatChanges(archive, id);
    return stored(paths);
  };
  const { dataDir } = archive.node;
  const file = join(dataDir, "blobs/sha256", hash.slice(0, 2), hash.slice(2, 4), hash);
  const command = async (...words: string[]) => (await runNodeCommand(...words, "--data", dataDir)).stdout;
  return { archive, ask, site, id, hash, file, hooks, latest, stored, repeat, command };
}

type Crawled = Awaited<ReturnType<typeof crawled>>;
const collection = "default";

test("a manual repeat stores everything, unless only changes are requested", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive, id, stored, repeat, command } = await crawled(cleanUp);
  expect(await repeat()).toEqual([]);
  expect((await archive.api.send("POST", `/api/v1/crawls/${id}/repeat`)).status).toBe(200);
  expect(await stored()).toEqual(EVERYTHING);
  await command("crawl", "repeat", id, "--only-changes");
  expect(await stored()).toEqual([]);
  expect(await (await archive.user()).send(`/crawl?id=${id}`, `/crawl?id=${id}`, { action: "repeat-changes" })).toBe(
    303,
  );
  expect(await stored()).toEqual([]);
});

const LOSSES: Readonly<Record<string, (crawl: Crawled) => Promise<unknown>>> = {
  erased: ({ archive, hash }) => archive.api.withdraw(hash),
  "in the trash": ({ ask, hash }) => ask("withdraw", { collection, hash, trash: true }),
  missing: ({ file }) => rm(file),
  damaged: async ({ file }) => {
    const bytes = await readFile(file);
    await rm(file);
    await writeFile(file, bytes.fill(0, 300));
  },
  withdrawn: async ({ ask, site, latest }) =>
    ask("withdraw-page", {
      collection,
      address: `${site.url}/*`,
      to: (await latest("/last")).timestamp,
      reason: "order",
    }),
  "in a file that holders are refused": async ({ ask, site, latest }) =>
    ask("withdraw-page", {
      collection,
      address: `${site.url}/last`,
      to: (await latest("/last")).timestamp,
      reason: "order",
    }),
  excluded: async ({ archive, latest }) =>
    archive.declare({ name: collection, visibilityRules: [`exclude * to=${(await latest("/last")).timestamp}`] }),
};

test.for(Object.entries(LOSSES))(
  "originals that are %s are stored again, once",
  { tags: "system" },
  async ([, lose]) => {
    await using cleanUp = new AsyncDisposableStack();
    const crawl = await crawled(cleanUp);
    await lose(crawl);
    expect(await crawl.repeat()).toEqual(EVERYTHING);
    expect(await crawl.repeat()).toEqual([]);
  },
);

test("a page never refers to a withdrawn one, not even within a run", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { ask, id, site, repeat, stored } = await crawled(cleanUp);
  await ask("withdraw-page", { collection, address: `${site.url}/a`, reason: "order" });
  expect(await repeat(["/", "/copy"])).toEqual(["/", "/copy"]);
  await ask("crawl-repeat", { id });
  expect(await stored(["/copy"])).toEqual(["/copy"]);
});

test("a holder that is refused the first run's file can open the next run", { tags: "system" }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const pages = { "/": '<p>Choir <a href="/gone">gone</a>', "/gone": "<p>Basses", "/a": PAGES["/a"] };
  let home = pages["/"];
  const site = cleanUp.use(
    await startWebsite({
      ...pages,
      "/": (_request, response) =>
        void response.writeHead(200, { "content-type": "text/html" }).end(`${home} <a href="/a">a</a>`),
    }),
  );
  const { id } = await owner.place.ask("crawl-create", { seed: `${site.url}/`, scope: "Host" });
  await untilOver(owner, id);
  await owner.place.ask("withdraw-page", { collection, address: `${site.url}/gone`, reason: "order" });
  home = "<p>Choir";
  await repeatChanges(owner, id);
  await holder.addMirror("choir", owner, { collection });
  await holder.untilShown("choir", `${site.url}/`);
  const { text } = await holder.api.get(`/choir/cdx?output=json&url=${site.url}/a`);
  expect(text.trim().split("\n")).toHaveLength(1);
  const { timestamp } = JSON.parse(text) as { timestamp: string };
  expect(await holder.api.get(`/choir/${timestamp}id_/${site.url}/a`)).toMatchObject({
    status: 200,
    text: pages["/a"],
  });
});

test("an erased entry of a feed is not reported as captured, and returns with a full run", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(cleanUp, "archive");
  const site = cleanUp.use(
    await startWebsite({
      "/a": PAGES["/a"],
      "/feed": ({ headers }, response) =>
        void response
          .writeHead(200, { "content-type": "application/rss+xml" })
          .end(`<rss><channel><item><link>http://${headers.host}/a</link></item></channel></rss>`),
    }),
  );
  const { id } = await archive.place.ask("crawl-create", { seed: `${site.url}/feed`, scope: "Page" });
  const result = async () => {
    await untilOver(archive, id);
    const { pages } = await archive.place.ask("crawl-status", { id });
    return { pages, hasEntry: await archive.shows(collection, `${site.url}/a`) };
  };
  expect(await result()).toEqual({ pages: 2, hasEntry: true });
  for (const hash of await archive.api.hashes()) await archive.api.withdraw(hash);
  await repeatChanges(archive, id);
  expect(await result()).toEqual({ pages: 1, hasEntry: false });
  expect((await archive.api.get(`/default/cdx?url=${site.url}/feed`)).text).toContain("application/rss+xml");
  await archive.place.ask("crawl-repeat", { id });
  expect(await result()).toEqual({ pages: 2, hasEntry: true });
});

test("pages whose originals are erased during the run are fetched again", { tags: "system" }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive, ask, id, hash, hooks, repeat } = await crawled(cleanUp);
  const { pages } = await ask("crawl-status", { id });
  hooks.beforeLast = () => archive.api.withdraw(hash);
  expect(await repeat()).toEqual(EVERYTHING);
  expect(await ask("crawl-status", { id })).toMatchObject({ state: "finished", pages });
});

test("without its folder, as after a restore, a crawl finds its originals in the collection", {
  tags: "system",
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive, id, repeat } = await crawled(cleanUp);
  const folder = join(archive.node.dataDir, "crawls", id);
  await archive.restart(() => rm(folder, { recursive: true }));
  expect(await repeat()).toEqual([]);
});

test("hollow revisits are reported until their content is back", { tags: "system" }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive, ask, site, hash, repeat, command } = await crawled(cleanUp);
  const isReported = async () => {
    await world.pass("90s");
    return (await command("status", "--json")).includes("revisits-hollow");
  };
  await repeat();
  expect(await isReported()).toBe(false);
  await archive.api.withdraw(hash);
  expect(await isReported()).toBe(true);
  const listed = await command("collection", "hollow-revisits", collection);
  for (const path of PATHS) expect(listed).toContain(`${site.url}${path} `);
  const page = "/_files?collection=default";
  expect((await (await archive.user()).get(page)).text).toContain("Captures without content");
  expect(await (await fetch(`${archive.node.webUrl}${page}`)).text()).not.toContain("Captures without content");
  await repeat();
  expect(await isReported()).toBe(false);
  expect((await ask("hollow-revisit-list", { collection })).captures).toEqual([]);

  // Other crawlers store "not modified" as a revisit without a digest.
  const uri = "http://choir.example/";
  const block = Buffer.from("HTTP/1.1 304 Not Modified\r\n\r\n");
  const contentType = "application/http; msgtype=response";
  await archive.api.upload(
    gzipEach([warcRecord({ type: "revisit", uri, date: "2026-02-01T00:00:00Z", contentType, block })]),
  );
  expect(await isReported()).toBe(true);
  const upload = (date: string) =>
    archive.api.upload(gzipEach([warcRecord({ uri, date, block: httpResponse({ body: date }) })]));
  await upload("2026-03-01T00:00:00Z");
  expect(await isReported()).toBe(false);
  expect((await ask("hollow-revisit-list", { collection })).captures).toMatchObject([{ url: uri, isLatest: false }]);
  await upload("2026-01-01T00:00:00Z");
  expect((await ask("hollow-revisit-list", { collection })).captures).toEqual([]);
});
