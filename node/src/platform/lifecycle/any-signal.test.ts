import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { anySignal } from "./any-signal.ts";
import { collectGarbage } from "./idle-memory.ts";

function withDroppedSource(): AbortSignal {
  const source = new AbortController();
  const signal = anySignal([source.signal]);
  source.abort("replaced");
  return signal;
}

test("an abort that nobody has listened for survives the collection of its source", async () => {
  const signal = withDroppedSource();
  await nextTurn();
  collectGarbage();
  expect(signal.reason).toBe("replaced");
});
