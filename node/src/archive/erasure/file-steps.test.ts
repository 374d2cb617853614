import { expect, test } from "vitest";
import { type StepParts, settleRewrite } from "./file-steps.ts";

const REWRITE = { collection: "town", hash: "a".repeat(64), records: 1, erasures: ["1"] };

test.each([
  ["the text has left the only index", { isTextOut: true, hasOldIndex: false, isInStore: false }, "finished"],
  ["the indexer is busy", { isTextOut: false, hasOldIndex: false, isInStore: false }, "index"],
  ["OpenSearch keeps a replaced index", { isTextOut: true, hasOldIndex: true, isInStore: false }, "index"],
  ["the object store has the file", { isTextOut: true, hasOldIndex: false, isInStore: true }, "object-store"],
])("a takedown is recorded only when nothing keeps the page: %s", async (_name, facts, expected) => {
  const saved: unknown[] = [];
  const parts = {
    services: {
      collectionList: { own: () => [{ name: "town" }], lifecycleOf: () => ({ is: "open" }) },
      history: { state: async () => ({ isHeld: false, cause: "takedown" }), keptFile: async () => undefined },
      withdrawals: { mayKeepOldIndex: () => facts.hasOldIndex, isAnyStored: async () => false },
      trials: { parentOf: (name: string) => name },
      erasureStore: { saveRewrite: async (one: unknown) => saved.push(one), get: () => undefined, chainOf: () => [] },
    },
    withdraw: async () => ({ isTextOut: facts.isTextOut, withdrawnAt: "2027-01-04T00:00:00Z" }),
    isInObjectStore: async () => facts.isInStore,
    changes: { record: async () => {} },
  } as unknown as StepParts;
  const left = await settleRewrite(parts, REWRITE, new AbortController().signal);
  expect([typeof left === "object" ? left.kind : left, saved.length]).toEqual([
    expected,
    Number(expected === "finished"),
  ]);
});
