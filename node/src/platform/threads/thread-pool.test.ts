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
