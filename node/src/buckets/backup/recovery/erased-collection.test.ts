import { expect, test } from "vitest";
import type { Cause } from "../../../archive/history/file-state.ts";
import { type HistoryEvent, historyOf } from "../../../archive/history/merge.ts";
import { outcomesOf } from "../../../archive/history/merge-outcome.ts";
import { selectFiles } from "./erased-collection.ts";

const [collection, at] = ["news", "2027-01-01T00:00:00Z"];
const added = (hash: string): HistoryEvent => ({ type: "added", collection, hash, at, filename: hash, size: 1 });
const gone = (hash: string | undefined, cause: Cause, successor?: string): HistoryEvent => ({
  type: "withdrawn",
  collection,
  hash,
  at,
  cause,
  by: "archive",
  successor,
});

test.each([
  { name: "the latest version", causes: ["deleted"], inBackups: "abc", back: ["c"] },
  { name: "the longest version that was backed up", causes: ["deleted"], inBackups: "ab", back: ["b"] },
  { name: "a file that is not erased yet", causes: [], inBackups: "abc", back: ["c"] },
  { name: "no version after a takedown", causes: ["takedown"], inBackups: "ab", back: [] },
  { name: "nothing that was erased from the trash", causes: ["trashed", "deleted"], inBackups: "abc", back: [] },
] as const)("an erased collection gets back $name", ({ causes, inBackups, back }) => {
  const hashes = ["a", "b", "c"];
  const grown = [...hashes.map(added), gone("a", "replaced", "b"), gone("b", "replaced", "c")];
  const merged = historyOf([...grown, gone(undefined, "deleted"), ...causes.map((cause) => gone("c", cause))]);
  const selected = selectFiles({ merged, outcomes: outcomesOf(merged) }, collection, hashes, (hash) =>
    inBackups.includes(hash),
  );
  expect(selected.hashes).toEqual(back);
});
