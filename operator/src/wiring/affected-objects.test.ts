/** Which ArchiveNodes a changed peer or policy triggers, and which peers and policies a changed node triggers. */
import { API_VERSION, type ArchiveNode, type FederationPeer, type SyncPolicy } from "@archivestream/crds";
import { type LabelSelector, matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";
import { expect, test } from "vitest";
import { proposes } from "../model/admission-rule.ts";
import { labelsWithName } from "../model/node-selection.ts";
import { resolvePeer } from "../model/resolved-peers.ts";
import { resolvePolicies } from "../model/resolved-policies.ts";
import { nodesOfPeer, nodesOfPolicy, peersOfNode, policiesOfNode } from "./affected-objects.ts";

const NAMESPACE = "archives";
const only = (pool: string) => ({ nodeSelector: { matchLabels: { pool } } });
const peer = (name: string, spec: FederationPeer["spec"]) =>
  ({ metadata: { namespace: NAMESPACE, name, uid: name }, spec }) as FederationPeer;

function node(name: string, pool: string, spec: ArchiveNode["spec"] = {}): ArchiveNode {
  const metadata = { namespace: NAMESPACE, name, uid: name, labels: { pool } };
  return { apiVersion: API_VERSION, kind: "ArchiveNode", metadata, spec };
}

const NODES = [node("a", "one"), node("b", "two"), node("c", "three")];

function selectFrom(nodes: readonly ArchiveNode[]) {
  return (_namespace: string, selector: LabelSelector = {}) =>
    nodes.filter(({ metadata }) => matchesLabels(selector, labelsWithName(metadata)));
}

/** @param twins - other objects for the same archive */
function namesFor(changed: FederationPeer, twins: readonly FederationPeer[] = [], nodes = NODES): readonly string[] {
  const around = {
    nodes: selectFrom(nodes),
    proposingNodes: () => nodes.filter(proposes),
    twins: () => twins.map((twin) => resolvePeer(twin, () => undefined)),
  };
  return nodesOfPeer(changed, around).map(({ name }) => name);
}

test("a peer concerns the nodes that its selector names, and all without one", () => {
  expect(namesFor(peer("p", only("two")))).toEqual(["b"]);
  expect(namesFor(peer("p", {}))).toEqual(["a", "b", "c"]);
});

test("another object for the same archive may count from now on, at its own nodes", () => {
  expect(namesFor(peer("p", only("two")), [peer("twin", only("three"))])).toEqual(["b", "c"]);
});

test("a node that proposes peers is concerned by every peer, because its number of peers is limited", () => {
  const proposing = node("d", "four", { discovery: { mode: "Propose" } });
  expect(namesFor(peer("p", only("two")), [], [...NODES, proposing])).toEqual(["b", "d"]);
});

test("a policy concerns the nodes that it selects", () => {
  const policy = (spec: object) => ({ metadata: { namespace: NAMESPACE }, spec }) as SyncPolicy;
  const names = (spec: object) => nodesOfPolicy(policy(spec), { nodes: selectFrom(NODES) }).map(({ name }) => name);
  expect(names(only("one"))).toEqual(["a"]);
  expect(names({ nodeSelector: {} })).toEqual(["a", "b", "c"]);
  expect(names({ nodeName: "b" })).toEqual(["b"]);
  expect(names({})).toEqual([]);
});

test("a node concerns its peers and the policies that select it", () => {
  const [one] = NODES as [ArchiveNode];
  const peers = [peer("of-one", only("one")), peer("of-two", only("two")), peer("of-all", {})];
  const neighbourhood = { peers: peers.map((object) => resolvePeer(object, () => undefined)) };
  expect(peersOfNode(one, neighbourhood).map(({ name }) => name)).toEqual(["of-one", "of-all"]);
  const policies = ["one", "two"].map(
    (pool) => ({ metadata: { namespace: NAMESPACE, name: `of-${pool}` }, spec: only(pool) }) as unknown as SyncPolicy,
  );
  expect(policiesOfNode(one, { policies: resolvePolicies(policies) }).map(({ name }) => name)).toEqual(["of-one"]);
});
