/** Readers find out when and how the text of a page changed, and learn nothing about captures that they may not see. */
import { createHash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import {
  exchangeRecords,
  gzipEach,
  type HttpSpec,
  httpResponse,
  warcRecord,
} from "../../testkit/samples/warc-builder.ts";

const HOME = "http://town.example.org/";
const SENTENCE = "Dogs are <welcome> here.";
const FILLER = Array.from({ length: 8 }, (_none, at) => `<p>Rule ${at}`).join("");
const FIRST = `<h1>Pool</h1>${FILLER}<p>Entry costs 4 euros.<p>Dogs are &lt;welcome&gt; here.`;
const LATER = `<h1>Pool</h1>${FILLER}<p>Entry costs 5 euros.`;
const SLOW_MS = 180_000;
const open = new AsyncDisposableStack();
let archives: Readonly<Record<"library" | "partner", MirrorArchive>>;

const timeOf = (year: number) => `${year}0101000000`;
const digestOf = (body: string) => ({
  "WARC-Payload-Digest": `sha256:${createHash("sha256").update(body).digest("hex")}`,
});
const capture = (year: number, body: string, uri = HOME, http: Partial<HttpSpec> = {}) =>
  warcRecord({ uri, date: `${year}-01-01T00:00:00Z`, fields: digestOf(body), block: httpResponse({ body, ...http }) });
const revisit = (year: number, body: string, uri = HOME, fields = {}) =>
  warcRecord({
    type: "revisit",
    uri,
    date: `${year}-01-01T00:00:00Z`,
    contentType: "application/http; msgtype=response",
    fields: { ...digestOf(body), ...fields },
    block: httpResponse({ body: "" }),
  });
const query = (fields: Readonly<Record<string, string>>) =>
  String(new URLSearchParams({ collection: "town", url: HOME, ...fields }));

async function get(path: string) {
  const { node } = archives.library;
  await using client = nodeClient(node.url, { ca: node.caPem });
  return await client.call(path, { headers: { accept: "text/html" } });
}

/** Results that take too long are left for the next request. */
const settled = (path: string) =>
  archives.library.until(`${path} to be complete`, async () => {
    const { text } = await get(path);
    return !/Not all captures have been read|"pending"/.test(text) && text;
  });

async function store(archive: MirrorArchive, collection: string, ...records: readonly Buffer[]): Promise<string> {
  const file = gzipEach(records);
  expect((await archive.api.upload(file, collection)).status).toBe(201);
  return sha256Of(file);
}

beforeAll(async () => {
  archives = await MirrorArchive.startAll(open, "library", "partner");
  const { library, partner } = archives;
  await library.declare({ name: "town" }, { name: "secret", access: "Private" });
  await store(
    library,
    "town",
    capture(2010, FIRST),
    revisit(2011, FIRST),
    capture(2012, `<main>${FIRST}</main>`),
    capture(2013, "", HOME, { status: 301, headers: { Location: `${HOME}other` } }),
    capture(2014, LATER),
    capture(2015, LATER),
  );
  await store(library, "secret", capture(2016, "<p>Confidential"), capture(2017, "<p>More confidential"));
  await store(partner, "default", capture(2018, `${LATER}<p>Closed for repairs.`));
}, SLOW_MS);
afterAll(() => open.disposeAsync(), SLOW_MS);

test("the calendar tells changes of the text from changes of the markup, and leads to the comparison", async () => {
  const page = await settled(`/town/*/${HOME}`);
  expect(page.match(/>unchanged<|>no change found<|\+1 −5 words/g)).toEqual([
    ">unchanged<",
    ">no change found<",
    "+1 −5 words",
    ">unchanged<",
  ]);
  expect(page).toContain(`before=${timeOf(2012)}&amp;after=${timeOf(2014)}`);
});

test("a comparison marks changes in place, and by default shows the latest one", async () => {
  const { text } = await get(`/_compare?${query({})}`);
  expect(text).toContain("Entry costs <del>4</del><ins>5</ins> euros.");
  expect(text).toContain("<del>Dogs are &lt;welcome&gt; here.</del>");
  expect(text).toContain("<summary>7 unchanged passages</summary>");
  const sides = await get(`/_compare?${query({ before: timeOf(2011), after: timeOf(2014), show: "pages" })}`);
  expect(sides.text.match(/src="\/town\/\d+mp_/g)).toEqual([2011, 2014].map((year) => `src="/town/${timeOf(year)}mp_`));
  expect((await get(`/_compare?${query({ after: timeOf(2009) })}`)).status).toBe(404);
});

test("a reader finds when a sentence disappeared", async () => {
  const page = await settled(`/_compare/phrase?${query({ phrase: SENTENCE.toUpperCase() })}`);
  expect(page.replace(/<\/?time[^>]*>/g, "")).toContain("It disappeared between 1 January 2012 and 1 January 2014.");
  const link = /href="([^"]*)#found"/.exec(page)?.[1]?.replaceAll("&amp;", "&") ?? "";
  expect((await get(link)).text).toContain('id="found"');
});

test("the next change is that of the text", async () => {
  const step = (year: number, to: string) => get(`/_compare/step?${query({ time: timeOf(year), to })}`);
  expect((await step(2010, "change")).headers["location"]).toBe(`/town/${timeOf(2014)}/${HOME}`);
  expect((await step(2014, "previous")).headers["location"]).toBe(`/town/${timeOf(2012)}/${HOME}`);
  expect((await step(2014, "change")).text).toMatch(/No later change found.*Not compared: .*separate style sheets/s);
});

test("captures of different archives are compared", { timeout: SLOW_MS }, async () => {
  const path = `/api/v1/collections/memento/compare?url=${HOME}&before=${timeOf(2015)}&after=${timeOf(2018)}`;
  const json = await archives.library.until("the partner's capture", async () => {
    const answer = await get(path);
    return answer.status === 200 && answer.json;
  });
  expect(json).toMatchObject({
    after: { held_by: expect.any(String) as string },
    amount: { added_words: 3, removed_words: 0 },
  });
});

test("what staff have compared stays private", async () => {
  const { api } = archives.library;
  const times = { before: timeOf(2016), after: timeOf(2017) };
  for (const collection of ["secret", "memento"]) {
    const path = `/_compare?${query({ collection, ...times })}`;
    expect((await api.get(path)).text).toContain("onfidential");
    expect([401, 404]).toContain((await get(path)).status);
  }
  const listed = await settled(`/api/v1/collections/memento/text-changes?url=${HOME}&phrase=confidential`);
  expect(listed).not.toMatch(/"contains":true|"2016|"2017/);
});

test("a revisit loses its text with its withdrawn original", async () => {
  const { library } = archives;
  const [original, copy, body] = [`${HOME}original`, `${HOME}copy`, "<p>Retracted claim"];
  const hash = await store(library, "town", capture(2010, body, original));
  await store(library, "town", revisit(2011, body, copy, { "WARC-Refers-To-Target-URI": original }));
  const path = `/api/v1/collections/town/text-changes?url=${copy}&phrase=retracted`;
  expect(await settled(path)).toContain('"contains":true');
  await library.api.withdraw(hash, "town");
  expect(await settled(path)).toContain('"unknown":"unavailable"');
});

test("a second with two captures has one amount, and loses the text of the one that is withdrawn", async () => {
  const { library } = archives;
  const url = `${HOME}twice`;
  await store(library, "town", capture(2010, "<p>Start", url), capture(2011, "<p>Kept", url));
  const hash = await store(library, "town", capture(2011, "<p>Retracted", url));
  const path = `/api/v1/collections/town/text-changes?url=${url}&phrase=retracted`;
  expect(await settled(path)).toContain('"contains":true');
  expect(await settled(`/_feed?url=${url}`)).toContain("Retracted");
  expect((await settled(`/town/*/${url}`)).match(/\+1 −1 words/g)).toHaveLength(1);
  await library.api.withdraw(hash, "town");
  expect(await settled(path)).not.toContain('"contains":true');
  expect(await settled(`/_feed?url=${url}`)).not.toContain("Retracted");
});

test("PDF files are compared as text, and are not put into frames", async () => {
  const url = `${HOME}rules.pdf`;
  const pdf = (year: number, line: string) =>
    warcRecord({
      uri: url,
      date: `${year}-01-01T00:00:00Z`,
      block: httpResponse({ headers: { "Content-Type": "application/pdf" }, body: pdfFile({ pages: [[line]] }) }),
    });
  await store(archives.library, "town", pdf(2010, "Entry costs 4 euros."), pdf(2011, "Entry costs 5 euros."));
  expect((await get(`/_compare?${query({ url })}`)).text).toContain("<del>4</del><ins>5</ins>");
  const { text } = await get(`/_compare?${query({ url, show: "pages" })}`);
  expect([text.includes("<iframe"), text.includes("A document cannot be shown here.")]).toEqual([false, true]);
});

async function feedOf(url: string) {
  const feed = await archives.library.until("the feed", async () => {
    const { status, text } = await get(`/_feed?url=${url}`);
    return status === 200 && text;
  });
  return feed.match(/<entry>.*?<\/entry>/gs) ?? [];
}

const compared = async (url: string, before: number, after?: number) =>
  (
    await get(
      `/api/v1/collections/town/compare?url=${url}&before=${timeOf(before)}${after ? `&after=${timeOf(after)}` : ""}`,
    )
  ).json;

test("another status, link target or redirect is a change, also with the same text", async () => {
  const url = `${HOME}forms`;
  const page = (target: string) => `<p><a href="${target}">Form</a>`;
  const moved = (year: number, to: string) => capture(year, "", url, { status: 301, headers: { Location: to } });
  await store(
    archives.library,
    "town",
    capture(2010, page("a.pdf"), url),
    capture(2011, page("a.pdf"), url, { status: 404 }),
    capture(2012, page("a.pdf"), url),
    capture(2013, page("b.pdf"), url),
    moved(2014, url.replace("http:", "https:")),
    capture(2015, "<p>Busy, request 1", url, { status: 503 }),
    capture(2016, "<p>Busy, request 2", url, { status: 503 }),
    capture(2017, page("b.pdf"), url),
    moved(2018, "/new"),
    moved(2019, "/newer"),
  );
  expect(await compared(url, 2010, 2011)).toMatchObject({
    changed: true,
    after: { status: 404 },
    amount: { share: 0 },
  });
  expect(await compared(url, 2012, 2013)).toMatchObject({ changed: true, amount: { changed_links: 1 } });
  expect(await compared(url, 2010, 2012)).toMatchObject({ changed: false });
  expect(await compared(url, 2017)).toMatchObject({ changed: true, after: { redirect: `${HOME}newer` } });
  const { text } = await get(`/_compare?${query({ url, after: timeOf(2011) })}`);
  expect(text).toContain("The HTTP status changed from 200 to 404.");
  expect(text).toContain("1 January 2011, 00:00:00 UTC · HTTP 404");
  const calendar = await settled(`/town/*/${url}`);
  expect(calendar.match(/status \d+ → \d+|1 link changed/g)).toEqual([
    "status 200 → 404",
    "status 404 → 200",
    "1 link changed",
    "status 200 → 301",
  ]);
  expect(calendar).toMatch(new RegExp(`after=${timeOf(2019)}" rel="nofollow">changed<`));
  const listed = JSON.parse(await settled(`/api/v1/collections/town/text-changes?url=${url}`)) as unknown;
  expect(listed).toMatchObject({ redirects: [{ redirect: `${HOME}new` }, { redirect: `${HOME}newer` }] });
  const step = await get(`/_compare/step?${query({ url, time: timeOf(2010), to: "change" })}`);
  expect(step.headers["location"]).toBe(`/town/${timeOf(2011)}/${url}`);
  expect((await feedOf(url)).map((entry) => entry.match(/from \d+ to \d+|newer|b\.pdf|First|Busy/g)?.join())).toEqual([
    "newer",
    "from 200 to 301",
    "from 503 to 200",
    "from 200 to 503",
    "b.pdf",
    "from 404 to 200",
    "from 200 to 404",
    "First",
  ]);
});

test("another target in the Refresh header is a change, also with the same bytes", async () => {
  const url = `${HOME}moving`;
  const pages = ["60", "0; url=/a", "5;URL='/a?utm_source=x'", "0; url=/b", "30"].map((value, at) =>
    capture(2010 + at, "<p>Moved", url, { headers: { "Content-Type": "text/html", Refresh: value } }),
  );
  await store(archives.library, "town", ...pages, revisit(2015, "<p>Moved", url));
  expect(await compared(url, 2011, 2013)).toMatchObject({ changed: true, amount: { changed_links: 1 } });
  const listed = await settled(`/api/v1/collections/town/text-changes?url=${url}`);
  expect(listed.match(/(?<="changed":)\w+/g)).toEqual(["true", "false", "true", "true", "false"]);
  expect((await settled(`/town/*/${url}`)).match(/1 link changed/g)).toHaveLength(3);
  expect(await feedOf(url)).toHaveLength(4);
});

test("captures without their last chunk are incomplete each time they are compared", async () => {
  const url = `${HOME}chunks`;
  const headers = { "Content-Type": "text/html", "Transfer-Encoding": "chunked" };
  const block = httpResponse({ headers, body: "7\r\n<p>Rule\r\n" });
  const records = [2010, 2011].map((year) => warcRecord({ uri: url, date: `${year}-01-01T00:00:00Z`, block }));
  await store(archives.library, "town", ...records);
  for (let round = 0; round < 3; round += 1) expect(await compared(url, 2010, 2011)).toMatchObject({ complete: false });
});

test("a change that may lie beyond a limit, or in what cannot be read, is never taken for no change", async () => {
  const long = (end: string) => `${"<p>Rule".repeat(10_001)}<p>${end}`;
  const cut = (year: number, uri: string) =>
    warcRecord({
      uri,
      date: `${year}-01-01T00:00:00Z`,
      fields: { "WARC-Truncated": "length" },
      block: httpResponse({ body: "<p>Rule" }),
    });
  const pdf = { headers: { "Content-Type": "application/pdf" } };
  const [tooLong, truncated, damaged] = [`${HOME}long`, `${HOME}truncated`, `${HOME}damaged.pdf`];
  const scan = `${HOME}scan.pdf`;
  const scanned = (year: number) =>
    warcRecord({
      uri: scan,
      date: `${year}-01-01T00:00:00Z`,
      block: httpResponse({ ...pdf, body: pdfFile({ pages: [[]], picture: Buffer.from(String(year)) }) }),
    });
  const picture = (year: number) =>
    capture(year, `GIF89a${year}`, `${HOME}map.gif`, { headers: { "Content-Type": "image/gif" } });
  await store(
    archives.library,
    "town",
    ...[2010, 2011].flatMap((year) => [
      capture(year, long(String(year)), tooLong),
      cut(year, truncated),
      capture(year, `%PDF-1.4 ${year}`, damaged, pdf),
      scanned(year),
      picture(year),
    ]),
  );
  for (const url of [tooLong, truncated, damaged]) {
    const json = await compared(url, 2010, 2011);
    expect(json, url).toMatchObject({ unknown: "unreadable", complete: false });
    expect(JSON.stringify(json), url).not.toMatch(/"changed"|"amount"/);
    expect(await settled(`/api/v1/collections/town/text-changes?url=${url}`), url).not.toContain('"amount"');
    expect((await feedOf(url))[0], url).toContain("Possible change of 1 January 2011, 00:00 UTC");
  }
  expect((await get(`/_compare?${query({ url: truncated })}`)).text).toContain(
    "It is not known whether the page changed",
  );
  for (const url of [`${HOME}map.gif`, scan]) expect((await feedOf(url))[0], url).toContain("The file differs");
});

test.for([
  [
    "a scanned page",
    (pixel: string) => ({ pages: [[{ operators: `590 0 0 590 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /G ID ${pixel} EI` }]] }),
  ],
  ["an unknown object", (data: string) => ({ pages: [], pinned: Buffer.from(`\x01${data}`) })],
] as const)("a watch of a document with %s reports certain and possible changes", async ([name, partOf]) => {
  const uri = `${HOME}${name.replaceAll(" ", "-")}.pdf`;
  const version = (year: number, cover: string, data: string) => {
    const part = partOf(data);
    const body = pdfFile({ ...part, pages: [[cover], ...part.pages] });
    const block = httpResponse({ headers: { "Content-Type": "application/pdf" }, body });
    return warcRecord({ uri, date: `${year}-01-01T00:00:00Z`, block });
  };
  const drafts = [version(2010, "Draft", "a"), version(2011, "Draft", "a"), version(2012, "Draft", "b")];
  await store(archives.library, "town", ...drafts, version(2013, "Final", "b"));
  expect(await compared(uri, 2011, 2012)).toMatchObject({ unknown: "unreadable", complete: false });
  await settled(`/api/v1/collections/town/text-changes?url=${uri}`);
  expect(await feedOf(uri)).toEqual(
    ["Final", "Possible change of 1 January 2012", "First"].map((text): unknown => expect.stringContaining(text)),
  );
});

test("side by side, a frame says that it shows another variant", async () => {
  const uri = `${HOME}tabs`;
  const recorded = (date: string, body: string, request: Readonly<Record<string, string>>) =>
    exchangeRecords({ uri, date, body, headers: { Vary: "HX-Request" } }, request);
  const part = recorded("2020-01-01T00:00:00Z", "<p>Part", { "HX-Request": "true" });
  await store(archives.library, "town", ...part, ...recorded("2020-01-02T00:00:00Z", "<h1>Whole</h1>", {}));
  const { text } = await get(`/_compare?${query({ url: uri, before: timeOf(2020), show: "pages" })}`);
  expect(text.match(/is a response to a script/g)).toHaveLength(1);
});
