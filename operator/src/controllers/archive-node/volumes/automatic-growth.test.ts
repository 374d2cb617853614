import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFacts, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { withGrownVolumes } from "./volume-growth.ts";

const GIB = 1024 ** 3;

test.each([
  ["grows by half", "100Gi", "10Gi", "10Gi", 10, "15Gi"],
  ["not without a limit", undefined, "10Gi", "10Gi", 10, "10Gi"],
  ["not twice while the claim grows", "100Gi", "15Gi", "10Gi", 10, "15Gi"],
  ["not when the file system is shared with others", "100Gi", "10Gi", "10Gi", 500, "10Gi"],
  ["does not shrink to a lowered limit", "12Gi", "15Gi", "15Gi", 15, "15Gi"],
  ["a lowered limit takes back a growth that never happened", "10Gi", "15Gi", "10Gi", 10, "10Gi"],
])("a nearly full volume: %s", (_name, limit, requested, capacity, fileSystemGib, expected) => {
  const spec = { storage: { size: "10Gi", ...(limit === undefined ? {} : { autoGrow: { limit } }) } };
  const claims = RUNNING.claims.map((claim) => ({ ...claim, requested, capacity }));
  const observed = { ...RUNNING, claims, facts: nodeFacts({ lowVolumeBytes: fileSystemGib * GIB }) };
  expect(withGrownVolumes(effectiveNode(archiveNode({ spec }), SETTINGS), observed).storage.size).toBe(expected);
});
