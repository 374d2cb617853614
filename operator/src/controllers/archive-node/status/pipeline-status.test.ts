/** What a pipeline that waits for `Ready`, and gives up on `Stalled`, concludes. */
import { describe, expect, test } from "vitest";
import {
  condition,
  NOW,
  nodeFacts,
  POD,
  RUNNING,
  type StatusParts,
  statusOf,
} from "../../../../../test/testkit/operator/archive-node-status.ts";
import { readyIfStale } from "../observe.ts";
import type { ObservedStatefulSet } from "../observed.ts";

const SET = RUNNING.statefulSet as ObservedStatefulSet;
const status = statusOf();
const summary = (parts: StatusParts) => {
  const found = statusOf({ status, ...parts });
  return [condition(found, "Ready")?.reason, condition(found, "Stalled")?.reason].join(" ").trim();
};

describe("after a change of the pods", () => {
  const spec = { image: { repository: "example.test/mistyped" } };
  const applied = { ...SET, image: "example.test/mistyped:1.2.3", updateRevision: "2", currentRevision: "1" };

  test("Ready waits from the reconcile that applies it until the pods have it", () => {
    expect(summary({ spec })).toBe("Updating");
    expect(summary({ input: { podsHash: "new" }, observed: { statefulSet: { ...SET, podsHash: "old" } } })).toBe(
      "Updating",
    );
    expect(summary({ spec, observed: { statefulSet: { ...applied, upToDate: false } } })).toBe("Updating");
    expect(summary({ spec, observed: { statefulSet: { ...applied, updatedReplicas: 0 } } })).toBe("Updating");
    expect(summary({ spec, observed: { statefulSet: applied, pods: [{ ...POD, revision: "2" }] } })).toBe("Ready");
  });

  test("it does not wait for pods that are kept on purpose", () => {
    const observed = { statefulSet: { ...applied, updatedReplicas: 0 } };
    expect(summary({ spec: { ...spec, updateStrategy: { type: "OnDelete" } }, observed })).toBe("Ready");
    expect(summary({ spec: { ...spec, suspend: true } })).toBe("Ready");
    expect(summary({ input: { podsHash: "new", keepsPods: true } })).toBe("Ready");
  });

  test("a pod that keeps failing is Stalled, also while it restarts", () => {
    const withPod = (ageSeconds: number, problem: string) => {
      const createdAt = new Date(NOW.getTime() - ageSeconds * 1_000).toISOString();
      const pod = { ...POD, revision: "2", ready: false, restarted: true, problem, createdAt };
      return { spec, observed: { statefulSet: { ...applied, readyReplicas: 0 }, pods: [pod] } };
    };
    expect(summary(withPod(10, "keeps crashing"))).toBe("NotAvailable");
    expect(summary(withPod(61, ""))).toBe("NotAvailable");
    expect(summary(withPod(61, "keeps crashing"))).toBe("Stalled NewSpecFails");
    const stalled = statusOf({ status, ...withPod(61, "keeps crashing") });
    expect(summary({ ...withPod(90, ""), status: stalled })).toBe("Stalled NewSpecFails");
    expect(summary({ status: stalled })).toBe("Ready");
    expect(summary({ ...withPod(90, "keeps crashing"), spec: {}, status: stalled })).toBe("NotAvailable");
  });

  test("so is a cache replica, which gets the change first", () => {
    const failing = { ...POD, name: "alpha-reader-0", revision: "2", ready: false, problem: "keeps crashing" };
    const readers = { statefulSet: applied, pods: [failing], leavingPods: [], claims: [] };
    expect(summary({ observed: { readers } })).toBe("Stalled NewSpecFails");
  });

  test("an image that a webhook has rewritten is no reason to wait", () => {
    const statefulSet = { ...SET, image: "mirror.test/archive-node:1.2.3", podsHash: "same" };
    expect(summary({ input: { podsHash: "same" }, observed: { statefulSet } })).toBe("Ready");
  });

  test("a rollout of several pods takes long only if one of them does", () => {
    const ago = (seconds: number) => new Date(NOW.getTime() - seconds * 1_000).toISOString();
    const conditions = (status.conditions ?? []).map((one) =>
      one.type === "Ready"
        ? { ...one, status: "False" as const, reason: "Updating", lastTransitionTime: ago(300) }
        : one,
    );
    const reasonAt = (ageSeconds: number) => {
      const starting = { ...POD, name: "alpha-1", uid: "q", revision: "2", ready: false, createdAt: ago(ageSeconds) };
      const observed = { statefulSet: { ...applied, specReplicas: 2, replicas: 2 }, pods: [POD, starting] };
      return condition(
        statusOf({ spec: { ...spec, replicas: 2 }, status: { ...status, conditions }, observed }),
        "Reconciling",
      )?.reason;
    };
    expect([reasonAt(10), reasonAt(70)]).toEqual(["Progressing", "TakesLong"]);
  });
});

test("an empty volume is not Ready until the pod says that the loss has ended", () => {
  const filled = statusOf({ observed: { facts: nodeFacts({ stored: { files: 1, bytes: 9 } }) } });
  const lost = statusOf({
    status: filled,
    observed: { facts: nodeFacts({ stored: { files: 0, bytes: 0 }, isVolumeLost: true }) },
  });
  expect([status.storage?.hadFiles, lost.storage?.hadFiles]).toEqual([undefined, true]);
  expect(condition(lost, "Ready")).toMatchObject({ status: "False" });
  expect(condition(lost, "Ready")?.message).toContain("empty volume");
  const unpolled = { ...nodeFacts(), pods: new Map() };
  expect(summary({ status: lost, observed: { facts: unpolled } })).toBe("StorageNotReady");
  expect(summary({ status: lost })).toBe("Ready");
});

test("a stale replica, which fails its probe, still counts for promotions and rollouts", () => {
  const isReady = (...codes: string[]) => {
    const problems = codes.map((code) => ({ code, severity: "error", count: 1, message: "" }));
    return readyIfStale({ ...POD, ready: false }, nodeFacts({ problems })).ready;
  };
  expect([isReady("replica-stale"), isReady(), isReady("replica-stale", "replica-outdated")]).toEqual([
    true,
    false,
    false,
  ]);
});
