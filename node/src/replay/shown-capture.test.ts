/** What browsers and programs get where a URL has several variants, a request has a counter, or a file is lost. */
import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeClient, nodeClient } from "../../../test/testkit/clients/node-client.ts";
import { sha256Of } from "../../../test/testkit/clients/uploads.ts";
import {
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../test/testkit/components/archive-in-process.ts";
import {
  exchangeRecords,
  gzipEach,
  httpResponse,
  warcRecord,
  zstdEach,
} from "../../../test/testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../../test/testkit/temp-dir.ts";
import { blobPath, dataFiles } from "../platform/config/data-files.ts";

const SITE = "https://town.example/";
const dateOf = (second: number) => `2024-05-06T07:08:${second}Z`;
const timeOf = (second: number) => `202405060708${second}`;
const PAGE = { Accept: "text/html" };
const JSON_TYPE = { "Content-Type": "application/json" };
/** `HX-Request: true`, as the script in pages describes it. */
const HTMX = "*/*, archived/request;hx-request=24hvy";

type Fields = Readonly<Record<string, string>>;
const exchange = (path: string, second: number, body: string, request: Fields, headers: Fields = {}) =>
  exchangeRecords({ uri: SITE + path, date: dateOf(second), body, headers }, request);
const response = (path: string, body: string, headers: Fields = {}, date = dateOf(10)) =>
  warcRecord({ uri: SITE + path, date, block: httpResponse({ body, headers }) });
const pageAndPart = (path: string, headers: Fields = { Vary: "Accept-Encoding, HX-Request" }) => [
  exchange(path, 10, "the page", PAGE, headers),
  exchange(path, 12, "the part", { "HX-Request": "true", Accept: "*/*" }, headers),
];
const sameBytes = (path: string, body: string, year: number, type: string) =>
  warcRecord({
    type,
    uri: SITE + path,
    date: `${year}-01-01T00:00:00Z`,
    contentType: "application/http",
    block: httpResponse({ body: type === "revisit" ? "" : body }),
    fields: { "WARC-Payload-Digest": `sha1:${createHash("sha1").update(body).digest("hex")}` },
  });

const STREAMS = "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=2\nlarge.m3u8\n#EXT-X-STREAM-INF:BANDWIDTH=1\nsmall.m3u8\n";
const FILES = [
  gzipEach([
    ...pageAndPart("declared").flat(),
    ...pageAndPart("undeclared", {}).flat(),
    ...pageAndPart("request-first").flatMap((pair) => pair.toReversed()),
    ...exchange("typed", 10, "the page", PAGE, { Vary: "Accept" }),
    ...exchange("typed", 10, "the data", { Accept: "application/json" }, { Vary: "Accept", ...JSON_TYPE }),
    ...exchange("only-part", 10, "the part", { "HX-Request": "true" }, { Vary: "HX-Request" }),
    ...exchange("only-page", 10, "the page", PAGE, { Vary: "HX-Request" }),
    ...exchange("changing", 10, "the page", PAGE),
    ...exchange("changing", 12, "the news", PAGE),
    response("rows?draw=3&start=20&length=10", '{"data":[{"draw":3}],"note":"\\"draw\\":3,","draw":3}', JSON_TYPE),
    response("old-rows?sEcho=1", '{"sEcho": "1"}'),
    response("padded?callback=jQuery1_1&_=1714979289000", "/**/ typeof jQuery1_1 === 'function' && jQuery1_1({})"),
    response("plain.json", "{}", JSON_TYPE),
    ...[1, 2].map((page) => response(`list?page=${page}&seq=${page}`, `{"page":${page},"meta":{"seq":${page}}}`)),
    response("film.m3u8", STREAMS),
    response("small.m3u8", '#EXTM3U\n#EXT-X-MAP:URI="/start.mp4"\n#EXTINF:6,\n0.mp4\n'),
    response("lost", "the older page", {}, "2020-01-01T00:00:00Z"),
    response("lost-picture", '<img src="/lost">'),
    sameBytes("copied", "the same", 2019, "response"),
    sameBytes("copied", "the same", 2024, "revisit"),
    sameBytes("orphan", "the older page", 2019, "response"),
    sameBytes("orphan", "the lost page", 2024, "revisit"),
  ]),
  Buffer.concat(pageAndPart("plain").flatMap((pair) => pair.toReversed())),
  zstdEach(pageAndPart("zstd").flat()),
];
const LOST = gzipEach([
  response("lost", "the lost page"),
  response("embargoed", "the lost page", {}, "2020-01-01T00:00:00Z"),
  sameBytes("copied", "the same", 2023, "response"),
  sameBytes("orphan", "the lost page", 2023, "response"),
]);

let dir: TempDir;
let archive: Awaited<ReturnType<typeof startedArchive>>;
let app: Awaited<ReturnType<typeof localWebApp>>;
let client: NodeClient;

beforeAll(async () => {
  dir = await tempDir("shown-capture");
  const config = configOf(dir.path, [{ name: "default", access: "Public", embargoSeconds: 86_400, exclude: [] }]);
  archive = await startedArchive(config);
  app = await localWebApp(archive, config);
  client = nodeClient(await app.listen({ host: "127.0.0.1", port: 0 }));
  const recent = gzipEach([response("embargoed", "secret", {}, new Date().toISOString())]);
  for (const file of [...FILES, recent, LOST]) await storeFile(archive, "default", file);
  await rm(blobPath(dataFiles(dir.path).blobs, sha256Of(LOST)));
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await app?.close();
  await archive?.stop(AbortSignal.timeout(60_000));
  await dir?.remove();
});

const get = (stamp: string, path: string, accept = "*/*") =>
  client.call(`/default/${stamp}/${SITE}${path}`, { headers: { accept } });

describe("variants", () => {
  test.each(["declared", "undeclared", "request-first", "plain", "zstd"])("of the URL %s", async (path) => {
    for (const second of [10, 12, 30]) {
      expect((await get(`${timeOf(second)}mp_`, path)).text).toMatch(/the page$/);
      expect((await get(`${timeOf(second)}xhr_`, path, HTMX)).text).toBe("the part");
    }
    expect((await get(`${timeOf(12)}id_`, path)).text).toBe("the part");
  });

  test("are chosen by type, also within one second", async () => {
    expect((await get("2024mp_", "typed")).text).toMatch(/the page$/);
    expect((await get("2024xhr_", "typed", "application/json, */*")).text).toBe("the data");
    expect((await get("2030xhr_", "typed", "text/html")).text).toBe("the page");
  });

  test("are kept apart in caches", async () => {
    const [part, page] = await Promise.all([get("2024xhr_", "declared", HTMX), get("2024xhr_", "declared")]);
    expect(page.text).toBe("the page");
    for (const { headers } of [part, page])
      expect(headers).toMatchObject({
        vary: "Accept, Accept-Encoding",
        "cache-control": expect.stringMatching(/^private/) as string,
      });
    expect(part.headers["etag"]).not.toBe(page.headers["etag"]);
    expect((await get("2024mp_", "declared")).headers["cache-control"]).toMatch(/^public/);
  });

  test("are not confused with changes", async () => {
    expect((await get("2030mp_", "changing")).text).toMatch(/the news$/);
    expect((await get("2030xhr_", "changing", HTMX)).text).toBe("the news");
  });

  test("a reader who asks for the time of a part is told, and can step past it", async () => {
    const { text } = await get(timeOf(12), "declared");
    expect(text).toContain("07:08:12 UTC is a response to a script. This is the page of 2024-05-06 07:08:10 UTC.");
    expect(text).not.toContain(`href="/default/${timeOf(12)}/`);
  });

  test("that were never stored are replaced by the one that is there, which says so", async () => {
    expect((await get(timeOf(10), "only-part")).text).toContain("Captured only as a response to a script");
    const headers = { "archive-substitute": "other-request" };
    expect(await get("2024xhr_", "only-page", HTMX)).toMatchObject({ text: "the page", headers });
    expect((await get("2024mp_", "only-page")).headers).not.toHaveProperty("archive-substitute");
  });

  test("of a video are offered only if they are held", async () => {
    const { text, headers } = await get("2024xhr_", "film.m3u8");
    expect(text).toBe("#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=1\nsmall.m3u8\n");
    expect(headers["archive-substitute"]).toBe("other-request");
    const query = new URLSearchParams({ for: "part", media: "", url: `${SITE}small.m3u8` });
    const host = `${timeOf(10)}---town-example.localhost`;
    expect((await client.call(`/.archivestream/capture?${String(query)}`, { headers: { host } })).text).toBe(
      `#EXTM3U\n#EXT-X-MAP:URI="${SITE}start.mp4"\n#EXTINF:6,\n${SITE}0.mp4\n`,
    );
  });
});

test.each([
  ["xhr", "rows?draw=12&start=20&length=10", '{"data":[{"draw":3}],"note":"\\"draw\\":3,","draw":12}', undefined],
  ["xhr", "old-rows?sEcho=7", '{"sEcho": "7"}', undefined],
  ["xhr", "padded?callback=jQuery2_2&_=1", "/**/ typeof jQuery2_2 === 'function' && jQuery2_2({})", undefined],
  ["js", "padded?callback=a.B", "/**/ typeof a.B === 'function' && a.B({})", undefined],
  ["js", "plain.json?callback=show", "show({});", undefined],
  ["xhr", "list?page=2&seq=5", '{"page":2,"meta":{"seq":5}}', "other-request"],
])("the response to %s_ %s repeats what the script sent", async (purpose, path, expected, substitution) => {
  const { text, headers } = await get(`2024${purpose}_`, path);
  expect([text, headers["archive-substitute"]]).toEqual([expected, substitution]);
});

test.each(["alert(1)//", "a;b", "</script>", "a\nb", '"+a+"'])("%j is not written into a response", async (code) => {
  const value = encodeURIComponent(code);
  expect((await get("2024js_", `plain.json?callback=${value}`)).text).toBe("{}");
  expect((await get("2024js_", `padded?callback=${value}`)).text).toMatch(/&& jQuery1_1\(\{\}\)$/);
  expect((await get("2024xhr_", `old-rows?sEcho=${value}`)).text).toBe('{"sEcho": "1"}');
});

describe("a capture in a lost file", () => {
  test("gives way to another one, which says so and is not cached", async () => {
    const headers = {
      "archive-substitute": `unreadable=${timeOf(10)}`,
      "cache-control": expect.stringContaining("no-store") as string,
    };
    for (const stamp of ["2030id_", `${timeOf(10)}mp_`, `${timeOf(10)}im_`])
      expect(await get(stamp, "lost"), stamp).toMatchObject({
        text: expect.stringMatching(/older page$/) as string,
        headers,
      });
    expect((await get("2030im_", "lost")).headers["server-timing"]).toBe("archive-substitute");
    expect((await get("timegate", "lost")).headers).toMatchObject(headers);
    expect((await get("2030", "lost")).headers["location"]).toBe(`/default/${timeOf(10)}/${SITE}lost`);
    expect((await get(timeOf(10), "lost")).text).toContain(
      "The capture of 2024-05-06 07:08:10 UTC cannot be read. This is the one of 2020-01-01 00:00:00 UTC.",
    );
    const { json } = await client.call(`/api/v1/collections/default/missing?url=${SITE}lost-picture`);
    expect(json).toMatchObject({ missing: [], substituted: [{ shown: { timestamp: "20200101000000" } }] });
  });

  test("is an error for a program that asks for its exact time", async () => {
    expect((await get(`${timeOf(10)}id_`, "lost")).status).toBe(503);
  });

  test("does not give way to a hidden one", async () => {
    expect((await get("2020mp_", "embargoed")).status).toBe(503);
  });

  test("is replaced as the original of a revisit by the same bytes, or else the revisit gives way", async () => {
    const copied = await get("20240101000000id_", "copied");
    expect([copied.text, copied.headers["archive-substitute"]]).toEqual(["the same", undefined]);
    const headers = { "archive-substitute": "unreadable=20240101000000" };
    expect(await get("2030id_", "orphan")).toMatchObject({ text: "the older page", headers });
  });
});
