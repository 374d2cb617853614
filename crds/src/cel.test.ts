/** Every CEL rule has cases and a helpful message. An API server tries the cases: test/integration/cel.test.ts. */
import { describe, expect, it } from "vitest";
import { CEL_CASES } from "../test/cel-cases.ts";
import { rulesOf } from "../test/cel-rules.ts";
import { KINDS, type KindName } from "./kinds.ts";

const kinds = Object.keys(KINDS) as KindName[];
const rules = kinds.flatMap((kind) => rulesOf(kind).map(({ rule }) => ({ kind, rule })));

describe("the table of cases", () => {
  it("has accepted and rejected cases for every rule, and none for unknown rules", () => {
    expect(Object.keys(CEL_CASES).toSorted()).toEqual(rules.map(({ rule }) => rule.id).toSorted());
    for (const [id, { accepts, refuses }] of Object.entries(CEL_CASES)) {
      expect(accepts.length, id).toBeGreaterThan(0);
      expect(refuses.length, id).toBeGreaterThan(0);
    }
  });

  it("uses updates for every rule that compares with the stored object", () => {
    for (const { rule } of rules.filter(({ rule }) => rule.rule.includes("oldSelf"))) {
      expect(
        CEL_CASES[rule.id]?.refuses.every(({ old }) => old !== undefined),
        rule.id,
      ).toBe(true);
    }
  });
});

it.each(rules)("the message of $rule.id names a field that its kind has", ({ kind, rule }) => {
  const words = rule.message.match(/[a-zA-Z]+/g) ?? [];
  const fields = new Set(["metadata", ...Object.keys((KINDS[kind].spec as { properties: object }).properties)]);
  expect(words.some((word) => fields.has(word))).toBe(true);
});
