import { expect, test } from "vitest";
import { RunningWork } from "./running-work.ts";

const never = new AbortController().signal;

test("is finished when the running work has ended, whatever started since", async () => {
  const work = new RunningWork();
  const ends = [work.begin(), work.begin()];
  const finished = work.finished(never);
  work.begin();
  for (const end of ends) end();
  expect(await finished).toBe(true);
});

test("reports work that is still running after the wait", async () => {
  const work = new RunningWork();
  work.begin();
  expect(await work.finished(AbortSignal.abort())).toBe(false);
  expect(await new RunningWork().finished(never)).toBe(true);
});
