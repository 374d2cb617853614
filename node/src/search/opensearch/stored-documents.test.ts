import { expect, test } from "vitest";
import { batchesOf, withoutImpacts } from "./stored-documents.ts";

test("large documents are read in several requests, and one above the limit alone", () => {
  const documents = [20, 3, 4, 2, 0.01].map((megabytes, doc) => ({ doc, sizeBytes: megabytes * 1024 * 1024 }));
  expect([...batchesOf(documents)]).toEqual([[0], [1, 2], [3, 4]]);
  expect([...batchesOf([])]).toEqual([]);
});

test("impacts are emptied before parsing, and no text or word can pass for them", () => {
  const text = 'größer ,"impacts":{ and } \\"written_impacts":{ impacts';
  const source = { title: text, impacts: { impacts: 3, größer: 9 }, text: [text], written_impacts: { a: 1 }, doc: 1 };
  const shortened = withoutImpacts(Buffer.from(JSON.stringify([source, source])));
  const expected = { ...source, impacts: {}, written_impacts: {} };
  expect(JSON.parse(shortened.toString())).toEqual([expected, expected]);
});
