import { expect, test } from "vitest";
import { RuleSet } from "../../archive/catalog/rule-set.ts";
import { uncovered } from "./uncovered-ranges.ts";

const rangesOf = (exclude: string[], ...visibilityRules: string[]) =>
  new RuleSet({ access: "Public", embargoSeconds: 0, exclude, visibilityRules }, 0).ranges();
const PERIOD = "exclude * from=2012 to=2012";

test("an exclusion that splits the range of a wider rule affects only its own host", () => {
  const [before, after] = [rangesOf([], PERIOD), rangesOf(["zoo.example"], PERIOD)];
  const hidden = uncovered(after, before);
  expect(hidden).not.toEqual([]);
  for (const { keyFrom, keyTo } of hidden) expect(`${keyFrom} ${keyTo}`).toMatch(/^example,zoo.* example,zoo/s);
  expect(uncovered(before, after)).toEqual([]);
});

test("of a longer period, the added time remains", () => {
  const added = uncovered(rangesOf([], "exclude * from=2012 to=2013"), rangesOf([], PERIOD));
  expect(added.map(({ timeFrom, timeTo }) => [timeFrom.slice(0, 4), timeTo.slice(0, 4)])).toEqual([["2012", "2013"]]);
});
