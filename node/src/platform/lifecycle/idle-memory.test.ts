import { expect, test } from "vitest";
import { IdleMemory } from "./idle-memory.ts";

const MB = 1024 ** 2;
const MINUTE_MS = 60_000;

test("memory is released once a thread is idle, and again only after it has grown and some time has passed", () => {
  let collections = 0;
  const memory = new IdleMemory(() => {
    collections += 1;
    return 30 * MB;
  }, []);
  const after = (minutes: number, utilization: number, megabytes: number) => {
    memory.check({ atMs: minutes * MINUTE_MS, utilization, heapBytes: megabytes * MB });
    return collections;
  };
  expect(after(0, 0.9, 60)).toBe(0);
  expect(after(1, 0, 60)).toBe(1);
  expect(after(2, 0, 60)).toBe(1);
  expect(after(12, 0, 31)).toBe(1);
  expect(after(13, 0.5, 100)).toBe(1);
  expect(after(14, 0.01, 300)).toBe(1);
  expect(after(15, 0.01, 100)).toBe(2);
  expect(after(25, 0.01, 33)).toBe(3);
});

test("caches are trimmed at each check that finds the thread idle, whatever the size of its heap", () => {
  let trimmed = 0;
  const memory = new IdleMemory(() => 30 * MB, [() => (trimmed += 1)]);
  const after = (minutes: number, utilization: number, megabytes: number) => {
    memory.check({ atMs: minutes * MINUTE_MS, utilization, heapBytes: megabytes * MB });
    return trimmed;
  };
  expect(after(0, 0.9, 60)).toBe(0);
  expect(after(1, 0.1, 60)).toBe(1);
  expect(after(2, 0.1, 300)).toBe(2);
  expect(after(3, 0.5, 60)).toBe(2);
});
