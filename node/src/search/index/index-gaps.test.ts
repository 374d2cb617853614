/** When an index counts as complete. */
import { expect, test } from "vitest";
import { backlogAfter } from "./backlog-state.ts";
import { IndexGaps } from "./index-gaps.ts";

test("an index is incomplete while it is behind, is rebuilt, or has skipped files that are wanted", () => {
  const gaps = new IndexGaps();
  gaps.observe({ kind: "backlog", sequence: 1, ...backlogAfter(1) });
  expect([gaps.upTo(1, []), gaps.upTo(2, [])]).toEqual(["", undefined]);
  const collections = new Map([["web", { files: 1, bytes: 1, first: 2 }]]);
  gaps.observe({ kind: "backlog", sequence: 3, ...backlogAfter(3), collections });
  gaps.observe({ kind: "indexed", sequence: 3, hash: "file", captures: 0 });
  expect([gaps.upTo(2, ["web"]), gaps.upTo(2, [])]).toEqual(["", undefined]);
  gaps.indexerExited();
  gaps.observe({ kind: "backlog", sequence: 0, ...backlogAfter(0) });
  expect(gaps.upTo(2, ["web"])).toBeUndefined();
});
