import { expect, test } from "vitest";
import { isNotResponding, NOT_RESPONDING, SourceError } from "./errors.ts";

test("a location counts as hanging whatever the reason says", () => {
  const silent = new SourceError("UNREACHABLE", { location: "/mnt", reason: "other words", isSilent: true });
  const quoting = new SourceError("UNREACHABLE", { location: "/mnt", reason: NOT_RESPONDING });
  expect([silent, quoting].map(isNotResponding)).toEqual([true, false]);
});
