import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { blockOf, WarcWriter } from "./warc-writer.ts";

test("a line break in a URL cannot add a field to a record", async () => {
  await using folder = await tempDir("warc-writer");
  const writer = new WarcWriter(folder.path);
  const block = blockOf(Buffer.from("fern"));
  const record = { type: "resource", url: "urn:a", date: new Date(0), contentType: "text/plain", block } as const;
  await writer.write([{ ...record, url: "urn:b\r\nWARC-Type: response" }], () => ({ name: "test", first: record }));
  await writer.finish();
  const [name = ""] = await readdir(folder.path);
  const text = gunzipSync(await readFile(join(folder.path, name))).toString();
  expect(text).toContain("WARC-Target-URI: urn:b%0D%0AWARC-Type: response\r\n");
});
