/** When an index counts as complete. */
import { expect, test } from "vitest";
import { IndexGaps } from "./index-gaps.ts";

test("an index is incomplete while it is behind, is rebuilt, or has skipped files that are wanted", () => {
  const gaps = new IndexGaps();
  gaps.observe({ kind: "ready", sequence: 1, withdrawn: 0 });
  expect([gaps.upTo(1, []), gaps.upTo(2, [])]).toEqual(["", undefined]);
  gaps.observe({ kind: "skipped", firsts: new Map([["web", 2]]) });
  gaps.observe({ kind: "indexed", sequence: 2, hash: "file", captures: 0 });
  expect([gaps.upTo(2, ["web"]), gaps.upTo(2, [])]).toEqual(["", undefined]);
  gaps.indexerExited();
  gaps.observe({ kind: "ready", sequence: 0, withdrawn: 0 });
  expect(gaps.upTo(2, ["web"])).toBeUndefined();
});
