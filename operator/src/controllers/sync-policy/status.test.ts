/** When a SyncPolicy is ready. */
import type { SyncPolicy, SyncPolicyStatus } from "@archivestream/crds";
import type { SyncTarget } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { resolvePolicies } from "../../model/resolved-policies.ts";
import { policyStatus } from "./status.ts";
import type { PolicyAtNode } from "./view.ts";

const PEER = "1".repeat(64);

const run = (state: SyncTarget["state"], rest: Partial<SyncTarget> = {}): SyncTarget => ({
  peer: PEER,
  collection: "misspelt",
  state,
  ...rest,
});

/** @param runsOfNodes - for each node its runs, or undefined if it has not reported */
function statusAfter(
  runsOfNodes: readonly PolicyAtNode["runs"][],
  stored: SyncPolicyStatus = {},
  { hasSuspendedPeer = false, winners = [] as string[], interval = "1h", isIssued = true, hasOutage = false } = {},
) {
  const object = {
    metadata: { namespace: "archives", name: "nightly", uid: "u", generation: 1 },
    spec: { interval },
    status: stored,
  } as SyncPolicy;
  const [policy] = resolvePolicies([object]);
  if (policy === undefined) throw new Error("the policy was not resolved");
  const nodes = runsOfNodes.map(
    (runs, index): PolicyAtNode => ({
      node: `node-${index}`,
      pairs: 1,
      hasSuspendedPeer,
      sequence: 1,
      observed: 1,
      isIssued,
      hasOutage,
      runs,
      dryRun: undefined,
    }),
  );
  return policyStatus({
    policy,
    nodes,
    matchedPeers: 1,
    unknownCollections: [],
    conflicts: { pairs: 0, winners, losers: [] },
    now: new Date("2026-11-24T00:00:00Z"),
  });
}

const readyOf = ({ conditions }: SyncPolicyStatus) => conditions?.find(({ type }) => type === "Ready");
const readyAfter = (...states: readonly SyncTarget["state"][]) => readyOf(statusAfter(states.map((one) => [run(one)])));

test.each([
  ["one of two peers is offline", [run("Failed"), run("Synced")], "Ready"],
  ["no file can be copied", [run("Failed"), run("Incomplete", { reason: "access-wider", isStuck: true })], "RunsFail"],
  ["a failed file is retried", [run("Syncing", { isStuck: true })], "RunsFail"],
  ["only announcements succeed", [run("Failed"), run("Synced", { isAnnouncement: true })], "RunsFail"],
  ["another peer is still being read", [run("Failed"), run("Pending")], "Ready"],
  ["no collection is selected", [], "NothingOffered"],
])("%s: the reason stays the same after a restart of the operator or the node", (_name, runs, reason) => {
  const status = statusAfter([runs]);
  expect(readyOf(status)).toMatchObject({ status: reason === "Ready" ? "True" : "False", reason });
  expect(statusAfter([undefined], status)).toEqual(status);
  expect(readyOf(statusAfter([[run("Pending")]], status))?.reason).toBe(reason);
});

test.each([
  ["1y", "Accepted"],
  ["1y1d", "ValuesAdjusted"],
])("the interval %s has the reason %s", (interval, reason) => {
  const { conditions } = statusAfter([[]], {}, { interval });
  expect(conditions?.find(({ type }) => type === "Accepted")?.reason).toBe(reason);
});

test("a policy without runs is ready if its peer is suspended, or another policy has precedence", () => {
  expect(readyOf(statusAfter([[]], {}, { hasSuspendedPeer: true }))?.reason).toBe("Ready");
  expect(readyOf(statusAfter([[]], {}, { winners: ["other"] }))?.reason).toBe("Ready");
});

test("a policy whose runs all fail is not ready, and names the nodes", () => {
  const ready = readyAfter("Failed", "Failed");
  expect(ready).toMatchObject({ status: "False", reason: "RunsFail" });
  expect(ready?.message).toContain("node-0, node-1");
});

test("a policy that copies at some node, or has not run yet, is ready", () => {
  expect(readyAfter("Failed", "Synced")?.status).toBe("True");
  expect(readyAfter("Failed", "Incomplete")?.status).toBe("True");
  expect(readyAfter("Pending")?.status).toBe("True");
});

test("a policy does not stay ready while the primary of an archive is down", () => {
  const before = statusAfter([[run("Synced")]]);
  const during = statusAfter([undefined], before, { hasOutage: true });
  expect(readyOf(during)).toMatchObject({ status: "Unknown", message: expect.stringContaining("node-0") as unknown });
  expect(readyOf(statusAfter([[run("Synced")]], during))?.status).toBe("True");
});

test("a policy that selects no archive is not ready", () => {
  expect(readyAfter()).toMatchObject({ status: "False", reason: "NotResolved" });
});

test("NoPairs ends when a node has a peer, before it reports", () => {
  const reasonOf = ({ conditions }: SyncPolicyStatus) => conditions?.find(({ type }) => type === "Programmed")?.reason;
  const stored = statusAfter([]);
  expect([stored, statusAfter([undefined], stored, { isIssued: false })].map(reasonOf)).toEqual(["NoPairs", "Pending"]);
});
