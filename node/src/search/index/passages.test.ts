import * as fc from "fast-check";
import { expect, test } from "vitest";
import { visitWords } from "../text/tokens.ts";
import { cutIntoPassages, packPassage, unpackPassages } from "./passages.ts";

const PIECE = fc.constantFrom("lake ", "\n", "東京都", "é", "x".repeat(9_000), "word ".repeat(700), " ", "𠮷");

test("passages cover the whole text, end between words, and are unpacked by one call", async () => {
  await fc.assert(
    fc.property(fc.array(PIECE, { maxLength: 30 }), (pieces) => {
      const text = pieces.join("");
      const passages = cutIntoPassages(text);
      expect(passages.join("") === text).toBe(true);
      expect(unpackPassages(passages.map(packPassage)).join("") === text).toBe(true);
      const count = (part: string): number => {
        let words = 0;
        visitWords(part, () => {
          words += 1;
        });
        return words;
      };
      expect(passages.reduce((sum, passage) => sum + count(passage), 0)).toBe(count(text));
    }),
    { numRuns: 50 },
  );
});
