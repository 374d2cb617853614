/** The room that peers are told of changes seldom, since the whole federation hears of it. */
import { expect, test } from "vitest";
import { advertisedSpace } from "./free-space.ts";

test.each([
  [1_000, undefined, 512],
  [0, 512, 0],
  [-5, undefined, 0],
  [500, 512, 512],
  [1_500, 512, 512],
  [300, 512, 256],
  [1_600, 512, 1_024],
])("%i bytes free, %s advertised before: %i", (freeBytes, before, expected) => {
  expect(advertisedSpace(freeBytes, before)).toBe(expected);
});
