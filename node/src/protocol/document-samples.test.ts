import * as fc from "fast-check";
import { expect, test } from "vitest";
import { tieBreakerOf } from "../search/index/tie-breaker.ts";
import { countOf, DOCUMENT_SAMPLE, joinSamples, packSample, sampleOf, unpackSample } from "./document-samples.ts";

const hashes = (from: number, to: number): Uint32Array =>
  Uint32Array.from({ length: to - from }, (_none, at) =>
    tieBreakerOf({ urlkey: `org,example)/docs/page-${from + at}.html` }),
  );

test("few documents are counted exactly, many within a few per cent, each once", () => {
  expect(countOf(sampleOf(new Uint32Array()))).toBe(0);
  expect(countOf(sampleOf(hashes(0, DOCUMENT_SAMPLE - 1)))).toBe(DOCUMENT_SAMPLE - 1);
  for (const many of [2_000, 20_000, 200_000]) {
    const twice = Uint32Array.of(...hashes(0, 1_000), ...hashes(0, 1_000));
    expect(countOf(sampleOf(twice))).toBe(1_000);
    expect(Math.abs(countOf(sampleOf(hashes(0, many))) / many - 1)).toBeLessThan(0.1);
  }
});

test("the samples of overlapping parts make the sample of the whole, whatever the parts are", async () => {
  const parts = fc.array(fc.tuple(fc.nat(3_000), fc.nat(3_000)), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(parts, (ranges) => {
      const held = ranges.map(([from, count]) => hashes(from, from + count));
      const whole = sampleOf(Uint32Array.from(held.flatMap((part) => [...part])));
      expect(joinSamples(held.map(sampleOf))).toEqual(whole);
      expect(unpackSample(packSample(whole))).toEqual(whole);
    }),
    { numRuns: 30 },
  );
});
