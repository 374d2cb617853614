import { expect, test } from "vitest";
import { isSilent, NetworkWatch } from "./network-watch.ts";

const claimedAt = (claimedMs: number, ...sites: string[]) => sites.map((site) => ({ site, claimedMs }));

test.each([
  ["a.org cannot be looked up (EAI_AGAIN)", true],
  ["connect ENETUNREACH", true],
  ["no response in time", true],
  ["a.org cannot be looked up (ENOTFOUND)", false],
  ["connect ECONNREFUSED", false],
  ["status 500", false],
])("%s may be an outage: %s", (detail, expected) => {
  expect(isSilent({ result: "unreachable", bytes: 0, detail })).toBe(expected);
});

test("silent sites are reported while others respond", () => {
  const watch = new NetworkWatch();
  watch.responded(2);
  expect(watch.postpone(claimedAt(1, "a", "b", "c"), 3).size).toBe(0);
  expect(watch.postpone(claimedAt(3, "d", "e"), 4).size).toBe(0);
  watch.responded(5);
  expect([watch.postpone(claimedAt(6, "f"), 7).size, watch.pausedUntilMs(7)]).toEqual([0, undefined]);
});

test("when no site responds, the pauses grow, and sites that stay silent are reported in the end", () => {
  const watch = new NetworkWatch();
  const pausesMs: number[] = [];
  let nowMs = 1;
  while (watch.postpone(claimedAt(nowMs, "a", "b", "c"), nowMs).size === 3 && pausesMs.length < 9) {
    const untilMs = watch.pausedUntilMs(nowMs) ?? nowMs;
    pausesMs.push(untilMs - nowMs);
    nowMs = untilMs;
  }
  expect(pausesMs).toEqual([10_000, 30_000, 90_000, 270_000, 810_000]);
  expect([watch.postpone(claimedAt(nowMs, "d", "e", "f"), nowMs).size, watch.pausedUntilMs(nowMs)]).toEqual([
    0,
    undefined,
  ]);
  watch.responded(nowMs);
  expect(watch.postpone(claimedAt(nowMs, "a", "g", "h"), nowMs)).toEqual(new Set(["g", "h"]));
});
