import Value from "typebox/value";
import { expect, test } from "vitest";
import { type CampaignDefinition, isApproved, SignedDefinitionSchema } from "../../../../protocol/campaign.ts";
import { isValidLine } from "../../../../protocol/campaign-seeds.ts";
import { approvalOf, carriedApproval, digestOf } from "./approval.ts";

const TERMS = {
  collection: "web",
  scope: "Host",
  limits: { pages: 9, bytes: 9, seconds: 9 },
  delay_ms: 9,
  per_host: 1,
};
const OLD = "a.org 1 https://a.org/\n";

/** Each block is its own name. */
const definition = (version: number, block: string, more: object = {}) =>
  ({ id: "x", version, terms: TERMS, terms_since: 1, seeds: { blocks: [block] }, ...more }) as CampaignDefinition;

test.each([
  ["a seed that says that it is new", definition(2, `${OLD}b.org 2 https://b.org/\n`), 1],
  ["narrower terms", definition(2, OLD, { terms: { ...TERMS, scope: "Page" } }), 1],
  ["a backdated seed", definition(2, `${OLD}b.org 1 https://b.org/\n`), undefined],
  ["a backdated scope", definition(2, OLD, { terms: { ...TERMS, scope: "Domain" } }), undefined],
  ["a backdated shorter delay", definition(2, OLD, { terms: { ...TERMS, delay_ms: 0 } }), undefined],
  ["a new run that asks for approval", definition(2, OLD, { started: 2, terms_since: 2 }), 1],
  ["a new run that does not", definition(2, OLD, { started: 2 }), undefined],
  ["a backdated run", definition(2, OLD, { started: 0, terms_since: 2 }), undefined],
  ["another first run", definition(2, OLD, { created: 2 }), undefined],
  ["another campaign of the same name", definition(2, OLD, { id: "y" }), undefined],
])("the approved version after %s", async (_name, next, approved) => {
  const before = { definition: definition(1, OLD), local: approvalOf(definition(1, OLD)) };
  expect((await carriedApproval(before, next, async (block) => block)).approved).toBe(approved);
});

test("the approval of one run does not cover a later one", () => {
  const digestAt = (version: number, started: number) => digestOf(definition(version, OLD, { started }));
  expect(digestAt(3, 2)).toBe(digestAt(2, 2));
  expect(digestAt(3, 3)).not.toBe(digestAt(2, 2));
});

test("no valid definition is approved at a participant that has lost its approval", () => {
  const schema = SignedDefinitionSchema.properties.definition.properties.terms_since;
  const valid = [-1, 0, 1].filter((since) => Value.Check(schema, since));
  expect(valid.map((since) => isApproved({ terms_since: since }, 0, 0))).toEqual([false]);
});

test.each([
  ["a.org 1 https://www.a.org/x", true],
  ["a.org 1 a.org/", true],
  ["[::1] 1 http://[::1]:8080/", true],
  ["a.org 0 https://a.org/", false],
  ["a.org 1 https://b.org/", false],
  ["a.org 1 https://nota.org/", false],
  ["a.org 1 https://user@a.org/", false],
  ["a.org 1 https://a.org/,https://b.org/", false],
  ["a.org 1 file:///etc/passwd", false],
])("the line %s is valid: %s", (line, isValid) => {
  expect(isValidLine(line)).toBe(isValid);
});
