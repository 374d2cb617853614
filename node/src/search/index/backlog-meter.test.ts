import { expect, test } from "vitest";
import { BacklogMeter } from "./backlog-meter.ts";
import { backlogAfter, doneShare } from "./backlog-state.ts";

const GB = 1e9;

function stateOf(doneFiles: number, files: number) {
  const off = ["off", { files: 7, bytes: 7 * GB, first: 1 }] as const;
  const collections = new Map([
    off,
    ...(files === 0 ? [] : [["web", { files, bytes: files * GB, first: 1 }] as const]),
  ]);
  return { ...backlogAfter(100), collections, done: { files: doneFiles, bytes: doneFiles * GB } };
}

test("estimates the end from the recent pace, and not from idle times or another thread", () => {
  const meter = new BacklogMeter((name) => name === "off");
  const at = (minutes: number, done: number, left: number) => {
    meter.observe(stateOf(done, left), minutes * 60_000);
    return meter.summary(minutes * 60_000);
  };
  expect(at(0, 0, 0)).toBeUndefined();
  expect(at(100, 0, 50)).toEqual({ files: 50, bytes: 50 * GB });
  expect(at(101, 10, 40)?.remainingSeconds).toBe(240);
  at(111, 20, 30);
  expect(at(122, 31, 19)?.remainingSeconds).toBe(19 * 60);
  expect(at(123, 0, 19)?.remainingSeconds).toBeUndefined();
  expect(at(124, 19, 0)).toBeUndefined();
});

test("a slow start is not extrapolated to a large backlog", () => {
  const meter = new BacklogMeter((name) => name === "off");
  meter.observe(stateOf(0, 100), 0);
  meter.observe(stateOf(1, 99), 10_000);
  expect([10_000, 60_000].map((nowMs) => meter.summary(nowMs)?.remainingSeconds)).toEqual([undefined, 99 * 60]);
  meter.observe(stateOf(50, 50), 20_000);
  expect(meter.summary(20_000)?.remainingSeconds).toBe(20);
});

test("the files of a renewal count too, at their own pace", () => {
  const meter = new BacklogMeter((name) => name === "off");
  meter.observeRenewal(100, 0);
  expect(meter.summary(0)).toEqual({ files: 100, bytes: 0 });
  meter.observe(stateOf(0, 3), 0);
  meter.observe(stateOf(1, 2), 60_000);
  meter.observeRenewal(90, 60_000);
  expect(meter.summary(60_000)).toEqual({ files: 92, bytes: 2 * GB, remainingSeconds: 120 + 540 });
  meter.observe(stateOf(3, 0), 70_000);
  meter.observeRenewal(0, 70_000);
  expect(meter.summary(70_000)).toBeUndefined();
});

test("newer files count as done while the first one waits", () => {
  expect([doneShare(stateOf(90, 3), 100), doneShare(stateOf(90, 3), 200)]).toEqual([0.9, 0.45]);
});
