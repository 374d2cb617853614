import { expect, test } from "vitest";
import { unnumberedName, withoutCacheBusters } from "./request-names.ts";

test.each([
  ["draw=2&start=10", "draw=3&start=10", true],
  ["draw=2&start=10", "draw=3&start=20", false],
  ["draw=2", "draw=3", false],
])("%s and %s ask for the same, as a query and as a body: %s", (one, other, expected) => {
  const asQuery = (text: string) => withoutCacheBusters(`https://a.example/?${text}`, 0);
  const asBody = (text: string) => unnumberedName("https://a.example/", Buffer.from(text));
  expect([asQuery, asBody].map((name) => name(one) === name(other))).toEqual([expected, expected]);
});
