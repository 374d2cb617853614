/** The last success at each peer, and how often it is written. */
import type { SyncPolicy, SyncPolicyStatus } from "@archivestream/crds";
import type { PeerRuns } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { resolvePolicies } from "../../model/resolved-policies.ts";
import { policyStatus } from "./status.ts";
import type { PolicyAtNode } from "./view.ts";

const PEER = "1".repeat(64);
const time = (clock: string) => `2026-11-24T${clock}:00Z`;
const succeeded = (clock: string): PeerRuns => ({ peer: PEER, lastSuccess: time(clock) });
const STALE: PeerRuns = { ...succeeded("00:20"), problem: "Stale", reason: "holder-offline" };
const reporting = (...peers: PeerRuns[]) => ({ hasReport: true, history: { policy: "u", peers, peersOmitted: 0 } });

function statusAt(clock: string, nodes: readonly Partial<PolicyAtNode>[], status: SyncPolicyStatus = {}, spec = {}) {
  const metadata = { namespace: "archives", name: "copies", uid: "u", generation: 1 };
  const [policy] = resolvePolicies([{ metadata, spec: { interval: "1m", ...spec }, status } as SyncPolicy]);
  if (policy === undefined) throw new Error("the policy was not resolved");
  const loaded = { pairs: 1, sequence: 1, observed: 1, isIssued: true, runs: undefined, dryRun: undefined };
  return policyStatus({
    policy,
    nodes: nodes.map((node, index) => ({ ...loaded, node: `node-${index}`, ...node })),
    matchedPeers: 1,
    peerNames: new Map([[PEER, "north"]]),
    unknownCollections: [],
    conflicts: { pairs: 0, winners: [], losers: [] },
    now: new Date(time(clock)),
  });
}
const failing = ({ conditions }: SyncPolicyStatus) => conditions?.find(({ type }) => type === "PeersFailing");

test("successes change the status once an hour, and a failure at once", () => {
  const first = statusAt("00:00", [reporting(succeeded("00:00"))]);
  expect(first.peers).toEqual([{ nodeID: PEER, name: "north", lastSuccessTime: time("00:00") }]);
  expect(statusAt("00:59", [reporting(succeeded("00:59"))], first)).toEqual(first);
  expect(statusAt("01:00", [reporting(succeeded("00:59"))], first).peers?.[0]?.lastSuccessTime).toBe(time("00:59"));
  expect(failing(statusAt("00:30", [reporting(succeeded("00:30")), reporting(STALE)], first))).toMatchObject({
    status: "True",
    reason: "Stale",
    message: `copying from north last succeeded at ${time("00:20")} (holder-offline: the peer does not respond)`,
  });
});

test("times and problems survive restarts of the operator and of the pod", () => {
  const stored = statusAt("01:00", [reporting(succeeded("01:00")), reporting(STALE)]);
  expect(statusAt("05:00", [reporting(succeeded("05:00")), {}], stored)).toEqual(stored);
  expect(statusAt("05:00", [{ isDown: true }, { isDown: true }], stored)).toEqual(stored);
  expect(statusAt("05:00", [reporting({ peer: PEER })], stored).peers?.[0]?.lastSuccessTime).toBe(time("00:20"));
});

test.each([
  ["a suspended policy", reporting(STALE), { suspend: true }],
  ["a pod of the last release", { hasReport: true }, {}],
])("%s keeps the time, and has no problem", (_name, node, spec) => {
  const status = statusAt("02:00", [node], statusAt("01:00", [reporting(STALE)]), spec);
  expect(status.peers).toEqual([{ nodeID: PEER, name: "north", lastSuccessTime: time("00:20") }]);
  expect(failing(status)).toBeUndefined();
});

test("the list is bounded, and begins with the problems", () => {
  const others = Array.from({ length: 32 }, (_, index) => ({ peer: String(index).padStart(64, "0") }));
  const { peers, peersOmitted } = statusAt("01:00", [reporting(...others), reporting(STALE)]);
  expect([peers?.length, peers?.[0]?.name, peersOmitted]).toEqual([32, "north", 1]);
});

test("the hour counts from the write, however old the times were then", () => {
  const first = statusAt("01:00", [reporting(succeeded("00:35")), reporting(succeeded("00:05"))]);
  const later = [reporting(succeeded("01:45")), reporting(succeeded("01:50"))];
  expect(statusAt("01:59", later, first)).toEqual(first);
  const second = statusAt("02:00", later, first);
  expect(second.peers?.[0]?.lastSuccessTime).toBe(time("01:45"));
  expect(statusAt("09:00", later, second)).toEqual(second);
});
