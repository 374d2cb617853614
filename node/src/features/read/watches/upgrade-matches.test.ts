import { expect, test } from "vitest";
import { parseQuery } from "../../../search/query-parser.ts";
import { isMatchedByStems } from "../../../search/syntax/query-clauses.ts";
import { upgradeGuard } from "./upgrade-matches.ts";

const pageOf = (key: string) => ({ key, collection: "", url: "", timestamp: "", urlkey: "", digest: "" });

test.each([
  ["fer*", ["2010", "2009"]],
  ['"ferns"', ["2010", "2009"]],
  ["ห้อง", ["2011", "2010", "2009"]],
])("a list of %s leaves out %j, which the earlier version would not list", async (q, expected) => {
  const isOld = upgradeGuard(Date.UTC(2012, 0), {
    ...{ q, query: parseQuery(q), limit: 2 },
    // By stems, 2010 does not match, and 2009 is beyond the limit.
    async *matchesOf(query) {
      expect(isMatchedByStems(query)).toBe(true);
      yield { pages: ["2013", "2011", "2009"].map(pageOf), isCut: false, isPrefixCut: false, isUpgrading: false };
    },
  });
  const old: string[] = [];
  for (const year of ["2013", "2012", "2011", "2010", "2009"])
    if (await isOld(year, `${year}-01-01T00:00:00Z`)) old.push(year);
  expect(old).toEqual(expected);
});
