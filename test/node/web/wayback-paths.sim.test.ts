/** Links and clients for the Wayback Machine work when only the host name is changed. */
import { expect, test } from "vitest";
import {
  configOf,
  openFolder,
  replayApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const URL = "https://club.example/page.html";
const TIME = "20240506070809";
const open = (name: string) => ({ name, access: "Public" as const, embargoSeconds: 0, exclude: [] });
const FILE = gzipEach([
  warcRecord({ uri: URL, date: "2024-05-06T07:08:09Z", block: httpResponse({ body: "the page" }) }),
]);

test("pages, lists and the availability of a URL are found at the paths of the Wayback Machine", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  expect((await archive.upload(FILE)).status).toBe(201);
  expect(await archive.get(`/web/${TIME}id_/${URL}`)).toMatchObject({ status: 200, text: "the page" });
  expect((await archive.get(`/web/${TIME}im_/${URL}`)).status).toBe(200);
  expect((await archive.get(`/web/${TIME}/${URL}`)).status).toBe(200);
  expect((await archive.get(`/web/${URL}`)).headers["location"]).toContain(TIME);
  for (const path of ["cdx", "xd"]) {
    expect((await archive.get(`/cdx/search/${path}?url=club.example/*&fl=original`)).text).toBe(`${URL}\n`);
  }
  const available = async (query: string) => (await archive.get(`/wayback/available?${query}`)).json;
  const closest = { status: "200", available: true, timestamp: TIME };
  expect(await available("url=club.example/page.html&timestamp=2006&callback=")).toMatchObject({
    url: "club.example/page.html",
    timestamp: "2006",
    archived_snapshots: { closest: { ...closest, url: expect.stringMatching(`/web/${TIME}/${URL}$`) as string } },
  });
  expect(await available("url=club.example/other")).toEqual({ url: "club.example/other", archived_snapshots: {} });
});

test.each(["curl/8.0", "wayback/0.5.1"])("below /web/, %s is redirected to the time of the capture", async (agent) => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  await archive.upload(FILE);
  const get = (path: string) => archive.get(path, { "user-agent": agent });
  for (const modifier of ["", "id_", "mp_", "im_", "js_"]) {
    const { status, headers } = await get(`/web/2015${modifier}/${URL}`);
    expect([status, headers["location"]]).toEqual([302, `/web/${TIME}${modifier}/${URL}`]);
  }
  for (const name of ["default", "memento"]) expect((await get(`/${name}/2015id_/${URL}`)).text).toBe("the page");
});

test("a collection named web redirects programs, but neither read replicas nor the resources of its pages", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path, [open("web")]);
  await archive.upload(FILE, "web");
  expect((await archive.get(`/web/2015id_/${URL}`)).headers["location"]).toBe(`/web/${TIME}id_/${URL}`);
  expect((await archive.get(`/web/2015id_/${URL}`, { "archive-capture-use": "page" })).text).toBe("the page");
  expect((await archive.get(`/web/2015im_/${URL}`)).status).toBe(200);
  expect(JSON.parse((await archive.get(`/web/timemap/json/${URL}`)).text)).toMatchObject({ timestamp: TIME });
});

test.each(["json", "cdxj"])(
  "the %s TimeMap of a collection has its latest capture, although two files have an earlier one",
  async (format) => {
    await using dir = await tempDir("wayback");
    await using archive = await openFolder(dir.path);
    const [first, latest] = [captureOf(URL, 2019, { body: "first" }), captureOf(URL, 2020, { body: "latest" })];
    await archive.upload(gzipEach([first]));
    await archive.upload(gzipEach([first, latest]));
    expect((await archive.get(`/default/timemap/${format}/${URL}`)).text).toContain("20200506070809");
  },
);

test("collections with these names keep their paths", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path, [open("default"), open("web"), open("wayback")]);
  expect((await archive.upload(FILE)).status).toBe(201);
  expect((await archive.get(`/web/${TIME}id_/${URL}`)).status).toBe(404);
  for (const name of ["web", "wayback"]) {
    expect((await archive.get(`/${name}/cdx?url=${URL}`)).status).toBe(200);
    expect((await archive.get(`/${name}/`)).status).toBe(200);
  }
  const { text } = await archive.get(`/wayback/available?url=${URL}`);
  expect(text).toContain(`/memento/${TIME}/${URL}`);
});

const BROWSER = { accept: "text/html", "sec-fetch-dest": "document" };
const captureOf = (uri: string, year: number, response: HttpSpec) =>
  warcRecord({ uri, date: `${year}-05-06T07:08:09Z`, block: httpResponse(response) });

test("a link without a time leads a browser to the replay, and a program to the recorded capture", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  await archive.upload(FILE);
  const get = async (headers: Record<string, string>) => (await archive.get(`/default/${URL}`, headers)).headers;
  for (const browser of [BROWSER, { "upgrade-insecure-requests": "1" }]) {
    expect((await get(browser))["location"]).toMatch(/^\/default\/\d{14}\/https:/);
  }
  expect((await get({ "sec-fetch-dest": "iframe" }))["location"]).toMatch(/^\/default\/\d{14}mp_\/https:/);
  expect(await get({ accept: "text/html" })).toMatchObject({
    location: `/default/${TIME}id_/${URL}`,
    vary: "accept-datetime, Sec-Fetch-Dest, Upgrade-Insecure-Requests",
  });
});

test("a link without a time leads a browser to the rewritten page on the listener that has no toolbar", async () => {
  await using dir = await tempDir("wayback");
  await using stack = new AsyncDisposableStack();
  const config = configOf(dir.path, [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = stack.adopt(await startedArchive(config), (one) => one.stop(AbortSignal.timeout(60_000)));
  await storeFile(archive, "default", FILE);
  const app = stack.adopt(await replayApp(archive, config), (one) => one.close());
  const { headers } = await app.inject({ url: `/default/${URL}`, headers: BROWSER });
  const page = await app.inject({ url: String(headers.location), headers: BROWSER });
  expect([page.statusCode, page.headers["memento-datetime"]]).toEqual([200, expect.any(String)]);
});

test("the page that the client wayback gets without a toolbar is sandboxed, and not stored", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  await archive.upload(FILE);
  const { status, headers } = await archive.get(`/web/${TIME}/${URL}`, { "user-agent": "wayback/0.5.1" });
  const rewritten = await archive.get(`/web/${TIME}mp_/${URL}`);
  expect([status, headers["cache-control"]]).toEqual([200, "private, no-store"]);
  expect(headers["content-security-policy"]).toContain("sandbox");
  expect(headers["content-security-policy"]).toBe(rewritten.headers["content-security-policy"]);
});

test("an error page leads to the last working capture that is not withdrawn", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  const gone = [2021, 2022, 2023].map((year) => captureOf(URL, year, { status: 404, body: "gone" }));
  const working = [2018, 2019].map((year) => captureOf(URL, year, { body: `page of ${year}` }));
  await archive.upload(gzipEach([captureOf(URL, 2010, { status: 500 }), ...working, ...gone]));
  const withdraw = async (year: string) => {
    const request = { address: URL, from: year, to: year, reason: "a court order" };
    expect((await archive.send("POST", "/api/v1/collections/default/withdrawn-pages", request)).status).toBe(200);
  };
  const offered = async () => {
    const { text } = await archive.get(`/default/20230506070809/${URL}`, BROWSER);
    const available = await Promise.all(
      ["", "2022", "2010"].map(
        async (time) => (await archive.get(`/wayback/available?url=${URL}&timestamp=${time}`)).text,
      ),
    );
    const linked = /<a href="\/default\/(\d{4})[^>]*>This capture is an error page/.exec(text)?.[1];
    return [linked, ...available.map((json) => /\/web\/(\d{4})/.exec(json)?.[1])];
  };
  expect(await offered()).toEqual(["2019", "2019", "2019", "2019"]);
  await withdraw("2019");
  expect(await offered()).toEqual(["2018", "2018", "2018", "2018"]);
  await withdraw("2018");
  expect(await offered()).toEqual([undefined, "2023", "2022", "2010"]);
});

test("addresses that differ in case are two hits, and a third spelling gets a notice", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  const [one, other, third] = ["aB", "Ab", "AB"].map((id) => `https://club.example/v/${id}`) as [
    string,
    string,
    string,
  ];
  const otters = captureOf(one, 2020, { body: "<title>Otters</title>A film of otters in the mill pond" });
  await archive.upload(
    gzipEach([otters, captureOf(other, 2021, { body: "<title>Bees</title>Another film, on hives" })]),
  );
  for (const sort of ["relevance", "newest"]) {
    const search = async () =>
      (await archive.get(`/api/v1/search?q=film&sort=${sort}`)).json as { hits: { url: string }[] };
    await expect
      .poll(async () => (await search()).hits.map(({ url }) => url).sort(), { timeout: 30_000 })
      .toEqual([other, one]);
    expect(await search()).toMatchObject({ total: 2 });
  }
  const page = (time: string, url: string) => archive.get(`/default/${time}/${url}`, BROWSER);
  expect((await page("2020", third)).headers["location"]).toBe(`/default/20200506070809/${third}`);
  expect((await page("20200506070809", third)).text).toContain(`Captured as ${one}`);
  expect((await page("20200506070809", one)).text).not.toContain("Captured as");
});
