/** When a terminating primary hands its role over, to which pod, and what happens if that goes wrong. */
import { ANNOTATIONS, type ArchiveNodeSpec } from "@archivestream/crds";
import type { AdminStatus, RoleReport } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NOW, POD, POD_STATUS, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { PodReport } from "../../../model/facts.ts";
import { NO_RISK, type PrimaryRecord } from "../../../model/primary-record.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedPod, ObservedStatefulSet } from "../observed.ts";
import { planPromotion } from "./promotion.ts";
import { promotedCondition } from "./promotion-status.ts";

interface Pod extends Partial<ObservedPod> {
  readonly isLeaving?: true;
  /** `stale`: its report is from before its deletion. */
  readonly report?: "stale" | "unreachable" | "none";
  readonly says?: Partial<AdminStatus>;
  readonly role?: Partial<RoleReport>;
}

interface Situation {
  readonly record?: PrimaryRecord;
  readonly spec?: ArchiveNodeSpec;
  readonly set?: Partial<ObservedStatefulSet>;
  readonly request?: string;
}

const ACTIVE: PrimaryRecord = { term: 0, state: "Active", ordinal: 0 };
const PLANNED: PrimaryRecord = { ...ACTIVE, state: "Released", successor: 1, isPlanned: true };
const RELEASED: PrimaryRecord = { ...PLANNED, isSwitchover: true, uninformedPod: "uid-0" };
const LEAVING: Pod = { isLeaving: true };
const STOPPING: Pod = { role: { isStopping: true } };
const COMPLETE: Pod = { role: { journalBytes: 9 } };
const LACKING: Pod = { role: { journalBytes: 8 } };
const STEPPED_DOWN: Pod = { ...LEAVING, ...COMPLETE };
const STARTING: Pod = { uid: "next", ready: false, report: "unreachable" };

function reportOf(pod: Pod & ObservedPod, isPrimary: boolean, { term, state }: PrimaryRecord): PodReport {
  if (pod.report === "none") return { state: "unreachable", podUid: "of an earlier pod", message: "" };
  if (pod.report === "unreachable") return { state: "unreachable", podUid: pod.uid, message: "" };
  const member = isPrimary && state !== "Released" ? "primary" : "replica";
  const role = { term, state, ...pod.role };
  const status: AdminStatus = { ...POD_STATUS, member, behind: 0, role, ...pod.says };
  return { state: "answered", podUid: pod.uid, status, ...(pod.isLeaving && !pod.report && { isTerminating: true }) };
}

function inputOf(given: readonly Pod[], { record = ACTIVE, spec, set, request }: Situation = {}) {
  const object = archiveNode({ spec: { replicas: given.length, ...spec } });
  const metadata = { ...object.metadata, annotations: { [ANNOTATIONS.primary]: JSON.stringify(record) } };
  const all = given.map((pod, at) => ({ ...POD, name: `alpha-${at}`, uid: `uid-${at}`, machine: `m${at}`, ...pod }));
  const observed = {
    ...RUNNING,
    statefulSet: RUNNING.statefulSet && { ...RUNNING.statefulSet, ...set },
    pods: all.filter(({ isLeaving }) => !isLeaving),
    leavingPods: all.filter(({ isLeaving }) => isLeaving).map((pod) => ({ ...pod, endsBefore: "", finalizers: [] })),
    facts: { pods: new Map(all.map((pod, at) => [pod.name, reportOf(pod, at === record.ordinal, record)])) },
  };
  const node = effectiveNode({ ...object, metadata }, SETTINGS);
  return { node, observed, request, stored: undefined, now: NOW };
}

const nextOf = (given: readonly Pod[], situation?: Situation) => planPromotion(inputOf(given, situation)).next;

test("the record of a switchover has no cause, which released operators could not parse", () => {
  expect(nextOf([LEAVING, {}])).toEqual({ ...PLANNED, isSwitchover: true });
});

test.each([true, false])("a primary's word begins a switchover although its pod stays (ready: %s)", (ready) => {
  expect(nextOf([{ ...STOPPING, ready }, {}])).toEqual({ ...PLANNED, isSwitchover: true });
});

test("a primary that was told to stop gets its role back from a slow successor only after its restart", () => {
  const stopping: Pod = { role: { isStopping: true, journalBytes: 9 } };
  const record = RELEASED;
  expect(nextOf([stopping, LACKING], { record })).toBeUndefined();
  expect(nextOf([{ ...stopping, ready: false, hasEnded: true }, LACKING], { record })).toBeUndefined();
  expect(nextOf([{ ...stopping, ready: false, hasEnded: true }, COMPLETE], { record })?.ordinal).toBe(1);
  expect(nextOf([COMPLETE, LACKING], { record })).toMatchObject({ state: "Starting", ordinal: 0 });
});

test.each<[string, Pod]>([
  ["terminates too", LEAVING],
  ["was told to stop", STOPPING],
  ["is on the same machine", { machine: "m0" }],
  ["is not updated yet", { revision: "0" }],
  ["is not ready", { ready: false }],
  ["is unreachable", { report: "unreachable" }],
  ["is far behind", { says: { behind: 101 } }],
  ["does not follow the primary", COMPLETE],
  ["refuses writes", { says: { phase: "Degraded" } }],
])("a replica that %s is no successor", (_why, replica) => {
  expect(nextOf([LEAVING, replica])).toBeUndefined();
  expect(nextOf([LEAVING, replica, {}])?.successor).toBe(2);
});

test.each<[string, Pod, Situation]>([
  ["the primary stays", {}, {}],
  ["the primary's pod has ended since its word", { ...STOPPING, ready: false, hasEnded: true }, {}],
  ["the primary has not responded since its deletion", { ...LEAVING, report: "stale" }, {}],
  ["the primary's machine is dead", { ...LEAVING, report: "unreachable" }, {}],
  ["the primary is already stopping", { ...LEAVING, says: { phase: "Draining" } }, {}],
  ["the primary is still recovering", { ...LEAVING, says: { phase: "Starting" } }, {}],
  ["the mode is Manual", LEAVING, { spec: { failover: { mode: "Manual" } } }],
  ["the archive is scaled to zero", LEAVING, { spec: { replicas: 0 } }],
  ["the replica is about to be removed", LEAVING, { spec: { replicas: 1 } }],
  ["the StatefulSet is being deleted", LEAVING, { set: { terminating: true } }],
  ["the newest revision is not known yet", LEAVING, { set: { upToDate: false } }],
])("no switchover begins if %s", (_why, primary, situation) => {
  expect(nextOf([primary, {}], situation)).toBeUndefined();
});

test.each<[boolean | undefined, boolean | undefined, number | undefined]>([
  [true, true, 1],
  [true, undefined, undefined],
  [undefined, true, undefined],
  [false, true, undefined],
])(
  "with OpenSearch, a primary that can hand over (%s) and such a replica (%s) give the successor %s",
  (gives, takes, successor) => {
    const saying = (canHandOverLedger: boolean | undefined): Pod =>
      canHandOverLedger === undefined ? {} : { role: { canHandOverLedger } };
    const spec = { index: { openSearch: { enabled: true, endpoints: ["https://search.test"] } } };
    expect(nextOf([{ ...LEAVING, ...saying(gives) }, saying(takes)], { spec })?.successor).toBe(successor);
  },
);

test("the most current replica is preferred, then the newest pod", () => {
  const newer = { createdAt: "2026-11-23T12:00:00Z" };
  expect(nextOf([LEAVING, {}, newer])?.successor).toBe(2);
  expect(nextOf([LEAVING, {}, { ...newer, says: { behind: 1 } }])?.successor).toBe(1);
});

test("with OnDelete, the successor may be as outdated as the primary", () => {
  const situation: Situation = { spec: { updateStrategy: { type: "OnDelete" } }, set: { updateRevision: "2" } };
  expect(nextOf([LEAVING, {}], situation)?.successor).toBe(1);
  expect(nextOf([{ ...LEAVING, revision: "2" }, {}], situation)).toBeUndefined();
});

test("when Kubernetes replaces the pods, an outdated replica takes over unless an updated one can", () => {
  const situation: Situation = { set: { updateRevision: "2", strategy: { type: "RollingUpdate", partition: 0 } } };
  expect(nextOf([LEAVING, {}], situation)?.successor).toBe(1);
  expect(nextOf([LEAVING, {}, { revision: "2", says: { behind: 1 } }], situation)?.successor).toBe(2);
  expect(nextOf([LEAVING, {}], { set: { updateRevision: "2", strategy: { type: "OnDelete" } } })).toBeUndefined();
});

test.each<[string, readonly Pod[], number]>([
  ["the successor has everything", [STEPPED_DOWN, COMPLETE, COMPLETE], 1],
  ["another replica has everything first", [STEPPED_DOWN, LACKING, COMPLETE], 2],
  ["the successor was evicted too", [STEPPED_DOWN, STEPPED_DOWN, COMPLETE], 2],
  ["all replicas were evicted", [STEPPED_DOWN, STEPPED_DOWN], 0],
  ["the primary's next pod runs before the successor has everything", [{ ...COMPLETE, uid: "next" }, LACKING], 0],
])("nothing is lost if %s", (_what, pods, ordinal) => {
  const next = nextOf(pods, { record: RELEASED });
  expect(next).toEqual({ term: 1, state: "Starting", ordinal, risk: NO_RISK, isSwitchover: true });
});

test.each<[string, readonly Pod[]]>([
  ["the primary finishes an upload", [{ ...LEAVING, says: { member: "primary" } }, COMPLETE]],
  ["the primary is silent", [{ ...LEAVING, report: "unreachable" }, COMPLETE]],
  ["the successor lacks changes", [STEPPED_DOWN, LACKING]],
  ["the stand-in for an evicted successor lacks changes", [STEPPED_DOWN, STEPPED_DOWN, LACKING]],
  ["a new leader has not polled the stand-in", [STEPPED_DOWN, STEPPED_DOWN, { report: "none" }]],
  ["the primary's next pod starts", [STARTING, COMPLETE]],
])("no pod is promoted while %s", (_what, pods) => {
  expect(nextOf(pods, { record: RELEASED })).toBeUndefined();
});

test.each<[string, readonly Pod[], string, string]>([
  ["a user accepts the loss", [STARTING, COMPLETE], "alpha-1@0:accept-loss", "Requested"],
  ["the pod that a user names has failed", [STARTING, LEAVING, {}], "alpha-1@0:accept-loss", "Failover"],
  ["the primary returns with an empty volume", [{ uid: "next", role: { journalBytes: 0 } }, COMPLETE], "", "Failover"],
  ["the primary returns with an older volume", [{ ...LACKING, uid: "next" }, COMPLETE], "", "Failover"],
])("the status warns of missing changes if %s", (_what, pods, request, reason) => {
  let record = RELEASED;
  for (let steps = 0; steps < 2 && record.state === "Released"; steps += 1)
    record = nextOf(pods, { record, request }) ?? record;
  expect(record).toMatchObject({ term: 1, state: "Starting", unmerged: [0] });
  expect(promotedCondition(inputOf(pods, { record: { ...record, state: "Active" } }))).toMatchObject({
    status: "True",
    reason,
    message: expect.stringContaining("takedowns may be missing") as unknown,
  });
});

test("a successor that is evicted while it starts becomes active, and hands the role on", () => {
  const record: PrimaryRecord = { term: 1, state: "Starting", ordinal: 1, risk: NO_RISK, isSwitchover: true };
  const active = { ...record, state: "Active" } as const;
  expect(nextOf([LEAVING, LEAVING, {}], { record })).toEqual(active);
  expect(nextOf([LEAVING, LEAVING, {}], { record: active })).toMatchObject({ state: "Released", successor: 2 });
});

test("a primary that is evicted during a requested promotion waits for it, and the chosen pod stays the successor", () => {
  const pods = [STEPPED_DOWN, LACKING, COMPLETE];
  expect(nextOf(pods, { record: { ...PLANNED, cause: "Requested" } })?.isSwitchover).toBe(true);
  expect(nextOf(pods, { record: { ...RELEASED, cause: "Requested" } })).toBeUndefined();
});

const BUCKET = { storage: { objectStore: { endpoint: "https://s3.example", bucket: "warcs" } } };
const PROMOTABLE = { ...BUCKET, failover: { promotableReplica: true } };
const ABLE: Pod = { says: { objectStore: { isWell: true } }, role: { fencing: {}, hasBucketFailover: true } };
const WITHOUT_BUCKET: Pod = { role: { fencing: {} } };

test.each<[string, Pod, Pod, boolean]>([
  ["both support it", ABLE, ABLE, true],
  ["the bucket has reached only the replica", WITHOUT_BUCKET, ABLE, true],
  ["the bucket has reached only the primary", ABLE, WITHOUT_BUCKET, false],
])("with a bucket, whether the role can move if %s", (_name, primary, replica, canMove) => {
  const spec = PROMOTABLE;
  expect(nextOf([{ ...primary, ...LEAVING }, replica], { spec })?.successor).toBe(canMove ? 1 : undefined);
  expect(nextOf([primary, replica], { spec })?.fencing?.successor).toBe(canMove ? 1 : undefined);
  const { next, waiting } = planPromotion(inputOf([primary, replica], { spec, request: "alpha-1@0" }));
  expect(next?.state ?? waiting?.reason).toBe(canMove ? "Released" : "NotSupported");
});

test.each<[ArchiveNodeSpec, string, string]>([
  [PROMOTABLE, "alpha-reader-0", "is a cache replica"],
  [BUCKET, "alpha-1", "without spec.failover.promotableReplica"],
])("with %j, a request for %s is refused", (spec, pod, message) => {
  const { waiting } = planPromotion(inputOf([{}, {}], { spec, request: `${pod}@0` }));
  expect(waiting).toEqual({ reason: "Refused", message: expect.stringContaining(message) as string });
});

test.each<[string, Pod, Pod, string]>([
  ["supports it", ABLE, ABLE, "Released"],
  ["has no bucket yet", WITHOUT_BUCKET, ABLE, "Released"],
])("without the field, whether the role returns to a first pod that %s", (_name, first, primary, outcome) => {
  const record: PrimaryRecord = { term: 1, state: "Active", ordinal: 1 };
  const { next, waiting } = planPromotion(inputOf([first, primary], { spec: BUCKET, record }));
  expect(next?.state ?? waiting?.reason).toBe(outcome);
});
