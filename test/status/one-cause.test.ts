/** One fault of an archive, from the operator's observations to what `kubectl archive status` shows. */
import { ANNOTATIONS, type ArchiveNodeStatus } from "@archivestream/crds";
import { type AdminStatus, PROBLEM_KINDS, type ProblemCode } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import type { KubeObject } from "../../kubectl/src/cluster.ts";
import { assess } from "../../kubectl/src/status/assessment.ts";
import type { ObservedPod } from "../../operator/src/controllers/archive-node/observed.ts";
import {
  type PromotionStep,
  waitingStep,
} from "../../operator/src/controllers/archive-node/promotion/promotion-step.ts";
import type { RolloutStep } from "../../operator/src/controllers/archive-node/rollout/pod-order.ts";
import type { PodReport } from "../../operator/src/model/facts.ts";
import type { PrimaryRecord } from "../../operator/src/model/primary-record.ts";
import {
  condition,
  NOW,
  nodeFacts,
  POD,
  POD_STATUS,
  RUNNING,
  statusOf,
} from "../testkit/operator/archive-node-status.ts";

interface Pod extends Partial<ObservedPod> {
  readonly says?: Partial<AdminStatus> | "unreachable" | "nothing";
  readonly isUnbound?: true;
}

interface Situation {
  readonly pods: readonly Pod[];
  readonly record?: PrimaryRecord;
  readonly promotion?: PromotionStep;
  readonly podRollout?: RolloutStep;
}

const FENCED: PrimaryRecord = {
  term: 0,
  state: "Active",
  ordinal: 0,
  fencing: { choice: 1, successor: 1, acknowledgedBy: "0" },
};

function reportsOf({ says = {} }: Pod, at: number, primary: number): [string, PodReport][] {
  const [name, podUid] = [`alpha-${at}`, `${at}`];
  if (says === "nothing") return [];
  if (says === "unreachable")
    return [[name, { state: "unreachable", podUid, message: "is silent; check the pod's log" }]];
  const role = at === primary ? { member: "primary" as const } : { member: "replica" as const, behind: 0 };
  return [[name, { state: "answered", podUid, status: { ...POD_STATUS, ...role, problems: [], ...says } }]];
}

function statusIn(
  { pods: given, record = FENCED, promotion, podRollout }: Situation,
  stored?: ArchiveNodeStatus,
  now = NOW,
) {
  const pods = given.map((pod, at) => ({ ...POD, name: `alpha-${at}`, uid: `${at}`, machine: `worker-${at}`, ...pod }));
  const claims = pods.flatMap(({ name, isUnbound }) =>
    RUNNING.claims.map((claim) => ({ ...claim, name: `data-${name}`, bound: !isUnbound })),
  );
  const { length } = pods;
  const readyReplicas = pods.filter(({ ready }) => ready).length;
  const statefulSet = {
    ...RUNNING.statefulSet!,
    specReplicas: length,
    replicas: length,
    updatedReplicas: length,
    readyReplicas,
  };
  const facts = { ...nodeFacts(), pods: new Map(given.flatMap((pod, at) => reportsOf(pod, at, record.ordinal))) };
  return statusOf({
    spec: { replicas: length },
    annotations: { [ANNOTATIONS.primary]: JSON.stringify(record) },
    observed: { pods, claims, statefulSet, facts },
    input: { promotion, podRollout, now },
    ...(stored && { status: stored }),
  });
}

const LAGGING: Pod = { says: { trust: { sequence: 0, digest: "" }, federation: { sequence: 0, digest: "" } } };
const reporting = (...codes: readonly ProblemCode[]) => ({
  problems: codes.map((code) => ({ code, severity: PROBLEM_KINDS[code].severity, message: "x" })),
});
const CUT_OFF: Pod = { says: reporting("replica-not-following") };
const DEAD: Pod = { ready: false, isMachineDown: true, says: "unreachable" };
const CRASHING: Pod = { ready: false, restarted: true, problem: "the archive keeps crashing", says: "unreachable" };
const waiting = (problem: string): Pod => ({ ready: false, lacksAddress: true, problem, says: "nothing" });
const UNSCHEDULED: Pod = { ...waiting("cannot be scheduled: Insufficient cpu"), isUnbound: true };
const UNBOUND: Pod = {
  ...waiting("waits for its volume, which is not bound; see the StorageReady condition"),
  isUnbound: true,
};
const FULL: Pod = {
  says: { phase: "Degraded", message: "the volume is full", ...reporting("storage-unwritable", "volume-low") },
};
const PENDING = waitingStep("FailoverPending", "a failover to pod alpha-1 begins at noon");
const rolloutWith = (reason: "NewSpecFails" | "PodNotReady"): RolloutStep => ({
  strategy: { type: "OnDelete" },
  wait: { reason, pod: "alpha-1", next: "alpha-0" },
});
const REVOKED: PrimaryRecord = { ...FENCED, state: "Released", successor: 1, cause: "Failover" };
const FAILED_OVER: PrimaryRecord = {
  term: 1,
  state: "Active",
  ordinal: 1,
  cause: "Failover",
  risk: "x",
  unmerged: [0],
};

/** The fault begins while a document is on its way to the last pod. */
function settled(situation: Situation): ArchiveNodeStatus {
  const before = statusIn({ pods: situation.pods.map((_pod, at, all) => (at === all.length - 1 ? LAGGING : {})) });
  return statusIn(situation, before);
}

function assessed(status: ArchiveNodeStatus, seconds: number, ...others: readonly KubeObject[]) {
  const archive = { kind: "ArchiveNode", metadata: { name: "alpha", generation: 1 }, spec: {}, status } as KubeObject;
  return assess([archive, ...others], {
    leases: undefined,
    podsOf: () => undefined,
    nowMs: NOW.getTime() + seconds * 1_000,
  });
}

/** The fault, the two conditions of documents, the cause, its step, and the warnings that remain. */
type Row = [string, Situation, string, RegExp, RegExp, readonly string[]];

test.each<Row>([
  [
    "the primary's machine dies",
    { pods: [DEAD, CUT_OFF], promotion: PENDING },
    "PodsUnreachable",
    /worker-0, which is down/,
    /wait for the failover/,
    ["FailoverPending", "PrimaryUnavailable"],
  ],
  [
    "the failover runs",
    { pods: [DEAD, CUT_OFF], record: REVOKED, promotion: waitingStep("FailingOver", "soon") },
    "PodsUnreachable",
    /worker-0, which is down/,
    /wait for the failover/,
    ["FailingOver", "PrimaryUnavailable"],
  ],
  [
    "the failover is over",
    { pods: [DEAD, {}], record: FAILED_OVER },
    "PodsUnreachable",
    /worker-0, which is down/,
    /powered off: kubectl taint/,
    ["Failover", "ReplicaUnreachable"],
  ],
  [
    "a replica's machine dies",
    { pods: [{}, { ...DEAD, ...LAGGING }] },
    "PodsUnreachable",
    /worker-1, which is down/,
    /check machine/,
    ["ReplicaUnreachable"],
  ],
  ["the only machine dies", { pods: [DEAD] }, "PodsUnreachable", /worker-0, which is down/, /kubectl taint/, []],
  [
    "the primary crashes",
    { pods: [CRASHING, CUT_OFF] },
    "Synced",
    /keeps crashing/,
    /describe pod alpha-0/,
    ["PrimaryUnavailable"],
  ],
  ...(["PrimaryStarting", "RepeatedCrashes"] as const).map(
    (reason): Row => [
      `the primary crashes, and the failover waits with ${reason}`,
      { pods: [CRASHING, CUT_OFF], promotion: waitingStep(reason, "run kubectl archive promote") },
      "Synced",
      /keeps crashing/,
      /describe pod alpha-0/,
      ["PrimaryUnavailable", reason].sort(),
    ],
  ),
  [
    "the primary's machine is dead, and the replica refuses readers",
    { pods: [DEAD, { says: reporting("replica-not-following", "replica-stale") }], promotion: PENDING },
    "PodsUnreachable",
    /worker-0, which is down/,
    /wait for the failover/,
    ["FailoverPending", "PrimaryUnavailable", "replica-stale"],
  ],
  [
    "a wrong image stops a rollout",
    { pods: [{}, waiting("image x cannot be pulled; correct spec.image")], podRollout: rolloutWith("NewSpecFails") },
    "Synced",
    /cannot be pulled/,
    /^correct spec.image.*the rollout has stopped/,
    [],
  ],
  [
    "a dead machine holds up a rollout",
    { pods: [{}, DEAD], podRollout: rolloutWith("PodNotReady") },
    "PodsUnreachable",
    /worker-1, which is down/,
    /check machine.*the rollout waits until pod alpha-1/,
    ["ReplicaUnreachable"],
  ],
  ["the only pod crashes", { pods: [CRASHING] }, "Pending", /keeps crashing/, /describe pod alpha-0/, []],
  [
    "an image is wrong",
    { pods: [{}, waiting("image x cannot be pulled; correct spec.image")] },
    "Synced",
    /cannot be pulled/,
    /^correct spec.image/,
    [],
  ],
  ["no machine fits", { pods: [{}, UNSCHEDULED] }, "Synced", /Insufficient cpu/, /describe pod alpha-1/, []],
  ["a volume is not provisioned", { pods: [{}, UNBOUND] }, "Synced", /not bound yet/, /StorageClass/, []],
  ["the volume is full", { pods: [FULL, {}] }, "Synced", /the volume is full/, /spec.storage.size/, []],
])("%s", (_what, situation, documents, cause, step, warnings) => {
  const status = settled(situation);
  expect([condition(status, "TrustSynced")?.reason, condition(status, "ConfigSynced")?.reason]).toEqual([
    documents,
    documents,
  ]);
  for (const seconds of [1, 600]) {
    const [first, ...rest] = assessed(status, seconds)[0]?.causes ?? [];
    expect(first).toMatchObject({
      severity: "Problem",
      message: expect.stringMatching(cause) as unknown,
      remedy: expect.stringMatching(step) as unknown,
    });
    expect(rest.map(({ severity, reason, remedy }) => `${severity} ${reason} ${remedy}`).sort()).toEqual(
      warnings.map((reason) => `Warning ${reason} undefined`),
    );
  }
  // A restarted operator hears from the pods one by one.
  for (const unpolled of [[], [0], [1], [0, 1]]) {
    const pods = situation.pods.map((pod, at): Pod => (unpolled.includes(at) ? { ...pod, says: "nothing" } : pod));
    const later = statusIn({ ...situation, pods }, status, new Date(NOW.getTime() + 30_000));
    for (const type of ["TrustSynced", "ConfigSynced"] as const)
      expect(condition(later, type)).toEqual(condition(status, type));
  }
});

test("before Kubernetes notices a dead primary, the announced failover is the cause, and nothing advises a taint", () => {
  const status = settled({ pods: [{ says: "unreachable" }, CUT_OFF], promotion: PENDING });
  expect(assessed(status, 600)[0]?.causes.map(({ reason }) => reason)).toEqual([
    "FailoverPending",
    "PrimaryUnavailable",
  ]);
  expect(JSON.stringify(status)).not.toContain("kubectl taint");
});

test("a primary that only the operator cannot reach is one problem", () => {
  const status = settled({ pods: [{ says: "unreachable" }, {}], promotion: waitingStep("NoSecondWitness", "x") });
  const steps = assessed(status, 600)[0]?.causes.filter(({ remedy }) => remedy !== undefined);
  expect(steps?.map(({ reason }) => reason)).toEqual(["NoSecondWitness"]);
});

test("a dead machine does not hide that a collection has opened without its holder", () => {
  const status = settled({ pods: [DEAD, { says: reporting("holder-unanswered") }], record: FAILED_OVER });
  expect(assessed(status, 600)[0]?.causes.map(({ message }) => message)).toContainEqual(
    expect.stringContaining("holder-unanswered"),
  );
});

test("a second fault keeps its own step", () => {
  const status = settled({ pods: [{ says: reporting("token-unusable") }, DEAD] });
  const steps = assessed(status, 1)[0]?.causes.filter(({ remedy }) => remedy !== undefined);
  expect(steps?.map(({ reason }) => reason).sort()).toEqual(["PodsMissing", "ProblemsFound"]);
});

test("a planned promotion is a problem only when it lasts", () => {
  const record: PrimaryRecord = { ...FENCED, state: "Released", successor: 1, isPlanned: true };
  const status = statusIn({ pods: [{}, {}], record });
  expect([5, 90].map((seconds) => assessed(status, seconds)[0]?.state)).toEqual(["Waiting", "Problem"]);
});

test.each([
  ["ArchiveCollection", { nodeRef: { name: "alpha" } }, "Unavailable", ["archivenode/alpha"]],
  ["FederationPeer", { nodeName: "beta", nodeRef: { name: "alpha" } }, "DialFailed", ["archivenode/alpha"]],
  ["FederationPeer", { nodeName: "alpha" }, "DialFailed", []],
  ["ArchiveCollection", { nodeRef: { name: "beta" } }, "Unavailable", []],
])("a %s with %j that reports %s refers to %j", (kind, spec, reason, see) => {
  const status = { observedGeneration: 1, conditions: [{ type: "Ready", status: "False", reason, message: "x" }] };
  const items = assessed(settled({ pods: [DEAD] }), 1, {
    kind,
    metadata: { name: "other", generation: 1 },
    spec,
    status,
  });
  expect(items.find(({ name }) => name === "other")).toMatchObject({ see, causes: { length: 1 - see.length } });
});

test.each<[string, Pod, string]>([
  ["is not polled yet", { says: "nothing" }, "True"],
  ["restarts", { ready: false, says: "unreachable" }, "True"],
  ["does not respond", { says: "unreachable" }, "Unknown"],
  ["keeps crashing", CRASHING, "Unknown"],
  ["is on a dead machine", DEAD, "Unknown"],
])("the health of the bucket while the primary %s", (_what, { says, ...pod }, expected) => {
  const spec = { storage: { objectStore: { endpoint: "https://s3.example.org", bucket: "library" } } };
  const status = statusOf({ spec, observed: { facts: nodeFacts({ objectStore: { isWell: true } }) } });
  const facts = { ...nodeFacts(), pods: new Map(reportsOf({ ...(says && { says }) }, 0, 0)) };
  const later = statusOf({ spec, status, observed: { pods: [{ ...POD, uid: "0", ...pod }], facts } });
  expect(condition(later, "ObjectStoreHealthy")?.status).toBe(expected);
});
