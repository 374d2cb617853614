import * as fc from "fast-check";
import { expect, test } from "vitest";
import { analyse } from "../text/analyzer.ts";
import { formOfTerm } from "./term-names.ts";
import { noTerms, Vocabulary } from "./vocabulary.ts";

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

test("cached words have the same terms as the analyser produces", async () => {
  const vocabulary = new Vocabulary();
  await fc.assert(
    fc.property(fc.array(WORD, { maxLength: 200 }), fc.constantFrom("en", "de", "ja", undefined), (words, language) => {
      const text = words.join(" ");
      const terms = noTerms();
      const found = vocabulary.analyse(text, language, terms);
      const [stems = [], forms = []] = ["stems" as const, "forms" as const].map((kind) => {
        expect(new Set(terms[kind]).size).toBe(terms[kind].length);
        return found[kind].map((index) => formOfTerm(vocabulary.termOf(terms[kind][index] ?? -1)));
      });
      expect(stems).toEqual(analyse(text, language));
      expect(forms).toEqual(analyse(text, undefined));
      const inflected = terms.stems.filter((_number, at) => terms.isInflected[at]).map((one) => vocabulary.termOf(one));
      expect(new Set(inflected)).toEqual(new Set(stems.filter((stem, at) => stem !== forms[at])));
    }),
    { numRuns: 200 },
  );
});

test("long words fill a vocabulary sooner than short ones", { tags: "system" }, () => {
  const short = new Vocabulary();
  const long = new Vocabulary();
  for (let word = 0; word < 130_000; word += 1) {
    short.analyse(`w${word}`, undefined, noTerms());
    long.analyse(`w${word}`.padEnd(64, "x"), undefined, noTerms());
  }
  expect([short.isFull, long.isFull]).toEqual([false, true]);
});
