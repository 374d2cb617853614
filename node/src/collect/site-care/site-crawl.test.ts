import { expect, test } from "vitest";
import type { SiteRecord } from "../../contract/collections/site-record.ts";
import { firstSeedUrls } from "../crawl/frontier/seed-list.ts";
import { siteCrawlSettings, siteTrapsOf } from "./site-crawl.ts";

const settingsOf = (fields: Partial<SiteRecord>) =>
  siteCrawlSettings({ collection: "default", host: "example.org", address: "example.org", ...fields });

test.each<[Partial<SiteRecord>, string]>([
  [{}, "https://example.org/ http://example.org/"],
  [{ url: "https://example.org/Club" }, "https://example.org/Club http://example.org/Club"],
  [{ url: "http://example.org/" }, "http://example.org/"],
  [{ steps: [{ url: "https://example.org/", do: [{ click: "a" }] }] }, "https://example.org/"],
])("a site with %j starts at %s", (fields, urls) => {
  expect(firstSeedUrls(settingsOf(fields)).join(" ")).toBe(urls);
});

const trapAt = (place: string) => ({ kind: "endless-series" as const, place, example: "", fetched: 50, skipped: 2 });

test("the history of a site gets no folder, file or value of its traps", () => {
  const places = ["a.org/ann/*", "a.org/eve/*", "a.org/ann.php?Ann-Lee=*&view=eve"];
  expect(siteTrapsOf(places.map(trapAt))).toEqual([
    { form: "/*/*", fetched: 100, skipped: 4 },
    { form: "/*?*&view=*", fetched: 50, skipped: 2 },
  ]);
});

test("the history of a site sums up the traps that do not fit", () => {
  const traps = siteTrapsOf("abcdefgh".split("").map((name) => trapAt(`a.org/?${name}=*`)));
  expect([traps.length, traps.at(-1)]).toEqual([5, { form: "*", fetched: 200, skipped: 8 }]);
});

test("a site is public and polite, and a declaration can only slow it down", () => {
  expect(settingsOf({ delayMs: 0 })).toMatchObject({ networks: "public", delayMs: 1_000, perHost: 1 });
  expect(settingsOf({ delayMs: 5_000, contact: "a@example.org" })).toMatchObject({
    delayMs: 5_000,
    contact: "a@example.org",
  });
});
