import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../contract/settings/crawls.ts";
import { newEntry } from "../../model/crawls/campaign-requests.ts";
import { embeddedConfig, loadConfig } from "./config.ts";
import { readConfigFile } from "./config-file.ts";
import { closeUnknownRestrictions } from "./config-problems.ts";

const WEB = { name: "web", access: "Public" };

async function loaded(members: object) {
  await using dir = await tempDir("config-problems");
  const config = join(dir.path, "config.json");
  await writeFile(config, JSON.stringify({ ...embeddedConfig(dir.path), collections: [WEB], ...members }));
  const unset = { data: undefined, listen: undefined, web: undefined, replay: undefined, metrics: undefined };
  const result = await loadConfig({ ...unset, config });
  return { config: result.config, problems: result.problems() };
}

test.each([
  [{ embargo: "30d" }, 2_592_000],
  [{ embargo: "720h", embargoSeconds: 0 }, 2_592_000],
  [{ embargo: "1h30m", embargoSeconds: 86_400 }, 86_400],
  [{ embargo: "2 weeks" }, 1_209_600],
  [{ embargo: 0 }, 0],
])("the embargo of %j is %i seconds", async (members, embargoSeconds) => {
  const { config, problems } = await loaded({ collections: [{ ...WEB, ...members }] });
  expect([config.collections, problems]).toEqual([[{ ...WEB, embargoSeconds, exclude: [] }], []]);
});

test.each([
  ...[30, "30", "6M", "30 dyas", "", null, true].map((embargo) => ({ embargo })),
  { embargo: "1d", embargoSeconds: "soon" },
  { access: "Privat" },
])("the node does not start with %j", async (members) => {
  await expect(loaded({ collections: [{ ...WEB, ...members }] })).rejects.toThrow(/\/collections\/0\/(embargo|access)/);
});

test("other settings are accepted as an ArchiveNode has them", async () => {
  const limits = { duration: "2h", bytes: "1Gi" };
  const { config, problems } = await loaded({
    capabilities: ["store", "crawl"],
    crawl: [
      {
        name: "town",
        collection: "web",
        seeds: ["https://example.org/"],
        politeness: { delay: "2s", perHost: 3 },
        limits,
      },
    ],
    ingest: [{ name: "old", collection: "web", http: { urls: ["https://example.org/a.warc"] } }],
    backup: { destination: "/backup", retention: { copies: 3, age: "24h" } },
  });
  expect(problems).toEqual([]);
  expect(config).toMatchObject({
    crawls: [{ collection: "web", delayMs: 2_000, perHost: 3, limits: { seconds: 7_200, bytes: 1024 ** 3 } }],
    sources: [{ from: { urls: ["https://example.org/a.warc"] } }],
    backup: { copies: 3, ageSeconds: 86_400 },
  });
});

test.each([
  [{ embrago: 30 }, "Private"],
  [{ embargo_days: 30 }, "Private"],
  [{ excludes: ["example.org"] }, "Private"],
  [{ acess: "Private" }, "Private"],
  [{ delay: "30d" }, "Private"],
  [{ title: "Our town" }, "Public"],
])("a collection with the unknown member %j is %s", async (members, access) => {
  const collections = [
    { ...WEB, name: "other" },
    { ...WEB, networks: ["192.0.2.0/24"], ...members },
  ];
  const { config, problems } = await loaded({ collections });
  expect(config.collections.map((one) => one.access)).toEqual(["Public", access]);
  expect(config.collections[1]?.networks).toHaveLength(access === "Private" ? 0 : 1);
  expect(problems.map(({ path }) => path)).toEqual([`/collections/1/${Object.keys(members).join()}`]);
});

const MIRROR = { name: "news", peer: "a".repeat(64), collection: "news" };

test.each([
  [{ rules: { embargo: "1d" } }, { embargoSeconds: 86_400 }],
  [{ rules: { excludes: ["example.org"], embargoSeconds: 5 } }, { access: "Private", embargoSeconds: 5 }],
  [{ rules: { sites: ["example.org"] } }, { access: "Private" }],
  [{ exclude: ["example.org"] }, { access: "Private" }],
  [{ ruels: { access: "Private" } }, { access: "Private" }],
  [{ rules: { access: "Public" }, note: "Our town" }, { access: "Public" }],
])("a mirror with %j has the rules %j", async (members, rules) => {
  const other = { ...MIRROR, name: "other", collection: "other" };
  const { config } = await loaded({ mirrors: [other, { ...MIRROR, ...members }] });
  expect(config.mirrors?.map((one) => one.rules)).toMatchObject([undefined, rules]);
  expect(config.collections[0]?.access).toBe("Public");
});

test("the node does not start with a mirror's embargo that has no unit", async () => {
  await expect(loaded({ mirrors: [{ ...MIRROR, rules: { embargo: 30 } }] })).rejects.toThrow(
    "/mirrors/0/rules/embargo: write a duration",
  );
});

test("closing a mirror declares no collection", () => {
  const { written } = closeUnknownRestrictions({ mirrors: [{ ...MIRROR, embargo: "1d" }] });
  expect(written).toEqual({ mirrors: [{ ...MIRROR, embargo: "1d", rules: { access: "Private" } }] });
});

test("a wrongly indented restriction closes all collections, and a mistyped login rule gives no role", async () => {
  const intact = { group: "staff", role: "reader" };
  const login = { issuer: "https://id.example", clientID: "a", roles: [{ grup: "it", role: "administrator" }, intact] };
  const { config } = await loaded({ embargo: "30d", login, mirrors: [MIRROR] });
  expect(config.mirrors?.[0]?.rules).toEqual({ access: "Private" });
  expect([config.collections[0]?.access, config.login?.roles]).toEqual(["Private", [intact]]);
});

test("a declared campaign has the default limits of any other campaign", async () => {
  const crawl = { collection: "web", seeds: ["https://a.example/"] };
  const crawls = [
    { ...crawl, name: "plain", campaign: {} },
    { ...crawl, name: "limited", campaign: {}, limits: { pages: 5 }, hostLimits: {} },
    { ...crawl, name: "single" },
  ];
  const usual = newEntry("plain", "web");
  const { config } = await loaded({ crawls });
  expect(config.crawls?.map(({ limits, hostLimits }) => [limits, hostLimits])).toEqual([
    [usual.limits, usual.hostLimits],
    [{ ...usual.limits, pages: 5 }, {}],
    [DEFAULT_CRAWL_LIMITS, undefined],
  ]);
});

test.each([
  [["store", "crawl"], "daily"],
  [["store"], "never"],
])("with the capabilities %j, a daily site of the file has the frequency %s", async (capabilities, frequency) => {
  await using dir = await tempDir("config-problems");
  const file = join(dir.path, "config.json");
  const site = { collection: "web", host: "a.example", privateNote: "asked", frequency: "daily" };
  await writeFile(file, JSON.stringify({ capabilities, collections: [WEB], siteCare: [site] }));
  expect((await readConfigFile(file, dir.path)).entries).toMatchObject({ siteCare: [{ ...site, frequency }] });
});
