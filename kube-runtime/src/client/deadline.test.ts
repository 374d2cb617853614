/** When the signal of a request or reconcile aborts, with a fake clock. */
import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { Deadline } from "./deadline.ts";

test("it aborts after its time, or with the reason of another signal", () => {
  const clock = createFakeClock();
  const other = new AbortController();
  const timed = new Deadline(clock, 100, [other.signal]);
  const stopped = new Deadline(clock, 200, [new AbortController().signal, other.signal]);
  clock.advance(100);
  expect([timed.signal.aborted, timed.hasPassed, stopped.signal.aborted]).toEqual([true, true, false]);
  other.abort("stop");
  expect([stopped.signal.reason, stopped.hasPassed]).toEqual(["stop", false]);
  expect(new Deadline(clock, 100, [other.signal]).signal.reason).toBe("stop");
});

test("its end leaves neither a timer nor a listener", () => {
  const clock = createFakeClock();
  const { signal } = new AbortController();
  const deadline = new Deadline(clock, 100, [signal]);
  deadline.end();
  clock.advance(100);
  expect([deadline.signal.aborted, getEventListeners(signal, "abort")]).toEqual([false, []]);
});
