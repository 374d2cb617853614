import { expect, test } from "vitest";
import { crawlOptionsOf } from "./crawl-options.ts";

test.each([
  [{}, {}],
  [
    { maxPages: "20k", maxSize: "1.5 GB", maxTime: "1h30m" },
    { limits: { pages: 20_000, bytes: 1.5e9, seconds: 5_400 } },
  ],
  [{ maxHostPages: "1,000", maxHostSize: "2MiB" }, { hostLimits: { pages: 1_000, bytes: 2 * 1024 ** 2 } }],
  [
    { depth: "0", delay: "0", perHost: "16" },
    { depth: 0, delayMs: 0, perHost: 16 },
  ],
])("%j", (input, limits) => {
  expect(crawlOptionsOf(input)).toEqual(limits);
});

test.each([
  [{ maxPages: "0" }, "--max-pages"],
  [{ maxPages: "1.000" }, "--max-pages"],
  [{ maxSize: "much" }, "--max-size"],
  [{ maxTime: "30" }, "--max-time: expected a time with a unit"],
  [{ perHost: "17" }, "--per-host"],
  [{ depth: "-1" }, "--depth"],
])("%j is refused", (input, message) => {
  expect(() => crawlOptionsOf(input)).toThrow(message);
});
