/** Which capture a request gets, with rewritten addresses, on the host of a site, and by Memento. */
import { brotliCompressSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeClient, nodeClient } from "../../../../test/testkit/clients/node-client.ts";
import {
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../../test/testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import { UntrustedSlots } from "../../web/limits/untrusted-slots.ts";

const SITE = "https://town.example/";
const TIME = "20240506070809";
const AT = "2024-05-06T07:08:09Z";
const EARLIER = "2024-05-06T07:03:00Z";
const LATER = "2024-05-06T07:13:00Z";
const YEARS_LATER = "2026-01-01T00:00:00Z";
const PAGE = '<img src="/retried.png"><img src="/broken.png"><img src="/unchanged.png"><img src="/orphan.png">';
const LARGE_SCRIPT = `location.hostname;${" ".repeat(2 ** 20)}`;

const WIX = "https://static.wixstatic.com/media/a1_b2~mv2.jpg";
const SQUARESPACE = "https://static1.squarespace.com/static/1/t/2/";
const FILM = "https://r1---sn-a.googlevideo.com/videoplayback?id=o-Ab";
const PLAYER = "https://www.youtube.com/youtubei/v1/player?__wb_method=POST";

const urlOf = (path: string) => (path.startsWith("https:") ? path : SITE + path);

function record(path: string, body: string, status = 200, date = AT, fields = {}) {
  const type = /^(?:checked|static)/.test(path) ? "text/html" : "text/plain";
  return warcRecord({
    uri: urlOf(path),
    date,
    fields,
    block: httpResponse({ status, headers: { "Content-Type": type }, body }),
  });
}

const CUT = { "WARC-Truncated": "disconnect" };
const RECORDS = [
  record("topic?t=12&utm_source=feed", "topic 12 from the feed"),
  record("mailed?utm_source=letter", "mailed"),
  record("blocked?utm_source=letter", "blocked"),
  record("embed/map?id=1&width=600&origin=https%3A%2F%2Fa.example&title=a%26b", "map"),
  record("embed/route?origin=Ulm", "route"),
  record("plugins/chart?width=100&_=1", "narrow chart", 200, LATER),
  record("plugins/chart?width=800&_=2", "wide chart"),
  record("widget/visits", "all visits", 200, LATER),
  record("widget/visits?origin=a.example", "some visits"),
  record("tyres?width=205", "tyres"),
  record(`${WIX}/v1/fill/w_49,h_20,blur_2/a.jpg`, "49"),
  record(`${WIX}/v1/fill/w_600,h_300/A%20b.jpg`, "600"),
  record(`${WIX}/v1/fill/w_900,h_450/a.jpg`, "900"),
  record(`${WIX}/v1/fill/w_990,h_495/a.jpg`, "failure", 500),
  record(`${WIX}/v1/crop/x_1,y_0,w_5,h_5/fill/w_1000,h_1000/a.jpg`, "detail"),
  record(`${SQUARESPACE}?format=750w`, "750"),
  record(`${SQUARESPACE}other.jpg?format=300w`, "other"),
  record("https://i.vimeocdn.com/video/1-d?mw=1280&mh=720&q=70", "poster"),
  record(`${FILM}&itag=18&cpn=one`, "film"),
  record(`${PLAYER}&videoId=aB&cpn=one`, "description"),
  warcRecord({ uri: `${SITE}loop`, block: httpResponse({ status: 302, headers: { Location: "?utm_source=a" } }) }),
  warcRecord({
    uri: `${SITE}packed`,
    block: httpResponse({ headers: { "Content-Encoding": "br" }, body: brotliCompressSync("unpacked") }),
  }),
  record("cut", "whole page", 200, "2024-05-01T00:00:00Z"),
  record("cut", "who", 200, EARLIER, CUT),
  record("cut", "whol", 200, LATER, CUT),
  record("cut-then", "who", 200, AT, CUT),
  record("cut-then", "whole page", 200, LATER),
  record("cut-retried", "who", 200, AT, CUT),
  record("cut-retried", "whole page"),
  record("cut-for-years", "who", 200, LATER, CUT),
  record("cut-for-years", "whole page", 200, YEARS_LATER),
  record("topic?t=12", "topic 12"),
  record("checked-frames", '<iframe src="/checked-frame"></iframe>'),
  record("checked-frame", "failure", 500, EARLIER),
  record("checked-frame", "frame", 200, YEARS_LATER),
  record("list.html", "first page"),
  record("list.json", "first page"),
  record("static.html", "search form"),
  record("static/guide/", "guide"),
  record("static", "front page"),
  record("static.html?q=moss", "search form"),
  record("static.html?q=old", "an earlier design", 200, YEARS_LATER),
  record("static-story.html", "list of stories"),
  record("static-story.html?name=ferns", "a story"),
  record("static/search/", "no results"),
  record("static/search/?q=moss", "results"),
  record("", "home"),
  record("search", "empty form"),
  record("app.js", "script"),
  record("large.js", LARGE_SCRIPT),
  record("data?id=7&_=1714979289000", "data"),
  record("watch?v=aB", "video aB"),
  record("watch?v=Ab", "video Ab"),
  record("watch?v=AB", "video AB", 200, LATER),
  record("retried.png", "failure", 500),
  record("retried.png", "picture", 200, LATER),
  record("repaired.png", "failure", 503),
  record("repaired.png", "picture", 200, YEARS_LATER),
  record("added.png", "not yet", 404),
  record("added.png", "picture", 200, YEARS_LATER),
  record("removed", "page", 200, EARLIER),
  record("removed", "gone", 404),
  record("same-second", "failure", 500),
  record("same-second", "page"),
  record("same-second", "failure", 502),
  record("broken.png", "failure", 500),
  record("unchanged.png", "", 304),
  warcRecord({
    type: "revisit",
    uri: `${SITE}orphan.png`,
    date: AT,
    block: "HTTP/1.1 200 OK\r\n\r\n",
    fields: { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` },
  }),
  record("checked", `${PAGE}<script src="/app.js?v=3"></script><iframe src="/checked.html?v=2"></iframe>`),
  record("checked.html", "a frame"),
];

const longPages = new UntrustedSlots({ perGroup: 1, total: 1 }, () => 0);
let dir: TempDir;
let archive: Awaited<ReturnType<typeof startedArchive>>;
let app: Awaited<ReturnType<typeof localWebApp>>;
let client: NodeClient;

beforeAll(async () => {
  dir = await tempDir("requested-capture");
  const visibilityRules = ["blocked", "static.html?q=secret", "app.js?v=9"].map(
    (path) => `exclude ${SITE}${path} exact`,
  );
  const config = configOf(dir.path, [
    { name: "default", access: "Public", embargoSeconds: 0, exclude: [], visibilityRules },
  ]);
  archive = await startedArchive(config);
  app = await localWebApp(archive, config, undefined, ({ untrusted }) => ({ untrusted: { ...untrusted, longPages } }));
  client = nodeClient(await app.listen({ host: "127.0.0.1", port: 0 }));
  await storeFile(archive, "default", gzipEach(RECORDS));
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await app?.close();
  await archive?.stop(AbortSignal.timeout(60_000));
  await dir?.remove();
});

const host = `${TIME}---town-example.localhost`;
const atSite = (kind: string, path: string) =>
  `/.archivestream/capture?${new URLSearchParams({ for: kind, url: urlOf(path) }).toString()}`;

/** `undefined` if no capture was sent. */
const MODES: Readonly<Record<string, (kind: string, path: string) => Promise<string | undefined>>> = {
  rewriting: async (kind, path) => {
    const { headers, text } = await client.call(`/default/${TIME}${kind === "page" ? "mp" : "oe"}_/${urlOf(path)}`);
    return headers["memento-datetime"] && text;
  },
  "site host": async (kind, path) => {
    const { headers, text } = await client.call(atSite(kind, path), { headers: { host } });
    return headers["archive-status"] && text;
  },
};

describe.each(Object.entries(MODES))("%s", (_mode, get) => {
  test.each([
    ["page", "topic?t=12&fbclid=1", "topic 12"],
    ["page", "topic?t=12&utm_source=feed", "topic 12 from the feed"],
    ["page", "topic?t=13&fbclid=1", undefined],
    ["page", "watch?v=Ab&gclid=1", "video Ab"],
    ["page", "mailed?utm_source=letter&fbclid=1", "mailed"],
    ["page", "loop?utm_source=a", undefined],
    ["page", "blocked?fbclid=1", undefined],
    ["page", "static.html?q=secret", undefined],
    ["page", "static.html?q=secret&fbclid=a", undefined],
    ["part", "app.js?v=9", undefined],
    ["page", "embed/map?id=1&width=375&origin=http%3A%2F%2Flocalhost&title=a%26b", "map"],
    ["page", "embed/map?id=2&width=375&origin=http%3A%2F%2Flocalhost&title=a%26b", undefined],
    ["page", "embed/route?origin=Bonn", undefined],
    ["part", "plugins/chart?width=100&_=3", "narrow chart"],
    ["part", "widget/visits?_=3", "all visits"],
    ["page", "tyres?width=195", undefined],
    ["part", `${WIX}/v1/fill/w_100,h_50/a.jpg`, "600"],
    ["part", `${WIX}/v1/fit/w_1000,h_500/a.webp`, "900"],
    ["part", `${WIX}/v1/crop/x_1,y_0,w_5,h_5/fill/w_9,h_9/a.jpg`, "detail"],
    ["part", `${WIX}/v1/crop/x_7,y_0,w_5,h_5/fill/w_9,h_9/a.jpg`, undefined],
    ["part", `${SQUARESPACE}?format=300w`, "750"],
    ["part", "https://i.vimeocdn.com/video/1-d?mw=640&mh=360", "poster"],
    ["part", "https://i.vimeocdn.com/video/2-d?mw=640&mh=360", undefined],
    ["part", `${FILM}&itag=18&cpn=two`, "film"],
    ["part", `${FILM}&itag=251&cpn=two`, undefined],
    ["part", `${FILM}&itag=18&cpn=two&range=5-9`, undefined],
    ["part", `${PLAYER}&videoId=aB&cpn=two&screenWidthPoints=1`, "description"],
    ["part", `${PLAYER}&videoId=a&cpn=one`, undefined],
    ["page", "topic?t=13", undefined],
    ["part", "topic?t=13", undefined],
    ["page", "list.html?page=2", undefined],
    ["page", "static.html?page=2", undefined],
    ["page", "static?s=ferns", undefined],
    ["page", "static/guide/?category=moss", undefined],
    ["page", "static-story.html?name=moss", undefined],
    ["page", "static/search/?q=ferns", undefined],
    ["page", "list.html?v=2", undefined],
    ["part", "list.json?page=2", undefined],
    ["page", "?s=covid-19-vaccination", undefined],
    ["page", "data?id=7&_=1714979299999", undefined],
    ["part", "data?id=7&_=1714979299999", "data"],
    ["part", "app.js?v=3", "script"],
    ["page", "watch?v=aB", "video aB"],
    ["page", "watch?v=Ab", "video Ab"],
    ["part", "watch?v=AB", "video AB"],
    ["part", "retried.png", "picture"],
    ["page", "retried.png", "failure"],
    ["part", "repaired.png", "picture"],
    ["part", "added.png", "not yet"],
    ["page", "same-second", "page"],
    ["page", "cut", "whole page"],
    ["page", "cut-then", "who"],
    ["part", "cut-then", "whole page"],
    ["page", "cut-retried", "whole page"],
    ["page", "cut-for-years", "who"],
    ["part", "cut-for-years", "whole page"],
  ])("the %s %s gets %s", async (kind, path, expected) => {
    expect(await get(kind, path)).toBe(expected);
  });

  test("a static page is shown for a query that was not captured", async () => {
    expect(await get("page", "static.html?q=ferns&area=default")).toContain("search form");
    expect(await get("page", "static/guide/?h=ferns")).toContain("guide");
  });
});

test("readers and programs are told that a capture is truncated", async () => {
  expect((await client.call(`/default/${TIME}/${SITE}cut-then`)).text).toContain("Captured only in part");
  expect((await client.call(`/default/${TIME}/${SITE}cut-retried`)).text).not.toContain("Captured only in part");
  const { headers } = await client.call(`/default/${TIME}id_/${SITE}cut-then`);
  expect(headers["x-archive-orig-warc-truncated"]).toBe("disconnect");
});

test("the toolbar says that a page was captured without the query, which the page still gets", async () => {
  const { text } = await client.call(`/default/${TIME}/${SITE}static.html?q=ferns`);
  expect(text).toContain("Captured without the query");
  expect(text).toContain(`mp_/${SITE}static.html?q=ferns"`);
});

test("readers are told of a page with another query, and of an image in another size", async () => {
  const get = (path: string) => client.call(`/default/${TIME}${path}`);
  expect((await get(`/${SITE}topic?t=12&fbclid=1`)).text).toContain("Captured with another query");
  expect((await get(`/${SITE}topic?t=12`)).text).not.toContain("Captured with");
  expect((await get(`im_/${WIX}/v1/fill/w_1,h_1/a.jpg`)).headers["archive-substitute"]).toBe("other-request");
  expect((await get(`im_/${SITE}plugins/chart?_=3`)).headers["archive-substitute"]).toBe("other-request");
  expect((await get(`id_/${SITE}topic?t=12&fbclid=1`)).status).toBe(404);
});

test("Brotli is removed only for a browser that does not accept it", async () => {
  const get = (accepted: string) =>
    client.call(`/default/${TIME}xhr_/${SITE}packed`, { headers: { "accept-encoding": accepted } });
  const { text, headers } = await get("gzip, deflate");
  expect([text, headers["content-encoding"], headers["vary"]]).toEqual(["unpacked", undefined, "Accept-Encoding"]);
  expect((await get("gzip, br")).headers["content-encoding"]).toBe("br");
});

test.each(["page", "part"])("a form that was not recorded gets no other response as a %s", async (kind) => {
  const headers = { host, "content-type": "application/x-www-form-urlencoded" };
  const answer = await client.call(atSite(kind, "search"), { method: "POST", headers, body: "q=ferns" });
  expect(answer.status).toBe(404);
  const path = `/default/${TIME}${kind === "page" ? "mp" : "xhr"}_/${SITE}search`;
  const sent = { method: "POST", headers: { "content-type": headers["content-type"] }, body: "q=ferns" };
  expect((await client.call(path, sent)).status).toBe(404);
});

test("a site gets a large script as recorded while no memory is free to rewrite it", async () => {
  const get = async () => (await client.call(atSite("script", "large.js"), { headers: { host } })).text.trim();
  const release = longPages.tryTake("127.0.0.1", { bytesWritten: 0, destroy: () => {} });
  expect(await get()).toBe("location.hostname;");
  release?.();
  expect(await get()).toContain("archivedOwner");
}, 30_000);

test("resources that bypass the service worker are chosen in the same way", async () => {
  const answer = await client.call("/retried.png", { headers: { host, "sec-fetch-dest": "image" } });
  expect(answer.text).toBe("picture");
});

test.each([
  ["retried.png", "07:08:09", TIME],
  ["retried.png", "07:08:10", "20240506071300"],
  ["repaired.png", "07:08:10", TIME],
  ["removed", "07:08:10", TIME],
])("the TimeGate leads for %s at %s to %s", async (path, clock, expected) => {
  const headers = { "accept-datetime": `Mon, 06 May 2024 ${clock} GMT` };
  const gate = await client.call(`/default/timegate/${SITE}${path}`, { headers });
  expect(gate.headers["location"]).toBe(`/default/${expected}id_/${SITE}${path}`);
});

test("the check of a page counts a frame as missing if replay shows its error", async () => {
  expect((await client.call(`/default/${TIME}if_/${SITE}checked-frame`)).status).toBe(500);
  const { json } = await client.call(`/api/v1/collections/default/missing?url=${SITE}checked-frames`);
  expect(json).toMatchObject({ missing: [{ url: `${SITE}checked-frame`, status: 500 }], substituted: [] });
});

test("the check of a page counts errors as missing, and names what is shown from other captures", async () => {
  const { json } = await client.call(`/api/v1/collections/default/missing?url=${SITE}checked`);
  const by = { named_by: `${SITE}checked` };
  expect(json).toMatchObject({
    missing: [
      { url: `${SITE}broken.png`, status: 500, ...by },
      { url: `${SITE}unchanged.png`, status: 304, ...by },
      { url: `${SITE}orphan.png`, ...by },
      { url: `${SITE}checked.html?v=2`, ...by },
    ],
    substituted: [
      { url: `${SITE}retried.png`, status: 500, shown: { timestamp: "20240506071300" } },
      { url: `${SITE}app.js?v=3`, shown: { url: `${SITE}app.js` } },
    ],
  });
});
