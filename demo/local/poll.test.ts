import { expect, test, vi } from "vitest";
import { poll } from "./poll.ts";

test("repeats a check that fails or is not yet met", async () => {
  const check = vi.fn<() => Promise<number | false>>();
  check.mockRejectedValueOnce(new Error("refused")).mockResolvedValueOnce(false).mockResolvedValue(0);
  expect(await poll("pages", check, { deadlineMs: 60_000, everyMs: 1 })).toBe(0);
});

test("ends at the deadline although a check hangs, and names the last failure", async () => {
  const check = vi.fn(() => new Promise<false>(() => undefined)).mockRejectedValueOnce(new Error("refused"));
  await expect(poll("pages", check, { deadlineMs: 50, everyMs: 1 })).rejects.toThrow(
    "Waited 0.05 s for pages. Last failure: refused",
  );
});
