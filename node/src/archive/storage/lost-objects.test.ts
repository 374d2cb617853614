import { expect, test } from "vitest";
import { LostObjects } from "./lost-objects.ts";

test("a file that stays lost is checked once in ten minutes, however often it is read", () => {
  let nowMs = 1_000_000;
  let notified = 0;
  const notify = (): void => {
    notified += 1;
  };
  const lost = new LostObjects(() => nowMs, { notify });
  for (const hash of ["a", "a"]) lost.missed(hash);
  expect([lost.waiting, notified]).toEqual([["a"], 1]);
  lost.markChecked("a");
  for (const hash of ["a", "b"]) lost.missed(hash);
  expect([lost.waiting, notified]).toEqual([["b"], 2]);
  nowMs += 600_000;
  lost.missed("a");
  expect([lost.waiting, notified]).toEqual([["b", "a"], 3]);
});
