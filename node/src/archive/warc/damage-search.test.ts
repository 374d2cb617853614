/**
 * Hostile files whose reading would take hours if each false record start caused a search of the bytes after it.
 *
 * @module-tag system
 */
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { pageRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { memorySource } from "./byte-source.ts";
import { readArchive } from "./record-reader.ts";

const FIRST = "http://example.com/first";
const LAST = "http://example.com/last";
const MIB = 1 << 20;
const repeated = (text: string, bytes: number) => Buffer.from(text.repeat(bytes / text.length));
const between = (junk: Buffer) => Buffer.concat([pageRecord(FIRST), junk, Buffer.from("\r\n\r\n"), pageRecord(LAST)]);

async function read(file: Buffer) {
  const uris: string[] = [];
  let damaged = 0;
  // A file in memory is read without a turn of the event loop, so a timer would never fire.
  const deadlineMs = performance.now() + 60_000;
  for await (const entry of readArchive(memorySource(file))) {
    if (performance.now() > deadlineMs) throw new Error("the file was not read in time");
    if (entry.kind === "damage") damaged += 1;
    else if (entry.record.targetUri !== undefined) uris.push(entry.record.targetUri);
  }
  return { uris, isDamaged: damaged > 0 };
}

test.each([
  ["version lines, longer than any header", "WARC/1.0\r\n", 3 * MIB],
  ["version lines with a field each", "WARC/1.0\r\na: b\r\n", MIB / 2],
  ["version lines that do not start a line", "xWARC/1.0\na: b\n", MIB / 2],
  ["headers without fields", "WARC/1.0\r\n\r\n", MIB / 2],
])("the records around %s are read, plain and compressed", async (_, line, bytes) => {
  const file = between(repeated(line, bytes));
  expect(await read(file)).toEqual({ uris: [FIRST, LAST], isDamaged: true });
  expect(await read(gzipSync(file))).toEqual({ uris: [FIRST, LAST], isDamaged: true });
});

test("the records around many wrong lengths that point into one run of line ends are read", async () => {
  const records = repeated("WARC/1.0\nWARC-Type: x\nContent-Length: 500000\n\nab\n", 400_000);
  const file = between(Buffer.concat([records, repeated("\n", MIB), Buffer.from("junk")]));
  expect(await read(file)).toEqual({ uris: [FIRST, LAST], isDamaged: true });
});

test("the records around many short ones without a version line and an end mark are read", async () => {
  const file = between(repeated("WARC-Type: x\nContent-Length: 2\n\nab\n", 2 * MIB));
  expect((await read(file)).uris).toEqual([FIRST, LAST]);
  expect((await read(gzipSync(file))).uris).toEqual([FIRST, LAST]);
});

test("a file that alternates between invalid headers and members is read", async () => {
  const plain = Buffer.from(`WARC/1x\nab:c 1.1.1.1 20200101 t 200\n${"a:b\n".repeat(49)}a:bc\n`);
  const member = gzipSync("WARC/1.0\r\nWARC-Type: x\r\nContent-Length: 1\r\n\r\na\r\n\r\n");
  const file = between(Buffer.concat(Array<Buffer>(10_000).fill(Buffer.concat([plain, member]))));
  expect((await read(file)).uris).toContain(LAST);
});

test.each([
  ["an invalid length", "WARC/1.0\r\nContent-Length: none\r\n"],
  ["an invalid version", "WARC/1.0x\r\nWARC-Date: x\r\n"],
])("a record after ten truncated headers with %s is read", async (_, header) => {
  const file = Buffer.concat([Buffer.from(header.repeat(10)), pageRecord(LAST)]);
  expect(await read(file)).toEqual({ uris: [LAST], isDamaged: true });
  expect(await read(gzipSync(file))).toEqual({ uris: [LAST], isDamaged: true });
});

test("a record that quotes a version line and is followed by thousands of line feeds is read", async () => {
  const quoting = pageRecord(FIRST, "a quote:\nWARC/1.0\n").subarray(0, -4);
  const file = Buffer.concat([quoting, repeated("\n", 5_000), pageRecord(LAST)]);
  expect((await read(file)).uris).toEqual([FIRST, LAST]);
  expect((await read(gzipSync(file))).uris).toEqual([FIRST, LAST]);
});
