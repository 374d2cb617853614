import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { Wakeup } from "./wakeup.ts";

test("wake-ups before a wait end it, and only that one", async () => {
  const wakeup = new Wakeup();
  const lifetime = new AbortController();
  wakeup.wake();
  wakeup.wake();
  await wakeup.wait(lifetime.signal);
  await wakeup.wait(lifetime.signal, 1);
  const waiting = wakeup.wait(lifetime.signal).then(() => "ended");
  expect(await Promise.race([waiting, nextTurn("asleep")])).toBe("asleep");
  lifetime.abort();
  expect(await waiting).toBe("ended");
});
