import { expect, test } from "vitest";
import { archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFacts, RUNNING, SETTINGS } from "../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { replicasNow } from "./plan.ts";

const SET = RUNNING.statefulSet!;
const BUCKET = { objectStore: { endpoint: "https://s3.example", bucket: "files" } };
const spec = { replicas: 3, storage: BUCKET, failover: { promotableReplica: true } };
const replicas = (observed: Partial<ObservedState>) =>
  replicasNow(effectiveNode(archiveNode({ spec }), SETTINGS), { ...RUNNING, ...observed });

test("a new replica waits while the primary runs without the bucket", () => {
  expect(replicas({})).toBe(1);
  expect(replicas({ facts: nodeFacts({ objectStore: {} }) })).toBe(2);
});

test("all pods come at once where there are none, and no pod that is there goes", () => {
  expect(replicas({ statefulSet: undefined })).toBe(2);
  expect(replicas({ statefulSet: { ...SET, specReplicas: 0, replicas: 0 }, pods: [] })).toBe(2);
  expect(replicas({ statefulSet: { ...SET, specReplicas: 2 } })).toBe(2);
});
