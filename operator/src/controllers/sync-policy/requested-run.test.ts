/** The result of a requested run, over all nodes. */
import {
  ANNOTATIONS,
  type ArchiveNode,
  type FederationPeer,
  type SyncPolicy,
  type SyncPolicyStatus,
} from "@archivestream/crds";
import { expect, test } from "vitest";
import type { NodeFacts } from "../../model/facts.ts";
import { resolvePeer } from "../../model/resolved-peers.ts";
import { resolvePolicies } from "../../model/resolved-policies.ts";
import { requestedRunOf } from "./requested-run.ts";
import { type PolicyAtNode, type PolicyView, policyViewOf } from "./view.ts";

const peer = "1".repeat(64);
const answered = (request: string, ...reasons: readonly string[]): Partial<PolicyAtNode> => {
  const failures = reasons.map((reason) => ({ peer, collection: "news", reason }));
  return { history: { policy: "u", peers: [{ peer }], peersOmitted: 0, requested: { request, failures } } };
};

const metadata = { namespace: "archives", name: "copies", uid: "u", annotations: { [ANNOTATIONS.syncRequest]: "2" } };

function runOf(nodes: readonly Partial<PolicyAtNode>[], spec = {}, status: SyncPolicyStatus = {}) {
  const [policy] = resolvePolicies([{ metadata, spec: { interval: "1h", ...spec }, status } as unknown as SyncPolicy]);
  const named = nodes.map((node, index) => ({ ...node, node: `node-${index}` }) as PolicyAtNode);
  return requestedRunOf({ policy, unknownCollections: [] } as unknown as PolicyView, named);
}

test.each([
  ["Running", "node-1", [answered("2"), answered("1")]],
  ["Running", "which is down", [{ isDown: true }]],
  ["Succeeded", "no file is left", [answered("2"), answered("2")]],
  ["Deferred", "no transfer window", [answered("2"), answered("2", "window-closed")]],
  ["Failed", "does not respond", [answered("2", "quota"), answered("2", "holder-offline")]],
  ["Refused", "node-1 is hibernated", [answered("2"), { obstacle: "is hibernated" }]],
  ["Refused", "has no list of its files", [answered("2", "no-list", "quota")]],
  ["Failed", "has no list of its files", [answered("2", "corrupt", "no-list")]],
  ["Refused", "news is a mirror", [{ ...answered("2"), namedMirrors: ["news"] }]],
  ["Refused", "no matched node", []],
])("%s: %s", (result, text, nodes) => {
  expect(runOf(nodes)).toEqual({ request: "2", result, message: expect.stringContaining(text) as unknown });
});

test.each([{ suspend: true }, { mode: "DryRun" }, { direction: "Announce" }])("%j is refused", (spec) => {
  expect(runOf([{}], spec)?.result).toBe("Refused");
});

test("a result stays while the nodes do not report, and only for its request", () => {
  const stored = (request: string) => ({ requestedRun: { request, result: "Succeeded", message: "" } }) as const;
  expect(["2", "1"].map((request) => runOf([{}], {}, stored(request))?.result)).toEqual(["Succeeded", "Running"]);
});

const other = "2".repeat(64);

test.each<[result: string, text: string, specs: { policy?: object; south?: object; node?: object }]>([
  ["Succeeded", "no file is left", {}],
  ["Refused", "has collection typo", { policy: { collections: { include: ["default", "typo"] } } }],
  ["Refused", "has node id 333", { policy: { peerIDs: [peer, "3".repeat(64)] } }],
  ["Refused", "FederationPeer south", { south: { suspend: true } }],
  ["Refused", "FederationPeer south", { south: { admission: "Pending" } }],
  ["Refused", "add store", { node: { capabilities: ["search"] } }],
])("%s: %s, with %j", (result, text, specs) => {
  const spec = { nodeName: "city", interval: "1h", peerIDs: [peer, other], ...specs.policy };
  const object = { metadata, spec } as unknown as SyncPolicy;
  const named = (name: string, spec: object) => ({ metadata: { namespace: "archives", name, uid: name }, spec });
  const peers = [named("north", { nodeID: peer }), named("south", { nodeID: other, ...specs.south })];
  const view = policyViewOf(object, {
    neighbourhood: {
      peers: peers.map((one) => resolvePeer(one as FederationPeer, () => undefined)),
      policies: resolvePolicies([object]),
    },
    nodes: [named("city", specs.node ?? {}) as ArchiveNode],
    facts: () => ({ pods: new Map() }) as unknown as NodeFacts,
    reports: () => [],
    issued: () => undefined,
  });
  const nodes = view?.nodes.map((at) => ({ ...at, ...(specs.node === undefined && answered("2")) })) ?? [];
  const run = view && requestedRunOf(view, nodes);
  expect(run).toMatchObject({ result, message: expect.stringContaining(text) as unknown });
});
