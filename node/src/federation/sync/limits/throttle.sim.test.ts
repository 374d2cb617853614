/** Concurrent transfers together use a policy's bandwidth limit and do not exceed it. */

import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { randomFrom } from "../../../../../test/testkit/seeded-random.ts";
import type { FederationDocument } from "../../../contract/documents/documents.ts";
import { Throttle } from "../../../platform/limits/throttle.ts";
import { SYSTEM_CLOCK } from "../../gossip/clock.ts";
import { nodeThrottles } from "./throttle.ts";

const LIMIT = 1_000_000;
const CHUNK_BYTES = 65_536;
const SPANS = 6;
const SPAN_MS = 10_000;

test.each([1, 5, 40])(
  "%i transfers at once keep to the limit within 10 %%, in every ten seconds",
  async (transfers) => {
    const throttle = new Throttle(() => LIMIT, SYSTEM_CLOCK.nowMs, SYSTEM_CLOCK.sleep);
    const random = randomFrom(transfers);
    const ended = new AbortController();
    let passed = 0;
    const transfer = async () => {
      while (!ended.signal.aborted) {
        const bytes = Math.ceil(random() * CHUNK_BYTES);
        await throttle.pass(bytes, ended.signal);
        passed += bytes;
      }
    };
    const all = Promise.allSettled(Array.from({ length: transfers }, transfer));
    const rates: number[] = [];
    for (let span = 0; span < SPANS; span += 1) {
      const before = passed;
      await delay(SPAN_MS);
      rates.push((passed - before) / (SPAN_MS / 1_000) / LIMIT);
    }
    ended.abort();
    await all;
    expect(Math.min(...rates)).toBeGreaterThan(0.9);
    expect(Math.max(...rates)).toBeLessThan(1.1);
  },
);

test("a transfer waiting under a low limit continues when the limit changes, without carrying over debt", async () => {
  let limit = 1;
  const throttle = new Throttle(() => limit, SYSTEM_CLOCK.nowMs, SYSTEM_CLOCK.sleep);
  const { signal } = new AbortController();
  const passed: string[] = [];
  const pass = (name: string) => throttle.pass(LIMIT, signal).then(() => passed.push(name));
  const first = pass("first");
  await delay(SPAN_MS);
  expect(passed).toEqual([]);
  limit = LIMIT;
  await delay(SPAN_MS);
  expect(passed).toEqual(["first"]);
  const second = pass("second");
  await delay(SPAN_MS);
  expect(passed).toEqual(["first", "second"]);
  await Promise.all([first, second]);
});

test("a changed limit applies to running transfers immediately", async () => {
  let limits: FederationDocument["limits"] = { serve: { maxBytesPerSecond: 1_000 } };
  const document = () => ({ limits }) as FederationDocument;
  const { serve } = nodeThrottles(document, { nowMs: () => 0, monotonicMs: () => 0 });
  const waits = async (bytes: number) => {
    const soon = AbortSignal.timeout(20);
    return serve.pass(bytes, soon).then(
      () => false,
      () => true,
    );
  };
  expect(await waits(1_000)).toBe(true);
  limits = { serve: { windows: [{ start: "08:00", end: "18:00", maxBytesPerSecond: 1 }] } };
  expect(await waits(1_000)).toBe(false);
  limits = { serve: { windows: [{ start: "00:00", end: "08:00", maxBytesPerSecond: 1 }] } };
  expect(await waits(1_000)).toBe(true);
  limits = undefined;
  expect(await waits(1_000)).toBe(false);
});
