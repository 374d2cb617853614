import { expect, test } from "vitest";
import { isCacheReplica } from "./roles.ts";

test.each([
  ["library-reader-0", "library-0", true],
  ["library-reader-12", "library-1", true],
  ["library-1", "library-0", false],
  ["proof-reader-1", "proof-reader-0", false],
  ["proof-reader-reader-0", "proof-reader-0", true],
  ["west", "east", false],
])("%s beside the primary %s is a cache replica: %s", (member, primary, expected) => {
  expect(isCacheReplica(member, primary)).toBe(expected);
});
