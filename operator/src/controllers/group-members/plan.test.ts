/** The FederationPeers of members follow the report, give way to users, and grant nothing. */
import type { ArchiveNode, FederationPeer } from "@archivestream/crds";
import { expect, test } from "vitest";
import { healthyGroup } from "../../../../test/testkit/operator/simulated-groups.ts";
import { nodeFederation } from "../../documents/federation-content.ts";
import { byPrecedence, isApproved, peersOf, resolvePeer } from "../../model/resolved-peers.ts";
import { planMembers } from "./plan.ts";

const ID = "a".repeat(64);
const node = (name: string) => ({ metadata: { namespace: "n", name, uid: name }, spec: {} }) as ArchiveNode;
const LIBRARY = node("library");
const groupOf = (name: string, approveAll: boolean) =>
  healthyGroup({ name, space: 0, members: [{ nodeID: ID }], approveAll });
const APPROVED = [groupOf("heritage", true)];
const resolved = (objects: readonly object[]) =>
  objects.map((object) => resolvePeer(object as FederationPeer, () => undefined)).sort(byPrecedence);
const plan = (groups = APPROVED, ...objects: readonly object[]) =>
  planMembers(LIBRARY, groups, resolved(objects), () => false);
const [{ object: MEMBER } = { object: {} }] = plan().apply;
const other = (spec: object) => ({ metadata: { namespace: "n", name: "other" }, spec: { nodeID: ID, ...spec } });

test("a member of several groups has one object, which is written only when it differs", () => {
  expect(plan([groupOf("maps", false), ...APPROVED]).apply).toMatchObject([
    { object: { spec: { membership: { nodeName: "library", groups: ["heritage", "maps"], approved: true } } } },
  ]);
  expect(plan(APPROVED, MEMBER)).toEqual({ apply: [], remove: [] });
  expect(plan([groupOf("heritage", false)], MEMBER).apply).toHaveLength(1);
  expect(plan([], MEMBER).remove).toEqual([MEMBER]);
});

test("it gives way to a user's decision at this archive, and never overwrites another object", () => {
  expect(plan(APPROVED, MEMBER, other({})).remove).toEqual([MEMBER]);
  expect(plan(APPROVED, MEMBER, other({ origin: "Discovered", admission: "Blocked" })).remove).toEqual([MEMBER]);
  expect(plan(APPROVED, MEMBER, other({ nodeName: "museum" })).remove).toEqual([]);
  expect(planMembers(LIBRARY, APPROVED, [], () => true).apply).toEqual([]);
});

test("it counts only at its own archive, even beside a proposal of discovery, and is in no document", () => {
  const peers = resolved([MEMBER, other({ origin: "Discovered" })]);
  expect(peersOf(LIBRARY, peers).filter(isApproved)).toMatchObject([{ origin: "Group" }]);
  expect(peersOf(node("museum"), peers).filter(isApproved)).toEqual([]);
  const { trust, federation } = nodeFederation(LIBRARY, { peers, policies: [] });
  expect(JSON.stringify([trust, federation])).not.toContain(ID);
});

test("it stays beside the object of an allow list, because policies may select it", () => {
  const labels = { "archivestream.io/admitted-by": "rule", "archivestream.io/admitted-for": "allow-list" };
  const listed = { ...other({ origin: "Discovered", admission: "Approved" }), metadata: { name: "listed", labels } };
  const peers = resolved([MEMBER, listed]).map((peer) => ({ ...peer, listedBy: ["library"] }));
  expect(planMembers(LIBRARY, APPROVED, peers, () => false).remove).toEqual([]);
  expect(peersOf(LIBRARY, peers).filter(isApproved)).toMatchObject([{ origin: "Discovered" }, { origin: "Group" }]);
});
