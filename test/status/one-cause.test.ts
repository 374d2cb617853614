/** One fault of an archive, from the operator's observations to what `kubectl archive status` shows. */
import { ANNOTATIONS, type ArchiveNodeStatus, KINDS } from "@archivestream/crds";
import { type AdminStatus, PROBLEM_KINDS, type ProblemCode } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import type { KubeObject } from "../../kubectl/src/cluster.ts";
import { archiveFacts } from "../../kubectl/src/status/archive-facts.ts";
import { assess } from "../../kubectl/src/status/assessment.ts";
import type { NamedWatch } from "../../operator/src/cluster/named-watch.ts";
import { effectiveNode } from "../../operator/src/controllers/archive-node/effective.ts";
import { observedStatefulSet } from "../../operator/src/controllers/archive-node/observe.ts";
import type { ObservedPod } from "../../operator/src/controllers/archive-node/observed.ts";
import {
  type PromotionStep,
  waitingStep,
} from "../../operator/src/controllers/archive-node/promotion/promotion-step.ts";
import { PodReferences } from "../../operator/src/controllers/archive-node/references/pod-references.ts";
import { planRollout, type RolloutStep } from "../../operator/src/controllers/archive-node/rollout/pod-order.ts";
import { podProblem } from "../../operator/src/controllers/archive-node/status/pod-problems.ts";
import type { SourceProblem } from "../../operator/src/model/authorities.ts";
import type { PodReport } from "../../operator/src/model/facts.ts";
import type { PrimaryRecord } from "../../operator/src/model/primary-record.ts";
import { archiveNode } from "../testkit/operator/archive-node-builder.ts";
import {
  condition,
  NOW,
  nodeFacts,
  POD,
  POD_STATUS,
  RUNNING,
  SETTINGS,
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
  /** The spec has this version now, which the pods of revision 2 have. */
  readonly changedTo?: string;
  readonly unresolved?: readonly SourceProblem[];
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

const CHANGED_SET = observedStatefulSet({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "alpha" },
  spec: {},
  status: { currentRevision: "1", updateRevision: "2" },
});

function statusIn(
  { pods: given, record = FENCED, promotion, podRollout, changedTo, unresolved = [] }: Situation,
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
    ...(changedTo && {
      image: `${SETTINGS.nodeRepository}:${changedTo}`,
      currentRevision: CHANGED_SET.currentRevision,
      updateRevision: CHANGED_SET.updateRevision,
      updatedReplicas: pods.filter(({ revision }) => revision === "2").length,
    }),
  };
  const facts = { ...nodeFacts(), pods: new Map(given.flatMap((pod, at) => reportsOf(pod, at, record.ordinal))) };
  const parts = {
    spec: { replicas: length, ...(changedTo && { version: changedTo }) },
    annotations: { [ANNOTATIONS.primary]: JSON.stringify(record) },
  };
  const observed = { ...RUNNING, pods, claims, statefulSet, facts };
  const node = effectiveNode(archiveNode(parts), SETTINGS);
  return statusOf({
    ...parts,
    observed,
    input: { promotion, unresolved, podRollout: podRollout ?? planRollout({ node, observed, now }), now },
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
    /cannot be pulled; the rollout has stopped/,
    /^correct or revert the last change; correct spec.image/,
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

/** What both commands say. `why` has each step on a line of its own. */
function shown(
  status: ArchiveNodeStatus,
  seconds: number,
  pods?: readonly KubeObject[],
  leases?: readonly KubeObject[],
) {
  const spec = { replicas: status.effective?.replicas };
  const archive = { kind: "ArchiveNode", metadata: { name: "alpha", generation: 1 }, spec, status } as KubeObject;
  const surroundings = { leases, podsOf: () => pods, nowMs: NOW.getTime() + seconds * 1_000 };
  const { causes = [], issues = [] } = assess([archive], surroundings)[0] ?? {};
  const facts = archiveFacts(archive, surroundings);
  const stepsOfWhy = facts.flatMap((fact) => fact.split("\n→ ").slice(1));
  return { archive, causes, issues, facts, steps: causes.flatMap(({ remedy }) => remedy ?? []), stepsOfWhy };
}

function failing(status: Parameters<typeof podProblem>[0]): Pod {
  return { ...waiting(podProblem(status, "alpha")), wasReady: false, revision: "2" };
}
const container = (waits: object, lastState = {}) => ({
  containerStatuses: [
    { name: "archive", image: "x:1.2.e", ready: false, restartCount: 0, state: { waiting: waits }, lastState },
  ],
});
const MISTYPED = failing(container({ reason: "ImagePullBackOff" }));

test.each<[string, Pod, RegExp]>([
  ["a mistyped tag", MISTYPED, /image x:1.2.e cannot be pulled/],
  [
    "too little memory",
    failing(container({ reason: "CrashLoopBackOff" }, { terminated: { reason: "OOMKilled", exitCode: 137 } })),
    /OOMKilled/,
  ],
  [
    "a missing Secret",
    failing(container({ reason: "CreateContainerConfigError", message: 'secret "proxy" not found' })),
    /secret "proxy" not found/,
  ],
  [
    "requests that fit no machine",
    failing({ conditions: [{ type: "PodScheduled", status: "False", message: "2 Insufficient cpu." }] }),
    /Insufficient cpu/,
  ],
])("after a change with %s, both commands advise to correct or revert it", (_what, pod, cause) => {
  for (const pods of [[{}, pod], [{}, {}, pod], [pod]]) {
    const situation = { pods, changedTo: "1.2.e" };
    for (const seconds of [1, 600]) {
      const status = statusIn(situation, settled(situation), new Date(NOW.getTime() + seconds * 1_000));
      const { causes, facts, steps, stepsOfWhy } = shown(status, seconds);
      expect(causes.map(({ message }) => message)).toEqual([expect.stringMatching(cause)]);
      expect(facts[0]).toMatch(cause);
      expect(steps).toEqual([expect.stringMatching(/^correct or revert the last change; /)]);
      expect(stepsOfWhy).toEqual(steps);
    }
  }
});

test("a variable whose Secret is missing is one problem, although the operator and the kubelet both report it", async () => {
  const watch = { want() {}, forget() {}, version() {} } as unknown as NamedWatch;
  const references = new PodReferences({ read: async () => undefined, watches: { Secret: watch, ConfigMap: watch } });
  const env = [{ name: "KEY", valueFrom: { secretKeyRef: { name: "proxy", key: "key" } } }];
  const node = { ...archiveNode({ spec: { podTemplate: { env } } }), fromDefaults: [] };
  const { unresolved } = await references.of(node, new AbortController().signal);
  const pod = failing(container({ reason: "CreateContainerConfigError", message: 'secret "proxy" not found' }));
  for (const pods of [[{}, pod], [pod]]) {
    const situation = { pods, changedTo: "1.2.3", unresolved };
    const status = statusIn(situation, settled(situation), new Date(NOW.getTime() + 90_000));
    const { causes, steps, stepsOfWhy } = shown(status, 600);
    expect(causes.map(({ reason }) => reason)).toEqual(["SecretNotFound"]);
    expect(steps).toEqual([expect.stringMatching(/^correct or revert the last change; or create/)]);
    expect(stepsOfWhy).toEqual(steps);
  }
  expect(shown(statusIn({ pods: [pod], unresolved }), 600).steps).toEqual([expect.stringMatching(/^create/)]);
});

test("a first installation with a wrong image has nothing to revert, even at the second attempt", () => {
  for (const pods of [[MISTYPED], [MISTYPED, MISTYPED]]) {
    const first = statusIn({ pods: pods.map((pod) => ({ ...pod, revision: "1" })) });
    for (const status of [first, statusIn({ pods, changedTo: "1.2.e" }, first)]) {
      const { facts, steps, stepsOfWhy } = shown(status, 600);
      expect(steps).toEqual([expect.stringMatching(/^correct spec.image/)]);
      expect(stepsOfWhy).toEqual(steps);
      expect(facts.join()).not.toContain("revert");
    }
  }
});

test("the column VERSION shows what runs", () => {
  const { jsonPath = "" } = KINDS.ArchiveNode.columns.find(({ name }) => name === "Version") ?? {};
  const columnOf = (status: ArchiveNodeStatus) =>
    jsonPath
      .split(".")
      .slice(1)
      .reduce<unknown>((value, key) => (value as Record<string, unknown>)[key], { status });
  const changed = (...pods: readonly Pod[]) => columnOf(settled({ pods, changedTo: "2.0.0" }));
  expect([changed({}, MISTYPED), changed(MISTYPED)]).toEqual(["1.2.3", "1.2.3"]);
  expect(changed({ revision: "2" }, { revision: "2" })).toBe("2.0.0");
  expect(columnOf(statusIn({ pods: [MISTYPED], changedTo: "2.0.0" }))).toBeUndefined();
});

const kubePod = (at: number, ready: string, containersReady: string): KubeObject => ({
  kind: "Pod",
  metadata: { name: `alpha-${at}`, creationTimestamp: POD.createdAt },
  spec: { nodeName: `worker-${at}` },
  status: {
    conditions: [
      { type: "Ready", status: ready },
      { type: "ContainersReady", status: containersReady },
    ],
  },
});
const REPLICA = kubePod(1, "True", "True");
const ON_DEAD_MACHINE = [kubePod(0, "False", "True"), REPLICA];
const leaseAt = (seconds: number): KubeObject => ({
  kind: "Lease",
  metadata: { name: "archive-operator" },
  spec: { renewTime: new Date(NOW.getTime() + seconds * 1_000).toISOString(), leaseDurationSeconds: 15 },
});
const healthy = () => statusIn({ pods: [{}, {}] });

test("an operator that died with the primary's machine is part of that problem, until it is overdue", () => {
  const { causes, issues, steps, stepsOfWhy } = shown(healthy(), 120, ON_DEAD_MACHINE, [leaseAt(0)]);
  expect(causes.map(({ message }) => message)).toEqual([
    expect.stringMatching(/worker-0, which is down.*the operator is down too, and the failover waits for it$/),
  ]);
  expect(steps).toEqual([expect.stringMatching(/^check machine worker-0, and wait for the failover/)]);
  expect(stepsOfWhy).toEqual(steps);
  expect(issues.map(({ reason }) => reason)).toEqual(["MachineDown", "NoOperator"]);
  for (const leases of [[leaseAt(0)], []])
    expect(shown(healthy(), 900, ON_DEAD_MACHINE, leases).steps[1]).toMatch(/^Check that an operator is running/);
});

test("why does not call an archive ready whose status no operator keeps current", () => {
  expect(shown(healthy(), 900, undefined, [leaseAt(900)]).facts).toEqual([]);
  const { facts, steps, stepsOfWhy } = shown(healthy(), 900, undefined, [leaseAt(0)]);
  expect(facts).toEqual([expect.stringMatching(/^NoOperator: /)]);
  expect(stepsOfWhy).toEqual(steps);
});

test("the other archives of that operator add no step, but it has its own if no machine is down", () => {
  const { archive } = shown(healthy(), 120);
  const beta = { ...archive, metadata: { ...archive.metadata, name: "beta" } };
  const surroundings = {
    leases: [leaseAt(0)],
    podsOf: (one: KubeObject) => (one === archive ? ON_DEAD_MACHINE : undefined),
    nowMs: NOW.getTime() + 120_000,
  };
  expect(assess([archive, beta], surroundings)[1]?.causes).toMatchObject([{ reason: "NoOperator", remedy: undefined }]);
  expect(assess([beta], surroundings)[0]?.causes[0]?.remedy).toMatch(/^Check that an operator is running/);
});

const UNPOLLED: Pod = { says: "nothing" };
const STARTING: Pod = { ready: false, restarted: true, says: { phase: "Starting" } };

test.each<[string, Situation]>([
  ["nothing", { pods: [{}, {}] }],
  ["a silent primary", { pods: [{ says: "unreachable" }, CUT_OFF], promotion: PENDING }],
  ["the dead machine, before any poll", { pods: [{ ...DEAD, ...UNPOLLED }, UNPOLLED] }],
  ["the dead machine", { pods: [DEAD, CUT_OFF], promotion: PENDING }],
  ["the failover", { pods: [DEAD, CUT_OFF], record: REVOKED, promotion: waitingStep("FailingOver", "soon") }],
  ["a new primary that starts", { pods: [DEAD, STARTING], record: FAILED_OVER }],
  ["the new primary", { pods: [DEAD, {}], record: FAILED_OVER }],
  ["a primary that starts again", { pods: [STARTING, CUT_OFF], promotion: waitingStep("PrimaryStarting", "x") }],
  ["a former primary that starts again", { pods: [STARTING, {}], record: FAILED_OVER }],
])("a machine has died with the operator, which last saw %s: there is one step", (_what, situation) => {
  const status = statusIn(situation, healthy());
  const primaries = { dead: kubePod(0, "False", "True"), starting: kubePod(0, "False", "False"), missing: [] };
  const replicas = { ready: REPLICA, starting: kubePod(1, "False", "False") };
  // An operator that saw a pod start again had survived the machine, so a later end is a fault of its own.
  const renewals = situation.pods[0] === STARTING ? [300] : [0, 300];
  const several = Object.entries(primaries).flatMap(([first, primary]) =>
    Object.entries(replicas).flatMap(([second, replica]) =>
      renewals.flatMap((renewed) => {
        const { steps, stepsOfWhy } = shown(status, 300, [primary, replica].flat(), [leaseAt(renewed)]);
        return steps.length === 1 && stepsOfWhy.length <= 1 ? [] : [{ first, second, renewed, steps }];
      }),
    ),
  );
  expect(several).toEqual([]);
});
