import { RE2JS } from "re2js";
import { expect, test } from "vitest";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS } from "../settings/crawls.ts";
import type { SourceConfig } from "../settings/sources.ts";
import { crawlPatternProblem, targetCollectionProblem } from "./source-and-crawl-checks.ts";

const collections = [{ name: "default", access: "Public" as const, embargoSeconds: 0, exclude: [] }];
const source = (name: string, url = "https://example.org/a.warc"): SourceConfig => ({
  name,
  collection: "default",
  from: { urls: [url] },
});

test("reports the path of a duplicate name and of an invalid URL", () => {
  const paths = [
    [source("a"), source("b")],
    [source("a"), source("a")],
    [source("a", "http://[")],
    [source("a", "https://me:secret@example.org/a.warc")],
  ].map((sources) => targetCollectionProblem({ sources, collections }));
  expect(paths.map((trouble) => trouble?.path)).toEqual([
    undefined,
    "/sources/1/name",
    "/sources/0/from/urls/0",
    "/sources/0/from/urls/0",
  ]);
  expect(JSON.stringify(paths)).not.toContain("secret");
});

test.each([
  ["[.]zip$", undefined],
  ["(?i)/print/", undefined],
  ["(?P<year>\\d{4})/\\pL{1,1000}\\z", undefined],
  ["C:\\\\Zip\\(?=", undefined],
  ["\\Q\\Z{2000}\\E", undefined],
  ["(unfinished", "/crawls/0/exclude/0"],
  ["(?=a)b", "/crawls/0/exclude/0"],
  ["\\.php\\Z", "/crawls/0/exclude/0"],
  ["\\u00fc", "/crawls/0/exclude/0"],
  ["a{2000}", "/crawls/0/exclude/0"],
  ["a{1,2000}", "/crawls/0/exclude/0"],
])("exclude pattern %s is valid as in RE2: %s", (pattern, path) => {
  const crawl = { name: "a", collection: "default", seeds: ["https://example.org/"], scope: "Page" as const };
  const crawls = [{ ...crawl, limits: DEFAULT_CRAWL_LIMITS, delayMs: 0, perHost: 1, exclude: [pattern] }];
  expect(crawlPatternProblem({ crawls })?.path).toBe(path);
  const compile = () => RE2JS.compile(pattern);
  if (path === undefined) compile();
  else expect(compile).toThrow();
  // A node still starts with it, and skips the crawl.
  expect(targetCollectionProblem({ crawls, collections })).toBeUndefined();
});

test("a crawl needs seeds, and a shared one may not have too many", () => {
  const crawl: CrawlConfig = {
    name: "a",
    collection: "default",
    seeds: [],
    scope: "Page",
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 1,
  };
  const many = Array.from({ length: 1_001 }, (_, at) => `https://example.org/${at}`);
  const paths = [
    crawl,
    { ...crawl, seedsFile: "/seeds.txt" },
    { ...crawl, seedsFile: "/seeds.txt", share: "Federation" as const },
    { ...crawl, seeds: many },
    { ...crawl, seeds: many, share: "Federation" as const },
  ].map((one) => targetCollectionProblem({ crawls: [one], collections })?.path);
  expect(paths).toEqual(["/crawls/0/seeds", undefined, "/crawls/0/seeds", undefined, "/crawls/0/seeds"]);
});
