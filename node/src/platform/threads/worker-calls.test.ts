import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { WorkerCalls } from "./worker-calls.ts";

const ANSWERING = new URL("./worker-calls.ts", import.meta.url).href;

async function callsOf(source: string, idleMs?: number, isKept = () => false) {
  const dir = await tempDir("worker");
  const file = join(dir.path, "thread.mjs");
  await writeFile(file, source);
  const calls = new WorkerCalls<{ readonly ask: (input: string) => string }>({
    url: pathToFileURL(file),
    name: "asked",
    workerData: undefined,
    idleMs,
    isKept,
  });
  return {
    calls,
    [Symbol.asyncDispose]: async () => {
      await calls.close();
      await dir.remove();
    },
  };
}

/** Four threads are started, each of which may take many seconds on a busy machine. */
const DEADLINE_MS = 120_000;
const signal = AbortSignal.timeout(DEADLINE_MS);

test(
  "a thread that cannot be loaded is distinguished from one that crashes on its input",
  async () => {
    await using broken = await callsOf('import { nothing } from "node:fs"; nothing();');
    await expect(broken.calls.call("ask", "", signal)).rejects.toMatchObject({ code: "WORKER_UNSTARTED" });
    const answers = `import { handleCalls } from ${JSON.stringify(ANSWERING)};`;
    await using ending = await callsOf(
      `${answers} handleCalls(() => ({ ask: (word) => word === "die" ? process.exit(3) : word + "!" }), { name: "asked" });`,
    );
    expect(await ending.calls.call("ask", "live", signal)).toBe("live!");
    await expect(ending.calls.call("ask", "die", signal)).rejects.toMatchObject({ code: "WORKER_LOST" });
    expect(await ending.calls.call("ask", "again", signal)).toBe("again!");
  },
  DEADLINE_MS,
);

test("a thread that still works on an aborted call is not idle", async () => {
  await using slow = await callsOf(
    `import { handleCalls } from ${JSON.stringify(ANSWERING)};
     import { writeFileSync } from "node:fs"; import { setTimeout } from "node:timers/promises";
     handleCalls(() => ({ ask: async (file) => writeFileSync(file, await setTimeout(100, "done")) }), { name: "asked" });`,
    1,
  );
  await using dir = await tempDir("worker");
  const file = join(dir.path, "result");
  await expect(slow.calls.call("ask", file, AbortSignal.timeout(1))).rejects.toMatchObject({ name: "TimeoutError" });
  await waitUntil("the thread to end", () => !slow.calls.isRunning, { deadlineMs: DEADLINE_MS });
  expect(await readFile(file, "utf8")).toBe("done");
});

test("an idle thread stays if it is to be kept", async () => {
  const asked = Promise.withResolvers<void>();
  await using kept = await callsOf(
    `import { handleCalls } from ${JSON.stringify(ANSWERING)}; handleCalls(() => ({}), { name: "asked" });`,
    1,
    () => {
      asked.resolve();
      return true;
    },
  );
  await kept.calls.start();
  await asked.promise;
  expect(kept.calls.isRunning).toBe(true);
});
