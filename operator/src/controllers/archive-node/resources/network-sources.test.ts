import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { withLiveDefaults } from "../defaults.ts";
import { effectiveNode } from "../effective.ts";
import { networkPolicy } from "./network-policy.ts";
import { clientService } from "./services.ts";

type Spec = ReturnType<typeof archiveNode>["spec"];
type Rule = { ports: { port: number }[]; from?: object[] };

const from = (name: string) => [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } }];
const nodeOf = (spec: Spec) => effectiveNode(archiveNode({ spec }), SETTINGS);

/** Who besides its own pods may reach the ports for peers, pages, replay and metrics. */
function admitted(spec: Spec): string[] {
  const { ingress } = networkPolicy(nodeOf(spec), SETTINGS)["spec"] as { ingress: Rule[] };
  for (const rule of ingress) expect(Object.values(rule)).not.toContainEqual([]);
  return [8443, 8080, 8081, 9090].map((wanted) =>
    ingress
      .filter(({ ports }) => ports.some(({ port }) => port === wanted))
      .flatMap((rule) =>
        rule.from === undefined ? "all" : (/metadata.name":"(\w+)/.exec(JSON.stringify(rule.from))?.[1] ?? []),
      )
      .join(),
  );
}

test.each([
  [{}, ["all", "all", "all", "all"]],
  [{ metrics: from("monitoring") }, ["all", "all", "all", "monitoring"]],
  [{ peers: from("museum") }, ["museum", "all", "all", "all"]],
  [{ peers: from("museum"), readers: from("gateway"), metrics: [] }, ["museum,gateway", "gateway", "gateway", ""]],
  [{ peers: [], readers: [], metrics: [] }, ["", "", "", ""]],
])("the sources %j", (sources, expected) => {
  expect(admitted({ networkPolicy: { from: sources } })).toEqual(expected);
});

test("the chart's sources stay when a spec adds a rule, and go when it has its own", () => {
  const defaults = { networkPolicy: { from: { peers: [], readers: from("gateway") } } };
  const of = (own: NonNullable<Spec["networkPolicy"]>) =>
    admitted(withLiveDefaults({ networkPolicy: own }, defaults).spec);
  expect(of({ extraEgress: [{ ports: [{ port: 25 }] }] })).toEqual(["gateway", "gateway", "gateway", "all"]);
  expect(of({ from: { peers: from("museum") } })).toEqual(["museum", "all", "all", "all"]);
});

test("no network with host bits reaches Kubernetes", () => {
  const block = [{ ipBlock: { cidr: "10.1.2.3/8", except: ["10.9.9.9/16"] } }];
  const node = nodeOf({
    allowInCrawls: { collections: ["default"], networks: ["192.168.1.7/24", "2001:db8::1/32"] },
    networkPolicy: { from: { peers: block }, extraIngress: [{ from: block }], extraEgress: [{ to: block }] },
    endpoint: { service: { type: "LoadBalancer", loadBalancerSourceRanges: ["172.16.3.4/12"] } },
  });
  const networks = JSON.stringify([networkPolicy(node, SETTINGS), clientService(node)]).match(/[\da-f.:]+\/\d+(?=")/g);
  expect(new Set(networks)).toEqual(
    new Set(["10.0.0.0/8", "10.9.0.0/16", "192.168.1.0/24", "2001:db8::/32", "172.16.0.0/12"]),
  );
});
