/** A peer's status while a restarted operator has reports from only some of the nodes. */
import { API_VERSION, type FederationPeer } from "@archivestream/crds";
import { expect, test } from "vitest";
import type { Finding } from "../../model/peer-finding.ts";
import { resolvePeer } from "../../model/resolved-peers.ts";
import type { PeerAtNode } from "./conditions.ts";
import { peerStatus } from "./status.ts";

const NODE_ID = "a".repeat(64);
const NOW = new Date("2026-11-24T00:00:00Z");
const report = { nodeID: NODE_ID, trust: "proven" } as const;
const CONNECTED: Finding = { state: "connected", report: { ...report, state: "alive" } };
const SILENT: Finding = { state: "unknown" };
const FAILURE = { reason: "DialFailed", message: "connection refused" } as const;
const LOST: Finding = { state: "unreachable", failure: FAILURE, report: { ...report, state: "dead" } };

const found = (findings: readonly Finding[]): PeerAtNode[] =>
  findings.map((finding, index) => ({
    node: `node-${index}`,
    trust: "enforced",
    block: "pending",
    sequence: 2,
    finding,
    isRefused: finding.state === "unknown" ? undefined : finding.report.isBlocked === true,
  }));

function statusOf(
  findings: readonly Finding[],
  before?: FederationPeer["status"],
  successors?: readonly string[],
  url = "https://library.example/",
) {
  const object = {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: { namespace: "archives", name: "library", uid: "uid", generation: 1 },
    spec: { nodeID: NODE_ID, endpoints: [{ name: "main", url }] },
    ...(before === undefined ? {} : { status: before }),
  } as FederationPeer;
  const peer = resolvePeer(object, () => undefined);
  const told = { claims: [], claimFailure: undefined, successors };
  const view = { peer, nodes: found(findings), ...told, now: NOW };
  return peerStatus(view);
}

test("the status has the effective admission and the peer's address", () => {
  const status = statusOf([CONNECTED]);
  expect(status.admission).toBe("Approved");
  expect(status.address).toBe("https://library.example");
});

test("the address of a peer without an incoming port is none", () => {
  expect(statusOf([CONNECTED], undefined, undefined, "https://asfp.invalid/api/v1/federation").address).toBe("none");
});

test("nodes that have not reported since a restart keep their previous state, so that nothing is written", () => {
  const settled = statusOf([CONNECTED, CONNECTED, LOST]);
  expect(settled.nodes).toEqual({ matched: 3, connected: 2 });
  for (const findings of [
    [SILENT, SILENT, SILENT],
    [CONNECTED, SILENT, SILENT],
    [SILENT, CONNECTED, LOST],
  ])
    expect(statusOf(findings, settled)).toEqual(settled);
});

test("a peer that an administrator of the archive has blocked is not reported as trusted", () => {
  const blocked: Finding = { ...LOST, report: { ...report, state: "dead", isBlocked: true } };
  expect(statusOf([CONNECTED, blocked]).conditions?.find(({ type }) => type === "Trusted")).toMatchObject({
    status: "False",
    reason: "BlockedByAdministrator",
    message: expect.stringContaining("node-1") as unknown,
  });
});

test("a banned peer reports the reason until all nodes have lifted the ban", () => {
  const banned = { until: "2026-11-25T00:00:00Z", reason: "it was wrong about the files a (piece), b (file)" };
  const wrong: Finding = { state: "connected", report: { ...report, state: "alive", banned } };
  const banOf = (status: FederationPeer["status"]) => status?.conditions?.find(({ type }) => type === "Banned");
  const settled = statusOf([CONNECTED, wrong]);
  expect(banOf(settled)).toMatchObject({ status: "True", reason: "WrongFiles" });
  expect(banOf(settled)?.message).toMatch(
    /^ArchiveNode node-1 fetches .* until 2026-11-25T00:00:00Z: .*check its volume$/,
  );
  expect(statusOf([CONNECTED, SILENT], settled)).toEqual(settled);
  expect(banOf(statusOf([CONNECTED, CONNECTED], settled))).toBeUndefined();
});

test("a lost connection is reported as soon as it is certain", () => {
  const settled = statusOf([CONNECTED, CONNECTED]);
  const status = statusOf([LOST, SILENT], settled);
  expect(status.nodes).toEqual({ matched: 2, connected: 1 });
  expect(statusOf([LOST, LOST], status).conditions?.find(({ type }) => type === "Reachable")?.reason).toBe(
    "DialFailed",
  );
});

test.each([
  ["an administrator's name", { name: "Town", advertised: { name: "City", capabilities: [], endpoints: [] } }, "Town"],
  ["an administrator's name for a released node", { name: "Town" }, "Town"],
  ["the name of the object instead of a host", { name: "library.example" }, "library"],
  ["the name of the object if the pod reports none", {}, "library"],
])("the status has %s and the route, also after a restart", (_what, named, displayName) => {
  const settled = statusOf([{ state: "connected", report: { ...report, state: "alive", route: "relay", ...named } }]);
  expect(settled).toMatchObject({ displayName, route: "Relay" });
  expect(statusOf([SILENT], settled)).toEqual(settled);
  expect(statusOf([LOST], settled).route).toBeUndefined();
});

test("a peer that no node has reached yet is not ready", () => {
  const ready = statusOf([SILENT]).conditions?.find(({ type }) => type === "Ready");
  expect(ready).toMatchObject({ status: "Unknown", reason: "Pending" });
});

test("NoMatchingNode ends when a node matches, before it reports", () => {
  const reasons = statusOf([SILENT], statusOf([])).conditions?.map(({ reason }) => reason);
  expect(reasons).not.toContain("NoMatchingNode");
});

test("a connection is not reported while the only node that had it is down", () => {
  const settled = statusOf([CONNECTED]);
  const object = {
    metadata: { name: "library", generation: 1 },
    spec: { nodeID: NODE_ID },
    status: settled,
  } as FederationPeer;
  const nodes = found([SILENT]).map((one) => ({ ...one, hasOutage: true }));
  const told = { claims: [], claimFailure: undefined, successors: undefined, now: NOW };
  const { conditions, nodes: counts } = peerStatus({ peer: resolvePeer(object, () => undefined), nodes, ...told });
  expect(conditions?.find(({ type }) => type === "Reachable")?.status).toBe("Unknown");
  expect(counts).toEqual({ matched: 1, connected: 0 });
});

test("a peer that every node blocks is not connected, also after a restart, until one admits it again", () => {
  const settled = statusOf([CONNECTED]);
  const after = (status: FederationPeer["status"], nodes: readonly PeerAtNode[]) => {
    const object = {
      metadata: { name: "library", generation: 1 },
      spec: { nodeID: NODE_ID },
      status,
    } as FederationPeer;
    const told = { claims: [], claimFailure: undefined, successors: [], now: NOW };
    return peerStatus({ peer: resolvePeer(object, () => undefined), nodes, ...told });
  };
  const reasons = ({ conditions = [] }: NonNullable<FederationPeer["status"]>) =>
    conditions.map(({ reason }) => reason);
  const blocking = found([SILENT]).map((one) => ({ ...one, isRefused: true, blockedAs: "b".repeat(64) }));
  const blocked = after(settled, blocking);
  expect(blocked).toMatchObject({ admission: "Blocked", nodes: { connected: 0 } });
  expect(reasons(blocked)).toEqual(["Accepted", "BlockedUnderOtherID", "NotTrusted"]);
  expect(after(blocked, found([SILENT]))).toEqual(blocked);
  expect(reasons(after(settled, [...blocking, ...found([LOST])]))).toContain("DialFailed");
  expect(reasons(after(blocked, found([CONNECTED])))).toContain("Ready");
});

test("nobody is asked to block a former id", () => {
  const object = {
    metadata: { name: "library", generation: 1 },
    spec: { nodeID: NODE_ID, admission: "Pending" },
    status: { successor: { nodeID: "b".repeat(64) } },
  } as FederationPeer;
  const told = { claims: [], claimFailure: undefined, successors: undefined, now: NOW };
  const { conditions } = peerStatus({ peer: resolvePeer(object, () => undefined), nodes: found([SILENT]), ...told });
  expect(conditions?.find(({ type }) => type === "Ready")?.message).toContain("delete this object");
});

test("a discovered peer keeps its name and its former ids when it is blocked", () => {
  const kept = { displayName: "Town", formerNodeIDs: ["b".repeat(64)] };
  const object = {
    metadata: { name: "gp-peer", generation: 2 },
    spec: { nodeID: NODE_ID, origin: "Discovered", admission: "Blocked" },
    status: { ...kept, observedGeneration: 1 },
  } as unknown as FederationPeer;
  const told = { claims: [], claimFailure: undefined, successors: undefined, now: NOW };
  expect(peerStatus({ peer: resolvePeer(object, () => undefined), nodes: found([SILENT]), ...told })).toMatchObject(
    kept,
  );
});
