import { expect, test } from "vitest";
import { failureOf } from "../../../../collect/crawl/run/site-failures.ts";
import { PeerError } from "../../../../platform/outgoing/errors.ts";
import { namedFailure } from "../../../../platform/outgoing/sites/site-failure.ts";
import { isSilent, NetworkWatch } from "./network-watch.ts";

const claimedAt = (claimedMs: number, ...sites: string[]) => sites.map((site) => ({ site, claimedMs }));

const failed = (details: Partial<PeerError<"UNREACHABLE">["details"]>, code?: string) =>
  new PeerError("UNREACHABLE", { endpoint: "", reason: "", ...details }, { cause: code && { code } });

test.each([
  ["a name server that does not respond", failed({ step: "resolve" }, "EAI_AGAIN"), true],
  ["a missing route", failed({ step: "tcp" }, "ENETUNREACH"), true],
  ["a connection that is not accepted", failed({ step: "tcp" }, "ABORT_ERR"), true],
  ["a proxy that cannot be reached", failed({ step: "proxy" }, "ECONNREFUSED"), true],
  ["a timeout at the proxy", failed({ step: "tcp", proxyStatus: 504 }), true],
  ["an unknown name", failed({ step: "resolve" }, "ENOTFOUND"), false],
  ["a refused connection", failed({ step: "tcp" }, "ECONNREFUSED"), false],
  ["a refusal of the proxy", failed({ step: "proxy-rules", proxyStatus: 403 }), false],
  ["a site that quotes a timeout", failed({ siteCause: "not-http", reason: "connect-timeout: timed out" }), false],
])("whether %s may be an outage", (_name, error, expected) => {
  const { facts } = failureOf(namedFailure(error, "http://a.example/"));
  expect(isSilent({ result: "unreachable", bytes: 0, ...facts })).toBe(expected);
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

test("a clock that is set back ends the pause", () => {
  const watch = new NetworkWatch();
  watch.postpone(claimedAt(1_000_000, "a", "b", "c"), 1_000_000);
  expect([watch.pausedUntilMs(1_000_000), watch.pausedUntilMs(1)]).toEqual([1_010_000, undefined]);
});
