import { expect, test } from "vitest";
import { CRAWL_FIELDS, type CrawlFields, type CrawlOptions, crawlFieldsOf, withCrawlFields } from "./crawl-fields.ts";

const ALL: Required<CrawlOptions> = {
  title: "Clubs & choirs",
  scope: "Host",
  linkedPages: true,
  depth: 0,
  exclude: ["/print/", "a{1,2} b"],
  schedule: "0 3 * * 0",
  timeZone: "Europe/Berlin",
  browser: true,
  interact: false,
  readOnlyPosts: ["https://a.example/find"],
  steps: [{ url: "https://a.example/", do: [{ click: "#more" }, { click: "#more" }] }],
  limits: { pages: 20_000, bytes: 1_100_000_001, seconds: 90_061 },
  hostLimits: { pages: 5, bytes: 2 ** 30 },
  delayMs: 0,
  perHost: 2,
  session: "club",
  publish: true,
  ignoreRobots: ["*.a.example"],
  networks: "private",
};

test("every option survives being written as text, and an empty text removes it", () => {
  const texts = crawlFieldsOf(ALL);
  expect(Object.keys(texts)).toEqual(CRAWL_FIELDS);
  expect(withCrawlFields({}, texts)).toEqual(ALL);
  expect(withCrawlFields(ALL, Object.fromEntries(CRAWL_FIELDS.map((field) => [field, " "])))).toStrictEqual({});
});

test("options that a command line does not name stay", () => {
  const changed = withCrawlFields(ALL, { browser: false, exclude: [], maxPages: "2M", linkedPages: "FALSE" });
  expect(changed).toEqual({ ...ALL, linkedPages: false, limits: { ...ALL.limits, pages: 2e6 } });
});

test("hosts are stored as the crawler compares them", () => {
  expect(withCrawlFields({}, { ignoreRobots: "https://A.example:8443/, a.example\r\n*.bücher.example *" })).toEqual({
    ignoreRobots: ["a.example", "*.xn--bcher-kva.example", "*"],
  });
});

test.each<CrawlFields>([
  { ignoreRobots: "town.example/club/" },
  { ignoreRobots: "*example.org" },
  { ignoreRobots: "me@example.org" },
  { title: "x".repeat(201) },
  { browser: "perhaps" },
  { maxTime: "0" },
  { maxPages: "999999999999999M" },
  { step: "click #a" },
])("%j is refused", (fields) => {
  expect(withCrawlFields({}, fields)).toEqual({ field: Object.keys(fields)[0], problem: expect.any(String) as string });
});
