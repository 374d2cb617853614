import { expect, test } from "vitest";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS } from "../../contract/settings/crawls.ts";
import { threadCpuMs } from "../../search/index/thread-time.ts";
import { crawlProblem } from "./crawl-problem.ts";
import { urlMatcher } from "./url-patterns.ts";

const crawl: CrawlConfig = {
  name: "a",
  collection: "default",
  seeds: ["https://example.org/"],
  scope: "Page",
  limits: DEFAULT_CRAWL_LIMITS,
  delayMs: 0,
  perHost: 1,
};

test.each([
  [{ exclude: ["\\.zip$"], headers: { "Accept-Language": "de" } }, undefined],
  [{ exclude: ["ok", "(unfinished"] }, undefined],
  [{ seedsFile: "/nowhere/seeds.txt" }, "/crawls/1/seedsFile"],
])("%j", (settings, path) => {
  const crawls = [crawl, { ...crawl, ...settings }];
  const listen = { federation: "127.0.0.1:8443" };
  expect(crawlProblem({ crawls, listen })?.path).toBe(path);
  expect(crawlProblem({ crawls, listen: { ...listen, admin: "127.0.0.1:9443" } })).toBeUndefined();
});

test("patterns that stall backtracking engines are matched quickly", () => {
  const isExcluded = urlMatcher(["(a*)*$b", "^https?://[^/]+/(x+x+)+y"]);
  const begunMs = threadCpuMs();
  expect(isExcluded(`https://example.org/${"x".repeat(2_000)}`)).toBe(false);
  expect(isExcluded("https://example.org/xxy")).toBe(true);
  expect(threadCpuMs() - begunMs).toBeLessThan(4_000);
});
