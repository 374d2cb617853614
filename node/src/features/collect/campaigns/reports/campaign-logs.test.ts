import { expect, test } from "vitest";
import { keyed, type SignedBatch } from "../../../../protocol/campaign-report-signatures.ts";
import { SiteIndex } from "../definitions/site-index.ts";
import { CampaignLogs } from "./campaign-logs.ts";

const NAME = { member: "ann", run: 1 };
const batchAt = (version: number) => keyed({ report: { ...NAME, version, entries: [{}] } } as unknown as SignedBatch);

test("a log can still be passed on after its replaced batches were only partly deleted", async () => {
  const stored = new Map<string, SignedBatch>();
  const logs = new CampaignLogs({
    store: {
      load: async () => [],
      batches: async (_run, keys) =>
        keys.every(({ hash }) => stored.has(hash)) ? keys.flatMap(({ hash }) => stored.get(hash) ?? []) : undefined,
      saveBatches: async (batches) => {
        for (const { hash, signed } of batches) stored.set(hash, signed);
      },
      deleteBatches: async (_run, [first]) => {
        stored.delete(first?.hash ?? "");
        throw new Error("the disk is full");
      },
      deleteRun: async () => {},
    },
    current: (nodeId) => nodeId,
    movesSince: () => 0,
    nodeId: () => NAME.member,
    budget: () => ({ sites: 0, members: [NAME.member] }),
    sites: () => SiteIndex.of([]),
    changed: () => 1,
  });
  const ahead = [batchAt(100), batchAt(101)];
  await logs.add(NAME, ahead);
  await expect(logs.replace(NAME, ahead, (_signed, at) => batchAt(at))).rejects.toThrow("the disk is full");
  expect((await logs.page(NAME, []))?.batches).toEqual([batchAt(0).signed, batchAt(1).signed]);
});
