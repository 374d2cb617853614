/** Replay of captures as recorded, including revisits with any notation for the payload they refer to. */
import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { arcHeader, arcRecord, gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const THEN = "2020-01-01T00:00:00Z";
const NOW = "2026-01-01T00:00:00Z";
const ELSEWHERE = "http://original.example.org/";

let node: TestNode;
let archive: NodeArchive;

beforeAll(async () => {
  node = await startTestNode();
  archive = new NodeArchive(node);
});
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await node.stop();
});

const sha1 = (body: string) => createHash("sha1").update(body).digest();
const base32 = (body: string) => `sha1:${toBase32(sha1(body))}`;
const hex = (body: string) => `sha1:${sha1(body).toString("hex")}`;
const sha256 = (body: string) => `sha256:${createHash("sha256").update(body).digest("hex")}`;

const original = (uri: string, body: string, digest: string, date = THEN) =>
  warcRecord({ uri, date, block: httpResponse({ body }), fields: { "WARC-Payload-Digest": digest } });
const revisit = (uri: string, fields: Readonly<Record<string, string>>, head = "HTTP/1.1 200 OK\r\n\r\n") =>
  warcRecord({ type: "revisit", uri, date: NOW, contentType: "application/http", block: head, fields });
const named = (uri: string) => ({ "WARC-Refers-To-Target-URI": uri, "WARC-Refers-To-Date": THEN });

/** Uploads the records; returns the replay response for the capture of `NOW`. */
async function replayed(uri: string, records: readonly Buffer[]) {
  const file = gzipEach(records);
  expect((await archive.upload(file)).status).toBe(201);
  return { sha256: sha256Of(file), answer: await archive.get(`/default/2026id_/${uri}`) };
}

test.each([
  ["hex", (body: string) => hex(body)],
  ["hex in capitals", (body: string) => hex(body).toUpperCase()],
  ["base32 in small letters", (body: string) => base32(body).toLowerCase()],
  ["no algorithm", (body: string) => base32(body).slice("sha1:".length)],
])(
  "a revisit whose digest is spelled as %s replays and is searched as the capture it refers to",
  async (kind, spell) => {
    const word = `spelled${kind.replaceAll(" ", "")}`;
    const uri = `http://${word}.example.org/`;
    const body = `<p>${word}`;
    const records = [original(uri, body, base32(body)), revisit(uri, { "WARC-Payload-Digest": spell(body) })];
    const { sha256: hash, answer } = await replayed(uri, records);
    expect(answer).toMatchObject({ status: 200, text: body });
    await archive.searchable(hash);
    const recent = await archive.get(`/api/v1/search?q=${word}&from=2025`);
    expect(recent.json).toMatchObject({ hits: [{ url: uri, captures: { count: 2 } }] });
    const { hits } = recent.json as { readonly hits: readonly { readonly replay: string }[] };
    expect(await archive.get(hits[0]?.replay ?? "")).toMatchObject({ status: 200, text: body });
  },
);

test("a revisit that names URL and time of a capture with a digest of another algorithm replays it", async () => {
  const uri = "http://algorithms.example.org/";
  const records = [
    original(ELSEWHERE, "wanted", base32("wanted")),
    original(ELSEWHERE, "later", base32("later"), NOW),
    revisit(uri, { "WARC-Payload-Digest": sha256("wanted"), ...named(ELSEWHERE) }),
  ];
  expect((await replayed(uri, records)).answer).toMatchObject({ status: 200, text: "wanted" });
});

test.each([
  ["is not held", [], { "WARC-Payload-Digest": base32("wanted") }],
  [
    "has other bytes",
    ["other"],
    { "WARC-Payload-Digest": base32("wanted"), ...named("http://lost-has-other-bytes.example.org/") },
  ],
  ["has a digest of another algorithm and is not named", ["wanted"], { "WARC-Payload-Digest": sha256("wanted") }],
  ["is not named at all", ["wanted"], {}],
])("a revisit whose original capture %s is not served as an empty page", async (name, bodies, fields) => {
  const uri = `http://lost-${name.replaceAll(" ", "-")}.example.org/`;
  const records = [...bodies.map((body) => original(uri, body, base32(body))), revisit(uri, fields)];
  const { answer: nearest } = await replayed(uri, records);
  const substitute = { status: 200, text: bodies[0], headers: { "archive-substitute": "unreadable=20260101000000" } };
  expect(nearest).toMatchObject(bodies.length === 0 ? { status: 404 } : substitute);
  const answer = await archive.get(`/default/20260101000000id_/${uri}`);
  expect(answer).toMatchObject({ status: 404, json: { code: "capture-unknown" } });
  expect(answer.json).toMatchObject({
    detail: expect.stringMatching(`the capture of ${uri} at \\d{14} is a revisit`) as string,
  });
});

test("a revisit whose original alone was withdrawn is listed, and neither replayed nor found, until the original is back", async () => {
  const uri = "http://withdrawn-original.example.org/";
  const body = "<p>withdrawnoriginal";
  const digest = { "WARC-Payload-Digest": base32(body) };
  const held = gzipEach([original(uri, body, base32(body))]);
  expect((await archive.upload(held)).status).toBe(201);
  const { answer, sha256: hash } = await replayed(uri, [revisit(uri, digest)]);
  expect(answer).toMatchObject({ status: 200, text: body });
  await archive.searchable(hash);
  expect(await archive.search("withdrawnoriginal")).toEqual([uri]);

  expect((await archive.withdraw(sha256Of(held))).status).toBe(204);
  const lines = await archive.get(`/default/cdx?url=${uri}&resolveRevisits=true&output=json`);
  expect(lines.json).toMatchObject({ mime: "warc/revisit", "orig.filename": "-", "orig.offset": "-" });
  const gone = await archive.get(`/default/2026id_/${uri}`);
  expect(gone).toMatchObject({ status: 404, json: { code: "capture-unknown" } });
  expect(gone.text).toMatch(new RegExp(`the capture of ${uri} at \\d{14} is a revisit`));
  expect(await archive.search("withdrawnoriginal")).toEqual([]);

  expect((await archive.upload(held, "default", "?again=true")).status).toBe(201);
  expect(await archive.get(`/default/2026id_/${uri}`)).toMatchObject({ status: 200, text: body });
  await archive.searchable(sha256Of(held));
  expect(await archive.search("withdrawnoriginal")).toEqual([uri]);
});

test.each([
  ["decoded", Buffer.from("decoded"), "Content-Encoding: gzip\r\n", undefined],
  ["other-coding", gzipSync("other"), "Content-Encoding: br\r\n", "gzip"],
  ["no-coding", gzipSync("none"), "Content-Length: 9999\r\n", "gzip"],
])("a revisit declares the content coding that the original's body has: %s", async (name, body, field, coding) => {
  const uri = `http://${name}.example.org/`;
  const { answer } = await replayed(uri, [
    warcRecord({ uri, date: THEN, block: httpResponse({ headers: { "Content-Encoding": "gzip" }, body }) }),
    revisit(uri, named(uri), `HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n${field}\r\n`),
  ]);
  expect(answer).toMatchObject({ status: 200, headers: { "content-type": "text/plain" } });
  expect(answer.headers["content-encoding"]).toBe(coding);
  expect(Object.values(answer.headers)).not.toContain("9999");
});

test("a revisit that recorded 'not modified' replays with the headers of the capture it refers to", async () => {
  const uri = "http://unchanged.example.org/";
  const records = [
    original(uri, "wanted", base32("wanted")),
    revisit(uri, named(uri), "HTTP/1.1 304 Not Modified\r\n\r\n"),
  ];
  const { answer } = await replayed(uri, records);
  expect(answer).toMatchObject({ status: 200, text: "wanted", headers: { "content-type": "text/html" } });
});

test.each([
  ["nothing but its profile", {}],
  ["a date only", { "WARC-Refers-To-Date": THEN }],
  ["a URL only", { "WARC-Refers-To-Target-URI": "http://not-modified-a-url-only.example.org/" }],
])("a server-not-modified revisit with %s replays the latest capture before", async (name, fields) => {
  const uri = `http://not-modified-${name.replaceAll(" ", "-").toLowerCase()}.example.org/`;
  const profile = "http://netpreserve.org/warc/1.1/revisit/server-not-modified";
  const records = [
    original(uri, "older", base32("older"), "2019-01-01T00:00:00Z"),
    original(uri, "wanted", base32("wanted")),
    original(uri, "later", base32("later"), "2026-06-01T00:00:00Z"),
    revisit(uri, { "WARC-Profile": profile, ...fields }, "HTTP/1.1 304 Not Modified\r\n\r\n"),
  ];
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
  expect(await archive.get(`/default/20260101000000id_/${uri}`)).toMatchObject({ status: 200, text: "wanted" });
});

test.each(["/caf%E9.html", "/%83J%83e/x", "/100%/x", "/a%zz?q=%ff"])(
  "a URL that is not valid UTF-8 replays: %s",
  async (path) => {
    const uri = `http://escapes.example.org${path}`;
    expect(await replayed(uri, [original(uri, path, base32(path))])).toMatchObject({
      answer: { status: 200, text: path },
    });
  },
);

test("a capture whose date cannot be read has no Memento-Datetime", async () => {
  const uri = "http://undated.example.org/";
  const { answer } = await replayed(uri, [original(uri, "undated", base32("undated"), "2020-44-62T00:00:00Z")]);
  expect(answer).toMatchObject({ status: 200, text: "undated" });
  expect(answer.headers).not.toHaveProperty("memento-datetime");
});

const answerOf = (uri: string, date: string, line: string, head: string, body = "") =>
  warcRecord({ uri, date, block: `HTTP/1.1 ${line}\r\n${head}\r\n${body}` });

test.each([
  ["the scheme", "http://to-scheme.example.org/", "https://to-scheme.example.org/"],
  ["www.", "http://to-www.example.org/", "http://www.to-www.example.org/"],
  ["a slash", "http://to-slash.example.org/a", "http://to-slash.example.org/a/"],
  ["itself, with a cookie", "http://to-itself.example.org/", "http://to-itself.example.org/"],
])("a redirect to %s never leads to itself while another capture exists", async (_name, from, to) => {
  const redirect = answerOf(from, "2020-01-01T00:00:05Z", "301 Moved", `Location: ${to}\r\nSet-Cookie: a=b\r\n`);
  const page = answerOf(to, "2020-01-01T00:00:07Z", "200 OK", "Content-Type: text/html\r\n", "arrived");
  expect((await archive.upload(gzipEach([redirect, page]))).status).toBe(201);
  expect(await archive.get(`/default/20200101000005id_/${from}`)).toMatchObject({ status: 200, text: "arrived" });
});

test("two redirects to each other do not loop if a page capture exists", async () => {
  const page = "http://wall.example.org/page";
  const login = "http://wall.example.org/login";
  const records = [
    answerOf(page, "2020-01-01T00:00:05Z", "302 Found", `Location: ${login}\r\n`),
    answerOf(login, "2020-01-01T00:00:06Z", "302 Found", `Location: ${page}\r\n`),
    answerOf(page, "2020-01-01T00:00:07Z", "200 OK", "Content-Type: text/html\r\n", "arrived"),
  ];
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
  expect(await archive.get(`/default/20200101000005id_/${page}`)).toMatchObject({ status: 200, text: "arrived" });
});

test("a redirect to another URL is replayed as a redirect", async () => {
  const uri = "http://moved.example.org/old";
  const records = [
    answerOf(uri, "2020-01-01T00:00:05Z", "301 Moved", "Location: /new\r\n"),
    answerOf("http://moved.example.org/new", "2020-01-01T00:00:06Z", "200 OK", "", "new"),
  ];
  expect((await replayed(uri, records)).answer).toMatchObject({
    status: 301,
    headers: { location: "/default/20200101000005id_/http://moved.example.org/new" },
  });
});

test.each(["304 Not Modified", "206 Partial Content"])("a full page is preferred to a %s close by", async (line) => {
  const uri = `http://full-${line.slice(0, 3)}.example.org/`;
  const records = [
    answerOf(uri, "2020-01-01T00:00:05Z", "200 OK", "Content-Type: text/html\r\n", "full"),
    answerOf(uri, "2020-01-02T00:00:05Z", line, "", line.startsWith("2") ? "part" : ""),
  ];
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
  expect(await archive.get(`/default/20200102000005id_/${uri}`)).toMatchObject({ status: 200, text: "full" });
});

test("an unknown status code is reported", async () => {
  const uri = "http://odd.example.org/";
  const { answer } = await replayed(uri, [answerOf(uri, THEN, "999 Request denied", "", "denied")]);
  expect(answer).toMatchObject({ status: 999, text: "denied" });
});

test.each([
  ["plain", "Content-Type: video/mp4\r\n", "0123456789"],
  ["chunked", "Transfer-Encoding: chunked\r\n", "4\r\n0123\r\n6\r\n456789\r\n0\r\n\r\n"],
])("a range request for a %s capture returns 206, and HEAD returns the length", async (name, head, body) => {
  const uri = `http://ranges-${name}.example.org/`;
  const { answer } = await replayed(uri, [answerOf(uri, THEN, "200 OK", head, body)]);
  expect(answer).toMatchObject({ status: 200, text: "0123456789", headers: { "accept-ranges": "bytes" } });
  const path = `/default/2020id_/${uri}`;
  const ask = (range: string) => archive.get(path, { range });
  expect(await ask("bytes=2-4")).toMatchObject({
    status: 206,
    text: "234",
    headers: { "content-range": "bytes 2-4/10", "content-length": "3" },
  });
  expect(await ask("bytes=-3")).toMatchObject({ status: 206, text: "789" });
  expect(await ask("bytes=7-")).toMatchObject({ status: 206, text: "789" });
  expect(await ask("bytes=10-")).toMatchObject({ status: 416, headers: { "content-range": "bytes */10" } });
  expect(await archive.head(path)).toMatchObject({ status: 200, headers: { "content-length": "10" } });
});

test("extracted text is searchable and shown, and replaces the page only if that is not archived", async () => {
  const alone = "http://converted.example.org/alone";
  const both = "http://converted.example.org/both";
  const converted = (uri: string) =>
    warcRecord({ type: "conversion", uri, contentType: "text/plain", block: "Wörter wetword" });
  const records = [converted(alone), converted(both), original(both, "<p>page", base32("<p>page"))];
  const { sha256: hash, answer } = await replayed(both, records);
  expect(answer).toMatchObject({ status: 200, text: "<p>page" });
  await archive.searchable(hash);
  expect(new Set(await archive.search("wetword"))).toEqual(new Set([alone, both]));
  expect(await archive.get(`/default/2020id_/${alone}`)).toMatchObject({ status: 200, text: "Wörter wetword" });
});

test("an ARC page that was recorded without an HTTP head is found by its text, and shown", async () => {
  const uri = "http://headless.example.org/";
  const page = "<!doctype html><title>Old</title><p>headlessword";
  const { sha256: hash, answer } = await replayed(uri, [arcHeader(), arcRecord(uri, page)]);
  expect(answer).toMatchObject({ status: 200, text: page });
  await archive.searchable(hash);
  expect(await archive.search("headlessword")).toEqual([uri]);
});

test("a cycle of three redirects ends at an existing page capture", async () => {
  const uri = (page: number) => `http://ring.example.org/${page}`;
  const moved = (from: number, to: number) =>
    answerOf(uri(from), `2020-01-01T00:00:0${from}Z`, "302 Found", `Location: ${uri(to)}\r\n`);
  const page = answerOf(uri(1), "2020-01-01T00:00:07Z", "200 OK", "Content-Type: text/html\r\n", "arrived");
  expect((await archive.upload(gzipEach([moved(1, 2), moved(2, 3), moved(3, 1), page]))).status).toBe(201);
  let path = `/default/20200101000002id_/${uri(2)}`;
  for (let hop = 0; hop < 5; hop++) path = String((await archive.get(path)).headers["location"] ?? path);
  expect(await archive.get(path, { range: "bytes=0-2" })).toMatchObject({ status: 206, text: "arr" });
  expect(await archive.head(path)).toMatchObject({ status: 200, headers: { "content-length": "7" } });
});

test.each([301, 302, 303, 308])("a revisit of a redirect with status %i needs no original", async (status) => {
  const uri = `http://moved-${status}.example.org/`;
  const head = `HTTP/1.1 ${status} Moved\r\nLocation: /new\r\nContent-Length: 5\r\n\r\n`;
  const fields = { "WARC-Payload-Digest": base32("moved"), "WARC-Truncated": "length" };
  const { answer } = await replayed(uri, [revisit(uri, fields, head)]);
  expect(answer).toMatchObject({ status, text: "", headers: { location: `/default/20260101000000id_/${uri}new` } });
  expect(answer.headers).not.toHaveProperty("x-archive-orig-warc-truncated");
  expect((await archive.get(`/default/2026mp_/${uri}`)).status).toBe(status);
});

test.each([
  ["text/html; charset=gbk", "text/html", "text/html; charset=gbk"],
  ["text/html", "text/html; charset=gbk", "text/html; charset=gbk"],
  ["text/html; charset=gbk", "image/png", "image/png"],
  ["text/css", "*/*", "text/css"],
])("a response with the types %s and %s is replayed as %s", async (first, second, used) => {
  const uri = `http://types.example.org/${hex(first + second)}`;
  const block = `HTTP/1.1 200 OK\r\nContent-Type: ${first}\r\ncontent-type: ${second}\r\n\r\nbody`;
  const { answer } = await replayed(uri, [warcRecord({ uri, date: NOW, block })]);
  expect(answer.headers["content-type"]).toBe(used);
});

test.each([
  ["font\r\n", "font"],
  ["font\r\n\r\n", "font"],
  ["fonts!", "fonts!"],
  ["fo\r\n", "fo\r\n"],
])("of the body %j with a stated length of 4, a page gets %j and a program all", async (body, shown) => {
  const uri = `http://padded.example.org/${hex(body)}`;
  const block = `HTTP/1.1 200 OK\r\nContent-Type: font/woff\r\nContent-Length: 4\r\n\r\n${body}`;
  expect((await replayed(uri, [warcRecord({ uri, date: NOW, block })])).answer.text).toBe(body);
  expect((await archive.get(`/default/2026oe_/${uri}`)).text).toBe(shown);
  expect((await archive.get(`/default/2026oe_/${uri}`, { range: "bytes=-2" })).text).toBe(shown.slice(-2));
});

const IN_FRAME = { "sec-fetch-dest": "iframe" };

test.each([
  ["a.pdf", { "Content-Type": "application/pdf; qs=0.9" }],
  ["b.pdf", { "Content-Type": "application/octet-stream" }],
  ["c.doc", { "Content-Type": "application/msword" }],
  ["%3Cb%3Ed", { "Content-Type": "application/x-pdf", "Content-Disposition": 'inline; filename="d.pdf"' }],
])("a browser gets a card for the document %s, and a program gets the file", async (name, headers) => {
  const uri = `http://papers.example.org/${name}`;
  await replayed(uri, [warcRecord({ uri, date: NOW, block: httpResponse({ headers, body: "damaged" }) })]);
  const card = await archive.get(`/default/2026mp_/${uri}`, IN_FRAME);
  expect(card.headers["content-security-policy"]).toMatch(/^sandbox (?!.*same-origin)/);
  expect(card.text).toContain(`>${name.replace("%3Cb%3E", "&lt;b&gt;")}</h1>`);
  expect(card.text).toContain("7 bytes");
  const saved = await archive.get(/href="([^"]+)"/.exec(card.text)?.[1] ?? "", IN_FRAME);
  expect([saved.text, saved.headers["content-security-policy"]]).toEqual(["damaged", "sandbox"]);
  expect(saved.headers["content-disposition"]).toBe(name.endsWith("d") ? 'attachment; filename="d.pdf"' : "attachment");
  expect((await archive.get(`/default/2026mp_/${uri}`)).text).toBe("damaged");
});

test("only browsers are led on from a link into an archive that was not captured", async () => {
  const path = `/default/2026mp_/https://web.archive.org/web/2014/${ELSEWHERE}absent`;
  expect((await archive.get(path)).status).toBe(404);
  expect((await archive.get(path, IN_FRAME)).headers["location"]).toBe(`/default/20140101000000mp_/${ELSEWHERE}absent`);
});
