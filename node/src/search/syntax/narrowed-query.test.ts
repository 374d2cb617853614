import { expect, test } from "vitest";
import { narrowerOf } from "./narrowed-query.ts";
import { understoodQuery } from "./understood-query.ts";

test.each([
  ["fern", "fern host:a.org"],
  ["fern moss year:2014", "fern AND moss AND host:a.org year:2014"],
  ['fern "green moss" iv*', 'fern "green moss" iv* host:a.org'],
  ["Smith & Sons - 1) first", "Smith AND Sons AND 1 AND first AND host:a.org"],
  ["-fern -type:pdf", "fern -type:pdf host:a.org"],
  ["fern site:org site:b.net", "fern host:a.org"],
  ["fern site:a.org/x site:www.a.org/y site:b.net/z", "fern site:a.org/x site:www.a.org/y"],
  ["fern site:a.org/x site:org", "fern host:a.org"],
  ["fern OR site:b.net", "(fern OR site:b.net) AND host:a.org"],
])("%s is narrowed to %s", (typed, narrowed) => {
  const { query } = understoodQuery(typed);
  const filter = { field: "host", value: "a.org" } as const;
  expect(narrowerOf(query)?.({ filter, hasAllWords: true })).toBe(narrowed);
});
