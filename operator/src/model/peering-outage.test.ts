import type { ArchiveNodeStatus } from "@archivestream/crds";
import { expect, test } from "vitest";
import { hasPeeringOutage } from "./peering-outage.ts";

const WAITING = [
  { type: "PeersReachable", status: "Unknown" },
  { type: "Ready", status: "False" },
];

test.each([
  ["a new peer is on its way to a healthy archive", {}, false],
  ["no pod is ready", { readyReplicas: 0 }, true],
  ["only a replica is ready", { primary: { unreadySince: "2027-01-04T00:00:00Z" } }, true],
  ["the primary is silent", { primary: { silentSince: "2027-01-04T00:00:00Z" } }, true],
  ["the only pod is silent", { conditions: [...WAITING, { type: "TrustSynced", reason: "PodsUnreachable" }] }, true],
  ["the only pod restarts", { readyReplicas: 0, conditions: [{ type: "PeersReachable", status: "True" }] }, false],
])("an outage if %s", (_case, status, expected) => {
  expect(hasPeeringOutage({ readyReplicas: 1, conditions: WAITING, ...status } as unknown as ArchiveNodeStatus)).toBe(
    expected,
  );
});
