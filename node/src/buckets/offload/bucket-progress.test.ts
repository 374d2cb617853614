import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { BucketProgress, type BucketProgressParts } from "./bucket-progress.ts";

const { signal } = new AbortController();
const bucket = { list: () => expect.unreachable() };
const services = {
  offloads: { epoch: async () => "epoch", lastSequence: async () => 0 },
  holdings: { lastSequence: async () => 0 },
} as unknown as BucketProgressParts["services"];

test("a former primary's deletions are expected until a pass has noted the merge, also if one fails", async () => {
  await using dir = await tempDir("bucket-progress");
  let isUnmerged = true;
  let failure: Error | undefined = new Error("the bucket is down");
  const progress = new BucketProgress(
    {
      config: { dataDir: dir.path },
      services,
      members: { isUnmerged: () => isUnmerged, successorBytes: () => 0, promotableBytes: () => 0 },
      beforeComparison: async () => {
        if (failure !== undefined) throw failure;
      },
    },
    { folder: "", epoch: "", sent: 0, deleted: 0, isUnmerged },
  );

  isUnmerged = false;
  expect([progress.isUnmerged, progress.mayFormerDelete]).toEqual([false, true]);
  await expect(progress.beginPass(bucket, signal)).rejects.toBe(failure);
  expect(progress.mayFormerDelete).toBe(true);
  failure = undefined;
  await progress.beginPass(bucket, signal);
  expect(progress.mayFormerDelete).toBe(false);
});
