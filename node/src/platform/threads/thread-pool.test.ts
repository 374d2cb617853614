import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { ThreadPool } from "./thread-pool.ts";

const ANSWERING = new URL("./worker-calls.ts", import.meta.url).href;
const DEADLINE_MS = 60_000;

test(
  "idle threads exit, and the next call starts another",
  async () => {
    await using dir = await tempDir("pool");
    const file = join(dir.path, "thread.mjs");
    await writeFile(
      file,
      `import { threadId } from "node:worker_threads"; import { handleCalls } from ${JSON.stringify(ANSWERING)};
       handleCalls(() => ({ id: () => threadId }), { name: "asked" });`,
    );
    const pool = new ThreadPool<{ readonly id: (input: undefined) => number }>({
      url: pathToFileURL(file),
      name: "asked",
      workerData: undefined,
      threads: 1,
      queue: 10,
      idleMs: 1,
    });
    const ask = () => pool.run("id", undefined, { signal: AbortSignal.timeout(DEADLINE_MS), limitMs: DEADLINE_MS });
    const first = await ask();
    await waitUntil("another thread", async () => (await ask()) !== first, { deadlineMs: DEADLINE_MS });
    await pool.close();
    expect(first).toBeGreaterThan(0);
  },
  DEADLINE_MS,
);

test("limits of work count neither a blocked thread nor a pause, and end loops and hangs", {
  tags: "system",
  timeout: DEADLINE_MS,
}, async () => {
  await using dir = await tempDir("pool");
  const file = join(dir.path, "thread.mjs");
  await writeFile(
    file,
    `import { handleCalls } from ${JSON.stringify(ANSWERING)};
     const block = (cell) => Atomics.wait(cell, 0, 0, 2000);
     const wait = (cell) => Atomics.waitAsync(cell, 0, 0).value;
     handleCalls(() => ({ block, wait, loop: () => { for (;;); } }), { name: "asked" });`,
  );
  type Call = "block" | "wait" | "loop";
  const options = { url: pathToFileURL(file), name: "asked", workerData: undefined, threads: 1, queue: 1 };
  const pool = new ThreadPool<Record<Call, (cell: Int32Array) => string>>(options);
  await using _closed = { [Symbol.asyncDispose]: () => pool.close() };
  const cell = new Int32Array(new SharedArrayBuffer(8));
  const run = (call: Call) => pool.runWithin(call, cell, { cpuMs: 200, waitMs: 1_000 });

  await expect(run("loop")).rejects.toMatchObject({ code: "TOO_MUCH_WORK" });
  await expect(run("wait")).rejects.toMatchObject({ code: "STALLED" });
  // As in a read from a slow disk.
  expect(await run("block")).toBe("timed-out");

  const paused = run("wait");
  // Both threads stand still, after counting has begun.
  setTimeout(() => Atomics.wait(cell, 1, 0, 2_000), 300);
  setTimeout(() => {
    Atomics.store(cell, 0, 1);
    Atomics.notify(cell, 0);
  }, 500);
  await expect(paused).resolves.toMatch(/ok|not-equal/);
});
