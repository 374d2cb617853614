import { expect, test } from "vitest";
import type { CrawlSettings } from "../../../../collect/crawl/crawl-service.ts";
import { addressOfSite } from "../../../../contract/collections/site-address.ts";
import { DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../../../contract/settings/crawls.ts";
import { adoptionRefusal, frequencyOf, sitesOfSeeds } from "./crawl-seeds.ts";

const crawl = (members: Partial<CrawlSettings>): CrawlSettings => ({
  ...{ name: "town", collection: "default", seeds: ["a.example"], limits: DEFAULT_CRAWL_LIMITS, ...DEFAULT_POLITENESS },
  scope: "Prefix",
  ...members,
});

test.each([
  ["Host", "a.example/de/start.html", "a.example"],
  ["Host", "a.example/choir/ a.example/chess/", "a.example/choir/ a.example/chess/"],
  ["Prefix", "a.example/choir/start.html a.example/chess", "a.example/choir/ a.example/chess/"],
  ["Prefix", "a.example/club.php?id=1 a.example/club.php?id=2", "a.example/club.php?id=1 a.example/club.php?id=2"],
  ["Prefix", "http://a.example https://www.a.example/index.html", "a.example"],
  ["Page", "a.example/news.html", "a.example/news.html"],
] as const)("with the scope %s, %s becomes %s", (scope, seeds, addresses) => {
  const sites = sitesOfSeeds(crawl({ scope, seeds: seeds.split(" ") }), "weekly");
  expect(sites.map(({ site }) => addressOfSite(site)).join(" ")).toBe(addresses);
});

test("each site gets the crawl's restrictions, and only its own permissions", () => {
  const settings = crawl({
    ...{ seeds: ["a.example", "b.example"], ignoreRobots: ["a.example"], exclude: ["/x"], hostLimits: { pages: 5 } },
    scope: "Page",
    networks: "public",
  });
  const shared = { depth: 0, exclude: ["/x"], limits: { pages: 5 }, networks: "public" };
  expect(sitesOfSeeds(settings, "daily").map(({ set }) => set)).toMatchObject([
    { ...shared, ignoreRobots: true },
    { ...shared, ignoreRobots: false },
  ]);
});

test.each([
  ["0 * * * *", "daily"],
  ["0 3 * * 1-5", "daily"],
  ["0 3 * * 0", "weekly"],
  ["0 3 1 * *", "monthly"],
  ["0 3 1 */3 *", "quarterly"],
  ["0 3 1 1 *", "yearly"],
])("the schedule %s becomes %s, unless it is paused", (schedule, frequency) => {
  const found = [false, true].map((isPaused) => frequencyOf({ settings: crawl({ schedule }), isPaused }, 1.8e12));
  expect(found).toEqual([frequency, "never"]);
});

test("a crawl is refused if sites cannot do what it does", () => {
  expect(adoptionRefusal({ owner: "user", settings: crawl({}) })).toBeUndefined();
  expect(adoptionRefusal({ owner: "operator", settings: crawl({}) })).toContain("the configuration");
  const narrowed: Partial<CrawlSettings>[] = [{ scope: "Domain" }, { readOnlyPosts: ["https://a.example/api"] }];
  for (const members of [
    ...narrowed,
    { session: "a" },
    { credentialsSecret: "a" },
    { headers: { a: "b" } },
    { delayMs: 5_000 },
  ])
    expect(adoptionRefusal({ owner: "user", settings: crawl(members) })).toContain("keep this crawl");
});
