import { expect, test } from "vitest";
import { HostThrottle } from "../crawl/fetch/host-throttle.ts";
import { SiteRules } from "../crawl/robots/robots.ts";
import { BudgetClock } from "./budget-clock.ts";
import { asksForPageOrData, PressPoliteness } from "./press-politeness.ts";

const { signal } = new AbortController();

test.each([
  ["/list?page=2", { "sec-fetch-dest": "empty" }, true],
  ["/list?page=2", {}, true],
  ["/wiki/File:Fern.png", { "upgrade-insecure-requests": "1" }, true],
  ["/tile/7", { "sec-fetch-dest": "image" }, false],
  ["/tile/7", { accept: "image/avif,*/*" }, false],
  ["/tile/7.png", { "sec-fetch-dest": "empty" }, false],
  ["/load.php", { "sec-fetch-dest": "script" }, false],
  ["/chunk.js?v=2", {}, false],
])("%s with %j is a page or data: %s", (path, headers, expected) => {
  expect(asksForPageOrData({ method: "GET", url: `http://a.example${path}`, headers, body: undefined })).toBe(expected);
});

function pageOf(robots: string, { delayMs = 0, hasTime = true } = {}) {
  let nowMs = 0;
  const turns = new HostThrottle(() => nowMs);
  const clock = new BudgetClock();
  const sent: { readonly atMs: number; readonly budgetMs: number }[] = [];
  const rules = new SiteRules(async () => ({ status: 200, text: `User-agent: *\n${robots}` }), Date.now);
  const claim = (host: string, ms: number) => {
    const leftMs = turns.claim(host, ms);
    if (leftMs === 0) sent.push({ atMs: nowMs, budgetMs: clock.nowMs() });
    nowMs += leftMs;
    return leftMs;
  };
  const politeness = new PressPoliteness({ rules, delayMs, claim, hasTime: () => hasTime }, clock, 1);
  return { sent, admit: (path: string) => politeness.admit(`https://a.example${path}`, signal) };
}

test.each([
  [0, 20],
  [30, 30],
])("with a delay of %i ms, requests after robots.txt are %i ms apart and use no budget", async (delayMs, gapMs) => {
  const { sent, admit } = pageOf("Disallow: /closed\nCrawl-delay: 0.02", { delayMs });
  expect(await Promise.all(["/1", "/closed", "/2"].map(admit))).toEqual(["admitted", "disallowed", "admitted"]);
  expect(sent.map(({ atMs }) => atMs)).toEqual([0, gapMs, 2 * gapMs]);
  expect(sent[2]?.budgetMs).toBe(sent[1]?.budgetMs);
});

test.each([{ delayMs: 3_600_000 }, { delayMs: 20, hasTime: false }])("with %j a request is not sent", async (crawl) => {
  expect(await pageOf("", crawl).admit("/1")).toBe("out-of-time");
});
