/** Events report changes of trust. */
import type { FederationPeer, FederationPeerStatus } from "@archivestream/crds";
import { expect, test } from "vitest";
import { isConnecting, peerNotes } from "./events.ts";

const peer = (spec: object) =>
  ({ metadata: { name: "peer" }, spec: { nodeID: "a".repeat(64), ...spec } }) as FederationPeer;
const failing = (...reasons: readonly string[]) =>
  ({
    conditions: reasons.map((one) => ({ type: one.split("/")[0], status: "False", reason: one.split("/")[1] })),
  }) as unknown as FederationPeerStatus;

const [PENDING, APPROVED, BLOCKED] = [
  { admission: "Pending" },
  { admission: "Approved" },
  { admission: "Blocked" },
] as const;
const DISCOVERED = { origin: "Discovered" };
const moved = (digit: string) => ({ ...APPROVED, successor: { nodeID: digit.repeat(64) } });
const ADDRESS_ONLY = { ...APPROVED, ...failing("Accepted/NodeIDRequired") };

test.each<[string[], object, FederationPeerStatus, FederationPeerStatus]>([
  [["PeerDiscovered"], DISCOVERED, {}, PENDING],
  [["PeerDiscovered", "PeerAdmitted"], DISCOVERED, {}, APPROVED],
  [["PeerAdmitted"], DISCOVERED, PENDING, APPROVED],
  [["PeerAdmitted"], {}, {}, APPROVED],
  [["PeerAdmitted"], {}, ADDRESS_ONLY, APPROVED],
  [["PeerBlocked"], {}, APPROVED, BLOCKED],
  [["PeerUnblocked"], {}, BLOCKED, PENDING],
  [["PeerNoLongerAdmitted"], DISCOVERED, APPROVED, PENDING],
  [["PeerKeyChanged"], {}, APPROVED, moved("b")],
  [["PeerKeyChanged"], {}, moved("b"), moved("c")],
  [[], {}, {}, ADDRESS_ONLY],
  [[], { protocol: "memento" }, {}, APPROVED],
])("%j, once: %#", (reasons, spec, before, after) => {
  expect(peerNotes(before, after, peer(spec)).map(({ reason }) => reason)).toEqual(reasons);
  expect(peerNotes(after, after, peer(spec))).toEqual([]);
});

test.each([
  ["Ready/NotReachable", "Reachable/NotAdmitted", true],
  ["Ready/NotReachable", "Reachable/DialFailed", true],
  ["Ready/NotTrusted", "Trusted/Propagating", true],
  ["Ready/NotReachable", "Reachable/IdentityMismatch", false],
  ["Ready/NotTrusted", "Trusted/Expired", false],
  ["Ready/NotTrusted", "Trusted/NoMatchingNode", false],
])("%s because of %s may pass by itself: %s", (ready, cause, mayPass) => {
  expect(isConnecting(failing(ready, cause), peer({}))).toBe(mayPass);
});
