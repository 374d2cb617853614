import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync, gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import {
  arcHeader,
  arcRecord,
  exchangeRecords,
  gzipEach,
  httpResponse,
  pageRecord,
  warcinfo,
  warcRecord,
  zstdEach,
} from "../../../../test/testkit/samples/warc-builder.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import { memorySource } from "../warc/index.ts";
import { findPages, rewriteFile } from "./rewrite-file.ts";

const [ANN, BOB] = ["https://example.org/ann", "https://example.org/bob"];
const ofAnn = [
  ...exchangeRecords({ uri: ANN, body: "secret" }, {}),
  warcRecord({ type: "revisit", uri: "http://www.example.org/ann", block: "" }),
  warcRecord({ type: "metadata", uri: ANN, contentType: "application/warc-fields", block: "outlink: secret\r\n" }),
  ...exchangeRecords({ uri: `${ANN}?utm_source=mail`, body: "secret" }, {}),
  warcRecord({ type: "conversion", uri: ANN, block: "secret" }),
  warcRecord({ type: "continuation", uri: ANN, block: "secret" }),
  ...["urn:text", "urn:textFinal", "urn:view", "urn:pageinfo", "screenshot", "thumbnail"].map((name) =>
    warcRecord({ type: "resource", uri: `${name}:${ANN}`, block: "secret" }),
  ),
];
const [before, after] = [[warcinfo(), pageRecord(`${ANN}a`)], exchangeRecords({ uri: BOB }, { Referer: ANN })];
const all = [...before, ...ofAnn.slice(0, 3), ...after, ...ofAnn.slice(3)];
const kept = [...before, ...after];
const plain = (records: readonly Uint8Array[]) => Buffer.concat(records);

async function without(file: Buffer, ...pages: readonly (string | AddressInTime)[]): Promise<Buffer> {
  await using folder = await tempDir("rewrite");
  const path = join(folder.path, "copy");
  const wanted = pages.map((page) => (typeof page === "string" ? { address: page } : page));
  const { copy } = await rewriteFile(memorySource(file), wanted, path);
  return copy === undefined ? Buffer.alloc(0) : await readFile(path);
}

test.for([plain, gzipEach, zstdEach])(
  "all records of the page go, and the others keep their bytes: %o",
  async (pack) => {
    expect(await without(pack(all), ANN)).toEqual(pack(kept));
    expect(await without(pack(ofAnn), ANN)).toHaveLength(0);
  },
);

test.for([plain, gzipEach])("an ARC file keeps its header: %o", async (pack) => {
  const [ann, bob] = [arcRecord(ANN, httpResponse()), arcRecord(BOB, httpResponse())];
  expect(await without(pack([arcHeader(), ann, bob]), ANN)).toEqual(pack([arcHeader(), bob]));
});

test.for([plain, gzipEach, zstdEach])("the copy of a grown file is none of its beginnings: %o", async (pack) => {
  await using folder = await tempDir("rewrite");
  const [file, path] = [pack([...kept, ...ofAnn]), join(folder.path, "copy")];
  await rewriteFile(memorySource(file), [{ address: ANN }], path, true);
  const copy = await readFile(path);
  expect(copy).not.toEqual(file.subarray(0, copy.length));
  expect(await without(copy, BOB)).toEqual(pack(before));
});

test("records that are compressed together get a member each", async () => {
  const large = pageRecord(`${BOB}/large`, "word ".repeat(2_000_000));
  expect(await without(gzipSync(plain([large, ...all])), ANN)).toEqual(gzipEach([large, ...kept]));
  expect(await without(zstdCompressSync(plain(all)), ANN)).toEqual(zstdEach(kept));
});

test.for([97, 500, 1_111])("records may continue across members of %i bytes", async (size) => {
  const bytes = plain(all);
  const blocks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  expect(gunzipSync(await without(gzipEach(blocks), ANN))).toEqual(plain(kept));
});

test("the order of two erasures does not change the bytes", async () => {
  const file = gzipSync(plain(all));
  const atOnce = await without(file, ANN, BOB);
  expect(await without(await without(file, ANN), BOB)).toEqual(atOnce);
  expect(await without(await without(file, BOB), ANN)).toEqual(atOnce);
});

test("a request follows its response across the end of the period", async () => {
  const response = warcRecord({
    uri: ANN,
    date: "2021-01-01T00:00:00Z",
    block: httpResponse(),
    fields: { "WARC-Record-ID": "<a>" },
  });
  const request = warcRecord({
    type: "request",
    uri: ANN,
    date: "2020-12-31T23:59:59Z",
    block: "GET /ann HTTP/1.1\r\n\r\n",
    fields: { "WARC-Concurrent-To": "<a>" },
  });
  const earlier = exchangeRecords({ uri: ANN, date: "2020-05-05T00:00:00Z" }, {});
  const file = plain([...earlier, response, request]);
  expect(await without(file, { address: ANN, to: "2020" })).toEqual(plain([response, request]));
  expect(await without(file, { address: ANN, from: "2021" })).toEqual(plain(earlier));
});

test.for([plain, gzipEach])("attached records go with their page, wherever they are in the file: %o", async (pack) => {
  const record = (type: string, uri: string | undefined, fields: Record<string, string> = {}) =>
    warcRecord({ type, ...(uri && { uri }), block: JSON.stringify([uri, fields]), fields });
  const recordsOf = (page: string) => [
    record("metadata", undefined, { "WARC-Concurrent-To": `<${page}#note>` }),
    record("response", page, { "WARC-Record-ID": `<${page}>` }),
    record("metadata", undefined, { "WARC-Record-ID": `<${page}#note>`, "WARC-Refers-To": `<${page}>` }),
    record("resource", "metadata://crawler/picture", { "WARC-Concurrent-To": `<${page}>` }),
    record("response", "file:///screenshot.png", { "WARC-Refers-To-Target-URI": page }),
    record("conversion", `${page}.mp4`, { "WARC-Refers-To-Target-URI": page }),
    record("resource", `youtube-dl:00001:${page}`),
    record("resource", `urn:X-wpull:snapshot?url=${page.replace("&", "%26")}`),
    record("resource", `urn:X-wpull:snapshot?url=${encodeURIComponent(page)}`),
  ];
  const page = `${ANN}?x=1&a=2`;
  const naming = { "WARC-Refers-To": `<${page}>`, "WARC-Refers-To-Target-URI": page };
  const others = [
    ...recordsOf(`${ANN}?x=1`),
    record("revisit", BOB, naming),
    record("revisit", "file:///bob.html", naming),
    record("response", BOB, { ...naming, "WARC-Concurrent-To": `<${page}>` }),
    record("resource", `urn:view:${BOB}`, naming),
    record("resource", `youtube-dl:00001:${BOB}`, naming),
    record("response", `https://web.archive.org/web/2020/${page}`),
    record("resource", "urn:X-wpull:log"),
    record("metadata", undefined, { "WARC-Refers-To": "<in another file>" }),
  ];
  expect(await without(pack([...recordsOf(page), ...others]), page)).toEqual(pack(others));
  const alone = memorySource(pack([record("metadata", undefined, naming)]));
  expect(await findPages(alone, [{ address: page }, { address: BOB }])).toEqual([true, false]);
});

test("a record that names a capture follows it across the end of the period", async () => {
  const response = warcRecord({
    uri: ANN,
    date: "2020-12-31T23:59:59Z",
    block: "",
    fields: { "WARC-Record-ID": "<a>" },
  });
  const note = warcRecord({
    type: "metadata",
    date: "2021-01-01T00:00:01Z",
    block: "",
    fields: { "WARC-Refers-To": "<a>" },
  });
  const later = pageRecord(ANN);
  expect(await without(plain([response, note, later]), { address: ANN, to: "2020" })).toEqual(later);
  expect(await without(plain([response, note, later]), { address: ANN, from: "2021" })).toEqual(
    plain([response, note]),
  );
});

test("a damaged file, one with a dictionary and one without the page are refused", async () => {
  await expect(without(gzipEach(all).subarray(0, -40), ANN)).rejects.toThrow("damaged");
  const dictionary = Buffer.concat([Buffer.from("5d2a4d1806000000", "hex"), Buffer.from("secret")]);
  await expect(without(plain([dictionary, zstdEach(all)]), ANN)).rejects.toThrow("dictionary");
  await expect(without(plain(kept), ANN)).rejects.toThrow("lacks");
  expect(await findPages(memorySource(plain(kept)), [{ address: ANN }, { address: BOB }])).toEqual([false, true]);
});
