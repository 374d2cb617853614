/** Which invited peers are written back, and which ArchiveNodes then trust them. */
import { ANNOTATIONS, type ArchiveNode, type FederationPeer } from "@archivestream/crds";
import { lostPeerId, type PeerObject } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { nodeFederation, serversOf } from "../../documents/federation-content.ts";
import { isApproved, peersOf, resolvePeer } from "../../model/resolved-peers.ts";
import { planRestoration, planWriteBack } from "./plan.ts";

const OWN = "1".repeat(64);
const INVITEE = "2".repeat(64);
const ROTATED = "3".repeat(64);
const ID = "accepted01";

function nodeOf({ name = "library", uid = "uid", nodeID = OWN, spec = {}, annotations = {} } = {}): ArchiveNode {
  return { metadata: { namespace: "archives", name, uid, annotations }, spec, status: { nodeID } } as ArchiveNode;
}

const resolved = (spec: FederationPeer["spec"], name = "peer") =>
  resolvePeer({ metadata: { namespace: "archives", name, uid: name }, spec } as FederationPeer, () => undefined);

function plan(node: ArchiveNode, specs: readonly FederationPeer["spec"][] = [], invitee = {}) {
  const invited = [{ id: ID, nodeID: INVITEE, endpoints: [], ...invitee }];
  const reports = [{ peers: { peers: [], addresses: [], invited } }];
  return planWriteBack(
    node,
    reports,
    specs.map((spec) => resolved({ nodeID: INVITEE, ...spec })),
  );
}

test.each<[string, FederationPeer["spec"], "missing" | "present"]>([
  ["an authored peer", {}, "present"],
  ["a block", { origin: "Discovered", admission: "Blocked" }, "present"],
  ["a peer of another ArchiveNode", { nodeName: "annex" }, "missing"],
  ["a discovered peer", { origin: "Discovered" }, "missing"],
])("beside %s (%o), the object is %s", (_what, spec, expected) => {
  const { missing, present } = plan(nodeOf(), [spec]);
  expect({ missing: [...missing.keys()], present }).toEqual({ missing: [], present: [], [expected]: [ID] });
});

test.each([
  ["was taken over before", nodeOf({ annotations: { [ANNOTATIONS.takenOver]: ID } })],
  ["is forbidden by the spec", nodeOf({ spec: { trust: { userEntries: "Forbidden" } } })],
  ["is the archive itself", nodeOf({ nodeID: INVITEE })],
])("nothing is written for a peer that %s", (_what, node) => {
  expect(plan(node)).toEqual({ missing: new Map(), present: [] });
});

test("names and addresses that the API would refuse are left out", () => {
  const endpoints = ["http://a.example", "https://user:password@b.example", "https://c.example"];
  expect(plan(nodeOf(), [], { name: "Town\nmuseum", endpoints }).missing.get(ID)?.spec).toMatchObject({
    displayName: "Townmuseum",
    endpoints: [{ name: "e1", url: "https://c.example/api/v1/federation" }],
  });
});

test.each([
  ["the inviter", {}, true],
  ["the inviter after a rotation of its identity", { nodeID: ROTATED }, true],
  ["the inviter in a rebuilt cluster", { uid: "new" }, true],
  ["a new archive with its name", { uid: "new", nodeID: ROTATED }, false],
  ["another ArchiveNode", { name: "annex" }, false],
])("%s: %o trusts the peer: %s", (_what, node, isTrusted) => {
  const peer = resolved(plan(nodeOf()).missing.get(ID)?.spec ?? {});
  expect(peersOf(nodeOf(node), [peer]).some(isApproved)).toBe(isTrusted);
});

test("the addresses that a pod reports open nothing in its NetworkPolicy", () => {
  const node = nodeOf();
  const reported = plan(node, [], { endpoints: ["https://database.other.svc:5432"] }).missing.get(ID)?.spec ?? {};
  const authored = { nodeID: ROTATED, endpoints: [{ name: "main", url: "https://city.example:9443" }] };
  const peers = [resolved(authored, "city"), resolved(reported)];
  const { federation } = nodeFederation(node, { peers, policies: [] });
  expect(federation.peers).toHaveLength(2);
  expect(serversOf(federation, peersOf(node, peers)).map(({ port }) => port)).toEqual([9443]);
});

const LOST: PeerObject = {
  nodeID: INVITEE,
  archiveUid: "former",
  namespaceId: "lost",
  isBlocked: false,
  name: "library-invited-0123456789",
  labels: { tier: "gold" },
  settings: { suspend: true },
};

function restore(node: ArchiveNode, change: Partial<PeerObject> = {}, specs: readonly FederationPeer["spec"][] = []) {
  const peers = specs.map((spec) => resolved({ nodeID: INVITEE, ...spec }));
  return planRestoration(node, [{ ...LOST, ...change }], peers, "present");
}

test("a lost peer returns with its name, labels and restrictions, also if it was discovered again", () => {
  expect([...restore(nodeOf(), {}, [{ origin: "Discovered" }]).missing.values()]).toMatchObject([
    { metadata: { name: LOST.name, labels: LOST.labels }, spec: { suspend: true, invitedBy: { uid: "uid" } } },
  ]);
});

test.each<[string, Parameters<typeof restore>]>([
  ["was blocked", [nodeOf(), { isBlocked: true }]],
  ["was deleted in this namespace", [nodeOf(), { namespaceId: "present" }]],
  ["was restored before", [nodeOf({ annotations: { [ANNOTATIONS.takenOver]: lostPeerId(LOST) } })]],
  ["is denied", [nodeOf({ spec: { discovery: { deny: [INVITEE] } } })]],
  ["is blocked by a manifest", [nodeOf(), {}, [{ admission: "Blocked" }]]],
  ["is pending in a manifest", [nodeOf(), {}, [{ admission: "Pending" }]]],
  ["the spec forbids", [nodeOf({ spec: { trust: { userEntries: "Forbidden" } } })]],
])("a lost peer that %s is not written", (_what, given) => {
  expect(restore(...given).missing.size).toBe(0);
});

test.each(["museum", "annex-invited-0123456789"])("a pod cannot claim the name %s, or the trust of others", (name) => {
  const settings = { origin: "Authored", nodeSelector: {} };
  const [object] = restore(nodeOf(), { name, settings }).missing.values();
  expect(object?.metadata.name).toMatch(/^library-invited-/);
  expect(object?.spec).toEqual(plan(nodeOf()).missing.get(ID)?.spec);
});
