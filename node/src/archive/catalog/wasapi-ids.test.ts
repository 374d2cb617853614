import { expect, test } from "vitest";
import { crawlOf, wasapiIdOf } from "./wasapi-ids.ts";

test.each([
  ["nightly-20260102030405678.warc.gz", "nightly"],
  ["ARCHIVEIT-1-WEEKLY-JOB7-20260102030405678-00001.warc.gz", "ARCHIVEIT-1-WEEKLY-JOB7"],
  ["rec-20260102030405.warc.gz", "rec"],
  ["20260102030405.warc.gz", undefined],
  [undefined, undefined],
])("the crawl of %s is %s", (filename, crawl) => {
  expect(crawlOf(filename)).toBe(crawl === undefined ? undefined : wasapiIdOf(crawl));
});
