import { expect, test } from "vitest";
import { crawlFileName } from "./crawl-pieces.ts";

test.each([
  ["a crawl's file", "town-1.warc.gz", { kind: "crawl" }, "town-1"],
  ["its remainder", "town-1-rest.warc.gz", { kind: "crawl" }, "town-1"],
  ["an upload", "town-1.warc.gz", { kind: "upload" }, undefined],
  ["a file of a release without origins, which may be an upload", "town-1.warc.gz", undefined, undefined],
] as const)("only files of crawls are merged in pieces: %s", (_case, filename, origin, name) => {
  expect(crawlFileName({ filename, origin })).toBe(name);
});
