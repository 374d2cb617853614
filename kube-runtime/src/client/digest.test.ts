/** Document digests ignore key order. */
import { expect, test } from "vitest";
import { documentDigest } from "./digest.ts";

test("the order of keys does not count, the order of lists does", () => {
  expect(documentDigest({ a: 1, b: [1, 2] })).toBe(documentDigest({ b: [1, 2], a: 1 }));
  expect(documentDigest({ b: [1, 2] })).not.toBe(documentDigest({ b: [2, 1] }));
});

test("the format is that of the annotations on stored objects", () => {
  expect(documentDigest({})).toBe("44136fa355b3678a1146ad16f7e8649e");
});
