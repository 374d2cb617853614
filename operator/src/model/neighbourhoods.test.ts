/** A namespace with two thousand peers: what a change costs, counted in objects that are looked into, and what it brings. */
import type { ArchiveNode, FederationPeer, SyncPolicy } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { ObjectCache } from "@archivestream/kube-runtime/runtime/cache.ts";
import { expect, test } from "vitest";
import { archiveNode } from "../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFederation } from "../documents/federation-content.ts";
import { Neighbourhoods } from "./neighbourhoods.ts";
import { resolvePeer } from "./resolved-peers.ts";
import { contestedPeerIds, type ResolvedPolicy, resolvePolicies } from "./resolved-policies.ts";

const PEERS = 2_000;
const NAMESPACE = "archives";
const id = (number: number) => number.toString(16).padStart(64, "0");

type Peer = KubeObject & FederationPeer;
type Node = KubeObject & ArchiveNode;

interface PeerOptions {
  readonly generation?: number;
  readonly created?: string;
  readonly status?: object;
}

function namespace(isOurs: (node: ArchiveNode) => boolean = () => true) {
  const peers = new ObjectCache<KubeObject>(() => undefined);
  const nodes = new ObjectCache<KubeObject>(() => undefined);
  const policies = new ObjectCache<KubeObject>(() => undefined);
  const caches = { ArchiveNode: nodes, FederationPeer: peers, SyncPolicy: policies };
  const neighbourhoods = new Neighbourhoods(
    {
      archiveNodes: { list: () => nodes.list() as Node[], get: (key) => nodes.get(key) as Node | undefined },
      syncPolicies: { list: () => [] },
      watches: () => true,
      reflectorsOf: (kind) => [{ cache: caches[kind] }],
    },
    isOurs,
  );
  const work = { specs: 0 };
  let version = 0;
  const put = (
    name: string,
    spec: object,
    { generation = 1, created = "2026-01-01T00:00:00Z", status }: PeerOptions = {},
  ) => {
    version += 1;
    const resourceVersion = String(version);
    const metadata = {
      namespace: NAMESPACE,
      name,
      uid: `uid-${name}`,
      generation,
      resourceVersion,
      creationTimestamp: created,
    };
    const object = { apiVersion: "archivestream.io/v1alpha1", kind: "FederationPeer", metadata, status };
    Object.defineProperty(object, "spec", {
      get: () => {
        work.specs += 1;
        return spec;
      },
    });
    peers.upsert(object as unknown as Peer);
  };
  const putNode = (name: string, nodeID: string) => {
    version += 1;
    const metadata = { namespace: NAMESPACE, name, uid: `uid-${name}`, resourceVersion: String(version) };
    nodes.upsert({ apiVersion: "", kind: "ArchiveNode", metadata, spec: {}, status: { nodeID } } as unknown as Node);
  };
  const gone = (name: string) => peers.remove(peers.get({ namespace: NAMESPACE, name }) as Peer);
  const shadowed = (name: string) => neighbourhoods.peer({ namespace: NAMESPACE, name })?.shadowedBy;
  return { neighbourhoods, work, put, putNode, gone, shadowed };
}

test(`of ${PEERS} peers a change, a status update and a lookup each read only the affected objects`, () => {
  const { neighbourhoods, work, put, gone } = namespace();
  const lookAtAll = () => {
    for (let number = 0; number < PEERS; number++) neighbourhoods.peer({ namespace: NAMESPACE, name: `p${number}` });
  };
  for (let number = 0; number < PEERS; number++) put(`p${number}`, { nodeID: id(number) });
  const perPeer = work.specs / PEERS;
  expect(perPeer).toBeLessThan(10);
  const before = neighbourhoods.of(NAMESPACE);
  work.specs = 0;
  for (let number = 0; number < PEERS; number++) put(`p${number}`, { nodeID: id(number) }, { status: { number } });
  lookAtAll();
  expect(work.specs).toBe(0);
  expect(neighbourhoods.of(NAMESPACE)).toBe(before);
  expect(neighbourhoods.peer({ namespace: NAMESPACE, name: "p7" })?.object.status).toEqual({ number: 7 });
  put("p7", { nodeID: id(7), admission: "Blocked" }, { generation: 2 });
  gone("p8");
  lookAtAll();
  expect(work.specs).toBeLessThanOrEqual(perPeer);
  const { peers } = neighbourhoods.of(NAMESPACE);
  expect(peers).toHaveLength(PEERS - 1);
  expect(peers.find(({ name }) => name === "p7")?.admission).toBe("Blocked");
});

test("of several objects for one archive the first in precedence counts, and the next one when it goes", () => {
  const { put, gone, shadowed } = namespace();
  put("gp-x", { nodeID: id(1), origin: "Discovered" }, { created: "2025-01-01T00:00:00Z" });
  put("b-old", { nodeID: id(1) }, { created: "2026-01-01T00:00:00Z" });
  put("a-new", { nodeID: id(1) }, { created: "2026-01-02T00:00:00Z" });
  put("other", { nodeID: id(2) });
  const all = () => ["gp-x", "b-old", "a-new", "other"].map(shadowed);
  expect(all()).toEqual(["b-old", undefined, "b-old", undefined]);
  gone("b-old");
  expect(all()).toEqual(["a-new", undefined, undefined, undefined]);
  gone("a-new");
  expect(all()).toEqual([undefined, undefined, undefined, undefined]);
});

test("a peer that stands for an ArchiveNode follows its key, and joins or leaves those of the same archive", () => {
  const { neighbourhoods, put, putNode, shadowed } = namespace();
  put("ref", { nodeRef: { name: "beta" } });
  put("copy", { nodeID: id(5) }, { created: "2026-01-02T00:00:00Z" });
  const ref = () => neighbourhoods.peer({ namespace: NAMESPACE, name: "ref" });
  expect(ref()).toMatchObject({ nodeID: undefined, refused: { reason: "NodeNotFound" } });
  putNode("beta", id(4));
  expect(ref()).toMatchObject({ nodeID: id(4), refused: undefined });
  putNode("beta", id(5));
  expect(shadowed("copy")).toBe("ref");
  putNode("beta", id(6));
  expect([ref()?.nodeID, shadowed("copy")]).toEqual([id(6), undefined]);
});

test("a namespace is left to other operators while all its ArchiveNodes are theirs", () => {
  const { neighbourhoods, putNode } = namespace(({ metadata }) => metadata.name === "ours");
  expect(neighbourhoods.isLeftToOthers(NAMESPACE)).toBe(false);
  putNode("theirs", id(1));
  expect(neighbourhoods.isLeftToOthers(NAMESPACE)).toBe(true);
  putNode("ours", id(2));
  expect(neighbourhoods.isLeftToOthers(NAMESPACE)).toBe(false);
});

test("an invitation does not take precedence over a blocked discovered peer", () => {
  const { put, gone, shadowed } = namespace();
  put("gp-x", { nodeID: id(1), origin: "Discovered", admission: "Blocked" });
  put("city", { invitationRef: { name: "city" } }, { status: { invitation: { secretName: "city", nodeID: id(1) } } });
  expect(["gp-x", "city"].map(shadowed)).toEqual([undefined, "gp-x"]);
  gone("gp-x");
  expect(shadowed("city")).toBeUndefined();
});

test("another namespace can neither choose the addresses of a reference nor lift its block", () => {
  const spec = { endpoint: { advertised: "https://database.other.svc:5432" } };
  const nodeAt = (metadata: object) => ({ metadata, spec, status: { nodeID: id(1) } }) as ArchiveNode;
  const reference = (from: string, to: string, admission: string) =>
    ({ metadata: { namespace: from, name: to }, spec: { nodeRef: { namespace: to, name: to }, admission } }) as Peer;
  const back = [reference("museum", "library", "Approved")];
  expect(resolvePeer(reference("library", "museum", "Approved"), nodeAt, () => back).endpoints).toEqual([
    expect.stringContaining("https://museum.museum.svc"),
  ]);
  expect(resolvePeer(reference("library", "museum", "Blocked"), nodeAt, () => []).nodeID).toBe(id(1));
});

const [RETIRED, PARTNER, THIEF] = [id(10), id(11), id(12)];
const HAD_IT = { status: { formerNodeIDs: [RETIRED] } };
const movedTo = (nodeID: string) => ({ status: { successor: { nodeID } } });

function policyWith(spec: SyncPolicy["spec"]): readonly ResolvedPolicy[] {
  const metadata = { namespace: NAMESPACE, name: "copy", uid: "u" };
  return resolvePolicies([{ metadata, spec: { nodeSelector: {}, ...spec } } as SyncPolicy]);
}

test.each<[string, object, PeerOptions, PeerOptions, readonly string[]]>([
  ["both had it", { nodeID: PARTNER }, HAD_IT, HAD_IT, []],
  ["the thief has moved to it", { nodeID: PARTNER }, HAD_IT, movedTo(RETIRED), []],
  ["the partner is blocked", { nodeID: PARTNER, admission: "Blocked" }, HAD_IT, HAD_IT, []],
  ["the partner is for another ArchiveNode", { nodeID: PARTNER, nodeName: "other" }, HAD_IT, HAD_IT, []],
  ["the partner's object has it", { nodeID: RETIRED }, movedTo(PARTNER), HAD_IT, [RETIRED]],
])("a retired id does not select its thief when %s", (_when, spec, ofPartner, ofThief, selected) => {
  const { neighbourhoods, put } = namespace();
  put("partner", spec, ofPartner);
  put("thief", { nodeID: THIEF }, ofThief);
  const { peers } = neighbourhoods.of(NAMESPACE);
  const policies = policyWith({ peerIDs: [RETIRED], interval: "1h" });
  const { federation } = nodeFederation(archiveNode({}), { peers, policies });
  expect(federation.policies.flatMap((policy) => policy.peers)).toEqual(selected);
  expect(policies.map((policy) => contestedPeerIds(policy, peers).get(RETIRED))).toEqual([
    expect.arrayContaining(["thief"]),
  ]);
});

test("objects of one archive do not contest its former id, and a contest ends with the other claim", () => {
  const { neighbourhoods, put, gone } = namespace();
  put("old", { nodeID: RETIRED }, movedTo(PARTNER));
  put("partner", { nodeID: PARTNER }, HAD_IT);
  const otherIds = () => neighbourhoods.of(NAMESPACE).peers.find(({ name }) => name === "partner")?.otherIDs;
  expect(otherIds()).toEqual([RETIRED]);
  put("thief", { nodeID: THIEF }, HAD_IT);
  expect(otherIds()).toEqual([]);
  gone("thief");
  expect(otherIds()).toEqual([RETIRED]);
});

test.each([
  [NAMESPACE, [RETIRED]],
  ["tenant", []],
])("the former ids in the status of an ArchiveNode in %s count as %j", (of, expected) => {
  const nodeAt = (key: { namespace: string; name: string }) =>
    ({ metadata: key, spec: {}, status: { nodeID: THIEF, formerNodeIDs: [RETIRED] } }) as unknown as ArchiveNode;
  const peerOf = (namespace: string, nodeRef: object) =>
    ({ metadata: { namespace, name: "peer" }, spec: { nodeRef } }) as FederationPeer;
  const namedBack = () => [peerOf(of, { namespace: NAMESPACE, name: "ours" })];
  const peer = resolvePeer(peerOf(NAMESPACE, { namespace: of, name: "theirs" }), nodeAt, namedBack);
  expect(peer).toMatchObject({ nodeID: THIEF, otherIDs: expected });
});
