/** A collection's set outlives the request that loaded it. */
import type { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { Inventories } from "./inventories.ts";

test("an aborted caller does not force the next one to rebuild the set", async () => {
  const asked: number[] = [];
  const leaving = new AbortController();
  const inventories = new Inventories({
    inventory: async (_collection, after) => {
      asked.push(after);
      if (asked.length === 2) leaving.abort(new Error("gone"));
      const nothing = { times: new Float64Array(0), ids: new Uint8Array(0), withdrawn: [] };
      return { ...nothing, epoch: "e", through: 7, more: false };
    },
  });
  const signal = new AbortController().signal;
  await inventories.ask("size", "default", "default", signal);
  await expect(inventories.ask("size", "default", "default", leaving.signal)).rejects.toThrow("gone");
  await inventories.ask("size", "default", "default", signal);
  await inventories.close();
  expect(asked).toEqual([0, 7, 7]);
}, 120_000);

test("a set that was lost with its thread is loaded again, and is never taken for empty", async () => {
  const inventories = new Inventories({
    inventory: async (_collection, after) => {
      const files = { times: new Float64Array(1 - after), ids: new Uint8Array(32 * (1 - after)), withdrawn: [] };
      return { ...files, epoch: "e", through: 1, more: false };
    },
  });
  const size = async () => (await inventories.ask("size", "default", "default", new AbortController().signal)).value;
  const thread = new Promise<Worker>((resolve) => process.once("worker", resolve));
  expect(await size()).toBe(1);
  await (await thread).terminate();
  await expect(size()).rejects.toThrow("was lost");
  expect(await size()).toBe(1);
  await inventories.close();
}, 120_000);

test("a request during the shutdown leaves no thread", async () => {
  const nothing = { times: new Float64Array(0), ids: new Uint8Array(0), withdrawn: [] };
  const inventories = new Inventories({ inventory: async () => ({ ...nothing, epoch: "e", through: 0, more: false }) });
  await inventories.close();
  const thread = new Promise<Worker>((resolve) => process.once("worker", resolve));
  await inventories.ask("size", "default", "default", new AbortController().signal);
  expect((await thread).threadId).toBe(-1);
}, 120_000);
