import { expect, test } from "vitest";
import { RUNNING } from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { ObservedPod, ObservedState, ObservedStatefulSet } from "../observed.ts";
import { podToReplace } from "./failed-pods.ts";

const STATEFUL_SET = { ...(RUNNING.statefulSet as ObservedStatefulSet), specReplicas: 3, updateRevision: "corrected" };
const FAILING: ObservedPod = {
  name: "alpha-0",
  uid: "0",
  ready: false,
  wasReady: false,
  revision: "mistaken",
  createdAt: "2026-11-24T00:00:00Z",
  restarted: false,
  problem: "cannot be scheduled",
};

function threePods(changed: readonly Partial<ObservedPod>[]): ObservedState {
  const pods = changed.map((change, ordinal) => ({ ...FAILING, name: `alpha-${ordinal}`, ...change }));
  return { ...RUNNING, statefulSet: STATEFUL_SET, pods };
}

test("pods that failed before the spec was corrected are replaced from the last to the first", () => {
  const corrected = { revision: "corrected", problem: "" };
  expect(podToReplace(threePods([{}, {}, {}]))?.name).toBe("alpha-2");
  expect(podToReplace(threePods([{}, {}, corrected]))?.name).toBe("alpha-1");
  expect(podToReplace(threePods([{}, corrected, corrected]))?.name).toBe("alpha-0");
  expect(podToReplace(threePods([corrected, corrected, corrected]))).toBeUndefined();
});

test("a pod that was ready before stays, because the newer spec may be the mistake", () => {
  expect(podToReplace(threePods([{}, { wasReady: true }, { revision: "corrected" }]))).toBeUndefined();
});

test("a pod that was ready before is replaced when it fails, while all pods of the newer spec work", () => {
  const working = { revision: "corrected", problem: "", ready: true, wasReady: true };
  const crashing = { wasReady: true, restarted: true, problem: "the archive ends again and again" };
  expect(podToReplace(threePods([{ ...working, revision: "older" }, crashing, working]))?.name).toBe("alpha-1");
  expect(podToReplace(threePods([working, { ...crashing, problem: "" }, working]))).toBeUndefined();
});

test("a pod that is starting stays", () => {
  expect(podToReplace(threePods([{}, {}, { problem: "" }]))).toBeUndefined();
  expect(podToReplace(threePods([{}, {}, { problem: "", restarted: true }]))?.name).toBe("alpha-2");
});

test("while a pod is missing or terminating, no other is deleted", () => {
  expect(podToReplace(threePods([{}, {}]))).toBeUndefined();
  const leaving = { name: "alpha-2", endsBefore: "2026-11-24T00:00:00Z", finalizers: [], machine: undefined };
  expect(podToReplace({ ...threePods([{}, {}, {}]), leavingPods: [leaving] })).toBeUndefined();
});

test("a StatefulSet whose controller has not seen the latest spec is waited for", () => {
  const state = threePods([{}, {}, {}]);
  expect(podToReplace({ ...state, statefulSet: { ...STATEFUL_SET, upToDate: false } })).toBeUndefined();
});
