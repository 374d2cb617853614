import { expect, test } from "vitest";
import { tableOf } from "./table.ts";

test("columns are as wide as their widest cell", () => {
  const rows = [
    { a: "1", b: "x" },
    { a: "222", b: "y" },
  ];
  expect(tableOf(rows, { A: ({ a }) => a, LONG: ({ b }) => b })).toBe("A    LONG\n1    x\n222  y\n");
  expect(tableOf([], { A: () => "" })).toBe("A\n");
});
