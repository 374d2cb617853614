import { expect, test } from "vitest";
import { LargeBodySlots } from "./large-body-slots.ts";

test("rejects callers when the queue is full, and skips those that aborted", async () => {
  const bodies = new LargeBodySlots({ concurrent: 1, waiting: 2 });
  const patient = new AbortController();
  const hasty = new AbortController();
  const first = await bodies.take(patient.signal);
  const second = bodies.take(hasty.signal);
  const third = bodies.take(patient.signal);
  await expect(bodies.take(patient.signal)).rejects.toMatchObject({ code: "OVERLOADED" });
  hasty.abort();
  await expect(second).rejects.toMatchObject({ name: "AbortError" });
  first[Symbol.dispose]();
  (await third)[Symbol.dispose]();
  expect(await bodies.take(patient.signal)).toBeDefined();
});

test("a slot that is granted while its wait is aborted is not lost", async () => {
  const bodies = new LargeBodySlots({ concurrent: 1, waiting: 1 });
  const patient = new AbortController();
  const hasty = new AbortController();
  const first = await bodies.take(patient.signal);
  const second = bodies.take(hasty.signal);
  hasty.abort();
  first[Symbol.dispose]();
  await expect(second).rejects.toMatchObject({ name: "AbortError" });
  expect(await bodies.take(patient.signal)).toBeDefined();
});
