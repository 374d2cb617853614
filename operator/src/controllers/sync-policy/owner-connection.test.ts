/** A mirror names the object that keeps an archive from its owner, instead of reporting a lost owner. */
import type { ArchiveNode, FederationPeer, SyncPolicy } from "@archivestream/crds";
import { expect, test } from "vitest";
import type { NodeFacts } from "../../model/facts.ts";
import { resolvePeer } from "../../model/resolved-peers.ts";
import { resolvePolicies } from "../../model/resolved-policies.ts";
import { policyStatus } from "./status.ts";
import { policyViewOf } from "./view.ts";

const OWNER = "0".repeat(64);
const metadata = (name: string) => ({ namespace: "archives", name, uid: name });
const NODES = ["city", "library", "museum"].map(
  (name, index) => ({ metadata: metadata(name), spec: {}, status: { nodeID: `${index}`.repeat(64) } }) as ArchiveNode,
);
const ALL = { nodeSelector: {} };

function readyOf(selection: object, specs: readonly FederationPeer["spec"][], stored: object = {}) {
  const mirror = { name: "theirs", peerRef: { name: "peer-0" }, collection: "news" };
  const object = { metadata: metadata("theirs"), spec: { ...selection, mirror }, status: stored } as SyncPolicy;
  const peers = specs.map((spec, index) =>
    resolvePeer(
      { metadata: metadata(`peer-${index}`), spec: { nodeID: OWNER, ...spec } } as FederationPeer,
      () => undefined,
    ),
  );
  const view = policyViewOf(object, {
    neighbourhood: { peers, policies: resolvePolicies([object]) },
    nodes: NODES,
    facts: () => ({ pods: new Map() }) as unknown as NodeFacts,
    reports: () => [],
    issued: () => undefined,
  });
  const status = view && policyStatus({ ...view, now: new Date(0) });
  return status?.conditions?.find(({ type }) => type === "Ready");
}

test.each<[message: string, selection: object, peers: FederationPeer["spec"][]]>([
  ["ArchiveNode museum, but FederationPeer peer-0 does not apply", ALL, [{ nodeName: "library" }]],
  ["ArchiveNode museum, but FederationPeer peer-0 does not apply", { nodeName: "museum" }, [{ nodeName: "library" }]],
  ["peer-1 blocks the owner at ArchiveNode museum", ALL, [{}, { nodeName: "museum", admission: "Blocked" }]],
  ["peer-0 is not approved", ALL, [{ admission: "Pending" }]],
  ["peer-0 is suspended", ALL, [{ suspend: true }]],
  ["city is the owner", { nodeName: "city" }, [{}]],
  ["create ArchiveNode annex", { nodeName: "annex" }, [{}]],
])("%s, with %j", (message, selection, peers) => {
  expect(readyOf(selection, peers)).toMatchObject({
    status: "False",
    message: expect.stringContaining(message) as unknown,
  });
});

test.each<[why: string, selection: object, peers: FederationPeer["spec"][]]>([
  ["both objects name the same archive", { nodeName: "library" }, [{ nodeName: "library" }]],
  ["the selector also matches the owner", ALL, [{}]],
  ["each archive has its own object for the owner", ALL, [{ nodeName: "library" }, { nodeName: "museum" }]],
])("the mirror only waits for the pods if %s", (_why, selection, peers) => {
  expect(readyOf(selection, peers)).toMatchObject({ status: "Unknown", reason: "Pending" });
});

test.each([
  ["OwnerUnreachable", "NotProgrammed"],
  ["Following", "Pending"],
])("an archive without the peer whose mirror is %s gives the reason %s", (state, reason) => {
  const targets = [{ node: "museum", state: "Synced", mirror: { state, files: 0, bytes: 0 } }];
  expect(readyOf(ALL, [{ nodeName: "library" }], { targets })?.reason).toBe(reason);
});

test.each([
  [0, "Resolved", []],
  [0, "NoMatchingCollection", ["news"]],
  [1, "Resolved", ["news"]],
])("with %i pods, after %s, a policy misses the collections %j", (replicas, reason, missing) => {
  const object = {
    metadata: { ...metadata("nightly"), generation: 1 },
    spec: { nodeName: "city", collections: { include: ["news"] } },
    status: { conditions: [{ type: "ResolvedRefs", reason, observedGeneration: 1 }] },
  } as unknown as SyncPolicy;
  const view = policyViewOf(object, {
    neighbourhood: { peers: [], policies: resolvePolicies([object]) },
    nodes: [{ metadata: metadata("city"), spec: { replicas } } as ArchiveNode],
    facts: () => ({ pods: new Map() }),
    reports: () => [],
    issued: () => undefined,
  });
  expect(view?.unknownCollections).toEqual(missing);
});
