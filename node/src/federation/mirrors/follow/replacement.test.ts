import { expect, test } from "vitest";
import { replacedAmong, replacementOf } from "./replacement.ts";

const copy = (hash: string, keptCaptures: number, address: string, lostRecords = 0) => ({
  hash,
  keptCaptures,
  erasedCaptures: 1,
  addresses: [address],
  lostRecords,
});
const copies = new Map([
  ["a", copy("b", 4, "/ann")],
  ["b", copy("c", 3, "/bob")],
  ["forged", copy("c", 3, "/eve", 1)],
  ["before-forged", copy("forged", 4, "/joe")],
  ["x", copy("y", 1, "/x")],
  ["y", copy("x", 1, "/y")],
]);
const summary = (waiting: readonly string[], stored: string) =>
  replacementOf(replacedAmong(waiting, copies, (hash) => hash === stored));

test("the captures of a chain are counted once", () => {
  expect(summary(["a", "b", "unknown"], "c")).toEqual({
    files: 2,
    keptCaptures: 3,
    erasedCaptures: 2,
    addresses: ["/ann", "/bob"],
    hasMoreAddresses: false,
  });
});

test.for(["forged", "before-forged", "x"])("%s has no replacement", (hash) => {
  expect(summary([hash], "c")).toBeUndefined();
});

test("a copy that is not stored replaces nothing", () => {
  expect(summary(["a", "b"], "other")).toBeUndefined();
});
