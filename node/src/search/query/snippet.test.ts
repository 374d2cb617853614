import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Occurrence } from "./features.ts";
import { makeSnippet } from "./snippet.ts";

const ASKED = ["lake", "boat"];
const OTHERS = ["a", "of", "winter", "extraordinarily"];

test("wherever the query words are in a long text, the snippet contains one and marks all that it contains", async () => {
  const stretch = fc.tuple(fc.constantFrom(...ASKED), fc.array(fc.constantFrom(...OTHERS), { maxLength: 300 }));
  const before = fc.array(fc.constantFrom(...OTHERS), { maxLength: 300 });
  await fc.assert(
    fc.property(before, fc.array(stretch, { minLength: 1, maxLength: 6 }), fc.nat(5_000), (start, stretches, word) => {
      const words = [...start, ...stretches.flat(2)];
      const marks = words.flatMap((text, at): Occurrence[] => {
        const unit = ASKED.indexOf(text);
        return unit < 0 ? [] : [{ position: word + at, unit }];
      });
      const snippet = makeSnippet({ text: words.join(" "), word, isLast: true }, marks);
      expect(snippet).toMatch(/<mark>(lake|boat)<\/mark>/);
      expect(snippet.replaceAll(/<mark>(lake|boat)<\/mark>/g, "")).not.toMatch(/lake|boat|mark/);
    }),
  );
});

test.each([
  ["The lake", "The lake\nIt froze.", "It froze."],
  ["The Lake | Courier", "Courier\nMonday\nThe lake\nOur lake froze.", "Monday Our <mark>lake</mark> froze."],
  ["Courier: Winter", "Winter¶\nIt froze.", "It froze."],
  ["The lake", "The lake froze.\nAgain.", "The <mark>lake</mark> froze. Again."],
  ["Winter", "At the lake\nWinter\nIt froze.", "At the <mark>lake</mark> It froze."],
  ["The lake", "The lake", "The <mark>lake</mark>"],
  ["The lake", "The lake\nIt froze.\nMenu lake", "It froze."],
  ["The lake", "The lake\nMenu lake", "The <mark>lake</mark>"],
  ["Winter", "Winter\nIt froze.\nMenu lake", "… Menu <mark>lake</mark>"],
])("below the title %j, the text %j has the snippet %j", (title, text, snippet) => {
  const words = text.split(/\s/);
  const marks = words.flatMap((word, position) => (word === "lake" ? { position, unit: 0 } : []));
  const mainWords = words.includes("Menu") ? words.indexOf("Menu") : undefined;
  expect(makeSnippet({ text, title, mainWords, word: 0, isLast: true }, marks)).toBe(snippet);
});
