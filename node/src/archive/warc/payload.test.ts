import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { httpResponse, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { memorySource } from "./byte-source.ts";
import { decodeContent, openPayload } from "./payload.ts";
import { readRecordAt } from "./record-reader.ts";

const TEXT = Buffer.from("hello, hello, hello");

async function decode(coding: string, body: Uint8Array, maxBytes = 1 << 20): Promise<Buffer> {
  const block = httpResponse({ headers: { "Content-Encoding": coding }, body });
  const source = memorySource(warcRecord({ uri: "http://x/", block }));
  await using opened = await readRecordAt(source, { offset: 0, skip: 0 });
  const parts: Uint8Array[] = [];
  for await (const part of decodeContent(await openPayload(opened.record), maxBytes)) parts.push(part);
  return Buffer.concat(parts);
}

test.each([
  ["gzip", gzipSync(TEXT)],
  ["x-gzip", gzipSync(TEXT)],
  ["deflate", deflateSync(TEXT)],
  ["deflate", deflateRawSync(TEXT)],
  ["br", brotliCompressSync(TEXT)],
  ["zstd", zstdCompressSync(TEXT)],
  ["gzip, br", brotliCompressSync(gzipSync(TEXT))],
  ["identity", TEXT],
  ["gzip", TEXT],
  ["br", TEXT],
  ["deflate", TEXT],
  ["zstd", TEXT],
  ["gzip, br", gzipSync(TEXT)],
  ["gzip, br", TEXT],
])("%s is removed", async (coding, body) => {
  expect(await decode(coding, body)).toEqual(TEXT);
});

const LABELLED: readonly (readonly [string, Uint8Array, string | undefined])[] = [
  ["a text", Buffer.from("<!doctype html><title>Grüße</title>"), undefined],
  ["a single letter", Buffer.from("x"), undefined],
  ["a picture", Buffer.from("89504e470d0a1a0a0000000d49484452", "hex"), undefined],
  ["a short coded text", brotliCompressSync("hello"), "br"],
  ["nothing, coded", brotliCompressSync(""), "br"],
  ["a long coded text", brotliCompressSync(Array.from({ length: 9_999 }, (_none, n) => n * n).join()), "br"],
];
test.each(LABELLED)("the head of %s that is labelled br says what the body is", async (_name, body, coding) => {
  const block = httpResponse({ headers: { "Content-Encoding": "br" }, body });
  await using opened = await readRecordAt(memorySource(warcRecord({ uri: "http://x/", block })), {
    offset: 0,
    skip: 0,
  });
  const payload = await openPayload(opened.record);
  expect(fieldOf(payload.http?.headers ?? [], "content-encoding")).toBe(coding);
  expect(await buffer(payload.body)).toEqual(Buffer.from(body));
});

test("a body of empty members is not read to its end", async () => {
  const empty = gzipSync("");
  const bodyAfter = (members: number) =>
    gzipSync(Buffer.concat([gzipSync(TEXT), Buffer.alloc(members * empty.length, empty), gzipSync(TEXT)]));
  expect(await decode("gzip, gzip", bodyAfter(1_000))).toEqual(Buffer.concat([TEXT, TEXT]));
  expect(await decode("gzip, gzip", bodyAfter(1_000_000))).toEqual(TEXT);
});

test.each([
  ["both codings", "br", brotliCompressSync(gzipSync(TEXT)), "gzip, br"],
  ["one coding twice", "gzip", gzipSync(gzipSync(TEXT)), "gzip, gzip"],
  ["only the first coding", "br", gzipSync(TEXT), "gzip"],
  ["no coding", "br", TEXT, undefined],
  ["one coding that both name", "gzip", gzipSync(TEXT), "gzip"],
  ["no coding, as the second says", "identity", TEXT, undefined],
])("two header lines count as one list, for a body with %s", async (_name, second, body, list) => {
  const headers = { "Content-Encoding": "gzip", "content-encoding": second };
  const source = memorySource(warcRecord({ uri: "http://x/", block: httpResponse({ headers, body }) }));
  await using opened = await readRecordAt(source, { offset: 0, skip: 0 });
  const payload = await openPayload(opened.record);
  expect(payload.http?.headers.slice(1)).toEqual(list ? [["Content-Encoding", list]] : []);
  expect(await buffer(decodeContent(payload, 100))).toEqual(TEXT);
  const fetched = { http: { headers: Object.entries(headers) }, body: Readable.from([body]) };
  expect(await buffer(decodeContent(fetched, 100))).toEqual(TEXT);
});

test("a bomb stops at the cap", async () => {
  await expect(decode("gzip", gzipSync(Buffer.alloc(8 << 20)), 1 << 20)).rejects.toMatchObject({ code: "TOO_LARGE" });
});

test.each([
  ["compress", TEXT, "UNSUPPORTED_CODING"],
  ["gzip, gzip, gzip, gzip", TEXT, "UNSUPPORTED_CODING"],
  ["gzip", Buffer.from("1f8b0800000000000003ffffffffff", "hex"), "CODING_DAMAGED"],
])("%s that cannot be removed is a typed error", async (coding, body, code) => {
  await expect(decode(coding, body)).rejects.toMatchObject({ code });
});
