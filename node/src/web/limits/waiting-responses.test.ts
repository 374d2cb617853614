import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { WaitingResponses } from "./waiting-responses.ts";

function setUp() {
  let nowMs = 0;
  const [waiting, closed] = [new WaitingResponses(() => nowMs), [] as number[]];
  let count = 0;
  const add = (bytes: number) => {
    const number = count++;
    const response = Object.assign(new EventEmitter(), { destroy: () => closed.push(number) });
    return waiting.add(response, bytes) ? response : undefined;
  };
  const fill = () => {
    const all = Array.from({ length: 1_280 }, () => add(0));
    nowMs += 2_000;
    return all;
  };
  return { closed, add, fill };
}

test("the response that has stalled longest makes room, and one that is read stays", () => {
  const { closed, add, fill } = setUp();
  fill()[0]?.emit("drain");
  expect(closed).toEqual([]);
  add(0);
  expect(closed).toEqual([1]);
  add(1024 ** 2);
  expect(closed).toEqual([1, 2, 3, 4, 5]);
});

test("a response frees its room once, when it ends or is closed", () => {
  const { closed, add, fill } = setUp();
  const [first, second] = fill();
  add(0);
  for (const event of ["drain", "close"]) first?.emit(event);
  second?.emit("close");
  add(0);
  expect(closed).toEqual([0]);
  add(0);
  expect(closed).toEqual([0, 2]);
});

test("a newcomer is refused while all others are being read", () => {
  const { closed, add, fill } = setUp();
  for (const response of fill()) response?.emit("drain");
  expect([add(0), closed]).toEqual([undefined, []]);
});
