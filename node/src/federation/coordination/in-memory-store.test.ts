import { expect, test } from "vitest";
import { coordinationCompliance } from "../../../../test/compliance/coordination.ts";
import { InMemoryStore } from "./in-memory-store.ts";

coordinationCompliance("own memory", async () => {
  const memory = new InMemoryStore(() => performance.now());
  return [memory, memory];
});

test("values that are in use are not evicted", async () => {
  let nowMs = 0;
  const memory = new InMemoryStore(() => nowMs, { values: 2 });
  expect([await memory.useOnce("a", 100), await memory.useOnce("b", 100)]).toEqual([true, true]);
  await expect(memory.useOnce("c", 100)).rejects.toMatchObject({ code: "FULL" });
  expect(await memory.useOnce("a", 100)).toBe(false);
  nowMs = 100;
  expect(await memory.useOnce("a", 100)).toBe(true);
});

test("cached texts have a size limit, and the oldest ones are evicted", async () => {
  const memory = new InMemoryStore(() => 0, { chars: 10 });
  const kept = () => Promise.all(["a", "b", "c"].map((name) => memory.recall(name)));
  for (const name of ["a", "b"]) memory.keep(name, "12345", 100);
  memory.keep("a", "1234", 100);
  expect(await kept()).toEqual(["1234", "12345", undefined]);
  memory.keep("c", "12", 100);
  expect(await kept()).toEqual(["1234", undefined, "12"]);
  memory.keep("b", "more than there is room for", 100);
  expect(await kept()).toEqual([undefined, undefined, undefined]);
});
