import { expect, test } from "vitest";
import { withReader } from "../../../../test/testkit/components/readers.ts";
import type { AccessPolicy } from "../../archive/access.ts";
import { ANONYMOUS } from "../../archive/caller.ts";
import { searchOf } from "./search-request.ts";

const access = { allReadable: () => [], openingFor: () => [] } as unknown as AccessPolicy;

test.each([
  ["fern tag:shade", "local"],
  ['fern -TAG:"deep shade"', "local"],
  ['"a fern"tag:shade', "local"],
  ["“price tag:5”", "federation"],
  ["fern tag：shade", "local"],
  ["price tag: 5", "federation"],
  ['"price tag:5"', "federation"],
  ['title:"price tag:5" hashtag:fern', "federation"],
])("only a tag filter keeps a query from the peers: %s", (q, scope) => {
  const query = { q, scope: "federation" } as Parameters<typeof searchOf>[0];
  expect(searchOf(query, withReader({ access }).readerFor(ANONYMOUS)).scope).toBe(scope);
});
