import { expect, test } from "vitest";
import { withScratchBytes } from "./scratch-bytes.ts";

test("arrays are zeroed for each query, whatever the previous one wrote and however it ended", () => {
  const soil = () =>
    withScratchBytes(10, (lend) => {
      lend().fill(7);
      lend().fill(8);
      throw new Error("late");
    });
  expect(soil).toThrow("late");
  const [outer, inner] = withScratchBytes(12, (lend) => {
    const held = lend().fill(1);
    const other = withScratchBytes(4, (again) => Array.from(again()));
    return [Array.from(held), other];
  });
  expect([outer, inner]).toEqual([Array(12).fill(1), Array(4).fill(0)]);
  expect(withScratchBytes(12, (lend) => Array.from(lend()))).toEqual(Array(12).fill(0));
});
