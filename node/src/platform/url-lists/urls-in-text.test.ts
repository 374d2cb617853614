import { expect, test } from "vitest";
import { CAMPAIGN_LIMITS } from "../../contract/settings/campaign.ts";
import { isOverfull } from "./urls-in-text.ts";

test.each([" ", ", ", "\n"])("one cell may have all seeds of a campaign, separated by %j, but no more", (separator) => {
  const cell = (seeds: number) => `a.example${separator}`.repeat(seeds);
  expect([cell(CAMPAIGN_LIMITS.seeds), cell(CAMPAIGN_LIMITS.seeds + 1)].map(isOverfull)).toEqual([false, true]);
});
