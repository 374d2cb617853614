import { expect, test } from "vitest";
import { type SlotConnection, UntrustedSlots } from "./untrusted-slots.ts";

class FakeLine implements SlotConnection {
  bytesWritten = 0;
  isCut = false;
  destroy(): void {
    this.isCut = true;
  }
}

function slots({ perGroup = 2, total = 3 } = {}) {
  const clock = { nowMs: 0 };
  const places = new UntrustedSlots({ perGroup, total }, () => clock.nowMs);
  return { clock, take: (address: string, line: SlotConnection = new FakeLine()) => places.tryTake(address, line) };
}

test("slots are limited per address group and in total", () => {
  const { take } = slots();
  const first = take("10.1.0.1");
  expect(take("10.1.200.7")).toBeDefined();
  expect(take("10.1.3.3")).toBeUndefined();
  expect(take("10.2.0.1")).toBeDefined();
  expect(take("10.3.0.1")).toBeUndefined();
  first?.();
  expect(take("10.3.0.1")).toBeDefined();
});

test("a slow reader loses its slot only when another caller needs it", () => {
  const { clock, take } = slots({ perGroup: 2, total: 2 });
  const quick = new FakeLine();
  const slow = new FakeLine();
  take("10.1.0.1", quick);
  take("10.2.0.1", slow);
  clock.nowMs = 59_000;
  expect(take("10.3.0.1")).toBeUndefined();
  clock.nowMs = 3_600_000;
  quick.bytesWritten = 1024 ** 3;
  slow.bytesWritten = 1024 ** 2;
  expect(slow.isCut).toBe(false);
  expect(take("10.3.0.1")).toBeDefined();
  expect([quick.isCut, slow.isCut]).toEqual([false, true]);
});

test("a stalled download loses its slot even if it started fast", () => {
  const { clock, take } = slots({ perGroup: 1, total: 1 });
  const line = new FakeLine();
  take("10.1.0.1", line);
  clock.nowMs = 60_000;
  line.bytesWritten = 1024 ** 3;
  expect(take("10.1.0.2")).toBeUndefined();
  clock.nowMs = 120_000;
  expect(take("10.1.0.2")).toBeDefined();
  expect(line.isCut).toBe(true);
});
