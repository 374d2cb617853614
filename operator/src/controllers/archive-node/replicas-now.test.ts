import { expect, test } from "vitest";
import { archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { nodeFacts, RUNNING, SETTINGS } from "../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { replicasNow } from "./plan.ts";

const SET = { ...RUNNING.statefulSet!, podsHash: "of its pods" };
const FORMER = { ...SET, image: "example.test/archive-node:1.2.2", podsHash: undefined };

/** Of an archive that should have three pods. */
const replicas = (observed: Partial<ObservedState>) =>
  replicasNow(effectiveNode(archiveNode({ spec: { replicas: 3 } }), SETTINGS), { ...RUNNING, ...observed });

test("all pods come at once where there are none, and where the first one can be copied", () => {
  expect(replicas({ statefulSet: undefined })).toBe(3);
  expect(replicas({ statefulSet: { ...FORMER, specReplicas: 0, replicas: 0 }, pods: [] })).toBe(3);
  expect(replicas({ statefulSet: SET })).toBe(3);
  expect(replicas({ statefulSet: { ...SET, updatedReplicas: 0 }, facts: nodeFacts({ member: "primary" }) })).toBe(3);
});

test("while the first pod is of a release from before read replicas, none are added until it is replaced", () => {
  expect(replicas({ statefulSet: FORMER })).toBe(1);
  expect(replicas({ statefulSet: { ...FORMER, image: SET.image } })).toBe(1);
  expect(replicas({ statefulSet: { ...SET, upToDate: false } })).toBe(1);
  expect(replicas({ statefulSet: { ...SET, updatedReplicas: 0 } })).toBe(1);
});

test("no pod that is there goes", () => {
  expect(replicas({ statefulSet: { ...FORMER, specReplicas: 3 } })).toBe(3);
});
