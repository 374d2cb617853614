/** Records whose header leaves out its version, or states a length far beyond the end of the file. */
import { randomBytes } from "node:crypto";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { readWhole } from "../../../../test/testkit/components/read-whole.ts";
import { pageRecord, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";

const endless = (block: string, fields: Readonly<Record<string, string>> = {}) =>
  warcRecord({ uri: "http://a.example/last", block, digest: false, fields: { "Content-Length": "5000", ...fields } });
const withoutMark = (record: Buffer) => record.subarray(0, -4);
const HTML_HEAD = "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n";

test.each([
  ["ends with its end mark", endless(`${HTML_HEAD}\r\nthe page`), "the page"],
  [
    "is as long as its HTTP head says",
    withoutMark(endless(`${HTML_HEAD}Content-Length: 8\r\n\r\nthe page`)),
    "the page",
  ],
  ["is an answer without a body", endless("HTTP/1.1 304 Not Modified\r\nContent-Length: 900\r\n\r\n"), ""],
  ["is no HTTP", endless("the text", { "WARC-Type": "resource", "Content-Type": "text/plain" }), "the text"],
])(
  "a last plain record that states thousands of bytes too many is kept and flagged when it %s",
  async (_name, last, body) => {
    const { rows, report, bodies } = await readWhole(Buffer.concat([pageRecord("http://a.example/"), last]));
    expect(rows.map(({ url }) => url)).toEqual(["http://a.example/", "http://a.example/last"]);
    expect(bodies[1]).toBe(body);
    expect(report.damaged).toMatchObject([{ reason: "content-length beyond end of file" }]);
    expect(report.remarks).toMatchObject([{ text: "content-length beyond end of file; kept up to its real end" }]);
  },
);

test.each([
  ["behind its HTTP head", `${HTML_HEAD}\r\n`],
  ["in its page", `${HTML_HEAD}\r\nthe pa`],
  ["in its page, behind an empty line", `${HTML_HEAD}Content-Length: 900\r\n\r\nthe\r\n\r\n`],
])("a last plain record that is cut off %s is reported and not treated as complete", async (_name, block) => {
  const { rows, report } = await readWhole(
    Buffer.concat([pageRecord("http://a.example/"), withoutMark(endless(block))]),
  );
  expect(rows.length).toBe(1);
  expect(report.damaged).toMatchObject([{ uri: "http://a.example/last", reason: "content-length beyond end of file" }]);
});

test("records without a version line are read and flagged, and do not hide those around them", async () => {
  const bare = (uri: string) => {
    const record = pageRecord(uri);
    return record.subarray(record.indexOf("\n") + 1);
  };
  const first = "http://a.example/1";
  const second = "http://a.example/2";
  const last = "http://a.example/3";
  for (const records of [
    [pageRecord(first), bare(second), pageRecord(last)],
    [bare(first), pageRecord(second), bare(last)],
    [bare(first), bare(second), bare(last)],
  ]) {
    for (const compress of [(record: Buffer) => record, gzipSync, zstdCompressSync]) {
      const { rows, report, bodies } = await readWhole(Buffer.concat(records.map((record) => compress(record))));
      expect(rows.map(({ url }) => url)).toEqual([first, second, last]);
      expect(bodies[1]).toContain(second);
      expect(report.damaged).toEqual([]);
      const bareOnes = records.filter((record) => !record.toString("latin1").startsWith("WARC/")).length;
      expect(report.remarks.map(({ text }) => text)).toEqual(
        Array.from({ length: bareOnes }, () => "has no version line such as WARC/1.1; read anyway"),
      );
    }
  }
});

test("a last plain record too large to hold is kept when its HTTP head or its end mark shows that it is complete", async () => {
  const body = randomBytes(2 << 20).toString("base64");
  const fields = { "Content-Length": "50000000" };
  const marked = endless(`${HTML_HEAD}\r\n${body}`, fields);
  const measured = withoutMark(endless(`${HTML_HEAD}Content-Length: ${body.length}\r\n\r\n${body}`, fields));
  for (const last of [marked, measured]) {
    const { rows, bodies } = await readWhole(Buffer.concat([pageRecord("http://a.example/"), last]));
    expect(rows.length).toBe(2);
    expect(bodies[1] === body).toBe(true);
    expect((await readWhole(last.subarray(0, -1000))).rows).toEqual([]);
  }
});
