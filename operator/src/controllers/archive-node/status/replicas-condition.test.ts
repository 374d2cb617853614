/** An archive of several pods: its status while one of them is unavailable or lagging. */
import type { AdminStatus } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import {
  condition,
  nodeFacts,
  POD,
  POD_STATUS,
  RUNNING,
  type StatusParts,
  statusOf,
} from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { PodReport } from "../../../model/facts.ts";
import type { ObservedPod } from "../observed.ts";

const NAMES = ["alpha-0", "alpha-1", "alpha-2"];
const PODS = NAMES.map((name): ObservedPod => ({ ...POD, name, uid: `uid-of-${name}` }));
const MEMBERS: readonly Partial<AdminStatus>[] = [
  { member: "primary" },
  { member: "replica", behind: 3 },
  { member: "replica", behind: 0 },
];

type Changes = Readonly<
  Record<number, Partial<ObservedPod> & { says?: Partial<AdminStatus>; poll?: "none" | "failed" }>
>;

/** Three healthy pods. @param changes - to the state and the report of the pod with that ordinal */
function three(changes: Changes = {}, updatedReplicas = 3, parts: StatusParts = {}) {
  const pods = PODS.map((pod, ordinal) => ({ ...pod, ...changes[ordinal] }));
  const reports = PODS.flatMap((pod, ordinal): [string, PodReport][] => {
    const { poll } = changes[ordinal] ?? {};
    if (poll !== undefined)
      return poll === "none" ? [] : [[pod.name, { state: "unreachable", podUid: pod.uid, message: "x" }]];
    const status = { ...POD_STATUS, ...MEMBERS[ordinal], ...changes[ordinal]?.says };
    return [[pod.name, { state: "answered", podUid: pod.uid, status }]];
  });
  const readyReplicas = pods.filter(({ ready }) => ready).length;
  const claims = NAMES.flatMap((name) => RUNNING.claims.map((claim) => ({ ...claim, name: `data-${name}` })));
  const statefulSet = { ...RUNNING.statefulSet!, specReplicas: 3, replicas: 3, updatedReplicas, readyReplicas };
  const observed = { pods, claims, statefulSet, facts: { ...nodeFacts(), pods: new Map(reports) } };
  return statusOf({ spec: { replicas: 3 }, observed, ...parts });
}

const FAILING = { ready: false, problem: "cannot be scheduled" };

test("replicas that are a few files behind count as synced", () => {
  const status = three();
  expect(condition(status, "ReplicasSynced")).toMatchObject({ status: "True", reason: "Synced" });
  expect(condition(status, "Ready")).toMatchObject({ status: "True" });
  expect(condition(statusOf(), "ReplicasSynced")).toBeUndefined();
});

test("a replica that lacks many files is named, and the archive is ready", () => {
  const status = three({ 2: { says: { behind: 12_345 } } });
  expect(condition(status, "ReplicasSynced")).toMatchObject({ status: "False", reason: "CopyingFiles" });
  expect(condition(status, "ReplicasSynced")?.message).toContain("pod alpha-2 has yet to copy about 10000 files");
  expect(condition(status, "Ready")?.status).toBe("True");
});

test("while the primary is unavailable, reads are served and the archive is not ready", () => {
  const status = three({ 0: FAILING });
  expect(condition(status, "Available")).toMatchObject({ status: "True", reason: "PrimaryUnreachable" });
  expect(condition(status, "Available")?.message).toContain("uploads wait for pod alpha-0; pod alpha-0: cannot be");
  expect(condition(status, "Ready")).toMatchObject({ status: "False", reason: "PodsMissing" });
});

test("the reason why the primary is not serving is reported", () => {
  const says = { phase: "Starting", message: "it takes files back" } as const;
  const pods = { ...FAILING, problem: "" };
  expect(condition(three({ 0: { ...pods, says } }), "Available")?.message).toContain(
    "pod alpha-0: it takes files back",
  );
  const none = three({ 0: { ...pods, says }, 1: pods, 2: pods });
  expect(condition(none, "Available")?.message).toContain("pod alpha-0: it takes files back");
  expect(condition(none, "Ready")?.message).toContain("it takes files back");
});

test("a replica that reports a journal other than the primary's is not following", () => {
  const says = { behind: undefined, message: "the primary lacks files" } as unknown as Partial<AdminStatus>; // as JSON leaves it out
  const found = condition(three({ 2: { says } }), "ReplicasSynced");
  expect(found).toMatchObject({ status: "False", reason: "NotFollowing" });
  expect(found?.message).toContain("pod alpha-2 receives no new files from pod alpha-0: the primary lacks files");
  const away = three({ 0: { says: { phase: "Starting" } }, 2: { says } });
  expect(condition(away, "ReplicasSynced")?.reason).not.toBe("NotFollowing");
});

test("a primary that lost its volume is reported with the reason that raises the alert", () => {
  const says = { phase: "Starting", message: "it takes files back" } as const;
  const found = condition(three({ 0: { says } }), "ReplicasSynced");
  expect(found).toMatchObject({ status: "False", reason: "NotFollowing" });
  expect(found?.message).toContain("it takes files back");
});

test("while a replica is unavailable, writes are accepted and the archive is not ready", () => {
  const status = three({ 2: FAILING });
  expect(condition(status, "Available")).toMatchObject({ status: "True", reason: "MinimumReplicasAvailable" });
  expect(condition(status, "Available")?.message).toMatch(/^2 of 3 pods ready; pod alpha-2: cannot be scheduled/);
  expect(condition(status, "Ready")).toMatchObject({ status: "False", reason: "PodsMissing" });
});

test("a pod that is being replaced is not a problem yet", () => {
  const status = three({ 1: { ready: false, createdAt: "2026-11-24T00:00:01Z" } });
  expect(condition(status, "Ready")).toMatchObject({ status: "False", reason: "Starting" });
});

test("without a ready pod the archive is unavailable", () => {
  const status = three({ 0: FAILING, 1: FAILING, 2: FAILING });
  expect(condition(status, "Available")).toMatchObject({ status: "False", reason: "MinimumReplicasUnavailable" });
});

test("a read replica whose volume is full is named, and reads and uploads are served", () => {
  const says = { phase: "Degraded", message: "the volume is full" } as const;
  const found = condition(three({ 2: { says } }), "Available");
  expect(found).toMatchObject({ status: "True", reason: "MinimumReplicasAvailable" });
  expect(found?.message).toContain("pod alpha-2: the volume is full");
  expect(condition(three({ 0: { says } }), "Available")).toMatchObject({ status: "False", reason: "PodsDegraded" });
});

const DEAD = { ready: false, machine: "worker-1", isMachineDown: true } as const;
const reporting = (code: string) => ({ says: { problems: [{ code, severity: "error", message: "x" }] } });

test.each<[string, Changes, string]>([
  ["a replica is cut off", { 2: reporting("replica-not-following") }, "False NotFollowing"],
  ["a replica lacks a restriction", { 2: reporting("replica-outdated") }, "False NotFollowing"],
  [
    "an earlier release is cut off",
    { 2: { says: { message: "this read replica cannot follow the primary: x" } } },
    "False NotFollowing",
  ],
  ["the primary's machine is down", { 0: DEAD }, "False PrimaryUnavailable"],
  ["a replica's machine is down", { 2: DEAD }, "Unknown ReplicaUnreachable"],
  ["a replica does not respond", { 2: { poll: "failed" } }, "Unknown ReplicaUnreachable"],
  ["a replica does not run", { 2: { ...FAILING, poll: "none" } }, "Unknown Pending"],
  ["a new operator finds a replica down", { 1: { poll: "none" }, 2: FAILING }, "Unknown Pending"],
  ["a new operator has not polled yet", { 1: { poll: "none" } }, "True Synced"],
  ["a replica has another problem", { 2: reporting("redis-unavailable") }, "True Synced"],
])("after the replicas were synced, %s", (_what, changes, expected) => {
  const found = condition(three(changes, 3, { status: three() }), "ReplicasSynced");
  expect(`${found?.status} ${found?.reason}`).toBe(expected);
});

test("the primary's dead machine is named first, with what keeps the archive from failing over", () => {
  const said = (changes: Changes, parts?: StatusParts) => condition(three(changes, 3, parts), "Available")?.message;
  expect(said({ 0: DEAD, 1: DEAD, 2: DEAD })).toMatch(/alpha-0 is on machine worker-1.*no replica is ready/);
  expect(said({ 0: DEAD }, { spec: { replicas: 3, failover: { mode: "Manual" } } })).toContain("archive promote alpha");
  expect(said({ 0: DEAD })).toContain("has no successor, so a failover waits");
});

test("a document that is on its way does not hide a dead machine", () => {
  const lagging = { says: { federation: { ...POD_STATUS.federation, sequence: 0 } } };
  expect(condition(three({ 1: lagging }), "Ready")?.reason).toBe("ConfigNotSynced");
  const ready = condition(three({ 1: lagging, 2: DEAD }), "Ready");
  expect(ready).toMatchObject({ status: "False", reason: "PodsMissing" });
  expect(ready?.message).toContain("machine worker-1, which is down");
});

test("pods on one machine are a note that changes no condition, and ends when one moves", () => {
  const [here, there] = [{ machine: "worker-1" }, { machine: "worker-2" }];
  const status = three({ 0: here, 1: here, 2: here });
  expect(status).toEqual({ ...three(), sharedMachine: "worker-1" });
  expect(three({ 0: here, 1: here, 2: there }, 3, { status })).toEqual(three());
});
