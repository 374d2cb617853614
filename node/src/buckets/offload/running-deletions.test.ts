import { afterEach, expect, test, vi } from "vitest";
import { RunningDeletions } from "./running-deletions.ts";

const { signal } = new AbortController();

afterEach(() => vi.useRealTimers());

test("the deletions of a former primary may arrive for as long as it is not merged", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const withdrawals = [{ hash: "before", sequence: 1 }];
  const offloads = {
    epoch: async () => "epoch",
    lastSequence: async () => withdrawals.length,
    withdrawnAfter: async (after: number) => withdrawals.slice(after),
  } as unknown as ConstructorParameters<typeof RunningDeletions>[0];
  let isUnmerged = true;
  const deletions = new RunningDeletions(offloads, () => isUnmerged);
  const running = async () => ["before", "after", "never"].filter((await deletions.hashes(signal)).has);
  await deletions.expectEarlier(signal);
  withdrawals.push({ hash: "after", sequence: 2 });

  vi.advanceTimersByTime(3_600_000);
  expect(await running()).toEqual(["before", "after"]);
  isUnmerged = false;
  expect(await running()).toEqual([]);
});
