import { expect, test } from "vitest";
import { HostTurns } from "./host-turns.ts";

const POLITE = { delayMs: 1_000, perHost: 2 };

test("requests to a host obey its delay and concurrency limit", () => {
  let nowMs = 0;
  const turns = new HostTurns(() => nowMs);
  turns.begin("a", POLITE);
  expect([turns.mayBegin("a", POLITE), turns.mayBegin("b", POLITE)]).toEqual([false, true]);
  nowMs = 1_000;
  expect(turns.mayBegin("a", POLITE)).toBe(true);
  turns.begin("a", POLITE);
  nowMs = 5_000;
  expect(turns.mayBegin("a", POLITE)).toBe(false);
  turns.answered("a", 3_000);
  expect(turns.mayBegin("a", POLITE)).toBe(false);
  nowMs = 8_000;
  expect(turns.mayBegin("a", POLITE)).toBe(true);
});

test("a failing host gets an increasing backoff of at least its Retry-After, and is finally given up", () => {
  let nowMs = 0;
  const turns = new HostTurns(() => nowMs);
  const fail = (askedMs?: number) => {
    turns.begin("a", POLITE);
    return turns.failed("a", askedMs);
  };
  fail(60_000);
  nowMs = 59_999;
  expect(turns.mayBegin("a", POLITE)).toBe(false);
  nowMs = 60_000;
  expect(turns.mayBegin("a", POLITE)).toBe(true);
  const given = Array.from({ length: 9 }, () => fail());
  expect(given).toEqual([...Array.from({ length: 8 }, () => false), true]);
});

test("the backoff limit does not shorten a delay that the host or the crawl requests", () => {
  let nowMs = 0;
  const turns = new HostTurns(() => nowMs);
  turns.begin("a", POLITE);
  turns.failed("a", 3_600_000);
  nowMs = 3_599_999;
  expect(turns.mayBegin("a", POLITE)).toBe(false);
  nowMs = 3_600_000;
  turns.begin("a", POLITE);
  turns.unused("a");
  expect(turns.mayBegin("a", POLITE)).toBe(true);
});
