/** How dry runs count files, and when a count is incomplete. */
import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { DryRunFiles, DryRuns, type DryRunsParts } from "./dry-runs.ts";

test("a peer without lists is not reported as having nothing to copy", async () => {
  let warnings = 0;
  const runs = new DryRuns({
    exposed: async () => new Map(),
    accessOf: () => "Public",
    maxBytes: 9,
    lists: { collections: async () => undefined },
    logger: {
      warn: () => {
        warnings += 1;
      },
    },
  } as unknown as DryRunsParts);
  await runs.follow({
    document: { peers: [{ nodeID: "a", endpoints: [] }], policies: [{ name: "copies", intervalSeconds: 1 }] },
    nodeId: "b",
    collections: [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }],
  });
  const counted = () => warnings > 0 || runs.report[0]?.isComplete;
  await waitUntil("the count", counted, { deadlineMs: 20_000 });
  expect(runs.report).toEqual([{ name: "copies", files: 0, bytes: 0, isComplete: false }]);
  await runs.stop();
});

test("a file that two peers have counts once, and large counts are estimated from a sample", () => {
  const files = new DryRunFiles(1_000);
  const few = new DryRunFiles(2);
  for (const peer of ["a", "b"]) few.add({ collection: "web", hash: "f".repeat(64), size: 5 }, peer);
  expect([few.sampleRate, few.all]).toEqual([
    1,
    [{ collection: "web", hash: "f".repeat(64), size: 5, peers: ["a", "b"] }],
  ]);
  for (let at = 0; at < 10_000; at += 1) {
    files.add({ collection: "web", hash: hash("sha256", `file ${at}`), size: 5 }, "a");
  }
  expect(files.all.length).toBeLessThanOrEqual(1_000);
  expect(Math.abs(files.all.length / files.sampleRate - 10_000)).toBeLessThan(1_500);
});
