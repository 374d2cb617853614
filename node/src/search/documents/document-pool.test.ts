/** How many documents are read at once. */
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { createDocumentPool } from "./document-pool.ts";
import { unreadText } from "./document-text.ts";

function openPool(spareMib: number, threadMib = 0) {
  const state = { spareMib, threads: 0, reading: 0, most: 0, starts: 0 };
  const spareMemoryBytes = () => (state.spareMib - state.threads * threadMib) * 1_024 ** 2;
  const pool = createDocumentPool({ maxThreads: 3, spareMemoryBytes }, () => {
    state.threads += 1;
    state.starts += 1;
    return {
      read: async (document, signal) => {
        signal.throwIfAborted();
        state.most = Math.max(state.most, ++state.reading);
        await setImmediate();
        state.reading -= 1;
        return { ...unreadText("no-text"), body: String(document) };
      },
      end: async () => void state.threads--,
    };
  });
  const read = async (names: string, signal = new AbortController().signal) =>
    (await Promise.all(names.split("").map((name) => pool.read(name, signal)))).map(({ body }) => body).join("");
  return { state, pool, read };
}

test.each([
  ["abcdefghij", 0, 1],
  ["abcdefghij", 900, 2],
  ["abcdefghij", 9_000, 3],
  ["abc", 9_000, 1],
])("documents %s with %i MiB to spare take %i threads", async (names, spareMib, most) => {
  const { state, pool, read } = openPool(spareMib);
  expect(await read(names)).toBe(names);
  await pool.end();
  expect(state).toMatchObject({ most, threads: 0 });
});

test("a thread that just fits is not started again for each document", async () => {
  const { state, read } = openPool(1_000, 80);
  await read("abcdefghij");
  expect(state.starts).toBe(2);
});

test("extra threads end when memory runs short, and aborted documents hold up no others", async () => {
  const { state, read } = openPool(9_000);
  await expect(read("abcdefghij", AbortSignal.abort(new Error("stopped")))).rejects.toThrow("stopped");
  const all = read("abcdefghij");
  state.spareMib = 0;
  expect([await all, state.threads]).toEqual(["abcdefghij", 1]);
});

test("the documents of a file go before those of the file that it has interrupted", async () => {
  const { pool } = openPool(0);
  let order = "";
  const readFile = (names: string) => {
    const { signal } = new AbortController();
    return names.split("").map(async (name) => pool.read(name, signal).then(({ body }) => (order += body)));
  };
  await Promise.all([...readFile("abcd"), ...readFile("XY")]);
  expect(order).toBe("aXYbcd");
});
