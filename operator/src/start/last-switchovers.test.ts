import { ANNOTATIONS } from "@archivestream/crds";
import { expect, test } from "vitest";
import { finishSwitchovers } from "./last-switchovers.ts";

const FENCING = { choice: 1, successor: 0 };

test.each<[string, boolean, true | undefined, number, number, object?]>([
  ["a leader waits for a switchover", true, true, 3_000, 3_000],
  ["a leader gives up on a stuck switchover", true, true, 60_000, 10_000],
  ["a leader does not wait for another promotion", true, undefined, 3_000, 0],
  ["a follower does not wait", false, true, 3_000, 0],
  ["a leader stays for a primary with a successor, which may be about to stop", true, undefined, 0, 7_000, FENCING],
])("%s", async (_case, isLeading, isSwitchover, activeAtMs, stopsAtMs, fencing?: object) => {
  let nowMs = 0;
  const after = (delayMs: number, callback: () => void) => {
    nowMs += delayMs;
    callback();
    return () => {};
  };
  const record = () => ({
    term: 1,
    ordinal: 1,
    isSwitchover,
    fencing,
    state: nowMs < activeAtMs ? "Starting" : "Active",
  });
  await finishSwitchovers({
    clock: { after, monotonicMs: () => nowMs },
    isLeading: () => isLeading,
    archives: () => [
      { metadata: {} },
      { metadata: { annotations: { [ANNOTATIONS.primary]: JSON.stringify(record()) } } },
    ],
  });
  expect(nowMs).toBe(stopsAtMs);
});
