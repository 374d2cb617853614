import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFacts, POD, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podsOf } from "./observe.ts";

const facts = nodeFacts({ settings: { document: { sequence: 2, digest: "new", missingSeedLists: [] }, problems: [] } });
const SILENT = { ...POD, name: "alpha-1", uid: "q", ready: false };
const LEAVING = { name: POD.name, endsBefore: "2026-11-24T00:00:00Z", finalizers: [], machine: "one" };

test.each<[string, number, Partial<ObservedState>, boolean, string]>([
  ["the only pod has the settings", 1, {}, true, "current"],
  ["a new pod would get older ones", 1, {}, false, "behind"],
  ["a read replica that is not ready does not respond", 2, { pods: [POD, SILENT] }, true, "behind"],
  ["a read replica has no machine", 2, { pods: [POD, { ...SILENT, isUnscheduled: true }] }, true, "current"],
  ["there is no pod", 0, { pods: [] }, true, "hibernated"],
  ["the archive would wake with older settings", 0, { pods: [] }, false, "hibernating"],
  ["the last pod is still stopping", 0, { pods: [], leavingPods: [LEAVING] }, true, "hibernating"],
])("%s", (_case, replicas, observed, isStored, expected) => {
  const node = effectiveNode(archiveNode({ spec: { replicas } }), SETTINGS);
  const wanted = { settings: "new", configDigest: undefined, isStored };
  expect(podsOf(node, { ...RUNNING, facts, ...observed }, wanted, false)).toBe(expected);
});
