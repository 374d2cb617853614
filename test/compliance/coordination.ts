/** Contract tests for every `Coordination`. Call this from the test of an implementation. */
import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import type { Coordination } from "../../node/src/federation/coordination/coordination.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const LONG_MS = 600_000;
const SHORT_MS = 100;
const OVER = { deadlineMs: 20_000, everyMs: 20 };

/** @param replicas - returns two instances with shared state */
export function coordinationCompliance(
  name: string,
  replicas: () => Promise<readonly [one: Coordination, other: Coordination]>,
): void {
  // A store may be shared with other tests.
  const fresh = () => randomBytes(16).toString("hex");

  test(`${name}: a value is accepted once across all replicas, even concurrently`, async () => {
    const [one, other] = await replicas();
    const first = fresh();
    const second = fresh();
    expect([await one.useOnce(first, LONG_MS), await other.useOnce(first, LONG_MS)]).toEqual([true, false]);
    const all = await Promise.all(Array.from({ length: 50 }, (_, n) => (n % 2 ? one : other).useOnce(second, LONG_MS)));
    expect(all.filter((isNew) => isNew)).toHaveLength(1);
  });

  test(`${name}: a value can be used again after it expires, and not before`, async () => {
    const [one, other] = await replicas();
    const value = fresh();
    const startedMs = performance.now();
    expect(await one.useOnce(value, SHORT_MS)).toBe(true);
    await waitUntil("the value to be free", () => other.useOnce(value, LONG_MS), OVER);
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(SHORT_MS - 1);
    expect(await one.useOnce(value, LONG_MS)).toBe(false);
  });

  test(`${name}: the last text stored under a name is returned until it expires`, async () => {
    const [one, other] = await replicas();
    const name = fresh();
    const text = `{"a":"\u0000 ü 網站 🗄"}${"x".repeat(100_000)}`;
    expect(await other.recall(name)).toBeUndefined();
    one.keep(name, "before", LONG_MS);
    one.keep(name, text, LONG_MS);
    await waitUntil("the text", async () => (await other.recall(name)) === text, OVER);
    expect(await other.recall(fresh())).toBeUndefined();
    // Used values and texts have separate namespaces.
    expect(await one.useOnce(name, LONG_MS)).toBe(true);
    one.keep(name, "after", SHORT_MS);
    await waitUntil("the end of its time", async () => (await other.recall(name)) === undefined, OVER);
  });
}
