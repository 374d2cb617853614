import type { FederationPeer, SyncPolicy } from "@archivestream/crds";
import { expect, test } from "vitest";
import { archiveNode } from "../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFederation } from "../documents/federation-content.ts";
import { resolvePeer } from "./resolved-peers.ts";
import { resolvePolicies } from "./resolved-policies.ts";

const PEER = "a".repeat(64);

/** The federation document of an archive with one peer and one policy. */
function documentOf(
  spec: SyncPolicy["spec"],
  peer: Pick<FederationPeer, "spec" | "status"> = { spec: { nodeID: PEER } },
) {
  const metadata = { namespace: "archives", name: "one", uid: "u" };
  const peers = [resolvePeer({ metadata, ...peer } as FederationPeer, () => undefined)];
  const policies = resolvePolicies([{ metadata, spec: { nodeSelector: {}, interval: "1h", ...spec } } as SyncPolicy]);
  return nodeFederation(archiveNode({}), { peers, policies }).federation;
}

function refusalOf(spec: SyncPolicy["spec"]) {
  const metadata = { namespace: "archives", name: "nightly", uid: "u" };
  return resolvePolicies([{ metadata, spec } as SyncPolicy])[0]?.refused;
}

test("a policy that copies nothing here cannot be tried", () => {
  expect(refusalOf({ interval: "1h", direction: "Both", mode: "DryRun" })).toBeUndefined();
  expect(refusalOf({ interval: "1h", direction: "Announce" })).toBeUndefined();
  expect(refusalOf({ interval: "1h", direction: "Announce", mode: "DryRun" })?.reason).toBe("InvalidSpec");
});

test("a time zone that the API server takes and no archive knows is refused", () => {
  const windows = [{ start: "22:00", end: "06:00" }];
  expect(refusalOf({ interval: "1h", windows, timeZone: "Europe/Berlin" })).toBeUndefined();
  const refused = refusalOf({ interval: "1h", windows, timeZone: "02:00" });
  expect(refused?.reason).toBe("InvalidSpec");
  expect(refused?.message).toContain("spec.timeZone is 02:00");
});

test.each<[SyncPolicy["spec"], "policies" | "announcements" | "dryRuns"]>([
  [{}, "policies"],
  [{ direction: "Announce" }, "announcements"],
  [{ mode: "DryRun" }, "dryRuns"],
])("a policy (%j) with an empty list of collections is refused, and not among a pod's %s", (kind, list) => {
  const spec = { interval: "1h", peerSelector: {}, ...kind };
  const empty = { ...spec, collections: { include: [] } };
  expect(documentOf({ ...spec, collections: { exclude: [] } })[list]).toHaveLength(1);
  expect(documentOf(empty)[list] ?? []).toEqual([]);
  expect(refusalOf(empty)?.message).toContain("spec.collections.include is empty");
});

const NAMED = "b".repeat(64);

test.each<[string, boolean, Pick<FederationPeer, "spec" | "status">]>([
  ["has the id", true, { spec: { nodeID: NAMED } }],
  ["had the id", true, { spec: { nodeID: PEER }, status: { formerNodeIDs: [NAMED] } }],
  ["has moved to the id", true, { spec: { nodeID: PEER }, status: { successor: { nodeID: NAMED } } }],
  ["has another id", false, { spec: { nodeID: PEER } }],
  ["is pending", false, { spec: { nodeID: NAMED, origin: "Discovered" } }],
  ["is blocked", false, { spec: { nodeID: NAMED, admission: "Blocked" } }],
  ["lacks the role store", false, { spec: { nodeID: NAMED, roles: ["search"] } }],
])("a policy with peerIDs copies from a peer that %s: %s", (_what, isSelected, peer) => {
  const { policies } = documentOf({ peerIDs: [NAMED.toUpperCase()] }, peer);
  expect(policies.map(({ peers }) => peers)).toEqual(isSelected ? [[peer.spec.nodeID]] : []);
});

test("a policy with an empty list of windows is refused, and reaches no pod", () => {
  const spec = { interval: "1h", peerSelector: {} };
  expect(documentOf(spec).policies).toHaveLength(1);
  expect(documentOf({ ...spec, windows: [] }).policies).toEqual([]);
  expect(refusalOf({ ...spec, windows: [] })?.message).toContain("spec.windows is empty");
});

test("includeCopies reaches the pods, also in a dry run, and is left out while it has its default", () => {
  const spec = { peerSelector: {}, includeCopies: true };
  expect(documentOf(spec).policies).toMatchObject([{ includeCopies: true }]);
  expect(documentOf({ ...spec, mode: "DryRun" }).dryRuns).toMatchObject([{ includeCopies: true }]);
  expect(documentOf({ ...spec, includeCopies: false })).toEqual(documentOf({ peerSelector: {} }));
  expect(documentOf({ peerSelector: {} }).policies[0]).not.toHaveProperty("includeCopies");
});
