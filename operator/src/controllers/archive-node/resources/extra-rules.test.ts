/** Which rules of `spec.networkPolicy` reach the NetworkPolicy. */
import type { ArchiveNode } from "@archivestream/crds";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { adjustedValues } from "../status/accepted-condition.ts";
import { networkPolicy } from "./network-policy.ts";

type Rules = NonNullable<ArchiveNode["spec"]["networkPolicy"]>;

const nodeWith = (rules: Rules) => effectiveNode(archiveNode({ spec: { networkPolicy: rules } }), SETTINGS);
const specWith = (rules: Rules) => networkPolicy(nodeWith(rules), SETTINGS)["spec"];
const ports = [{ port: 4_143 }];
const pods = [{ podSelector: {} }];

test.each<[string, Rules]>([
  ["extraIngress[0].from", { extraIngress: [{ from: [], ports }] }],
  ["extraIngress[0].ports", { extraIngress: [{ from: pods, ports: [] }] }],
  ["extraEgress[0].to", { extraEgress: [{ to: [] }] }],
  ["extraEgress[0].ports", { extraEgress: [{ ports: [] }] }],
])("a rule with an empty %s is left out, and reported", (field, rules) => {
  expect(specWith(rules)).toEqual(specWith({}));
  expect(adjustedValues(nodeWith(rules))).toEqual([expect.stringContaining(`spec.networkPolicy.${field} is empty`)]);
});

test("a rule without a list applies", () => {
  const rules = { extraIngress: [{ ports }], extraEgress: [{ to: pods }, {}] };
  expect(specWith(rules)).toMatchObject({
    ingress: expect.arrayContaining(rules.extraIngress) as unknown,
    egress: expect.arrayContaining(rules.extraEgress) as unknown,
  });
  expect(adjustedValues(nodeWith(rules))).toEqual([]);
});
