import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { brotliCompressSync, brotliDecompressSync, gunzipSync, gzipSync, inflateRawSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import type { Purpose } from "../contract/collections/replay-path.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { chooseCoding } from "./accepted-coding.ts";
import { gzipStream } from "./compression.ts";
import { PageRewriter } from "./page-rewriter.ts";

const TEXT = Buffer.from(Array.from({ length: 2_000 }, (_, index) => `word${index} `).join(""));
const ALL = "gzip, deflate, br, zstd";
const DECODERS: Readonly<Record<string, (bytes: Buffer) => Buffer>> = { gzip: gunzipSync, br: brotliDecompressSync };
const pages = new PageRewriter();
afterAll(() => pages.close());

interface Recorded {
  readonly purpose: Purpose;
  readonly type: string;
  readonly bytes?: Buffer;
  readonly coding?: string;
  readonly more?: object;
}

async function show({ purpose, type, bytes = TEXT, coding, more }: Recorded, accepted: string | undefined) {
  const capture = {
    url: "http://example.org/",
    timestamp: "20200101000000",
    status: 200,
    headers: Object.entries({ "Content-Type": type, ...(coding && { "Content-Encoding": coding }) }),
    length: bytes.length,
    body: Readable.from([bytes]),
    [Symbol.asyncDispose]: async () => {},
    ...more,
  };
  const choice = chooseCoding(capture, purpose, { method: "GET", headers: { "accept-encoding": accepted } });
  const shown = await pages.browsable(
    capture,
    { collection: "web", purpose, coding: choice },
    new AbortController().signal,
  );
  const sent = await buffer(shown.body);
  const sentCoding = fieldOf(shown.headers, "content-encoding");
  expect(shown.length ?? sent.length).toBe(sent.length);
  const text = String(DECODERS[sentCoding ?? ""]?.(sent) ?? sent);
  return { sent, coding: sentCoding, content: [fieldOf(shown.headers, "content-type"), text] };
}

const PAGE = { purpose: "mp", type: "text/html" } as const;
const SCRIPT = { purpose: "js", type: "text/plain" } as const;
const DATA = { purpose: "xhr", type: "application/ld+json; charset=utf-8" } as const;
const BROTLI = { bytes: brotliCompressSync(TEXT), coding: "br" };
const ECHOES = [{ kind: "callback", name: "callback", recorded: "a", requested: "b" }];

test.each<[string, Recorded, string, string | undefined]>([
  ["a page", PAGE, ALL, "gzip"],
  ["an empty page", { ...PAGE, bytes: Buffer.alloc(0) }, ALL, "gzip"],
  ["a page in Brotli", { ...PAGE, ...BROTLI }, ALL, "gzip"],
  ["an empty script", { ...SCRIPT, bytes: Buffer.alloc(0) }, "*", "gzip"],
  ["a script in Brotli", { ...SCRIPT, ...BROTLI }, ALL, "br"],
  ["a script in Brotli that is refused", { ...SCRIPT, ...BROTLI }, "GZIP;q=0.5, br; q=0", "gzip"],
  ["a script for a client that refuses gzip", SCRIPT, "*, gzip;q=0.0", undefined],
  ["a script with an echo", { ...SCRIPT, more: { echoes: ECHOES } }, ALL, undefined],
  ["data", DATA, ALL, "gzip"],
  ["data of unknown length", { ...DATA, more: { length: undefined } }, ALL, "gzip"],
  ["data in gzip", { ...DATA, bytes: gzipSync(TEXT), coding: "gzip" }, ALL, "gzip"],
  ["data in Brotli over plain HTTP", { ...DATA, ...BROTLI }, "gzip, deflate", "gzip"],
  ["a recorded range", { ...DATA, more: { status: 206 } }, ALL, undefined],
  ["a mislabelled download", { ...DATA, more: { url: "http://example.org/a.tar.gz" } }, ALL, undefined],
  ["an image", { purpose: "im", type: "image/png" }, ALL, undefined],
])("%s has the same content in the coding that is chosen", async (_name, recorded, accepted, coding) => {
  const { content } = await show(recorded, undefined);
  expect(await show(recorded, accepted)).toMatchObject({ coding, content });
});

test("a page is one gzip member, to which the archive's script adds less than 30 kB", async () => {
  const { sent, content } = await show(PAGE, ALL);
  expect(String(inflateRawSync(sent.subarray(10)))).toBe(content[1]);
  expect(sent.length).toBeLessThan(gzipSync(TEXT).length + 30_000);
});

test("a compressed stream fails with its source, and closes it when the reader leaves", async () => {
  const failing = async function* () {
    yield TEXT;
    throw new Error("damaged");
  };
  await expect(buffer(gzipStream(failing()))).rejects.toThrow("damaged");
  const closed = Promise.withResolvers<void>();
  const endless = async function* () {
    try {
      for (;;) yield TEXT;
    } finally {
      closed.resolve();
    }
  };
  const stream = gzipStream(endless());
  await stream.next();
  await stream.return();
  await closed.promise;
});
