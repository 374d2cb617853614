import type { ArchiveNodeSpec } from "@archivestream/crds";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NOW, POD, POD_STATUS, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { PodReport } from "../../../model/facts.ts";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import { effectiveNode } from "../effective.ts";
import type { LeavingPod, ObservedPod, ObservedStatefulSet, UpdateStrategy } from "../observed.ts";
import { planRollout, type RolloutInput, unreadyPodToReplace } from "./pod-order.ts";

const ago = (seconds: number) => new Date(NOW.getTime() - seconds * 1_000).toISOString();
const NEW = { revision: "new", readySince: ago(10) };
const STARTING = { ready: false, wasReady: false, createdAt: ago(10) };

const STATES = {
  old: {},
  new: NEW,
  "old/starting": STARTING,
  "old/failing": { ...STARTING, problem: "image cannot be pulled" },
  "old/unready": { ready: false },
  "old/crashing": { ready: false, restarted: true, problem: "keeps crashing" },
  "old/down": { ready: false, isMachineDown: true },
  "old/leaving": { endsBefore: ago(-30) },
  "old/stuck": { endsBefore: ago(600), isMachineDown: true },
  "new/starting": { ...NEW, ...STARTING },
  "new/slow": { ...NEW, ...STARTING, createdAt: ago(600) },
  "new/failing": { ...NEW, ...STARTING, problem: "image cannot be pulled" },
  "new/restarted": { ...NEW, restarted: true },
  "new/recovered": { ...NEW, restarted: true, readySince: ago(600) },
  "new/behind": { ...NEW, behind: 5_000 },
  "new/hopeless": { ...NEW, behind: 5_000, readySince: ago(600) },
  "new/unpolled": { ...NEW, isPolled: false },
  "new/beside-0": { ...NEW, behind: 5_000, machine: "machine-0" },
  missing: {},
} as const;

type PodState = Partial<ObservedPod & LeavingPod & { behind: number; isPolled: boolean }>;

interface Situation {
  readonly spec?: ArchiveNodeSpec;
  readonly set?: Partial<ObservedStatefulSet>;
  readonly state?: PrimaryRecord["state"];
  readonly input?: Partial<RolloutInput>;
}

/** @param text - the {@link STATES} of the pods by number. A star marks the primary */
function inputOf(text: string, { spec, set, state = "Active", input }: Situation = {}): RolloutInput {
  const words = text.split(" ");
  const all = words.flatMap((word, ordinal) => {
    const given: PodState = STATES[word.replace("*", "") as keyof typeof STATES];
    const name = `alpha-${ordinal}`;
    const pod = { ...POD, name, uid: name, revision: "old", machine: `machine-${ordinal}`, ...given };
    return word.startsWith("missing") ? [] : [pod];
  });
  const role = { term: 1, state: "Active" } as const;
  const reports = all
    .filter(({ isPolled }) => isPolled !== false)
    .map(({ name, behind = 0 }): [string, PodReport] => [
      name,
      { state: "answered", podUid: name, status: { ...POD_STATUS, role, behind } },
    ]);
  const statefulSet: ObservedStatefulSet = {
    ...(RUNNING.statefulSet as ObservedStatefulSet),
    specReplicas: words.length,
    updateRevision: "new",
    strategy: { type: "OnDelete" },
    ...set,
  };
  const primary = { term: 1, state, ordinal: words.findIndex((word) => word.endsWith("*")) };
  return {
    node: { ...effectiveNode(archiveNode({ spec: { replicas: words.length, ...spec } }), SETTINGS), primary },
    observed: {
      ...RUNNING,
      statefulSet,
      pods: all.filter(({ endsBefore }) => endsBefore === undefined),
      leavingPods: all.flatMap(({ endsBefore, ...pod }) => (endsBefore ? { ...pod, endsBefore, finalizers: [] } : [])),
      facts: { pods: new Map(reports) },
    },
    now: NOW,
    ...input,
  };
}

const AT_REST: UpdateStrategy = { type: "RollingUpdate", partition: 0 };
const ORDERED: UpdateStrategy = { type: "OnDelete" };
const BY_KUBERNETES = { set: { strategy: AT_REST } };
const PARTITIONED = { set: { strategy: { type: "RollingUpdate", partition: 2 } } } as const;
const CHANGED = { ...BY_KUBERNETES, input: { hasNewTemplate: true } };

test.each<[string, string, Situation?]>([
  // Replicas first, wherever the primary is.
  ["old* old old", "replace 2"],
  ["old old old*", "replace 1"],
  ["old new old*", "replace 0"],
  ["new new old*", "replace 2"],
  ["old new*", "replace 0"],
  ["new new*", "nothing"],
  // A ready pod waits for all others.
  ["new/starting old*", "PodNotReady 0"],
  ["old/leaving old*", "PodNotReady 0"],
  ["missing old*", "PodNotReady 0"],
  ["old/down old*", "PodNotReady 0"],
  ["old/stuck old*", "PodNotReady 0"],
  ["old/down* old", "PodNotReady 0"],
  ["new/failing old*", "NewSpecFails 0"],
  ["old* old new/failing", "NewSpecFails 2"],
  ["old* new/restarted", "Restarted 1 for 50 s"],
  ["old* new/recovered", "replace 0"],
  ["old* old", "Promotion 0", { state: "Released" }],
  ["old* new", "MinReadySeconds 1 for 20 s", { spec: { updateStrategy: { minReadySeconds: 30 } } }],
  ["old* new", "replace 0", { spec: { updateStrategy: { minReadySeconds: 10 } } }],
  // Pods that are not ready come first. That heals an archive after a revert.
  ["old/failing new*", "replace 0"],
  ["old/starting old old*", "replace 0"],
  ["old/crashing* old", "replace 0"],
  ["old/failing old/failing*", "replace 0"],
  ["old/crashing* new/starting", "replace 0"],
  ["old/crashing* new/failing", "replace 0"],
  ["old/unready* new/starting", "replace 0"],
  ["old* old/failing old/stuck", "replace 1"],
  ["old/unready* new/failing", "NewSpecFails 1"],
  ["old* old/unready", "PodNotReady 1", { state: "Released" }],
  ["old/failing* new", "replace 0", { state: "Starting" }],
  // The primary waits for a replica that can take over.
  ["old* new/behind", "CatchingUp 1 for 290 s"],
  ["old* new/unpolled", "CatchingUp 1 for 290 s"],
  ["old* new/behind new", "replace 0"],
  ["old* new/hopeless", "replace 0"],
  ["old* new/beside-0", "replace 0"],
  ["old* new/behind", "replace 0", { spec: { failover: { mode: "Manual" } } }],
  // Scaling.
  ["old* old new/starting", "PodNotReady 2"],
  ["old* old old/failing", "replace 1", { set: { specReplicas: 2 } }],
  // Others replace the pods, or the StatefulSet is not prepared.
  ["old*", "nothing"],
  ["old/crashing*", "replace 0"],
  ["old/failing old*", "OnDelete 1", { spec: { updateStrategy: { type: "OnDelete" } } }],
  ["old* old", "nothing", BY_KUBERNETES],
  ["old* new", "nothing", BY_KUBERNETES],
  ["old/failing old*", "replace 0", BY_KUBERNETES],
  ["old/failing old*", "nothing", PARTITIONED],
  ["old/failing old*", "nothing", { set: { upToDate: false } }],
  ["old/failing old*", "nothing", { set: { terminating: true } }],
])("%s: %s (%j)", (pods, expected, situation) => {
  const { replace, wait, recheckMs } = planRollout(inputOf(pods, situation));
  const move = replace ? `replace ${replace.name}` : wait ? `${wait.reason} ${wait.pod}` : "nothing";
  expect(`${move.replace("alpha-", "")}${recheckMs ? ` for ${recheckMs / 1_000} s` : ""}`).toBe(expected);
});

test.each<[string, string, Situation, UpdateStrategy]>([
  ["at rest", "new* new", BY_KUBERNETES, AT_REST],
  ["at rest, with a pod that fails", "new* new/failing", BY_KUBERNETES, AT_REST],
  ["with a new template", "new* new", CHANGED, ORDERED],
  ["before Kubernetes has seen it", "new* new", { set: { upToDate: false } }, ORDERED],
  ["when it has", "old* old", {}, ORDERED],
  ["until the last outdated pod is gone", "old/leaving new*", {}, ORDERED],
  ["when it is", "new/starting new*", {}, AT_REST],
  ["with a new template at that moment", "new new*", { input: CHANGED.input }, ORDERED],
  ["before Kubernetes has seen a restart", "new* new", { set: { strategy: AT_REST, upToDate: false } }, AT_REST],
  ["during a restart", "old* new/starting", BY_KUBERNETES, AT_REST],
  ["with a new template during a restart", "old* new/starting", CHANGED, ORDERED],
  ["with a partition", "new* new", PARTITIONED, AT_REST],
  ["with a partition that holds a change back", "old* old", PARTITIONED, ORDERED],
  ["with pods that are added", "new* new", { ...BY_KUBERNETES, input: { replicas: 3 } }, AT_REST],
  ["with a second pod and a new template", "new*", { ...CHANGED, input: { ...CHANGED.input, replicas: 2 } }, ORDERED],
  ["with one pod", "old*", CHANGED, AT_REST],
  ["when scaled to one pod", "old* old", { input: { replicas: 1 } }, AT_REST],
  ["as the user asks", "new* new", { spec: { updateStrategy: { type: "OnDelete" } } }, ORDERED],
])("the strategy %s", (_when, pods, situation, expected) => {
  expect(planRollout(inputOf(pods, situation)).strategy).toEqual(expected);
});

test.each([
  ["old/failing old/failing new/starting", "alpha-1"],
  ["old old/unready new/failing", undefined],
  ["old old new", undefined],
])("of the readers or browsers %s, the operator replaces %s", (pods, expected) => {
  expect(unreadyPodToReplace(inputOf(pods).observed)?.name).toBe(expected);
});
