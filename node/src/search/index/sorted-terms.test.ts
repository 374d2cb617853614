import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sortedTerms } from "./sorted-terms.ts";

const TERM = fc.oneof(
  fc.string({ unit: "binary", maxLength: 4 }),
  fc.string({
    unit: fc.constantFrom("a", "b", "z", "0", "9", "-", "A", "{", "é", "\u{ff21}", "\u{10400}"),
    maxLength: 16,
  }),
);

test("terms are in the order of their bytes, as in the database", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(TERM, { maxLength: 300, size: "max" }), (terms) => {
      const starts = new Uint32Array(terms.length + 1);
      for (const [at, term] of terms.entries()) starts[at + 1] = (starts[at] ?? 0) + Buffer.byteLength(term);
      const table = { size: terms.length, bytes: Buffer.from(terms.join("")), starts };
      const sorted = Array.from(sortedTerms(table), (number) => Buffer.from(terms[number] ?? "", "utf8"));
      expect(sorted).toEqual(
        terms.map((term) => Buffer.from(term, "utf8")).toSorted((one, other) => Buffer.compare(one, other)),
      );
    }),
  );
});
