import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SYSTEM_CLOCK } from "./clock.ts";
import { Membership } from "./membership.ts";
import { GOSSIP_LIMITS, ProbeTimeout, suspicionMs } from "./timing.ts";

const A = "a";
const B = "b";
const rotating = () => 0.5;

test("a peer becomes suspect after a missed probe, dead after the suspicion timeout, alive after a response, and is forgotten after a day", () => {
  const seen: string[] = [];
  const members = new Membership(rotating, ({ from, to }) => seen.push(`${from} ${to}`));
  members.keepOnly(new Set([A]), 0);
  expect(members.stateOf(A)).toBe("unknown");
  members.answered(A, 10);
  members.missed(A, 20);
  expect(members.advance(20 + suspicionMs(1) - 1)).toEqual([]);
  expect(members.stateOf(A)).toBe("suspect");
  members.missed(A, 25_000);
  const deadMs = 20 + suspicionMs(1);
  expect(members.advance(deadMs)).toEqual([]);
  expect(members.stateOf(A)).toBe("dead");
  members.missed(A, deadMs + 1);
  expect(members.advance(deadMs + GOSSIP_LIMITS.forgetMs - 1)).toEqual([]);
  expect(members.advance(deadMs + GOSSIP_LIMITS.forgetMs)).toEqual([A]);
  members.answered(A, deadMs + GOSSIP_LIMITS.forgetMs);
  expect(seen).toEqual(["unknown alive", "alive suspect", "suspect dead", "dead alive"]);
  expect(members.counts()).toEqual({ alive: 1, suspect: 0, dead: 0, unknown: 0 });
});

test("a peer that only others reach is reported as dead after half a minute, until it answers", () => {
  const reported: string[] = [];
  const members: Membership = new Membership(rotating, () => reported.push(members.reportedStateOf(A)));
  members.keepOnly(new Set([A]), 0);
  members.answered(A, 0);
  for (const nowMs of [50_000, 55_000, 59_000]) members.unanswered(A, nowMs);
  expect([members.reportedStateOf(A), members.urgent()]).toEqual(["alive", [A]]);
  members.answered(A, 65_000);
  for (const nowMs of [70_000, 75_000, 94_000]) members.unanswered(A, nowMs);
  expect(members.reportedStateOf(A)).toBe("alive");
  members.unanswered(A, 95_000);
  members.vouchedFor(A, 95_000);
  expect([members.reportedStateOf(A), members.stateOf(A)]).toEqual(["dead", "alive"]);
  members.answered(A, 100_000);
  expect(reported).toEqual(["alive", "dead", "alive"]);
});

test("a peer that calls, but has never answered, is reported and counted as dead after half a minute", () => {
  const members = new Membership(rotating);
  members.keepOnly(new Set([A]), 0);
  const stateAfterMiss = (nowMs: number) => {
    members.contacted(A, nowMs);
    members.unanswered(A, nowMs);
    members.missed(A, nowMs);
    members.vouchedFor(A, nowMs);
    return members.reportedStateOf(A);
  };
  expect([1_000, 30_000, 31_000].map(stateAfterMiss)).toEqual(["alive", "alive", "dead"]);
  expect(members.counts()).toMatchObject({ alive: 0, dead: 1 });
});

test("a peer that was never seen is reported as unknown until it is dead, unless it calls", () => {
  const members = new Membership(rotating, () => {});
  members.keepOnly(new Set([A, B]), 0);
  for (const peer of [A, B]) members.missed(peer, 10);
  members.contacted(B, 20);
  expect([A, B].map((peer) => members.reportedStateOf(peer))).toEqual(["unknown", "suspect"]);
  members.advance(10 + suspicionMs(2));
  expect(members.reportedStateOf(A)).toBe("dead");
  members.vouchedFor(A, 50_000);
  expect(members.reportedStateOf(A)).toBe("unknown");
  members.answered(A, 60_000);
  members.missed(A, 70_000);
  expect(members.reportedStateOf(A)).toBe("suspect");
});

test("suspicion is half a minute in small federations and grows with the logarithm of their size", () => {
  expect([1, 10, 100, 1_000].map((peers) => suspicionMs(peers))).toEqual([30_000, 30_000, 60_000, 90_000]);
});

test("for any sequence of responses and misses, a peer that responded last is alive, and none dies before the suspicion timeout", async () => {
  const events = fc.array(
    fc.tuple(fc.constantFrom("answered", "missed", "advance"), fc.integer({ min: 0, max: 40_000 })),
  );
  await fc.assert(
    fc.property(events, (steps) => {
      const members = new Membership(rotating);
      members.keepOnly(new Set([A]), 0);
      let nowMs = 0;
      let missedSinceMs = Number.POSITIVE_INFINITY;
      for (const [what, laterMs] of steps) {
        nowMs += laterMs;
        if (what === "advance") members.advance(nowMs);
        else members[what](A, nowMs);
        if (what === "missed") missedSinceMs = Math.min(missedSinceMs, nowMs);
        if (what === "answered") {
          missedSinceMs = Number.POSITIVE_INFINITY;
          expect(members.stateOf(A)).toBe("alive");
        }
        if (members.stateOf(A) === "dead") expect(nowMs - missedSinceMs).toBeGreaterThanOrEqual(suspicionMs(1));
      }
    }),
  );
});

test.each([1, 3, 12, 24])("each of %d peers is probed within a minute, and suspects in every period", (count) => {
  const members = new Membership(Math.random);
  const ids = Array.from({ length: count }, (_none, at) => `peer ${at}`);
  members.keepOnly(new Set(ids), 0);
  for (const id of ids) members.answered(id, 0);
  members.missed("peer 0", 0);
  const asked = new Set<string>();
  for (let period = 0; period < 2 * (GOSSIP_LIMITS.everyPeerWithinMs / GOSSIP_LIMITS.probeMs); period += 1) {
    const due = members.due();
    expect(due).toContain("peer 0");
    for (const id of due) asked.add(id);
  }
  expect(asked.size).toBe(count);
});

test("a removed peer has no state, and returns as unknown", () => {
  const members = new Membership(rotating);
  expect(members.keepOnly(new Set([A, B]), 0)).toEqual([A, B]);
  members.answered(A, 0);
  expect(members.keepOnly(new Set([B]), 1)).toEqual([A]);
  members.answered(A, 2);
  expect([members.stateOf(A), members.size]).toEqual(["unknown", 1]);
  expect(members.keepOnly(new Set([B]), 3)).toEqual([]);
});

test("the probe timeout follows the slowest recent round trip, and grows on an unhealthy node", () => {
  const timeout = new ProbeTimeout();
  expect(timeout.timeoutMs).toBe(3_000);
  for (let times = 0; times < 100; times += 1) timeout.answered(10);
  expect(timeout.timeoutMs).toBe(500);
  timeout.missed();
  expect(timeout.timeoutMs).toBe(1_000);
  for (let times = 0; times < 20; times += 1) timeout.missed();
  expect(timeout.timeoutMs).toBe(4_500);
  timeout.answered(1_000);
  expect(timeout.timeoutMs).toBe(500 * 8);
  for (let times = 0; times < 8; times += 1) timeout.answered(1_000);
  expect(timeout.timeoutMs).toBe(1_500);
});

test("a probe timeout with a fractional length is accepted by the clock", () => {
  const timeout = new ProbeTimeout();
  timeout.answered(501.2710456666661);
  expect(timeout.timeoutMs).not.toBe(Math.round(timeout.timeoutMs));
  expect(SYSTEM_CLOCK.within(timeout.timeoutMs).aborted).toBe(false);
});

test("without confirmations, the suspicion lasts six times as long, unless no peer could confirm", () => {
  const able = 3;
  const least = suspicionMs(10);
  expect(suspicionMs(10, { able, confirming: 0 })).toBe(6 * least);
  expect(suspicionMs(10, { able, confirming: 1 })).toBeLessThan(4 * least);
  expect(suspicionMs(10, { able, confirming: 3 })).toBe(least);
  expect(suspicionMs(10, { able: 2, confirming: 0 })).toBe(least);
});

test("a suspect that calls is not declared dead, and is alive when others reach it", () => {
  const members = new Membership(rotating);
  members.keepOnly(new Set([A]), 0);
  members.answered(A, 0);
  members.missed(A, 0);
  members.contacted(A, 20_000);
  members.advance(suspicionMs(1));
  expect(members.stateOf(A)).toBe("suspect");
  members.vouchedFor(A, 40_000);
  expect(members.stateOf(A)).toBe("alive");
});
