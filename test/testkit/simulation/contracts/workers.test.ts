/** Worker threads behave alike in the simulation and in Node. */
import { once } from "node:events";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { tempDir } from "../../temp-dir.ts";

function send(worker: Worker, message: string, awaited = "message"): Promise<unknown[]> {
  worker.postMessage(message);
  return once(worker, awaited);
}

const start = (workerData: string) => new Worker(new URL("./sample.worker.ts", import.meta.url), { workerData });

test("a thread has its own state and environment, and its end releases its locks", async () => {
  await using folder = await tempDir("workers");
  const file = join(folder.path, "db");
  const first = start(file);
  expect([await send(first, "fern"), await send(first, "moss")]).toEqual([[1], [2]]);
  expect(process.env["ARCHIVE_TEST_SAMPLE"]).toBeUndefined();
  expect(() => first.postMessage(() => {})).toThrow("could not be cloned");
  await expect(once(start(file), "exit")).rejects.toMatchObject({ code: "ERR_SQLITE_ERROR" });
  expect(await first.terminate()).toBe(1);
  const second = start(file);
  expect(await send(second, "ivy")).toEqual([1]);
  await expect(send(second, "throw")).rejects.toThrow("thrown");
});

test("a thread that has closed its port ends after its referenced timers", async () => {
  await using folder = await tempDir("workers");
  const file = join(folder.path, "db");
  expect(await send(start(file), "close", "exit")).toEqual([0]);
  using database = new DatabaseSync(file);
  expect(database.prepare("PRAGMA user_version").get()).toEqual({ user_version: 7 });
});
