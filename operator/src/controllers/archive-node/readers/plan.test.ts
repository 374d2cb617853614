/** How an archive with a bucket divides its pods, with and without a replica that can be promoted. */
import { ANNOTATIONS, type ArchiveNodeSpec } from "@archivestream/crds";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { POD, POD_STATUS, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedState, ObservedStatefulSet } from "../observed.ts";
import { replicasNow } from "../plan.ts";
import { assignmentOf } from "../resources/node-config.ts";
import { readersStatefulSet } from "../resources/readers.ts";
import { podDisruptionBudget, statefulSet } from "../resources/stateful-set.ts";
import { withKeptReaders, withReaders } from "./plan.ts";

const BUCKET = { storage: { objectStore: { endpoint: "https://s3.example", bucket: "warcs" } } };
const PROMOTABLE = { ...BUCKET, failover: { promotableReplica: true } };
const SET = RUNNING.statefulSet as ObservedStatefulSet;
const NO_READERS = [{ key: "app.kubernetes.io/component", operator: "NotIn", values: ["reader"] }];

function nodeOf(spec: ArchiveNodeSpec, record?: PrimaryRecord) {
  const object = archiveNode({ spec });
  const annotations = record && { annotations: { [ANNOTATIONS.primary]: JSON.stringify(record) } };
  return effectiveNode({ ...object, metadata: { ...object.metadata, ...annotations } }, SETTINGS);
}

function setsOf(spec: ArchiveNodeSpec, configDigest = "") {
  const node = nodeOf(spec);
  const primary = statefulSet({ node, configDigest, replicas: node.replicas, claim: SET.claim });
  return { node, primary, readers: readersStatefulSet({ node, primary, claim: SET.claim }) };
}

/** @param ready - of each pod of the primary's StatefulSet */
function observedWith(ready: readonly boolean[], readers: Partial<ObservedStatefulSet>): ObservedState {
  return {
    ...RUNNING,
    statefulSet: { ...SET, specReplicas: ready.length, updatedReplicas: ready.length },
    pods: ready.map((isReady, at) => ({ ...POD, name: `alpha-${at}`, ready: isReady })),
    readers: { statefulSet: { ...SET, ...readers }, pods: [], leavingPods: [], claims: [] },
  };
}

test.each<[ArchiveNodeSpec, number, number]>([
  [{ ...BUCKET, replicas: 3 }, 1, 2],
  [{ ...PROMOTABLE, replicas: 0 }, 0, 0],
  [{ ...PROMOTABLE, replicas: 1 }, 1, 0],
  [{ ...PROMOTABLE, replicas: 2 }, 2, 0],
  [{ ...PROMOTABLE, replicas: 5 }, 2, 3],
  [{ storage: { filesVolume: { claimName: "share" } }, failover: PROMOTABLE.failover, replicas: 3 }, 2, 1],
  [{ failover: PROMOTABLE.failover, replicas: 3 }, 3, 0],
])("%j has %i pods that can be the primary, and %i readers", (spec, replicas, readers) => {
  expect(nodeOf(spec)).toMatchObject({ replicas, readers });
});

test("the two pods keep away from each other and share the disruption budget, and the readers keep their pods", () => {
  const [before, after] = [setsOf({ ...BUCKET, replicas: 3 }), setsOf({ ...PROMOTABLE, replicas: 3 })];
  expect(after.readers.metadata.annotations).toEqual(before.readers.metadata.annotations);
  const labelSelector = { matchExpressions: NO_READERS };
  const terms = [{ podAffinityTerm: { labelSelector } }];
  expect(after.primary).toMatchObject({
    spec: {
      template: {
        spec: {
          affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: terms } },
          topologySpreadConstraints: [{ labelSelector }, { labelSelector }],
        },
      },
    },
  });
  expect(podDisruptionBudget(after.node)).toMatchObject({ spec: { minAvailable: 1, selector: labelSelector } });
  expect(JSON.stringify([before.primary, podDisruptionBudget(before.node)])).not.toContain("matchExpressions");
});

test("the field changes nothing without a bucket", () => {
  expect(setsOf({ failover: PROMOTABLE.failover, replicas: 2 }).primary).toEqual(setsOf({ replicas: 2 }).primary);
});

test.each<[string, ArchiveNodeSpec, boolean[], number, number]>([
  ["stays until the second pod exists", { ...PROMOTABLE, replicas: 2 }, [true], 1, 1],
  ["stays until the second pod is ready", { ...PROMOTABLE, replicas: 2 }, [true, false], 1, 1],
  ["goes when the second pod is ready", { ...PROMOTABLE, replicas: 2 }, [true, true], 1, 0],
  ["is not added for a pod that fails later", { ...PROMOTABLE, replicas: 3 }, [false, true], 1, 1],
  ["does not outlast a scale-down", { ...BUCKET, replicas: 2 }, [false], 3, 1],
  ["does not outlast hibernation", { ...PROMOTABLE, replicas: 0 }, [true, false], 1, 0],
])("a reader %s", (_name, spec, ready, specReplicas, wanted) => {
  expect(withKeptReaders(nodeOf(spec), observedWith(ready, { specReplicas })).readers).toBe(wanted);
});

test("while the second pod is down, readers are added but not replaced", () => {
  const spec = { ...PROMOTABLE, replicas: 5 };
  const podsHash = setsOf(spec).readers.metadata.annotations?.[ANNOTATIONS.podsHash];
  const applied = (ready: readonly boolean[], configDigest: string) => {
    const { node, primary } = setsOf(spec, configDigest);
    const planned = { apply: [], pods: primary, remove: [], growth: { step: "none" } } as const;
    return withReaders(planned, { node, observed: observedWith(ready, { podsHash }) }).apply;
  };
  expect(applied([true, false], "")).toMatchObject([{ spec: { replicas: 3 } }]);
  expect(applied([true, false], "changed")).toEqual([]);
  expect(applied([false, true], "")).toEqual([]);
});

test.each([
  [undefined, 1],
  [{ isWell: true }, 2],
])("with a primary that reports the bucket as %j, there are %i pods", (objectStore, pods) => {
  const status = { ...POD_STATUS, member: "primary", ...(objectStore && { objectStore }) } as const;
  const facts = { pods: new Map([[POD.name, { state: "answered", podUid: POD.uid, status } as const]]) };
  expect(replicasNow(nodeOf({ ...PROMOTABLE, replicas: 2 }), { ...RUNNING, facts })).toBe(pods);
});

test("the pods learn of an unmerged primary from the start of the term, also after the field was removed", () => {
  const record: PrimaryRecord = { term: 1, state: "Starting", ordinal: 1 };
  for (const spec of [PROMOTABLE, BUCKET]) {
    expect(assignmentOf(nodeOf(spec, { ...record, unmerged: [0] })).primary?.unmerged).toEqual(["alpha-0"]);
    expect(assignmentOf(nodeOf(spec, record)).primary).not.toHaveProperty("unmerged");
  }
});
