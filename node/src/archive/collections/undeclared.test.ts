import { expect, test } from "vitest";
import { undeclaredMessage } from "./undeclared.ts";

const declared = [{ name: "books" }];

test("reports collections that are not in the configuration, with their number of files", () => {
  const totals = [
    { collection: "books", files: 5 },
    { collection: "library", files: 3 },
  ];
  expect(undeclaredMessage(totals, declared)).toContain('"library" (3)');
});

test("reports nothing for configured or empty collections", () => {
  expect(
    undeclaredMessage(
      [
        { collection: "books", files: 5 },
        { collection: "old", files: 0 },
      ],
      declared,
    ),
  ).toBeUndefined();
});
