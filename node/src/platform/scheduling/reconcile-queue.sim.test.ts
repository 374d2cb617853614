import { setTimeout as pass } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { aborted } from "../lifecycle/unless-aborted.ts";
import { RESYNC_MS, type ReconcileOptions, ReconcileQueue, type Requeue } from "./reconcile-queue.ts";

/** `runs` has the key and the second of each run. */
function setUp({ reconcile, keys = () => [] }: Partial<ReconcileOptions> = {}) {
  const startMs = performance.now();
  const [runs, errors] = [[] as string[], [] as unknown[]];
  const queue = new ReconcileQueue({
    keys,
    retry: { firstMs: 10_000, maxMs: 40_000 },
    onError: (error) => void errors.push(error),
    reconcile: async (key, signal) => {
      runs.push(`${key}${Math.round((performance.now() - startMs) / 10_000) * 10}`);
      return reconcile?.(key, signal);
    },
  });
  queue.start();
  onTestFinished(() => queue.stop());
  return { queue, runs, errors };
}

test("events during a run cause one more run, and other keys do not wait", async () => {
  const { queue, runs } = setUp({ reconcile: () => pass(50_000, undefined) });
  for (const key of ["a", "a", "a", "b"]) {
    queue.add(key);
    await pass(10_000);
  }
  await pass(200_000);
  expect(runs).toEqual(["a0", "b30", "a50"]);
});

test("the earliest time wins", async () => {
  const { queue, runs } = setUp();
  for (const delayMs of [30_000, 10_000, 20_000]) queue.add("a", delayMs);
  await pass(60_000);
  expect(runs).toEqual(["a10"]);
});

test("retries back off, and a success resets them", async () => {
  const results: Requeue[] = ["retry", "retry", "retry", "retry", 50_000, "retry"];
  const { runs } = setUp({ keys: () => ["a"], reconcile: async () => results.shift() });
  await pass(300_000);
  expect(runs).toEqual(["a0", "a10", "a30", "a70", "a110", "a160", "a170"]);
});

test("a key runs periodically without any event, until it is gone", async () => {
  const keys = new Set<string>();
  const { runs } = setUp({ keys: () => keys });
  keys.add("a");
  await pass(2.1 * RESYNC_MS);
  expect(runs).toHaveLength(2);
  keys.clear();
  await pass(2 * RESYNC_MS);
  runs.length = 0;
  await pass(5 * RESYNC_MS);
  expect(runs).toEqual([]);
});

test("a run waits for a turn, gives its error to the caller, and is retried", async () => {
  const { queue, runs, errors } = setUp({ reconcile: () => Promise.reject(new Error("full")) });
  void pass(20_000).then((await queue.turn("a")).release);
  await expect(queue.run("a")).rejects.toThrow("full");
  await pass(15_000);
  expect([runs, errors.length]).toEqual([["a20", "a30"], 2]);
});

test("a task delays no run, and is started again only after its backoff", async () => {
  const run = () => pass(20_000).then(() => Promise.reject(new Error("unreachable")));
  const reconcile = async (key: string): Promise<undefined> => {
    queue.setTask(key, "ask", { run });
  };
  const { queue, runs, errors } = setUp({ reconcile });
  await queue.run("a");
  queue.add("a", 10_000);
  await pass(80_000);
  expect([runs, errors.length]).toEqual([["a0", "a10", "a30", "a70"], 2]);
});

test("a task with a new input starts after its predecessor, and stopping waits for it", async () => {
  const { queue } = setUp();
  const events: string[] = [];
  for (const input of [1, 1, 2]) {
    const run = async (signal: AbortSignal) => {
      events.push(`start ${input}`);
      await aborted(signal);
      events.push(await pass(1_000, `end ${input}`));
    };
    queue.setTask("a", "watch", { input, run });
    await pass(10_000);
  }
  await queue.stop();
  expect(events).toEqual(["start 1", "end 1", "start 2", "end 2"]);
});
