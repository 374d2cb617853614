import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { aborted, unlessAborted } from "./unless-aborted.ts";

test("work that ends first gives the result, and leaves no listener", async () => {
  const { signal } = new AbortController();
  expect(await unlessAborted(Promise.resolve(5), signal)).toBe(5);
  await expect(unlessAborted(Promise.reject(new Error("broken")), signal)).rejects.toThrow("broken");
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("an abort ends the wait with its reason, also if it happened earlier", async () => {
  const ending = new AbortController();
  const never = new Promise<void>(() => {});
  const waiting = unlessAborted(never, ending.signal);
  const seen = aborted(ending.signal);
  ending.abort(new Error("enough"));
  await expect(waiting).rejects.toThrow("enough");
  await expect(unlessAborted(never, ending.signal)).rejects.toThrow("enough");
  await seen;
  await aborted(ending.signal);
});

test("work that fails after the abort causes no unhandled rejection", async () => {
  const work = Promise.withResolvers<never>();
  await expect(unlessAborted(work.promise, AbortSignal.abort(new Error("enough")))).rejects.toThrow("enough");
  work.reject(new Error("an unhandled rejection would end this test run"));
  await new Promise((resolve) => setImmediate(resolve));
});
