import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RoughScores } from "./best-matches.ts";
import { roughScore } from "./ranking.ts";

const DOCUMENTS = 20;

test("batch scoring gives exactly the scores of roughScore, by which other archives rank", async () => {
  const impacts = fc.uint8Array({ minLength: DOCUMENTS, maxLength: DOCUMENTS });
  const unit = fc.record({
    impacts: fc.option(impacts, { nil: new Uint8Array() }),
    weight: fc.double({ min: 0, max: 20 }),
  });
  const docs = fc.uniqueArray(fc.nat(DOCUMENTS - 1), { maxLength: DOCUMENTS });
  await fc.assert(
    fc.property(fc.array(unit, { maxLength: 5 }), fc.array(docs, { maxLength: 3 }), (units, calls) => {
      const weights = Float64Array.from(units, ({ weight }) => weight);
      const scores = new RoughScores(
        units.map((known) => known.impacts),
        weights,
        DOCUMENTS,
      );
      for (const asked of calls) {
        const alone = asked.map((doc) => {
          const own = units.map((known) => known.impacts[doc] ?? 0);
          return roughScore(own, weights);
        });
        expect([...scores.of(Uint32Array.from(asked))]).toEqual(alone);
      }
    }),
  );
});
