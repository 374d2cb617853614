/** Decides which objects need attention, why, and what to do. Pure. */

import type { ArchiveNodeStatus } from "@archivestream/crds";
import { blamesStorage } from "@archivestream/crds";
import type { Condition, KubeObject } from "../cluster.ts";
import { CHECK_OPERATOR, conditionOf, isOutdated, isUnhealthy, otherProblems, remedyOf } from "../conditions.ts";
import { archiveOf } from "../listing.ts";
import type { PodsOf } from "./archive-pods.ts";
import { type Causes, causesOf } from "./causes.ts";
import { isAlwaysShown } from "./consequences.ts";
import { type Issue, overdueStep, type Severity } from "./issue.ts";
import { notesOf } from "./notes.ts";
import { operatorState, withStoppedOperator } from "./operator-outage.ts";
import { dependentIssue, namesDownMachine, podIssue } from "./pod-issues.ts";

/** In the order in which they are shown. */
export const STATES = ["Problem", "Warning", "Waiting", "Healthy", "Suspended", "Hibernated"] as const;
export type State = (typeof STATES)[number];

export interface Assessment extends Causes {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
  /** The status of the condition. */
  readonly ready: string | undefined;
  readonly state: State;
  readonly issues: readonly Issue[];
  readonly notes: readonly string[];
}

export interface Surroundings {
  /** Of the operators; undefined if they could not be read. */
  readonly leases: readonly KubeObject[] | undefined;
  readonly podsOf: PodsOf;
  readonly nowMs: number;
}

type ArchivesByNamespace = ReadonlyMap<string | undefined, readonly KubeObject[]>;

const wordsOf = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

// The entries of these lists are a type, a reason, or both. Any other unhealthy condition is a problem.

/** These pass by themselves. They are a problem once they have kept an object from being ready for too long. */
const PASSING = wordsOf(`Pending Progressing Starting PodsStarting Propagating Checking Joining BlockPending
  ReplicasSynced/PrimaryUnavailable`);
/** These may take hours. Of a stopped rollout, only the archive that has failed is a problem. */
const LENGTHY = wordsOf(`Updating Resizing CopyingFiles Copying Verifying Loading Restoring Running Leaving
  WaitsForTurn WaitsForWave RolloutPaused RolloutStopped`);
/** Nothing has failed here, or somebody has to decide. These count whatever the status of the condition is. */
const WARNINGS = wordsOf(`IdentityNotExported ConsentPending DecisionPending DiscoveryLimited DeclaredTwice Inherited
  AdmissionPending NotApproved OnlyWarnings ExpiringSoon Unverified Slow Away SomeUnreachable NoneReachable
  LowerPrecedence HeldBack FieldContested Failover Failed/Stopped StorageReady/LimitReached
  Accepted/GatewayIncomplete Accepted/PeerNotFound Accepted/CrawlsOff
  Accepted/ValuesAdjusted ReplicaUnreachable`);
/** These are steps of every planned promotion, and a problem once they last for `HANDOVER_MS`. */
const HANDOVER = wordsOf("Promoted/WaitingForPrimary Promoted/WaitingForReplica");
/** These are as requested. */
const INTENDED = wordsOf("SuspendedByUser Blocked DryRun NewIdentity NeverRan Hibernated");
/** These follow from an archive without pods. */
const WITHOUT_PODS = wordsOf(
  "Pending Progressing Propagating Unavailable NotReachable DialFailed OwnerUnreachable Away",
);

/** Longer than a change of trust takes to reach the pods. */
const PATIENCE_MS = 3 * 60_000;
const HANDOVER_MS = 60_000;

/** Problems come first. */
export function assess(objects: readonly KubeObject[], surroundings: Surroundings): readonly Assessment[] {
  const archives = new Map<string | undefined, readonly KubeObject[]>();
  for (const one of objects.filter(({ kind }) => kind === "ArchiveNode"))
    archives.set(one.metadata.namespace, [...(archives.get(one.metadata.namespace) ?? []), one]);
  const assessed = objects.map((object) => ({
    object,
    ...assessmentOf(object, archives, surroundings),
  }));
  const troubled = new Map<string | undefined, typeof assessed>();
  for (const one of assessed.filter(({ issues }) => issues.length > 0))
    troubled.set(one.namespace, [...(troubled.get(one.namespace) ?? []), one]);
  const { leases, nowMs } = surroundings;
  const isAnyMachineDown = assessed.some(({ issues }) => issues.some(namesDownMachine));
  return assessed
    .map(({ object, ...one }) => {
      const { causes, see } = causesOf({ object, ...one }, troubled.get(one.namespace) ?? []);
      const isReturning = isAnyMachineDown && operatorState(object, leases, nowMs) === "interrupted";
      return { ...one, causes: withStoppedOperator(causes, isReturning), see };
    })
    .sort((one, other) => STATES.indexOf(one.state) - STATES.indexOf(other.state));
}

function assessmentOf(
  object: KubeObject,
  archives: ArchivesByNamespace,
  surroundings: Surroundings,
): Omit<Assessment, keyof Causes> {
  const isAsleep = isHibernated(object, archives);
  const others = otherProblems(object).map(
    ({ code, severity, message }): Issue => ({
      severity: LENGTHY.has(code) ? "Waiting" : severity === "warning" ? "Warning" : "Problem",
      reason: code,
      message,
      remedy: undefined,
    }),
  );
  const found = [
    ...issuesFromPods(object, archives, surroundings),
    ...staleness(object, surroundings),
    ...issuesOf(object, isAsleep, surroundings.nowMs),
    ...others,
  ];
  const hasProblem = found.some(({ severity }) => severity === "Problem");
  const issues = found
    .map(
      (issue): Issue =>
        hasProblem && issue.severity === "Waiting" && isAlwaysShown(issue) ? { ...issue, severity: "Warning" } : issue,
    )
    .filter(({ severity }) => !hasProblem || severity !== "Waiting")
    .sort((one, other) => STATES.indexOf(one.severity) - STATES.indexOf(other.severity));
  const ready = conditionOf(object, "Ready");
  const isInactive = ready?.reason === "Hibernated" || (isAsleep && ready?.status !== "True");
  const state = issues[0]?.severity ?? (isSuspended(object) ? "Suspended" : isInactive ? "Hibernated" : "Healthy");
  // Such as a peer that is blocked.
  const intention = state === "Healthy" && ready?.status === "False" ? [`${ready.reason}: ${ready.message}`] : [];
  const { namespace, name } = object.metadata;
  const notes = [...intention, ...notesOf(object, surroundings.podsOf)];
  return { kind: object.kind, namespace, name, ready: ready?.status, state, issues, notes };
}

function issuesFromPods(
  object: KubeObject,
  archives: ArchivesByNamespace,
  { podsOf, nowMs }: Surroundings,
): readonly Issue[] {
  const name = archiveOf(object);
  const archive = archives.get(object.metadata.namespace)?.find(({ metadata }) => metadata.name === name);
  const pods = archive && podsOf(archive);
  const issue = archive && pods && (archive === object ? podIssue : dependentIssue)(archive, pods, nowMs);
  return issue === undefined ? [] : [issue];
}

function isSuspended(object: KubeObject): boolean {
  return conditionOf(object, "Suspended")?.status === "True";
}

/** Whether none of the object's archives has pods, or the archive that a peer stands for has none. */
function isHibernated(object: KubeObject, archives: ArchivesByNamespace): boolean {
  const allSleep = (namespace: string | undefined, name: string | undefined) => {
    const matching = (archives.get(namespace) ?? []).filter(
      ({ metadata }) => name === undefined || name === metadata.name,
    );
    return matching.length > 0 && matching.every(({ spec }) => spec?.["replicas"] === 0);
  };
  const { namespace } = object.metadata;
  const named = object.spec?.["nodeRef"] as { readonly name: string; readonly namespace?: string } | undefined;
  return (
    allSleep(namespace, archiveOf(object)) ||
    (named !== undefined && allSleep(named.namespace ?? namespace, named.name))
  );
}

/** Why the conditions cannot be relied on. */
function staleness(object: KubeObject, { leases, nowMs }: Surroundings): readonly Issue[] {
  const stale = (reason: string, message: string): readonly Issue[] => [
    { severity: "Problem", reason, message, remedy: CHECK_OPERATOR },
  ];
  if (object.kind === "ArchiveNode" && operatorState(object, leases, nowMs) !== "running")
    return stale("NoOperator", "no running operator serves this archive, so its status may be out of date");
  if (object.metadata.deletionTimestamp !== undefined)
    return [{ severity: "Waiting", reason: "Deleting", message: "it is being deleted", remedy: undefined }];
  if (conditionOf(object, "Ready") === undefined)
    return stale("NoStatus", "no status yet: no operator has acted on it");
  return isOutdated(object) ? stale("Outdated", "no operator has acted on the last change of its spec") : [];
}

function isIn(list: ReadonlySet<string>, { type, reason = "" }: Condition): boolean {
  return list.has(type) || list.has(reason) || list.has(`${type}/${reason}`);
}

/** Conditions that repeat the message of another one, from the most specific. */
const SUMMARIES = ["Stalled", "Ready", "Reconciling"];

function issuesOf(object: KubeObject, isAsleep: boolean, nowMs: number): readonly Issue[] {
  const ready = conditionOf(object, "Ready");
  const isLate =
    conditionOf(object, "Reconciling")?.reason === "TakesLong" ||
    (ready?.status !== "True" && nowMs - Date.parse(ready?.lastTransitionTime ?? "") > PATIENCE_MS);
  const unhealthy = (object.status?.conditions ?? [])
    .filter((one) => isUnhealthy(object, one) || isIn(WARNINGS, one))
    .sort((one, other) => SUMMARIES.indexOf(one.type) - SUMMARIES.indexOf(other.type));
  const repeats = ({ type, message = "" }: Condition, { message: earlier = "" }: Condition) =>
    message !== "" && (SUMMARIES.includes(type) ? earlier.includes(message) : earlier === message);
  const causes = unhealthy.filter((one, index) => !unhealthy.slice(0, index).some((earlier) => repeats(one, earlier)));
  return causes.flatMap((condition) => {
    const isGate = ready?.status !== "True" && (condition.message === ready?.message || condition.type === "Ready");
    // Such as the claim for which a pod waits.
    const isBlamed = condition.type === "StorageReady" && blamesStorage(ready?.message);
    const isRecent = nowMs - Date.parse(condition.lastTransitionTime ?? "") < HANDOVER_MS;
    const severity = severityOf(object, condition, {
      isGate: isGate || isBlamed,
      isLate: isLate || isBlamed,
      isAsleep,
      isRecent,
    });
    if (severity === undefined) return [];
    const { type, reason = "", message = "" } = condition;
    const isOverdue = severity === "Problem" && isIn(PASSING, condition);
    const remedy = isOverdue ? overdueStep(object) : remedyOf(object, condition);
    return [{ severity, condition: type, reason, message, remedy }];
  });
}

/** `isGate`: the condition keeps the object from being ready. */
type Circumstances = Readonly<Record<"isGate" | "isLate" | "isAsleep" | "isRecent", boolean>>;

function severityOf(
  object: KubeObject,
  condition: Condition,
  { isGate, isLate, isAsleep, isRecent }: Circumstances,
): Severity | undefined {
  if (isExpected(object, condition, isAsleep)) return undefined;
  if (isIn(WARNINGS, condition)) return "Warning";
  if (isIn(LENGTHY, condition) || (isRecent && isIn(HANDOVER, condition))) return "Waiting";
  if (!isIn(PASSING, condition) && condition.status !== "Unknown") return "Problem";
  if (isGate) return isLate ? "Problem" : "Waiting";
  // Some stay unknown for good, such as whether a blocked peer is reachable.
  return condition.status === "Unknown" && condition.reason !== "NotReported" ? undefined : "Waiting";
}

function isExpected(object: KubeObject, condition: Condition, isAsleep: boolean): boolean {
  if (isIn(INTENDED, condition) || conditionOf(object, "Ready")?.reason === "Blocked") return true;
  if (condition.reason === "Failover") return isMerged(object);
  // A suspended archive that reports this reason lacks changes of trust or restrictions.
  if (object.kind === "ArchiveNode") return false;
  return (condition.reason === "Suspended" && isSuspended(object)) || (isAsleep && isIn(WITHOUT_PODS, condition));
}

/** Earlier operators never list `unmerged`, so its absence counts only beside a successor, or when all replicas follow. */
function isMerged(object: KubeObject): boolean {
  const { successor, unmerged } = (object.status as ArchiveNodeStatus | undefined)?.primary ?? {};
  return (
    unmerged === undefined && (successor !== undefined || conditionOf(object, "ReplicasSynced")?.status === "True")
  );
}
