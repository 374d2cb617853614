import { expect, test } from "vitest";
import { Bans, type PeerFault } from "./bans.ts";

const HOUR_MS = 3_600_000;
const PEER = "a".repeat(64);

test("two wrong files within a day cause a ban for a day; one file counts once, and a restart changes nothing", () => {
  let nowMs = Date.UTC(2026, 11, 1);
  let kept: readonly PeerFault[] = [];
  const parts = {
    nowMs: () => nowMs,
    keep: (faults: readonly PeerFault[]) => {
      kept = faults;
    },
  };
  const bans = new Bans(parts);
  const wrongAbout = (hash: string) => bans.note({ peer: PEER, hash, fault: "piece" });
  expect([wrongAbout("one"), wrongAbout("one")]).toEqual([undefined, undefined]);
  nowMs += 25 * HOUR_MS;
  expect(wrongAbout("two")).toBeUndefined();
  nowMs += HOUR_MS;
  expect(wrongAbout("three")).toMatchObject({
    untilMs: nowMs + 24 * HOUR_MS,
    faults: [{ hash: "two" }, { hash: "three" }],
  });
  const restarted = new Bans(parts);
  restarted.restore(kept);
  expect([restarted.peers, restarted.of("b")]).toEqual([[PEER], undefined]);
  nowMs += 24 * HOUR_MS;
  expect([bans.peers, restarted.of(PEER)]).toEqual([[], undefined]);
});
