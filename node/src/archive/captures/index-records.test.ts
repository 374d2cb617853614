import { expect, test } from "vitest";
import type { IndexedCapture } from "../../protocol/file-index.ts";
import { memorySource } from "../warc/byte-source.ts";
import type { CaptureRow } from "../warc/record.ts";
import { firstIndexRecord, indexRecord } from "./index-records.ts";
import { readCaptures } from "./read-captures.ts";

const ORIGINAL = "ab".repeat(32);
const PAGE: IndexedCapture = {
  ...{ url: "https://example.org/a", timestamp: "20240102030405" },
  ...{ mime: "text/html", status: 200, digest: "sha1:AAAA", type: "response" },
};

async function rowsOf(...captures: readonly object[]): Promise<readonly CaptureRow[]> {
  const records = captures.map((more, at) => indexRecord(ORIGINAL, at, { ...PAGE, ...more }));
  const rows: CaptureRow[] = [];
  const source = memorySource(Buffer.concat([firstIndexRecord(ORIGINAL), ...records]));
  const { damaged } = await readCaptures(source, { row: (row) => void rows.push(row) });
  expect(damaged).toEqual([]);
  return rows;
}

test("keys follow from the URL and the request, whatever the sender claims", async () => {
  expect(await rowsOf({ urlkey: "org,other)/" }, { method: "POST", request_body: "q=1" })).toMatchObject([
    { ...PAGE, urlkey: "org,example)/a" },
    { urlkey: "org,example)/a?__wb_method=post&q=1", method: "POST", requestBody: "q=1" },
  ]);
});

test("hostile fields can neither add records nor break lines of an index", async () => {
  const text = {
    mime: "text/html",
    title: "",
    headings: "",
    body: `\r\n\r\n${indexRecord(ORIGINAL, 9, PAGE).toString()}`,
  };
  const hostile = { url: "https://example.org/a b\r\nX: y", mime: "a b\n", digest: "\n", redirect: "/\r\nX: y", text };
  expect(await rowsOf(hostile, { timestamp: "soon" }, { url: 1 })).toMatchObject([
    { url: "https://example.org/a%20bX:%20y", mime: "ab", digest: "-", redirect: "/X: y" },
  ]);
});
