import fc from "fast-check";
import { expect, test } from "vitest";
import type { Occurrence } from "./features.ts";
import { makeSnippet } from "./snippet.ts";

const ASKED = ["lake", "boat"];
const OTHERS = ["a", "of", "winter", "extraordinarily"];

test("wherever the query words are in a long text, the snippet contains one and marks all that it contains", () => {
  const stretch = fc.tuple(fc.constantFrom(...ASKED), fc.array(fc.constantFrom(...OTHERS), { maxLength: 300 }));
  const before = fc.array(fc.constantFrom(...OTHERS), { maxLength: 300 });
  fc.assert(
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
