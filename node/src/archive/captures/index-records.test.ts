import { expect, test } from "vitest";
import { configOf, startedArchive, storeFile } from "../../../../test/testkit/components/archive-in-process.ts";
import { httpResponse, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { IndexedCapture } from "../../protocol/file-index.ts";
import { localView } from "../services/view.ts";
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
  const { damaged } = await readCaptures(source, { row: (row) => void rows.push(row), isIndexFile: true });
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

test("an index record in an ordinary file does not take the place of a real capture", async () => {
  await using open = new AsyncDisposableStack();
  const dir = open.use(await tempDir("index-records"));
  const config = configOf(dir.path, [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = open.adopt(await startedArchive(config), (started) => started.stop(AbortSignal.timeout(60_000)));
  const real = warcRecord({ uri: PAGE.url, block: httpResponse({ body: "real" }) });
  const claimed = { ...PAGE, timestamp: "20010101000000" };
  await storeFile(archive, "web", Buffer.concat([firstIndexRecord(ORIGINAL), indexRecord(ORIGINAL, 0, claimed), real]));
  const { captures } = archive.services;
  await using found = await captures.nearest(
    localView("web"),
    claimed.timestamp,
    PAGE.url,
    AbortSignal.timeout(60_000),
  );
  expect(found).toMatchObject({ status: 200, length: 4 });
}, 120_000);
