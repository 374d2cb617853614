/** The state that is reported for each kind of volume failure. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { StorageError } from "../storage/errors.ts";
import { VolumeWatch } from "./volume-watch.ts";

const FULL = new StorageError("DISK_FULL", { reason: "ENOSPC" });

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watched(probe: () => Promise<void>) {
  const messages: (string | undefined)[] = [];
  const watch = new VolumeWatch({ probe, onChange: (message) => messages.push(message) });
  watch.start();
  return { watch, messages };
}

test("a failed write is reported, and cleared when a probe succeeds", async () => {
  const { watch, messages } = watched(async () => undefined);
  watch.failed(FULL);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(messages).toEqual([FULL.message, undefined]);
  watch.stop();
});

test("a probe that began before a write failed does not clear the failure", async () => {
  const found = Promise.withResolvers<void>();
  const { watch, messages } = watched(() => found.promise);
  await vi.advanceTimersByTimeAsync(5_000);
  watch.failed(FULL);
  found.resolve();
  await vi.advanceTimersByTimeAsync(1);
  expect(messages).toEqual([FULL.message]);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(messages).toEqual([FULL.message, undefined]);
  watch.stop();
});

test("a failure that the volume did not cause is ignored", () => {
  const { watch, messages } = watched(async () => undefined);
  watch.failed(new Error("not of the volume"));
  watch.stop();
  expect(messages).toEqual([]);
});
