import { expect, test } from "vitest";
import { areAsStrict } from "./collection-rules.ts";
import { isAsNarrow } from "./custody.ts";
import { liftedRestrictions } from "./lifted-restrictions.ts";

type Settings = Parameters<typeof liftedRestrictions>[0];

const [A, B] = ["a".repeat(64), "b".repeat(64)];
const RULES = { access: "Federation", embargoSeconds: 60, exclude: ["a.example", "b.example"] } satisfies Settings;
const BEFORE: Settings = { ...RULES, holders: [A] };

test.each<[Settings, readonly string[]]>([
  [BEFORE, []],
  [{ ...BEFORE, access: "Private", embargoSeconds: 61, holders: [] }, []],
  [{ ...BEFORE, exclude: ["a.example"], visibilityRules: ["exclude  b.example"] }, []],
  [{ ...BEFORE, access: "Public" }, ["access Federation is now Public"]],
  [{ ...BEFORE, embargoSeconds: 59 }, ["the embargo is shorter"]],
  [{ ...BEFORE, embargoSeconds: 0, exclude: [] }, ["the embargo is removed", "removed exclusions: 2"]],
  [{ ...BEFORE, visibilityRules: ["allow a.example/press"] }, ["new allow rules: 1"]],
  [{ ...BEFORE, networks: ["192.0.2.0/24"] }, ["new networks: 1"]],
  [{ ...BEFORE, custodians: [B], holders: [A, B] }, ["new custodians: 1", "new holders: 1"]],
  [{ ...RULES, group: "heritage" }, ["any peer may mirror it", "the group heritage may keep it"]],
])("%j lifts %j", (after, lifted) => {
  expect(liftedRestrictions(BEFORE, after)).toEqual(lifted);
  expect(areAsStrict(after, BEFORE) && isAsNarrow(after, BEFORE)).toBe(lifted.length === 0);
});
