/**
 * After an import, the same requests to pywb and to an archive below a path prefix give the same captures.
 *
 * @module-tag system
 */
import { readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runCommandInProcess } from "../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { prefixProxy } from "../testkit/servers/prefix-proxy.ts";
import { backdate, manage, startPywb, warcOf, writeFiles } from "../testkit/servers/pywb-installation.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { PYTHON_PINS, type PythonEnv, pythonEnv } from "./python-env.ts";

const PAGES = ["", "about", "staff", "staff/list", "staff/contact", "staff/contact/form", "find?b=2&a=1"];
const DATES = ["2012-03-04T05:06:07Z", "2014-01-26T20:06:24Z", "2014-11-30T00:00:00Z", "2019-07-01T12:00:00Z"];
const URLS = [...PAGES.map((path) => `http://www.example.org/${path}`), "https://shop.example.net/"];
const CAPTURES = URLS.flatMap((url) => DATES.map((date) => `${url} ${date}`));
const CONFIG = `
collections:
  everything: $all
  live: $live
  estates:
    index_paths: ./estates/indexes/
    archive_paths: ./estates/archive/
    acl_paths: ./estates.aclj
    default_access: exclude
    embargo:
      after: '2014'
`;
const ROOT_CONFIG = `
collections:
  $root:
    index_paths: ./collections/news/indexes/
    archive_paths: ./collections/news/archive/
    acl_paths: ./collections/news/acl/
`;
const REPLAY_FORMS = [
  "20140126200624id_/",
  "20140126200624mp_/",
  "2013id_/",
  "2014id_/",
  "201406js_/",
  "id_/",
  "mp_/",
].concat(["20140126200624123im_/", "2012esm_/"]);

const peer = await pythonEnv(PYTHON_PINS.pywb).catch(() => undefined);
const resources = new AsyncDisposableStack();
let [folder, config, theirs, ours] = ["", "", "", ""];
let node: ArchiveNodeProcess;

const importPywb = (...options: readonly string[]) =>
  runCommandInProcess("import", "pywb", folder, "--config", config, "--access", "Public", ...options);

/** The label in the body of a capture; none if it is refused. */
async function captureAt(url: string, headers: Record<string, string> = {}): Promise<string> {
  const response = await fetch(url, { headers });
  const text = await response.text();
  return response.ok
    ? (/\[[a-z]+ http\S+ \S+Z\]/.exec(text)?.[0] ?? text.slice(0, 200))
    : `none${response.status < 500 ? "" : response.status}`;
}

/** pywb also lists blocked captures. */
async function listAt(url: string): Promise<readonly string[]> {
  const lines = (await (await fetch(url)).text())
    .split("\n")
    .filter((line) => line.includes('"url"') && !line.includes('"block"'));
  return lines.map((line) => line.split(" ", 2).join(" "));
}

async function timesAt(url: string): Promise<readonly string[]> {
  return [...(await (await fetch(url)).text()).matchAll(/datetime="([^"]+)"/g)].map(([, time = ""]) => time);
}

async function differences(pywb: string, paths: readonly string[], read: (url: string) => Promise<unknown>) {
  const answers = await Promise.all(
    [pywb, ours].map(async (origin) => {
      const all = [];
      for (const path of paths) all.push(JSON.stringify(await read(origin + path)));
      return all;
    }),
  );
  const [expected = [], found = []] = answers;
  expect(new Set(expected).size, "pywb gives different answers").toBeGreaterThan(1);
  return paths.flatMap((path, at) =>
    expected[at] === found[at] ? [] : `${path}: ${found[at]}, in pywb ${expected[at]}`,
  );
}

async function install(python: PythonEnv, work: string): Promise<void> {
  await writeFiles(work, {
    "news.warc.gz": warcOf("news", CAPTURES),
    "old.warc.gz": warcOf("old", [
      `http://town.example.com/ ${DATES[0]}`,
      `http://town.example.com/closed ${DATES[0]}`,
    ]),
    "pywb/estates/archive/estates.warc.gz": warcOf("estates", CAPTURES),
    "pywb/estates.aclj": `org,example)/staff - {"access": "allow", "before": "2013"}\norg,example)/about - {"access": "allow_ignore_embargo"}\norg,example)/ - {"access": "allow"}\n`,
  });
  await manage(python, folder, [
    "init news",
    "init Town_Hall",
    `add news ${work}/news.warc.gz`,
    `add Town_Hall ${work}/old.warc.gz`,
    "metadata news --set title=Nachrichten desc=Zeitungen",
    "acl add news http://example.org/staff block",
    "acl add news http://example.org/staff allow -u curator",
    "acl add news http://example.org/staff/contact allow --exact-match",
    "acl add news net, exclude",
    "acl add Town_Hall http://town.example.com/closed exclude",
    "init estates",
    `add estates ${folder}/estates/archive/estates.warc.gz`,
  ]);
  await rename(join(folder, "collections/estates/indexes"), join(folder, "estates/indexes"));
  await rm(join(folder, "collections/estates"), { recursive: true });
  await writeFiles(folder, { "config.yaml": CONFIG });
  await backdate(folder);
}

describe.skipIf(peer === undefined)("an imported pywb installation (needs PyPI)", () => {
  beforeAll(async () => {
    const work = resources.use(await tempDir("pywb-import")).path;
    [folder, config] = [join(work, "pywb"), join(work, "archive.yaml")];
    await install(peer as PythonEnv, work);
    const proxy = resources.use(await prefixProxy("/wayback"));
    ours = `${proxy.origin}/wayback`;
    await writeFile(config, `publicUrl: ${ours}/\n`);
    expect(await importPywb("--user", "curator")).toMatchObject({ exitCode: 0 });
    const started = await Promise.all([
      startPywb(peer as PythonEnv, folder),
      startArchiveNode({ web: true, args: ["--config", config] }),
    ]);
    [theirs, node] = [resources.use(started[0]).url, resources.use(started[1])];
    proxy.upstream = node.webUrl ?? "";
    const headers = { authorization: `Bearer ${node.token}` };
    for (const path of ["news", "estates", "news-curator"]
      .map((name) => `${name}/2014id_/example.org/`)
      .concat("town_hall/2014id_/town.example.com/")) {
      await waitUntil(path, async () => (await captureAt(`${ours}/${path}`, headers)).startsWith("["), {
        deadlineMs: 60_000,
      });
    }
  }, 240_000);
  afterAll(() => resources.disposeAsync());

  test("every form of a link shows the same capture, or none", async () => {
    const paths = [
      ...["news", "estates"].flatMap((name) =>
        URLS.flatMap((url) => REPLAY_FORMS.map((form) => `/${name}/${form}${url}`)),
      ),
      ...["Town_Hall", "everything"].flatMap((name) =>
        ["town.example.com/", "http://town.example.com/closed", "http:/town.example.com/"].map(
          (url) => `/${name}/2012id_/${url}`,
        ),
      ),
      "/everything/2014id_/https://shop.example.net/",
      "/news/2012id_/http%3A%2F%2Fexample.org%2Fabout",
      ...["if_", "fr_", "cs_", "oe_", "sw_", "wkr_", "wkrf_", "bn_", "ir_", "uo_", "vi_"].map(
        (modifier) => `/news/2014${modifier}/example.org/about`,
      ),
      ...["1", "2", "201", "20141", "20140231", "201413"].map((time) => `/news/${time}id_/example.org/about`),
    ];
    expect(await differences(theirs, paths, captureAt)).toEqual([]);
  });

  test("a link without a time follows Accept-Datetime", async () => {
    const paths = ["/news/id_/example.org/about", "/news/mp_/example.org/", "/news/2019id_/example.org/"];
    const read = (url: string) => captureAt(url, { "accept-datetime": "Sun, 26 Jan 2014 20:00:00 GMT" });
    expect(await differences(theirs, paths, read)).toEqual([]);
  });

  test("CDX and TimeMaps list the same captures", async () => {
    const queries = [
      "url=example.org/*",
      "url=*.example.net",
      "url=example.org/about&from=2014&limit=2",
      "url=town.example.com/*",
    ];
    const lists = ["news", "estates", "Town_Hall"].flatMap((name) => [
      ...queries.map((query) => `/${name}/cdx?${query}`),
      `/${name}/timemap/cdxj/http://example.org/`,
    ]);
    expect(await differences(theirs, [...lists, "/everything/cdx?url=town.example.com/*"], listAt)).toEqual([]);
    const maps = [
      "/news/timemap/link/http://example.org/",
      "/Town_Hall/timemap/link/http://town.example.com/",
      "/news/timemap/link/2014mp_/http://example.org/",
    ];
    expect(await differences(theirs, maps, timesAt)).toEqual([]);
    const rowsAt = async (url: string) => {
      const response = await fetch(url);
      const rows = (await response.text())
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line) as Record<string, string>);
      const fields = ["urlkey", "timestamp", "url", "mime", "status", "digest", "length", "offset"];
      // Only some of the indexers for pywb name the algorithm of a digest.
      const values = rows.map((row) => fields.map((name) => row[name]?.replace(/^sha1:/, "")));
      return [response.headers.get("content-type"), values];
    };
    const asJson = ["/news/timemap/json/http://example.org/", "/Town_Hall/timemap/json/http://town.example.com/"];
    expect(await differences(theirs, asJson, rowsAt)).toEqual([]);
  });

  test.each([
    ["/Town_Hall/2012/http://town.example.com/", "/town_hall/20120304050607/http://town.example.com/"],
    ["/Town_Hall/*/town.example.com", "/town_hall/*/town.example.com"],
    ["/Town_Hall/", "/town_hall/"],
    ["/Town_Hall", "/town_hall/"],
    ["/news", "/news/"],
    ["/news/*/", "/news/"],
    ["/news/*http://example.org/", "/news/*/http://example.org/"],
    ["/news/2012$br:chrome/http://example.org/", "/news/20120304050607/http://www.example.org/"],
    ["/news/2012-2015/http://example.org/", "/news/*/http://example.org/"],
    ["/news/*?url=example.org%2Fab&matchType=prefix", "/news/*/example.org/ab*"],
    ["/news/*/example.org/*", "/news/*/example.org/*"],
  ])("a browser gets from %s to %s", async (link, target) => {
    const response = await fetch(ours + link, { headers: { accept: "text/html" } });
    expect([response.status, response.url]).toEqual([200, ours + target]);
  });

  test("a link without a time or a scheme leads to the latest capture", async () => {
    expect(await captureAt(`${ours}/news/example.org/about`)).toContain(DATES[3]);
  });

  test("the collection has pywb's title, and an excluded page leaves no trace", async () => {
    expect(await (await fetch(`${ours}/news/`)).text()).toMatch(/Nachrichten.*Zeitungen/s);
    expect((await fetch(`${ours}/news/2014/https://shop.example.net/`)).status).toBe(404);
    expect((await fetch(`${ours}/estates/2014/https://shop.example.net/`)).status).toBe(404);
  });

  test("what pywb shows only to a user needs a token", async () => {
    const path = "2014id_/http://example.org/staff/list";
    const shown = await captureAt(`${theirs}/news/${path}`, { "x-pywb-acl-user": "curator" });
    expect(shown).toContain("staff/list");
    expect(await captureAt(`${ours}/news-curator/${path}`, { authorization: `Bearer ${node.token}` })).toBe(shown);
    for (const name of ["news", "news-curator", "memento"]) {
      expect(await captureAt(`${ours}/${name}/${path}`, { "x-pywb-acl-user": "curator" })).not.toContain("[news");
    }
  });

  test("no route gives the public a hidden page, a whole file, or the name of a user", async () => {
    const textAt = async (path: string) => (await fetch(ours + path)).text();
    const search = "/api/v1/search?q=news";
    await waitUntil("the text is indexed", async () => (await textAt(search)).includes("staff/contact"), {
      deadlineMs: 60_000,
    });
    const files = "/api/v1/collections/news/warcs";
    const hidden = "https://shop.example.net/";
    const paths = [search, files, "/", "/api/v1/collections", "/wasapi/v1/webdata", "/charts?collection=news"].concat([
      "/news/*/example.org/*",
      "/cdx/search/cdx?url=*.example.net",
      "/everything/cdx?url=*.example.net",
    ]);
    for (const path of paths) expect(await textAt(path), path).not.toMatch(/staff\/list|shop\.example|curator/);
    const [hash] = /[0-9a-f]{64}/.exec(await textAt(files)) ?? [];
    const statusAt = async (path: string) => (await fetch(ours + path)).status;
    for (const path of [`${files}/${hash}/content`, "/api/v1/collections/news/wacz"]) {
      expect(await statusAt(path), path).toBe(401);
    }
    for (const start of ["/timegate/", "/timemap/link/", "/web/2014id_/", "/news/timemap/json/"]) {
      expect(await statusAt(start + hidden), start).toBe(404);
    }
  });

  test("the data folder has no copy of a file", async () => {
    const original = await readFile(join(folder, "collections/news/archive/news.warc.gz"));
    const entries = await readdir(node.dataDir, { recursive: true, withFileTypes: true });
    for (const entry of entries.filter((one) => one.isFile())) {
      const content = await readFile(join(entry.parentPath, entry.name)).catch(() => Buffer.alloc(0));
      expect(content.includes(original), entry.name).toBe(false);
    }
  });

  test("another import gives the running archive a new rule, and a root collection", async () => {
    await manage(peer as PythonEnv, folder, ["acl add news http://example.org/about block"]);
    await writeFiles(folder, { "config.yaml": ROOT_CONFIG });
    expect(await importPywb("--rename", "$root=news", "--data", node.dataDir)).toMatchObject({ exitCode: 0 });
    await using pywb = await startPywb(peer as PythonEnv, folder);
    await waitUntil(
      "the new rule",
      async () => (await captureAt(`${ours}/news/2014id_/example.org/about`)) === "none",
      { deadlineMs: 30_000 },
    );
    const paths = URLS.flatMap((url) => ["2012id_/", "mp_/"].map((form) => `/${form}${url}`));
    expect(await differences(pywb.url, paths, captureAt)).toEqual([]);
    expect(await differences(pywb.url, ["/cdx?url=example.org/*", "/cdx?url=example.org"], listAt)).toEqual([]);
    for (const link of ["/*/example.org", "/2014/http://example.org/", "/http://example.org/"]) {
      const response = await fetch(ours + link);
      expect([response.status, response.url]).toEqual([200, expect.stringContaining("/wayback/news/")]);
    }
    expect((await fetch(`${ours}/api/v1/collections`)).redirected).toBe(false);
  });
});
