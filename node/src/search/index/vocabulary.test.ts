import fc from "fast-check";
import { expect, test } from "vitest";
import { analyse } from "../text/analyzer.ts";
import { Vocabulary } from "./vocabulary.ts";

const WORD = fc.oneof(
  fc.constantFrom(
    "Mountains",
    "mountains",
    "MOUNTAINS",
    "東京タワー",
    "Straße",
    "𐐀𐐨",
    "2014s",
    "İstanbul",
    "x".repeat(64),
  ),
  fc.string({ unit: "grapheme", maxLength: 12 }),
  fc.integer({ min: 0, max: 20_000 }).map((number) => `word${number.toString(36)}`),
);

test("cached words have the same terms as the analyser produces", () => {
  const vocabulary = new Vocabulary();
  fc.assert(
    fc.property(fc.array(WORD, { maxLength: 200 }), fc.constantFrom("en", "de", "ja", undefined), (words, language) => {
      const text = words.join(" ");
      const terms: number[] = [];
      const found = vocabulary.analyse(text, language, terms).map((index) => vocabulary.termOf(terms[index] ?? -1));
      expect(found).toEqual(analyse(text, language));
      expect(new Set(terms).size).toBe(terms.length);
    }),
    { numRuns: 200 },
  );
});

test("long words fill a vocabulary sooner than short ones", { tags: "system" }, () => {
  const short = new Vocabulary();
  const long = new Vocabulary();
  for (let word = 0; word < 130_000; word += 1) {
    short.analyse(`w${word}`, undefined, []);
    long.analyse(`w${word}`.padEnd(64, "x"), undefined, []);
  }
  expect([short.isFull, long.isFull]).toEqual([false, true]);
});
