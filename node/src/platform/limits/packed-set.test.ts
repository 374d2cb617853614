/** A set of texts outside the heap, compared with their list. */
import { expect, test } from "vitest";
import { PackedSet } from "./packed-set.ts";

test("it numbers distinct texts in their order, across chunks and growth", () => {
  const texts = ["", "x".repeat(3_000), ...Array.from({ length: 30_000 }, (_, at) => `${at}`.padEnd(at % 200, "y"))];
  using set = new PackedSet();
  for (const text of [...texts, ...texts]) set.add(text);
  expect(set.size).toBe(texts.length);
  expect(texts.every((text, at) => set.indexOf(text) === at && set.at(at) === text)).toBe(true);
  expect(["x", "1y", "\u0131"].some((text) => set.has(text))).toBe(false);
});
