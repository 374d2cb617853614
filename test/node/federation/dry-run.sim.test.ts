/** A dry run counts what a policy would copy and fetches nothing. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import { eventually, holder, puller, stopArchives } from "../../testkit/components/pulling-archive.ts";

afterEach(stopArchives);

test("files that are not here and not too large are counted, and none is fetched", async () => {
  const peer = await holder();
  const [held, missing, large] = [1, 2, 9].map((pages) => sampleFile({ name: `of-${pages}`, pages }));
  if (held === undefined || missing === undefined || large === undefined) throw new Error("three files");
  for (const { bytes } of [held, missing, large]) await storeFile(peer.archive, "default", bytes);
  const dryRuns = [{ name: "tried", uid: "uid", intervalSeconds: 60, maxItemBytes: large.bytes.length - 1 }];
  const own = await puller({
    address: () => peer.url,
    policies: [],
    dryRuns,
  });
  const counted = () => own.sync.policies().dryRuns?.find(({ isComplete }) => isComplete);
  await eventually("the count", () => counted() !== undefined);
  expect(own.sync.policies()).toEqual({
    dryRuns: [
      { name: "tried", uid: "uid", files: 2, bytes: held.bytes.length + missing.bytes.length, isComplete: true },
    ],
    policies: [],
  });
  expect(own.calls.made.some((call) => JSON.stringify(call).includes("/blob/"))).toBe(false);
  expect(existsSync(join(own.dir, "sync.db"))).toBe(false);

  await storeFile(own.archive, "default", held.bytes);
  const later = await own.again();
  await eventually("the count without it", () => later.sync.policies().dryRuns?.[0]?.files === 1);
});

test("a policy with a copy count would skip files that have enough copies", async () => {
  const peer = await holder();
  await storeFile(peer.archive, "default", sampleFile({ name: "counted", pages: 1 }).bytes);
  const counting = (copies: number) => ({
    name: `of ${copies}`,
    intervalSeconds: 60,
    replication: { minCopies: copies, targetCopies: copies, maxCopies: copies },
  });
  const own = await puller({ address: () => peer.url, policies: [], dryRuns: [counting(1), counting(2)] });
  const counts = () => own.sync.policies().dryRuns ?? [];
  await eventually("both counts", () => counts().filter(({ isComplete }) => isComplete).length === 2);
  expect(counts().map(({ name, files }) => [name, files])).toEqual([
    ["of 1", 0],
    ["of 2", 1],
  ]);
});
