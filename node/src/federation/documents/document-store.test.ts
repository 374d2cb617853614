import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { joinDocument, splitDocument, wholeFormat } from "./document-store.ts";

const FORMAT = { ...wholeFormat("note", (value) => typeof value === "string"), chunkChars: 4 };
const nameOf = (chunk: string) => hash("sha256", JSON.stringify(chunk));

test("a document is stored as chunks that are named by their hashes, and an index that lists them in order", () => {
  const { index, chunks } = splitDocument(FORMAT, "abcxxxxxxxx");
  expect(index).toEqual({ chunks: ['"abc', "xxxx", "xxxx", '"'].map(nameOf) });
  expect([...chunks]).toEqual(['"abc', "xxxx", '"'].map((chunk) => [nameOf(chunk), chunk]));
  expect(joinDocument(FORMAT, { key: "self/a", value: index }, (name) => chunks.get(name))).toBe("abcxxxxxxxx");
});

test.each([
  ["lacks a chunk", { chunks: ["text", "missing"] }],
  ["has no chunks", { chunks: [] }],
  ["has an unknown index", { pieces: ["text"] }],
  ["has unknown content", { chunks: ["number"] }],
])("a document that %s is not read", (_, value) => {
  const chunks: Record<string, string> = { text: '"a"', number: "1" };
  expect(joinDocument(FORMAT, { key: "self/a", value }, (name) => chunks[name])).toBeUndefined();
});
