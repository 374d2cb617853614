import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Permit } from "../../../../platform/limits/semaphore.ts";
import { Lanes } from "./lanes.ts";

const { signal } = new AbortController();

test("a source has all lanes while it is alone, and one while another is loading", async () => {
  const lanes = new Lanes(2);
  using large = lanes.join("large");
  const reading: Permit[] = [];
  void (async () => {
    for (;;) reading.push(await large.next(signal));
  })();
  const finish = async (files: number) => {
    for (const permit of reading.splice(0, files)) permit.release();
    await setImmediate();
  };
  await setImmediate();
  expect(reading).toHaveLength(4);
  {
    using small = lanes.join("small");
    const first = small.next(signal);
    await finish(1);
    (await first).release();
    for (let round = 0; round < 2; round += 1) await finish(reading.length);
    expect(reading).toHaveLength(1);
    // No large file ends meanwhile.
    for (let file = 0; file < 10; file += 1) (await small.next(signal)).release();
  }
  await finish(1);
  expect(reading).toHaveLength(4);
});
