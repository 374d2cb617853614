import { expect, test } from "vitest";
import { removedCopiesPage } from "./pages.ts";

test.for(["en", "de"] as const)("the name of a removed copy stays text: %s", (language) => {
  const file = { collection: "news", hash: "abc", filename: "<img src=x>", isLast: true };
  const files = [{ ...file, promisedUntil: "2027-01-31T00:00:00Z" }];
  const page = removedCopiesPage({ promised: 1, last: 1, isCut: false, files }, "/mirrors", language);
  expect(page).not.toContain(file.filename);
  expect(page.match(/img src/g)).toHaveLength(2);
});
