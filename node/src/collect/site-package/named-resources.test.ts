import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { MAX_LINKS } from "../crawl/links/link-set.ts";
import { namedResources } from "./named-resources.ts";

function named(headers: Record<string, string>, bytes: Buffer, failure?: Error) {
  const body = async function* () {
    yield bytes;
    if (failure !== undefined) throw failure;
  };
  const capture = { url: "https://club.example/", timestamp: "20240501100000", status: 200, length: bytes.length };
  return namedResources(
    { ...capture, headers: Object.entries(headers), body: body() } as unknown as RawCapture,
    undefined,
  );
}

test.each([
  ["identity", Buffer.from("<img src=a.png>")],
  ["gzip", gzipSync("<img src=a.png>").subarray(0, -10)],
])("a failure of the storage is not the end of a page in the coding %s", async (coding, bytes) => {
  const failure = new Error("the bucket is unavailable");
  await expect(named({ "Content-Type": "text/html", "Content-Encoding": coding }, bytes, failure)).rejects.toBe(
    failure,
  );
});

test.each([
  ["text/html", "<img src=#.png>", true],
  ["text/html", "<a href=#.html></a>", false],
  ["text/css", "p { background: url(#.png) }", true],
])("%s with too many of %s may name more resources: %s", async (type, part, isCut) => {
  const text = Array.from({ length: MAX_LINKS + 1 }, (_, at) => part.replace("#", String(at))).join("");
  expect((await named({ "Content-Type": type }, Buffer.from(text))).isCut).toBe(isCut);
});

test("other work runs while a long page is read", async () => {
  const order: string[] = [];
  setImmediate(() => order.push("other work"));
  const { urls } = await named({ "Content-Type": "text/html" }, Buffer.from(`${"<br>".repeat(50_000)}<img src=a.png>`));
  order.push(...urls);
  expect(order.slice(0, 2)).toEqual(["other work", "https://club.example/a.png"]);
});
