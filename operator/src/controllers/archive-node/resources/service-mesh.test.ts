/** Whom the NetworkPolicy of an archive admits on the ports of Istio. */
import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { networkPolicy } from "./network-policy.ts";

interface Rule {
  readonly from?: readonly object[];
  readonly to?: readonly object[];
  readonly ports?: readonly { readonly port: number }[];
}

function policyOf(spec: NonNullable<ArchiveNodeParts["spec"]>) {
  const policy = networkPolicy(effectiveNode(archiveNode({ spec }), SETTINGS), SETTINGS);
  return policy["spec"] as Record<"ingress" | "egress", readonly Rule[]> & { readonly podSelector: object };
}

const peersOn = (rules: readonly Rule[], wanted: number) =>
  rules.filter(({ ports = [] }) => ports.some(({ port }) => port === wanted)).flatMap(({ from, to }) => from ?? to);
const ALL_PODS = { namespaceSelector: {} };
const withLabels = (matchLabels: object) => ({ ...ALL_PODS, podSelector: { matchLabels } });

test.each([15_008, 15_020, 15_090])("all pods reach port %i", (port) => {
  expect(peersOn(policyOf({}).ingress, port)).toEqual([ALL_PODS]);
});

test("the tunnel does not open the ports of sidecars to other pods", () => {
  const { ingress, podSelector } = policyOf({ podTemplate: { sidecars: [{ name: "files", image: "files:1" }] } });
  expect(peersOn(ingress, 15_008)).toEqual([...peersOn(ingress, 8_444), { podSelector }]);
});

test("the archive opens tunnels only to archives, and reaches the control plane", () => {
  const { egress } = policyOf({});
  expect(peersOn(egress, 15_008)).toEqual([withLabels({ "app.kubernetes.io/name": "archive-node" })]);
  expect(peersOn(egress, 15_012)).toEqual([withLabels({ app: "istiod" })]);
});
