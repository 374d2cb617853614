import * as fc from "fast-check";
import { expect, test } from "vitest";
import { visitSpans } from "../text/tokens.ts";
import { FOUND, FoundWords } from "./found-words.ts";

const PART = fc.oneof(
  fc.constantFrom(" ", "-", "a", "É", "東", "タワー", "𠀀", "𐐀", "\ud801", "\udc00", "x".repeat(64)),
  fc.string({ unit: "binary", maxLength: 3 }),
);

test("the words are those of the tokenizer, and have equal hashes only if they are equal", async () => {
  const found = new FoundWords();
  await fc.assert(
    fc.property(fc.array(PART, { maxLength: 60, size: "max" }), (parts) => {
      const text = parts.join("");
      const expected: (readonly [number, number])[] = [];
      visitSpans(text, (start, end, isPair) => expected.push([start, isPair ? -end : end]));
      found.findIn(text);
      const words = Array.from({ length: found.length / FOUND }, (_none, at) => {
        const [start = 0, end = 0, ...hashes] = found.all.subarray(at * FOUND, (at + 1) * FOUND);
        return { span: [start, end], word: text.slice(start, Math.abs(end)), hashes: hashes.join() };
      });
      expect(words.map(({ span }) => span)).toEqual(expected);
      const distinct = new Set(words.map(({ word }) => word)).size;
      expect(new Set(words.map(({ hashes }) => hashes)).size).toBe(distinct);
      expect(new Set(words.map(({ word, hashes }) => word + hashes)).size).toBe(distinct);
    }),
    { numRuns: 500 },
  );
});
