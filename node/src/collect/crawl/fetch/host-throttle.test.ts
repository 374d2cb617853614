import { expect, test } from "vitest";
import { HostThrottle } from "./host-throttle.ts";

const POLITE = { delayMs: 1_000, perHost: 2 };

test("requests to a host obey its delay and concurrency limit", () => {
  let nowMs = 0;
  const turns = new HostThrottle(() => nowMs);
  turns.start("a", POLITE);
  expect([turns.mayStart("a", POLITE), turns.mayStart("b", POLITE)]).toEqual([false, true]);
  nowMs = 1_000;
  expect(turns.mayStart("a", POLITE)).toBe(true);
  turns.start("a", POLITE);
  nowMs = 5_000;
  expect(turns.mayStart("a", POLITE)).toBe(false);
  turns.succeeded("a", 3_000);
  expect(turns.mayStart("a", POLITE)).toBe(false);
  nowMs = 8_000;
  expect(turns.mayStart("a", POLITE)).toBe(true);
});

test("a very long delay holds up other crawls of the host for a minute at most", () => {
  let nowMs = 0;
  const turns = new HostThrottle(() => nowMs);
  const slow = { delayMs: 86_400_000, perHost: 1 };
  const mayStart = () => [turns.mayStart("a", POLITE), turns.mayStart("a", slow)];
  turns.start("a", slow);
  turns.failed("a", 0, slow.delayMs);
  nowMs = 59_000;
  expect(mayStart()).toEqual([false, false]);
  nowMs = 60_000;
  expect(mayStart()).toEqual([true, false]);
  nowMs = slow.delayMs;
  expect(mayStart()).toEqual([true, true]);
});

test("a failing host gets an increasing backoff of at least its Retry-After, and is finally given up", () => {
  let nowMs = 0;
  const turns = new HostThrottle(() => nowMs);
  const fail = (retryAfterMs?: number) => {
    turns.start("a", POLITE);
    return turns.failed("a", retryAfterMs);
  };
  fail(60_000);
  nowMs = 59_999;
  expect(turns.mayStart("a", POLITE)).toBe(false);
  nowMs = 60_000;
  expect(turns.mayStart("a", POLITE)).toBe(true);
  const given = Array.from({ length: 9 }, () => fail());
  expect(given).toEqual([...Array.from({ length: 8 }, () => false), true]);
});

test("the backoff limit does not shorten a delay that the host or the crawl requests", () => {
  let nowMs = 0;
  const turns = new HostThrottle(() => nowMs);
  turns.start("a", POLITE);
  turns.failed("a", 3_600_000);
  nowMs = 3_599_999;
  expect(turns.mayStart("a", POLITE)).toBe(false);
  nowMs = 3_600_000;
  turns.start("a", POLITE);
  turns.unused("a");
  expect(turns.mayStart("a", POLITE)).toBe(true);
});

test("a request within a page's turn waits for the Retry-After that another request received", () => {
  const throttle = new HostThrottle(() => 0);
  throttle.start("a.example", { delayMs: 0, perHost: 2 });
  throttle.failed("a.example", 30_000);
  expect([throttle.claim("a.example", 0), throttle.claim("b.example", 0)]).toEqual([30_000, 0]);
});

test("hosts with one IP address share eight requests, and crawls take turns at them", () => {
  let nowMs = 0;
  const turns = new HostThrottle(() => nowMs);
  const [large, small] = [
    { name: "large", delayMs: 0, perHost: 1 },
    { name: "small", delayMs: 0, perHost: 1 },
  ];
  const begin = (host: string, address?: string) => {
    turns.start(host, large);
    return turns.locate(host, address);
  };
  const hosts = ["a", "b", "c", "d", "e", "f", "g", "h"];
  expect(hosts.map((host) => begin(host, "192.0.2.1"))).not.toContain(false);
  expect([begin("i", "192.0.2.1"), begin("other", "192.0.2.2"), begin("proxied")]).toEqual([false, true, true]);
  turns.unused("i");
  expect(turns.mayStart("i", small)).toBe(false);
  turns.succeeded("a", 0);
  expect([turns.mayStart("a", large), turns.mayStart("i", small)]).toEqual([false, true]);
  nowMs = 1_000;
  expect(turns.mayStart("a", large)).toBe(true);
});

test("a lookup without a result binds only its crawl, until the host fails, and keeps the known address", () => {
  const turns = new HostThrottle(() => 0);
  const free = { delayMs: 0, perHost: 16 };
  turns.start("a", free);
  turns.locate("a", undefined, "proxied");
  expect([turns.isLocated("a", "proxied"), turns.isLocated("a", "direct")]).toEqual([true, false]);
  turns.failed("a");
  expect(turns.isLocated("a", "proxied")).toBe(false);
  for (let open = 0; open < 8; open += 1) turns.start("b", free);
  turns.locate("b", "192.0.2.1");
  turns.locate("b", undefined);
  expect(turns.mayStart("b", free)).toBe(false);
});
