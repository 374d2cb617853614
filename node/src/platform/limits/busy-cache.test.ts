import { expect, onTestFinished, test, vi } from "vitest";
import { BusyCache } from "./busy-cache.ts";

const MIB = 1024 ** 2;

function keptOf(count: number, valueBytes: number): number {
  const cache = new BusyCache<true>(32 * MIB);
  const keys = Array.from({ length: count }, (_, index) => String(index));
  for (const key of keys) cache.set(key, true, valueBytes);
  const kept = keys.filter((key) => cache.get(key));
  cache.clear();
  return kept.length;
}

test("the cache is bounded, and refuses a value that would evict many others", () => {
  expect(keptOf(100, MIB)).toBe(31);
  expect(keptOf(1, 5 * MIB)).toBe(0);
});

test("a full cache keeps its values until another one is offered twice", () => {
  const cache = new BusyCache<string>(32 * MIB);
  onTestFinished(() => cache.clear());
  for (let key = 0; key < 100; key += 1) cache.set(String(key), "first", MIB);
  cache.set("0", "replaced", MIB);
  expect([cache.get("0"), cache.get("99")]).toEqual(["replaced", undefined]);
  cache.set("99", "second", MIB);
  expect(["0", "1", "2", "99"].map((key) => cache.get(key))).toEqual(["replaced", undefined, "first", "second"]);
});

test("the cache is emptied when nobody uses it", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const cache = new BusyCache<true>(MIB);
  cache.set("a", true, 1);
  for (let turn = 0; turn < 3; turn += 1) {
    vi.advanceTimersByTime(15_000);
    expect(cache.get("a")).toBe(true);
  }
  vi.advanceTimersByTime(20_000);
  expect(cache.get("a")).toBeUndefined();
});

test("no value is older than five minutes, however often it is used", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const cache = new BusyCache<true>(MIB);
  cache.set("a", true, 1);
  let ageSeconds = 0;
  for (; cache.get("a") && ageSeconds < 600; ageSeconds += 10) vi.advanceTimersByTime(10_000);
  expect(ageSeconds).toBe(300);
});
