/** The client against servers that behave as the services document it, and against hostile ones. */
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { ArchivePace } from "../../../node/src/federation/other-archives/archive-pace.ts";
import { timestampOf } from "../../../node/src/model/captures/timestamp.ts";
import { allListed, archiveClient, simulatedArchive } from "../../testkit/federation/other-archives.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";

const PAGE = "http://example.org/page?a=1&b=2";
const EXACT = { url: PAGE, match: "exact" } as const;
const TIME = "20100101000000";
const DATE = "Fri, 01 Jan 2010 00:00:00 GMT";
const soon = () => AbortSignal.timeout(60_000);
const MANY = Array.from({ length: 10_050 }, (_, at) => ({
  url: `http://example.org/many/${at % 7}`,
  timestamp: timestampOf(new Date(Date.UTC(1996, 0, 1 + at))),
}));
const HELD = [
  { url: PAGE, timestamp: TIME },
  { url: PAGE, timestamp: "20150101000000", status: 429 },
  { url: "http://example.org/moved", timestamp: TIME, status: 301, location: PAGE },
];
const sending =
  (status: number, headers: Record<string, string> = {}, body: string | Buffer = ""): SiteHandler =>
  (_request, response) =>
    void response.writeHead(status, headers).end(body);

describe.each(["wayback", "arquivo", "outback"] as const)("a server like %s", (service) => {
  test("lists a URL, and a prefix beyond one page", async () => {
    await using server = await simulatedArchive(service, [...HELD, ...MANY]);
    await using archive = archiveClient({ protocol: "cdx", url: server.cdxUrl });
    expect(await allListed(archive, EXACT)).toMatchObject([
      { url: PAGE, timestamp: TIME, status: 200, mime: "text/html" },
      { status: 429 },
    ]);
    const prefix = { url: "http://example.org/many/", match: "prefix" } as const;
    const all = await allListed(archive, prefix);
    expect(all.map(({ timestamp }) => timestamp).sort()).toEqual(MANY.map(({ timestamp }) => timestamp));
    expect(await allListed(archive, { ...prefix, from: "2001", to: "2001" })).toHaveLength(365);
    expect(await allListed(archive, { url: "http://example.org/none", match: "exact" })).toEqual([]);
  });

  test("sends captures as they were recorded", async () => {
    await using server = await simulatedArchive(service, HELD);
    const replayUrl = service === "outback" ? `${server.url}/web` : undefined;
    await using archive = archiveClient({ protocol: "cdx", url: server.cdxUrl, replayUrl });
    const nearest = await archive.open({ url: PAGE, timestamp: "20110101000000" }, soon());
    expect(nearest).toMatchObject({ timestamp: TIME, status: 200 });
    expect(nearest?.source).toContain(`${TIME}id_`);
    expect(nearest?.headers).toEqual([
      ["content-type", "text/html"],
      ["server", "Apache"],
      ["date", DATE],
    ]);
    expect(nearest && (await text(nearest.body))).toBe(`${PAGE} at ${TIME}`);
    await using moved = await archive.open({ url: "http://example.org/moved", timestamp: TIME }, soon());
    expect([moved?.status, moved?.headers.at(-1)]).toEqual([301, ["Location", PAGE]]);
    await using recordedLimit = await archive.open({ url: PAGE, timestamp: "20150101000000" }, soon());
    expect([recordedLimit?.status, archive.health().state]).toEqual([429, "reachable"]);
    expect(await archive.open({ url: "http://example.org/none", timestamp: TIME }, soon())).toBeUndefined();
  });
});

test("an index without a replay address says what is missing", async () => {
  await using server = await simulatedArchive("outback", HELD);
  await using archive = archiveClient({ protocol: "cdx", url: server.cdxUrl });
  await expect(archive.open({ url: PAGE, timestamp: TIME }, soon())).rejects.toThrow("set its replay URL");
});

test("after Retry-After nothing is sent until the time has passed, and then the request is repeated", async () => {
  await using server = await simulatedArchive("wayback", HELD);
  await using archive = archiveClient({ protocol: "cdx", url: server.cdxUrl });
  server.override = sending(503, { "retry-after": "2" });
  const { state, retryAtMs = 0 } = await archive.check(soon());
  const arrivals: number[] = [];
  server.override = (request, response) => {
    arrivals.push(performance.timeOrigin + performance.now());
    (arrivals.length === 1 ? sending(429, { "retry-after": "1" }) : server.respond)(request, response);
  };
  expect([state, (await allListed(archive, EXACT)).length, arrivals.length]).toEqual(["paused", 2, 2]);
  expect(Math.min(...arrivals)).toBeGreaterThanOrEqual(retryAtMs - 1);
  expect(archive.health()).toMatchObject({ state: "reachable", problem: undefined });
});

test.each([1, 30, 250])("no minute has more than %i look-ups, and readers come first", (perMinute) => {
  let nowMs = 0;
  const pace = new ArchivePace(() => nowMs);
  pace.limitTo(perMinute);
  const sent: number[] = [];
  for (; nowMs < 300_000; nowMs += 50) while (pace.take("index", true) === 0) sent.push(nowMs);
  const busiest = Math.max(...sent.map((from) => sent.filter((at) => at >= from && at < from + 60_000).length));
  expect(busiest).toBeLessThanOrEqual(perMinute);
  expect(sent.length).toBeGreaterThanOrEqual(4 * perMinute);
  nowMs += 600_000;
  while (pace.take("index", false) === 0);
  expect(pace.take("index", true) === 0).toBe(perMinute > 1);
});

test("an archive that keeps failing is left alone, and its status does not show what was asked", async () => {
  await using server = await simulatedArchive("wayback", HELD);
  await using archive = archiveClient({ protocol: "cdx", url: server.cdxUrl });
  server.override = (request) => request.destroy();
  await expect(allListed(archive, EXACT)).rejects.toMatchObject({ code: "UNREACHABLE" });
  const health = await archive.check(soon());
  expect([health.state, server.asked.length]).toEqual(["failing", 3]);
  expect(health.problem).not.toContain("example.org");
});

test.each([
  ["cdx", sending(200, {}, "<html>Welcome</html>"), "not a CDX list"],
  ["cdx", sending(404, {}, "<html>Not found</html>"), "status 404"],
  ["cdx", sending(403, {}, "Blocked Site Error"), "refuses"],
  ["memento", sending(200, {}, "<html>Welcome</html>"), "not a TimeMap"],
  ["memento", sending(302, { location: "/again" }), "too many redirects"],
] as const)("a wrong response of a %s archive is a failure, not an empty list (%#)", async (protocol, page, cause) => {
  await using server = await startWebsite(() => page);
  await using archive = archiveClient({ protocol, url: server.url });
  const { state, problem } = await archive.check(soon());
  expect([state, problem]).toEqual(["failing", expect.stringContaining(cause)]);
});

test("invalid lines and captures of other URLs are dropped, and endless lists and bodies end", async () => {
  await using server = await simulatedArchive("wayback", []);
  await using archive = archiveClient({ protocol: "cdx", url: server.cdxUrl });
  const line = (timestamp: string, url: string) => `key ${timestamp} ${url} <b> 200 - 1\r\n`;
  const wrong = [
    line("20100230000000", PAGE),
    line(TIME, "javascript:x"),
    line(TIME, "http://other.example/"),
    line("29990101000000", PAGE),
    "{\n",
  ];
  server.override = sending(200, {}, `\uFEFF${line(TIME, PAGE)}${wrong.join("")}`);
  expect(await allListed(archive, EXACT)).toEqual([{ url: PAGE, timestamp: TIME, status: 200, mime: "", digest: "" }]);
  server.override = sending(200, {}, `${line(TIME, PAGE)}\nsame-key\n`);
  await expect(allListed(archive, EXACT)).rejects.toThrow("does not end");
  server.override = sending(200, { "content-encoding": "gzip" }, gzipSync(Buffer.alloc(65 * 1024 ** 2, "x")));
  await expect(allListed(archive, EXACT)).rejects.toMatchObject({ code: "TOO_LARGE" });
  server.override = (_request, response) =>
    response.writeHead(200, { "memento-datetime": DATE, "content-length": 2 ** 31 }).flushHeaders();
  await expect(archive.open({ url: PAGE, timestamp: TIME }, soon())).rejects.toMatchObject({ code: "TOO_LARGE" });
  server.override = sending(200, { "memento-datetime": DATE, link: '<http://other.example/>; rel="original"' });
  expect(await archive.open({ url: PAGE, timestamp: TIME }, soon())).toBeUndefined();
  server.override = sending(200, { "memento-datetime": "Tue, 01 Jan 2999 00:00:00 GMT" });
  expect(await archive.open({ url: PAGE, timestamp: TIME }, soon())).toBeUndefined();
  server.override = sending(200, { "memento-datetime": DATE, "x-archive-orig-": "no name" });
  await using nameless = await archive.open({ url: PAGE, timestamp: TIME }, soon());
  expect(nameless?.headers).toEqual([]);
});

test("the pages of a TimeMap are read once each, and its addresses do not reach the internal network", async () => {
  await using internal = await startWebsite(() => sending(200, { "memento-datetime": DATE }, "secret"));
  const first = `/timemap/link/${PAGE}`;
  await using server = await startWebsite({
    [first]: `<${PAGE}>; rel="original",
      </second>;rel=timemap;type="application/link-format", </json>; rel="timemap"; type="application/json",
      <${internal.url}${first}>; rel="timemap",
      <${internal.url}/${TIME}/${PAGE}>; datetime="${DATE}"; rel="first memento"`,
    "/timemap/link/http://example.org/long": `<${internal.url}/third>; rel="timemap"`,
    "/second": `<${first}>; rel="timemap", </20120101000000mp_/${PAGE}>; rel="memento"; datetime="Sun, 01 Jan 2012 00:00:00 GMT"`,
    [`/20120101000000id_/${PAGE}`]: sending(302, { location: `${internal.url}/redirected` }),
  });
  await using archive = archiveClient({ protocol: "memento", url: server.url });
  const [hostile, redirected, ...rest] = await allListed(archive, EXACT);
  expect([server.asked, rest]).toEqual([[first, "/second"], []]);
  await expect(hostile && archive.open(hostile, soon())).rejects.toThrow("only configured hosts");
  expect(redirected && (await archive.open(redirected, soon()))).toBeUndefined();
  expect([internal.asked, archive.health().state]).toEqual([[], "reachable"]);
  const continued = allListed(archive, { url: "http://example.org/long", match: "exact" });
  await expect(continued).rejects.toThrow(`continues at ${new URL(internal.url).host}`);
  expect(internal.asked).toEqual([]);
  await allListed(archive, { url: "http://example.org/../../../admin", match: "exact" });
  expect(server.asked.at(-1)).toBe("/timemap/link/http://example.org/admin");
  await expect(allListed(archive, { url: PAGE, match: "prefix" })).rejects.toThrow("protocol cdx");
});

test("a TimeMap that ends at the limit of pywb is incomplete", async () => {
  const memento = `</${TIME}/${PAGE}>; rel="memento"; datetime="${DATE}",\n`;
  await using server = await startWebsite(() =>
    sending(200, {}, `<${PAGE}>; rel="original",\n${memento.repeat(100_000)}`),
  );
  await using archive = archiveClient({ protocol: "memento", url: server.url });
  await expect(allListed(archive, EXACT)).rejects.toThrow("exactly 100,000 captures");
});

const ROW = `org,example)/page ${TIME} ${PAGE} text/html 200 - - - 1 2 a.warc.gz\n`;
const WARNING = "warning: output may be incomplete, error occurred processing captures\n";
test.each([
  ["the warning of OutbackCDX", ROW + WARNING, "error occurred processing captures"],
  ["that warning alone", WARNING, "error occurred processing captures"],
  ["that warning after half a row", `${ROW}${ROW.slice(0, 70)}${WARNING}`, "error occurred processing captures"],
  ["an exception", `${ROW}java.io.IOException: block is missing\n`, "block is missing"],
  ["half a row", `key ${TIME} {"url": "${PAGE}"}\nkey ${TIME} {"url": "htt`, "middle of a row"],
  ["a round number of rows", ROW.repeat(10_000), "exactly 10000 rows"],
])("a list that ends with %s is incomplete", async (_name, body, cause) => {
  await using server = await startWebsite(() => sending(200, {}, body));
  await using archive = archiveClient({ protocol: "cdx", url: server.url });
  await expect(allListed(archive, EXACT)).rejects.toMatchObject({
    code: "INCOMPLETE",
    message: expect.stringContaining(cause) as string,
  });
});

test.each([
  [403, "<html><head><title>x</title></head><h1>Blocked Site Error</h1>", 'status 403 ("Blocked Site Error")'],
  [400, '{"message": "Invalid URL"}', 'status 400 ("Invalid URL")'],
  [200, "<p>Please log in", 'not a capture ("Please log in")'],
])("status %i in place of a capture is a failure with its cause", async (status, body, cause) => {
  await using server = await startWebsite(() => sending(status, {}, body));
  await using archive = archiveClient({ protocol: "memento", url: server.url });
  await expect(archive.open({ url: PAGE, timestamp: TIME }, soon())).rejects.toThrow(cause);
  expect(archive.health().problem).toBeUndefined();
});

/** A pywb with `query_limit: 4`. */
function limitedPywb(rows: readonly { readonly path: string; readonly time: string }[]): SiteHandler {
  return (request, response) => {
    const query = new URL(request.url ?? "", "http://archive.test").searchParams;
    const [from, to] = [query.get("from") ?? "", query.get("to") ?? "9"];
    const lines = rows
      .filter(({ time }) => time >= from && time <= to)
      .map(({ path, time }) => `org,example)/${path} ${time} {"url": "http://example.org/${path}"}\n`);
    if (query.get("sort") === "reverse") lines.reverse();
    response.writeHead(200, { "content-type": "text/x-cdxj" }).end(lines.slice(0, 4).join(""));
  };
}

test("a list that pywb limits is read in shorter periods, down to a second", async () => {
  const timed = (path: string, years: readonly number[]) => years.map((year) => ({ path, time: `${year}0101000000` }));
  const rows = [
    ...timed("a", [2001, 2002, 2003, 2004, 2005]),
    ...timed("b", [2000, 2003, 2009]),
    ...timed("c", [2003]),
  ];
  let respond = limitedPywb(rows);
  await using server = await startWebsite(() => respond);
  await using archive = archiveClient({ protocol: "cdx", url: server.url, requestsPerMinute: 6_000 });
  const site = { url: "http://example.org/", match: "prefix" } as const;
  const listed = (await allListed(archive, site)).map(({ url, timestamp }) => `${url.at(-1)} ${timestamp}`);
  expect(listed.sort()).toEqual(rows.map(({ path, time }) => `${path} ${time}`));
  respond = limitedPywb(["a", "b", "c", "d", "e"].flatMap((path) => timed(path, [2000])));
  await expect(allListed(archive, site)).rejects.toThrow("has sent 4 rows");
});
