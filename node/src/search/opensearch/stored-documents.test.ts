import { expect, test } from "vitest";
import { batchesOf } from "./stored-documents.ts";

test("large documents are read in several requests, and one above the limit alone", () => {
  const documents = [20, 3, 4, 2, 0.01].map((megabytes, doc) => ({ doc, sizeBytes: megabytes * 1024 * 1024 }));
  expect([...batchesOf(documents)]).toEqual([[0], [1, 2], [3, 4]]);
  expect([...batchesOf([])]).toEqual([]);
});
