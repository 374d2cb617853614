import { expect, test } from "vitest";
import type { Purpose } from "./control-choice.ts";
import { BUDGETS_MS, ControlQueue, type Queued } from "./control-queue.ts";

const queued = (kind: string, purpose: Purpose, depth = 0): Queued => ({ control: { kind }, purpose, depth });
const many = (count: number, kind: string) => Array.from({ length: count }, () => queued(kind, "open"));

/** @param attempt - returns how long a control takes @returns the kinds, in the order in which they were tried */
function run(queue: ControlQueue<Queued>, attempt: (item: Queued, maxMs: number) => number): readonly string[] {
  const kinds: string[] = [];
  for (let next = queue.take(() => true); next !== undefined; next = queue.take(() => true)) {
    kinds.push(next.item.control.kind);
    queue.charge(next.item, attempt(next.item, next.maxMs));
  }
  return kinds;
}

test("two endless directions get the same time, and leave the tabs theirs", () => {
  const queue = new ControlQueue(1);
  queue.add([queued("next", "next"), queued("previous", "next"), ...many(3, "tab")]);
  const times: number[] = [];
  const kinds = run(queue, (item, maxMs) => {
    if (item.purpose !== "next") return 500;
    times.push(maxMs);
    queue.addLast({ ...item, spentMs: maxMs });
    return maxMs;
  });
  expect(kinds).toEqual(["next", "previous", "tab", "tab", "tab"]);
  expect(times).toEqual([BUDGETS_MS.series / 2, BUDGETS_MS.series / 2]);
  expect(queue.left).toHaveLength(2);
});

test("a series gets the time that others did not need", () => {
  const queue = new ControlQueue(1);
  queue.add(["months", "pictures", "quotes"].map((kind) => queued(kind, "next")));
  const kinds = run(queue, (item, maxMs) => {
    if (item.control.kind !== "months") return 1_000;
    queue.addLast({ ...item, spentMs: maxMs });
    return maxMs;
  });
  expect(kinds).toEqual(["months", "pictures", "quotes", "months"]);
});

test("neither many similar controls nor an endless chain of revealed ones starves the others", () => {
  const queue = new ControlQueue(1);
  queue.add([queued("chain", "open"), ...many(500, "row"), ...many(4, "tab")]);
  const kinds = run(queue, (item) => {
    if (item.control.kind === "chain") {
      queue.charge(item, 1_000);
      queue.add([queued("chain", "open", item.depth + 1)], item);
    }
    return item.control.kind === "chain" ? 0 : 1_000;
  });
  expect(kinds.filter((kind) => kind === "tab")).toHaveLength(4);
  expect(queue.left.length).toBeGreaterThan(400);
});
